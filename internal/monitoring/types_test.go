package monitoring

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

var update = flag.Bool("update", false, "rewrite testdata/types.txt")

// variants are the settings that change what a type of check declares.
var variants = map[string][]string{
	"tcp":              {`{"port":22,"ssh":true}`, `{"port":2222,"ssh":true}`, `{"port":3306,"send":"x"}`},
	"http":             {`{"url":"http://a/","user":"u","json":{"queue":"size"}}`},
	"sql":              {`{"driver":"postgres"}`, `{"driver":"mysql","socket":"/s"}`, `{"driver":"sqlserver","host":"h","port":1,"user":"u"}`},
	"redis":            {`{"socket":"/s"}`, `{"host":"h"}`, `{"password":"p"}`},
	"samba":            {`{"host":"h","share":"s"}`},
	"prometheus":       {`{"url":"http://a/","metric":"m"}`},
	"scrape":           {`{"url":"http://a/"}`, `{"targets":{}}`},
	"windows_service":  {`{"name":"Spooler"}`},
	"windows_resource": {`{"type":"cpu"}`, `{"type":"memory"}`, `{"type":"disk"}`},
	"disk":             {`{"path":"/d"}`, `{"path":"d"}`},
	"containers":       {`{"socket":"s"}`},
	"log":              {`{"journal":{},"alert":{}}`},
	"event_log":        {`{"name":"System","alert":{}}`},
	"command":          {`{"run":["a","|","{{b}}"]}`},
	"snmp": {
		`{"table":"system"}`, `{"table":"cpu"}`, `{"table":"memory"}`, `{"table":"sensors"}`, `{"table":"storage"}`,
		`{"table":"interfaces"}`, `{"table":"processes"}`,
	},
}

// TestAnswersOfTypes records what the rest of Futago learns about each type of check.
func TestAnswersOfTypes(t *testing.T) {
	const golden = "testdata/types.txt"
	var got strings.Builder
	for field := range reflect.TypeFor[Check]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		for _, settings := range append([]string{"{}"}, variants[name]...) {
			m := Monitor{Name: "m", On: "n"}
			if err := json.Unmarshal(fmt.Appendf(nil, "{%q:%s}", name, settings), &m); err != nil {
				t.Fatal(err)
			}
			fmt.Fprintf(&got, "%s %s\n%s", name, settings, answersOf(&m))
		}
	}
	if *update {
		if err := os.WriteFile(golden, []byte(got.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("%s is stale; run make generate, and read what has changed:\n%s", golden, diff)
	}
}

// answersOf omits the answers that are false or empty.
func answersOf(m *Monitor) string {
	p := NewPolicy(m)
	var lines strings.Builder
	line := func(title string, pairs ...any) {
		var words []string
		for i := 0; i < len(pairs); i += 2 {
			switch value := fmt.Sprint(pairs[i+1]); value {
			case "", "false", "<nil>":
			case "true":
				words = append(words, fmt.Sprint(pairs[i]))
			default:
				words = append(words, fmt.Sprint(pairs[i], "=", value))
			}
		}
		if words != nil {
			fmt.Fprintf(&lines, "\t%s: %s\n", title, strings.Join(words, " "))
		}
	}
	advice := func(problem Problem) string {
		if f := m.Advice(problem); f != nil {
			return strings.TrimPrefix(f.Code, "advice-")
		}
		return ""
	}
	line("runs", "every", m.Interval(), "on-agent", p.Kind.OnAgent, "on-leader", p.Kind.OnLeader, "relayable", m.Relayable(), "winrm", m.UsesWinRM(),
		"on-windows-agent", m.OnWindowsAgent(), "asks-target", p.asksTarget(), "bytes", m.estimate().Spreads[0].Bytes)
	line("judged", "low-is-bad", strings.Join(slices.DeleteFunc(slices.Clone(p.Kind.Metrics), func(metric string) bool { return !p.Kind.LowIsBad(metric) }), ","),
		"failure", m.FailurePriority(), "watches-host", m.WatchesHost(), "remembers-items", p.Kind.RemembersItems(), "one-problem", p.Kind.oneProblem,
		"disks", p.Kind.DiskSource(), "identity", m.IdentitySource(), "quotes", p.itemFact(Item{Message: "x"}) != nil, "record-alert", m.RecordAlert() != nil)
	line("signs in", "credential", m.UsesCredential(), "account", m.Account(), "session", m.Session() != "", "endpoint", m.Endpoint(), "socket", m.Socket(),
		"basic-auth", ask(p.Kind.basicAuth, &m.Check) != nil, "fixed-target", m.fixedTarget())
	line("settings", "error", m.Validate(), "warning", ask(p.Kind.warning, &m.Check) != "")
	line("advice", "failure", advice(Problem{}), "item", advice(Problem{Key: RedisSaveKey}), "summary", advice(Problem{Key: AlreadyFailedKey}))
	var summary Summary
	summary.Add(&m.Check, &Status{Items: []Verdict{{Key: "/", Values: []Value{{Metric: "used_percent"}, {Metric: "latency_ms"}}}, {Key: "Swap", Values: []Value{{Metric: "used_percent", Value: 1}}}}})
	n := summary.Nodes[0]
	line("summary", "cpu", n.CPU != nil, "memory", n.Memory != nil, "disk", n.Disk, "response", n.Response != nil)
	for _, metric := range p.Kind.Metrics {
		breach := alertfact.Beyond.New(metric, "", nil, "", nil, nil)
		measure := m.measureOf(metric)
		if measure == nil {
			measure = &futago.Fact{}
		}
		line(metric, "judged", true, "measure", measure.Code, "advice", advice(Problem{Fact: breach}),
			"optional", p.optional(metric, Thresholds{metric: {}}), "optional-beside-others", p.optional(metric, Thresholds{metric: {}, "other": {}}))
	}
	return lines.String()
}

func TestEveryFieldOfCheckIsDeclared(t *testing.T) {
	for field := range reflect.TypeFor[Check]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		file := "check_" + name + ".go"
		kind := declarations[field.Index[0]]
		if kind == nil {
			t.Errorf("Check.%s has no declaration; write var _ = declare(Type{Name: %q}) in %s", field.Name, name, file)
			continue
		}
		if source, _ := os.ReadFile(file); !strings.Contains(string(source), "declare(Type{") {
			t.Errorf("the declaration of %s belongs in %s", name, file)
		}
		if (kind.signIn == nil) != (kind.setLogin == nil) {
			t.Errorf("%s must declare both signIn and setLogin, or neither", file)
		}
		if kind.secretsGoTo == nil && !kind.OnAgent && hasSecret(field.Type) {
			t.Errorf("the settings of %s have a secret, so %s must declare secretsGoTo", name, file)
		}
		for _, advice := range slices.AppendSeq([]string{kind.failureAdvice, kind.thresholdAdvice}, maps.Values(kind.metricAdvice)) {
			if advice != "" && alertfact.Advice(advice) == nil {
				t.Errorf("%s names the advice %q; write it in internal/fact/alertfact/advice.go", file, advice)
			}
		}
	}
}

func hasSecret(settings reflect.Type) bool {
	return slices.ContainsFunc(reflect.VisibleFields(settings.Elem()), func(f reflect.StructField) bool { return f.Type == reflect.TypeFor[resource.Secret]() })
}

// The constructors stay in switches, because a registry would link every driver into the agent.
func TestEveryTypeHasAConstructorAndIsInTheManual(t *testing.T) {
	const (
		network = "internal/monitoring/checks/checks.go"
		host    = "agent/internal/hostchecks/hostchecks.go"
		worker  = "agent/internal/monitors/worker.go"
		leader  = "internal/monitoring/server/monitors/instance.go"
	)
	someHas := func(text string, patterns ...string) bool {
		for _, pattern := range patterns {
			files, _ := filepath.Glob("../../" + pattern)
			for _, file := range files {
				if source, _ := os.ReadFile(file); strings.Contains(string(source), text) {
					return true
				}
			}
		}
		return false
	}
	for i, kind := range declarations {
		if kind == nil {
			continue // TestEveryFieldOfCheckIsDeclared reports it
		}
		places := []string{network, leader}
		if kind.OnAgent {
			places = []string{host, worker}
		} else if kind.OnLeader {
			places = []string{leader}
		}
		selects := "." + reflect.TypeFor[Check]().Field(i).Name + " != nil"
		if !someHas(selects, places...) {
			t.Errorf("nothing constructs the checker of %s; add case c%s to %s", kind.Name, selects, places[0])
		}
		if !someHas(kind.Name+":", "docs/*/*.md") && !someHas("`"+kind.Name+"`", "docs/*/windows.md") {
			t.Errorf("the manual has no example of %s; add one to docs/guide/checks.md", kind.Name)
		}
	}
}
