package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// unrepeatable matches what differs between two members that apply one entry.
var unrepeatable = regexp.MustCompile(`^(time\.(Now|Since|Until|After|AfterFunc|Tick|NewTimer|NewTicker|Sleep|Local)` +
	`|context\.With(Timeout|Deadline).*|hash/maphash\.(MakeSeed|Hash)|(math/rand|math/rand/v2|crypto/rand|.*/uuid)\..*)$`)

// outsideApply are the uses that cannot change the result of an entry.
var outsideApply = map[string]string{
	"store/checkpoint.go time.NewTicker":              "checkpoints move pages, not content",
	"store/checkpoint.go time.NewTimer":               "checkpoints move pages, not content",
	"store/query.go context.WithTimeout":              "the budget of a client's query",
	"internal/node/table.go hash/maphash.MakeSeed":    "selects the shard of a map in memory",
	"internal/text/compiled/queue.go time.Now":        "ranks the searches of checks; apply runs no Search",
	"internal/text/compiled/queue.go time.Since":      "ranks the searches of checks; apply runs no Search",
	"internal/text/compiled/search.go time.Since":     "ranks the searches of checks; apply runs no Search",
	"internal/resource/yamljson/scalar.go time.Local": "reads an operator's file; entries are JSON",

	"internal/host/cpuqueue/readers.go time.After":     "the turn of a request; the store only reads its mark",
	"internal/host/cpuqueue/readers.go time.AfterFunc": "the turn of a request; the store only reads its mark",
}

// unrepeatableUses lists the clocks and random numbers that a source file names.
func unrepeatableUses(t *testing.T, file string, source any) (uses []string) {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	imports := map[string]string{}
	for _, i := range f.Imports {
		pkg := strings.Trim(i.Path.Value, `"`)
		name := path.Base(strings.TrimSuffix(pkg, "/v2"))
		if i.Name != nil {
			name = i.Name.Name
		}
		imports[name] = pkg
		if name == "." {
			uses = append(uses, "a dot import, which hides its uses")
		}
	}
	for n := range ast.Preorder(f) {
		if sel, ok := n.(*ast.SelectorExpr); ok {
			if x, ok := sel.X.(*ast.Ident); ok && unrepeatable.MatchString(imports[x.Name]+"."+sel.Sel.Name) {
				uses = append(uses, imports[x.Name]+"."+sel.Sel.Name)
			}
		}
	}
	return uses
}

func TestApplyIsDeterministic(t *testing.T) {
	all := listPackages(t)
	apply := all[slices.IndexFunc(all, func(p goPackage) bool { return p.ImportPath == module+"raftfsm/machine" })]
	unused := maps.Clone(outsideApply)
	for _, p := range all {
		if p.ImportPath != apply.ImportPath && !slices.Contains(apply.Deps, p.ImportPath) {
			continue
		}
		for _, file := range p.GoFiles {
			name := strings.TrimPrefix(p.ImportPath+"/"+file, module)
			for _, use := range unrepeatableUses(t, filepath.Join(p.Dir, file), nil) {
				delete(unused, name+" "+use)
				if outsideApply[name+" "+use] == "" {
					t.Errorf("%s uses %s, and apply imports its package: put times and IDs in the log entry", name, use)
				}
			}
		}
	}
	for use := range unused {
		t.Errorf("remove the unused exception %q", use)
	}
}

func TestApplyIsDeterministic_FindsUses(t *testing.T) {
	got := unrepeatableUses(t, "p.go", `package p
		import (clock "time"; "math/rand/v2")
		var now, n, d = clock.Now, rand.IntN(6), clock.Second`)
	if want := []string{"time.Now", "math/rand/v2.IntN"}; !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}
