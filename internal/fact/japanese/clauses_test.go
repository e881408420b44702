package japanese

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// messageSources are the files, or some of their functions, whose texts the console shows.
// Any function of the manager that gives advice without a fact counts too.
const messageSources = `
internal/futago/whatif.go
internal/futago/switch.go String why
internal/futago/member.go String
internal/failover/placement/*.go
internal/failover/host/group.go
internal/failover/host/looks.go
internal/failover/host/survey.go
internal/failover/fence/status.go
internal/failover/fence/rule/*.go
internal/failover/fence/agent.go Call
internal/alert/*.go withheld causeWithholding parentCause ownCause labelCause displace continueEscalation
internal/monitoring/policy.go
internal/monitoring/state.go
internal/job/engine/*.go
internal/job/trigger/step.go
internal/manager/judge.go
internal/manager/maintenance.go
internal/failover/server/groupservice/owngroup.go
internal/failover/server/groupservice/groups.go
internal/manager/reign.go
internal/manager/status.go
internal/manager/halted.go
internal/alert/server/alertservice/silences.go
internal/manager/*.go maySwitch handOver standby notLeading ForwardChange hostFencing assess explain problem
internal/recovery/forecast/*.go
internal/run/server/agents/*.go status doubt wrongPlatform alsoServes Host mayServe
internal/node/agent.go named
internal/cluster/server/clusteralerts/*.go
internal/job/server/jobalerts/failures.go
internal/recovery/server/backups/backups.go latest problem start finish
internal/failover/server/balancer/status.go
internal/manager/catalog/*.go measures Exceeded addTo Report String
internal/manager/clock/*.go Doubt
internal/failover/server/fencing/fencer.go
internal/failover/server/fencing/attempt.go
internal/manager/safemode/*.go
raftfsm/transfer.go
raftfsm/reign.go
internal/monitoring/server/monitors/instance.go
internal/monitoring/server/monitors/signals.go
internal/monitoring/server/monitors/status.go
internal/monitoring/server/monitors/relay*.go
internal/monitoring/server/queries/queries.go
internal/monitoring/server/queries/slots.go
internal/alert/state.go
internal/controller/child.go
internal/controller/outside.go
internal/controller/selfcheck.go
internal/controller/target.go
internal/manager/restart.go
internal/host/health/*.go
probes/*/*.go
internal/monitoring/checks/*.go
agent/internal/hostchecks/*.go
agent/runs/run.go
internal/alert/send.go
internal/alert/outcome.go
internal/alert/hold.go
internal/alert/outbox.go
raftfsm/thirdvote/status.go
internal/alert/attempt.go
internal/alert/eventrule/allowance.go
internal/monitoring/check_snmp.go withUnreadParts withVanishedUsage
internal/monitoring/check_promql.go endUnmatched
internal/monitoring/device/row.go limited
internal/metric/server/history/recorder.go
internal/monitoring/server/scans/schedule.go
internal/monitoring/server/forwarding/*.go
internal/monitoring/server/monitors/config.go
internal/alert/server/rules/scan.go
internal/job/server/triggerrunner/overload.go
`

var formatVerb = regexp.MustCompile(`%[-+#.\d\[\]]*[a-z]`)

// formatOf returns a string expression with {} for its values.
func formatOf(n ast.Node) string {
	if sum, ok := n.(*ast.BinaryExpr); ok && sum.Op == token.ADD {
		return formatOf(sum.X) + formatOf(sum.Y)
	}
	if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		text, _ := strconv.Unquote(literal.Value)
		return strings.ReplaceAll(formatVerb.ReplaceAllString(text, "{}"), "%%", "%")
	}
	return "{}"
}

// textsOf returns the texts of a declaration, except those that are logged or searched for.
func textsOf(declaration ast.Node) (texts []string) {
	inSum := map[ast.Node]bool{}
	ast.Inspect(declaration, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			return false
		case *ast.CallExpr:
			f, ok := n.Fun.(*ast.SelectorExpr)
			return !ok || !slices.Contains([]string{"Debug", "Info", "Warn", "Error", "Log", "Contains", "HasPrefix", "CutPrefix", "Cut", "Format"}, f.Sel.Name)
		case *ast.BinaryExpr:
			inSum[n.X], inSum[n.Y] = true, true
		}
		if text := formatOf(n); !inSum[n] && strings.Contains(text, " ") && !strings.Contains(text, "\n") {
			texts = append(texts, text)
		}
		return true
	})
	return texts
}

// eachText visits the texts of the chosen declarations in some files of the module.
func eachText(t *testing.T, pattern string, chosen func(function string, code []byte) bool, visit func(file, text string)) {
	t.Helper()
	files, _ := filepath.Glob("../../../" + pattern)
	found := false
	for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") || strings.Contains(f, "test/") }) {
		code, _ := os.ReadFile(file) // else it does not parse
		parsed, err := parser.ParseFile(token.NewFileSet(), file, code, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range parsed.Decls {
			name := ""
			if f, ok := d.(*ast.FuncDecl); ok {
				name = f.Name.Name
			}
			if chosen(name, code[d.Pos()-1:d.End()-1]) {
				found = true
				for _, text := range textsOf(d) {
					visit(strings.TrimPrefix(file, "../../../"), text)
				}
			}
		}
	}
	if !found {
		t.Errorf("%s has none of the listed declarations", pattern)
	}
}

func TestManagersMessagesAreTranslated(t *testing.T) {
	// A fragment is listed with the values that it is joined to.
	core := func(text string) string { return strings.Trim(strings.ReplaceAll(text, "{}{}", "{}"), "{} ,") }
	known := map[string]bool{}
	for _, c := range clauses().clauses {
		known[core(strings.Join(c.parts, "{}"))] = true
	}
	exempt, err := os.ReadFile("testdata/not-clauses.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(string(exempt), "\n") {
		known[core(line)] = true
	}
	word := regexp.MustCompile(`[a-z]{2}`)
	syntax := regexp.MustCompile(`^(SELECT|.HLO|Bearer|PDH|# TYPE|\(\?|\^)| = '| Pending$`) // of other systems
	check := func(file, text string) {
		for text != "" {
			var first string
			first, _, text = cutClause(text)
			if word.MatchString(first) && !syntax.MatchString(first) && !known[core(first)] {
				known[core(first)] = true
				t.Errorf("%s: messages.tsv lacks %q", file, first)
			}
		}
	}
	for line := range strings.Lines(strings.TrimSpace(messageSources)) {
		f := strings.Fields(line)
		eachText(t, f[0], func(name string, _ []byte) bool { return len(f) == 1 || slices.Contains(f[1:], name) }, check)
	}
	advises := func(_ string, code []byte) bool { return bytes.Contains(code, []byte("clusterfact.AdviseText(")) }
	for _, pattern := range []string{"internal/manager/*.go", "internal/manager/*/*.go", "internal/*/server/*/*.go"} {
		eachText(t, pattern, advises, check)
	}
}

func TestTranslatedClausesKeepTheirValues(t *testing.T) {
	for _, c := range clauses().clauses {
		english, translation := strings.Join(c.parts, "{}"), strings.ReplaceAll(c.translation, "#", "$")
		// The value that these leave out is an English noun, which the field's label makes needless.
		if slices.Contains([]string{"change or remove {} first", "has more than {} {}", "list 1 to {} {}", "needs 1 to {} {}", "use letters, {}"}, english) {
			continue
		}
		for i := 1; i <= 9; i++ {
			if translation == "" || strings.Contains(english, "{}{}") || strings.Contains(translation, fmt.Sprint("$", i)) != (i < len(c.parts)) {
				t.Errorf("value %d of %q", i, english)
			}
		}
	}
}

func TestTranslatedSentences(t *testing.T) {
	for english, want := range map[string]string{
		"manager b took over from a, whose process died (killed by signal 9), in 182.0 ms": "マネージャー b が a から引き継ぎました（旧リーダーのプロセスの終了）（シグナル 9 で終了）、所要時間 182.0 ms",
		"bring back manager a and the link, or the third vote":                             "マネージャー a と リンク、または 第三の票 を復旧します",
		`group "try again; $1" is stopped; try again`:                                      `グループ "try again; $1" は停止しています。もう一度お試しください`,
		`route "try again" does not exist`:                                                 `通知ルート "try again" は存在しません`,
		"a node with this ID exists":                                                       "同じ名前のノードがあります",
	} {
		if got := Sentence(english); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", english, got, want)
		}
	}
	for _, foreign := range []string{"no space left on device", "no such file or directory; all is lost (really, truly)", strings.Repeat("x, ", 190)} {
		if got := Sentence(foreign); got != foreign {
			t.Errorf("%s became %s", foreign, got)
		}
	}
}

func TestEffectsOfARemovalAreTranslated(t *testing.T) {
	for _, english := range []string{
		`this removes node "db1" from silence "rack" (on)`,
		`this disables trigger "night", which uses calendar "office"`,
		`this removes monitor "port", which uses node "db1"`,
		`this breaks route "ops", which still uses channel "chat" (channels)`,
		`this leaves route "ops" without any alert that matches "db-*" (alerts)`,
		`this leaves scope "LAN" without nodes for monitor "port" and an entry in except of monitor "ping"`,
		`this takes nodes "a" and "b" out of scope "LAN", so monitor "port" no longer applies there`,
	} {
		got := Sentence(english)
		if regexp.MustCompile(`\b(this|node|scope|monitor|route|and|entry)\b`).MatchString(got) {
			t.Errorf("%s becomes %s", english, got)
		}
	}
}

func TestForeignTextStaysVerbatim(t *testing.T) {
	const foreign = "manager b is the standby; try again"
	for own, want := range map[string]string{
		"channel bad cannot deliver: the receiver replied 400 Bad Request: ": "受信側の応答は 400 Bad Request でした: ",
		"message 7 was abandoned at attempt 3: the receiver replied 400: ":   "受信側の応答は 400 でした: ",
		"/bin/sleep timed out and was killed\n":                              "/bin/sleep はタイムアウトのため強制終了されました\n",
		"/bin/count printed no values; stderr: ":                             "標準エラー出力: ",
	} {
		if got := Sentence(own + foreign); !strings.HasSuffix(got, want+foreign) {
			t.Errorf("%q: got %q, want it to end with %q", own, got, want+foreign)
		}
	}
}

func TestNoClauseIsHalfTranslated(t *testing.T) {
	for _, english := range []string{
		"job one of session mxocsf5p did not end by 2026-12-29T10:00:00Z",
		"it is stopped and waits for an operator (its monitor has reached its failover limit), because monitor chk failed after a restart",
		"it moves to a, because monitor chk failed",
		"monitor chk has failed on host b, which restarts app",
		"dial tcp 192.0.2.1:7701: connect: connection refused",
		"an unknown statement: manager b is the standby",
	} {
		if got := Sentence(english); got != english {
			t.Errorf("%s became %s", english, got)
		}
	}
}

func TestResultsOfChecksAreTranslated(t *testing.T) {
	for english, want := range map[string]string{
		"no matching process is running":        "該当するプロセスが稼働していません",
		"no file matches /var/log/*.log":        "/var/log/*.log に一致するファイルがありません",
		"a: a is not a number":                  "a: a は数値ではありません",
		`the output is not one number: "it is"`: `出力が 1 つの数値ではありません: "it is"`,
		"connection refused: dial tcp 192.0.2.1:80; check whether the service runs, and on that port": "connection refused: dial tcp 192.0.2.1:80; サービスがそのポートで稼働しているか確認してください",
	} {
		if got := Sentence(english); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", english, got, want)
		}
	}
}

func FuzzTranslate(f *testing.F) {
	f.Add(`it stays on a (x: "y), where z; `)
	f.Fuzz(func(t *testing.T, text string) {
		lookups := maxLookups
		if got := clauses().sentence(text, &lookups); got.words == 0 && got.text != text {
			t.Errorf("%q became %q", text, got.text)
		}
	})
}

// TestFormErrorsAreTranslated covers the validation of every kind, and the notes of a discovery.
func TestFormErrorsAreTranslated(t *testing.T) {
	table, seen := clauses(), map[string]bool{}
	sentence := regexp.MustCompile(`[a-z]{2}.* .*[a-z]{2}`) // not a field's name
	check := func(file, text string) {
		for text != "" {
			var first string
			first, _, text = cutClause(text)
			if sample := strings.ReplaceAll(first, "{}", "1"); sentence.MatchString(first) && !seen[first] && table.translate(sample) == sample {
				seen[first] = true
				t.Errorf("%s: messages.tsv lacks %q", file, first)
			}
		}
	}
	validates := func(name string, _ []byte) bool { return strings.Contains(strings.ToLower(name), "valid") }
	for _, pattern := range []string{"internal/*/*.go", "internal/*/*/*.go"} {
		eachText(t, pattern, validates, func(file, text string) {
			if !strings.HasPrefix(file, "internal/config/") { // no form edits a host's file
				check(file, text)
			}
		})
	}
	refuses := func(_ string, code []byte) bool {
		return strings.Contains(string(code), "invalid") || strings.Contains(string(code), "CodeInvalid")
	}
	for _, pattern := range []string{"internal/futago/*check.go", "internal/calendar/*.go", "internal/job/trigger/*.go", "internal/node/*.go"} {
		eachText(t, pattern, refuses, check)
	}
	remark := regexp.MustCompile(`^(have|are|answered|stay|get|show) `)
	eachText(t, "internal/monitoring/discovery/*.go", func(_ string, code []byte) bool { return strings.Contains(string(code), "p.note(") }, func(file, text string) {
		if remark.MatchString(text) {
			check(file, "These hosts "+text)
		}
	})
}
