package fact_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact"
	_ "github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/groupfact"
	_ "github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/fact/japanese"
	_ "github.com/futago/futago/internal/fact/jobfact"
	_ "github.com/futago/futago/internal/fact/operationfact"
	_ "github.com/futago/futago/internal/fact/runfact"
	_ "github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
)

var example = fact.Declare(fact.Kind{
	Code: "example", Params: "member count cause others",
	English: "{@member} lost {count}[ ({cause})][ with {others}]", Advice: "see [floating]",
	Japanese: "{@member} は {count} を失いました[（{cause}）][、{others}]", JapaneseAdvice: "[floating] を参照",
})

func TestRendering(t *testing.T) {
	others := []*futago.Fact{fact.Output("try again"), nil, fact.Sentence("try again")}
	for _, c := range []struct {
		f                 *futago.Fact
		english, japanese string
	}{
		{nil, "", ""},
		{example.New("w", 3, nil, nil), "the third member w lost 3: see [floating]", "第三のメンバー w は 3 を失いました: [floating] を参照"},
		{
			example.New("a", "{cause} [try again]", fact.Output("x"), others),
			"manager a lost {cause} [try again] (x) with try again, try again: see [floating]",
			"マネージャー a は {cause} [try again] を失いました（x）、try again、もう一度お試しください: [floating] を参照",
		},
		{example.Recorded("try again", "a"), "try again", "try again"},
		{fact.Of(futago.Errorf(futago.CodeInvalid, "x").WithAction("try again")), "x; try again", "x。もう一度お試しください"},
	} {
		if got := fact.Text(c.f); got != c.english {
			t.Errorf("got %q, want %q", got, c.english)
		}
		if got := japanese.Language.Text(c.f); got != c.japanese {
			t.Errorf("got %q, want %q", got, c.japanese)
		}
	}
}

func TestFailuresOfGroupScripts(t *testing.T) {
	for english, want := range map[string]string{
		"the command exited with status 1: manager b is the standby; check what the command tests": "コマンドがステータス 1 で終了しました: manager b is the standby。コマンドが検査する対象を確認してください",
		"the command did not exit within 2s and was killed: x; check what the command tests":       "コマンドが制限時間（2s）内に終了せず、強制終了されました: x。コマンドが検査する対象を確認してください",
		"app: its script was killed by SIGKILL; see journalctl -t futago/g1/app on that host":      "app: スクリプトがシグナル SIGKILL で終了しました。そのホストの journalctl -t futago/g1/app で確認してください",
		"manager b is the standby": "manager b is the standby",
	} {
		f := groupfact.OfScript(english)
		if got := japanese.Language.Text(f); got != want || fact.Text(f) != english {
			t.Errorf("got %q and %q, want %q and %q", fact.Text(f), got, english, want)
		}
	}
}

func TestNoSpaceBetweenJapaneseWords(t *testing.T) {
	for want, limited := range map[string]*futago.Fact{"その監視が": groupfact.ItsMonitor.New(), "リソース app が": groupfact.Resource.New("app")} {
		if got := japanese.Language.Text(groupfact.LimitReached.New(limited)); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want it to start with %q", got, want)
		}
	}
}

func TestFactOfALaterReleaseKeepsItsSentence(t *testing.T) {
	later := example.New("a", 1, &futago.Fact{Code: "later"}, nil)
	if got := japanese.Beside("the sentence", later); got != "the sentence" {
		t.Errorf("got %q, want the sentence", got)
	}
}

func TestLimits(t *testing.T) {
	long := strings.Repeat("あ<", 5000)
	f := example.New("a", long, fact.Output(long), nil)
	if n := len(f.Args["count"]); n > fact.MaxArg || n < fact.MaxArg-8 {
		t.Errorf("an argument has %d bytes, want about %d", n, fact.MaxArg)
	}
	bounded := fact.Bounded(f)
	if !fact.Is(bounded, example) || fact.Size(bounded) > fact.MaxStored || fact.Arg(bounded, "member") != "a" {
		t.Errorf("got %d bytes, want the same fact in at most %d", fact.Size(bounded), fact.MaxStored)
	}
	// NotJoined names its member three times.
	nested := fact.Output("x")
	for range 20 {
		nested = &futago.Fact{Code: clusterfact.NotJoined.Code, Parts: map[string][]*futago.Fact{"member": {nested}}}
	}
	if n := strings.Count(fact.Text(nested), "x"); n > 100 {
		t.Errorf("a part was rendered %d times, want once", n)
	}
}

func TestBothLanguagesUseEveryParameter(t *testing.T) {
	placeholder := regexp.MustCompile(`\{[@;]?(\w+)\}`)
	names := func(text string) (list []string) {
		for _, match := range placeholder.FindAllStringSubmatch(text, -1) {
			list = append(list, match[1])
		}
		slices.Sort(list)
		return slices.Compact(list)
	}
	for _, k := range fact.Kinds() {
		english, translated := names(k.English+k.Advice), names(k.Japanese+k.JapaneseAdvice)
		if !slices.Equal(english, translated) || k.Japanese == "" || (k.Advice == "") != (k.JapaneseAdvice == "") {
			t.Errorf("%s: the Japanese has %q, want %q, and advice in both or neither", k.Code, translated, english)
		}
		if !slices.Equal(names(k.Brief), names(k.JapaneseBrief)) || (k.Brief == "") != (k.JapaneseBrief == "") {
			t.Errorf("%s: the brief statements differ: %q and %q", k.Code, k.Brief, k.JapaneseBrief)
		}
		for _, name := range slices.Concat(english, names(k.Brief)) {
			if !slices.Contains(strings.Fields(k.Params), name) {
				t.Errorf("%s: {%s} is not among its Params", k.Code, name)
			}
		}
	}
}

// TestCallsPassEveryParameter does for Kind.New what go vet does for Printf.
func TestCallsPassEveryParameter(t *testing.T) {
	params := map[string]int{}
	declaration := regexp.MustCompile(`(\w+) += fact\.Declare\(fact\.Kind\{\s*Code: +"[^"]+",(?:\s*Params: +"([^"]*)")?`)
	files, _ := filepath.Glob("*/*.go")
	for _, file := range files {
		for _, match := range declaration.FindAllStringSubmatch(read(t, file), -1) {
			params[filepath.Dir(file)+"."+match[1]] = len(strings.Fields(match[2]))
		}
	}
	calls := 0
	err := filepath.WalkDir("../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || !strings.Contains(read(t, path), "futago/internal/fact/") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			kind, values := kindCall(n)
			want, declared := params[kind]
			if declared && values != want {
				t.Errorf("%s: %s gets %d values, want %d", path, kind, values, want)
			} else if declared {
				calls++
			}
		}
		return nil
	})
	if err != nil || calls == 0 {
		t.Fatalf("found %d calls: %v", calls, err)
	}
}

// kindCall returns the receiver of a call such as clusterfact.Behind.New(a, b), and the number of its values.
func kindCall(n ast.Node) (kind string, values int) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return "", 0
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	switch {
	case ok && method.Sel.Name == "New":
		return types.ExprString(method.X), len(call.Args)
	case ok && method.Sel.Name == "Error":
		return types.ExprString(method.X), len(call.Args) - 1
	}
	return "", 0
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
