package japanese

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// errorSources are the packages that answer requests to the API.
const errorSources = `httpapi httpapi/console httpapi/internal/* raftfsm raftfsm/machine store store/search
internal/futago internal/task internal/*/server/* internal/manager internal/manager/catalog internal/manager/clock
internal/manager/safemode internal/manager/serve internal/manager/term
internal/access internal/access/* internal/alert internal/alert/* internal/calendar internal/calendar/* internal/cluster/enrol internal/event/mib
internal/failover/fence internal/failover/guest internal/failover/lb internal/failover/placement internal/failover/template
internal/job/* internal/metric/* internal/monitoring internal/monitoring/* internal/node internal/node/* internal/recovery/forecast
internal/replica/* internal/resource internal/resource/* internal/resource/tzdata/zone internal/run/*
internal/site/display internal/site/kinds internal/site/timeline internal/text/*`

// damage are the codes of errors that are written for developers, and stay in English.
var damage = []string{"CodeCorrupt", "CodeInternal"}

// errorTexts returns the messages and actions of the coded errors in a file.
func errorTexts(t *testing.T, file string) (texts []string) {
	t.Helper()
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(parsed, func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		if !isCall {
			return true
		}
		name := lastName(call.Fun)
		coded := slices.ContainsFunc(call.Args, func(arg ast.Expr) bool {
			return strings.HasPrefix(lastName(arg), "Code") && !slices.Contains(damage, lastName(arg))
		})
		if coded || name == "WithAction" || strings.HasPrefix(strings.ToLower(name), "invalid") {
			for _, arg := range call.Args {
				texts = append(texts, formatOf(arg))
			}
		}
		return true
	})
	return texts
}

func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

func TestAPIErrorsAreTranslated(t *testing.T) {
	const root = "../../../"
	table, seen := clauses(), map[string]bool{}
	sentence := regexp.MustCompile(`[a-z]{2}.* .*[a-z]{2}`) // not a field's name
	for dir := range strings.FieldsSeq(errorSources) {
		files, _ := filepath.Glob(root + dir + "/*.go")
		if len(files) == 0 {
			t.Errorf("%s has no source files", dir)
		}
		for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
			for _, text := range errorTexts(t, file) {
				for text != "" {
					var first string
					first, _, text = cutClause(text)
					sample := strings.ReplaceAll(first, "{}", "1")
					if sentence.MatchString(first) && !seen[first] && table.translate(sample) == sample {
						seen[first] = true
						t.Errorf("%s: messages.tsv lacks %q", strings.TrimPrefix(file, root), first)
					}
				}
			}
		}
	}
}
