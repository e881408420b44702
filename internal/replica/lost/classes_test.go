package lost

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

const root = "../../.."

var table = regexp.MustCompile(`CREATE TABLE (?:IF NOT EXISTS )?(\w+)`)

// census finds the classes of documents and the tables that source files name.
type census struct {
	constants map[string]string // by package and name
	uses      map[string]string // the file of each class: a quoted text, or the package and name of a constant
}

func (c *census) add(t *testing.T, path string, source []byte) {
	inStore := filepath.Dir(path) == "store" || filepath.Dir(path) == "store/migrations"
	if inStore {
		for _, m := range table.FindAllSubmatch(source, -1) {
			c.uses[strconv.Quote(string(m[1]))] = path
		}
	}
	if filepath.Ext(path) != ".go" {
		return
	}
	f, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	use := func(e ast.Expr) {
		name := types.ExprString(e)
		if _, local := e.(*ast.Ident); local {
			name = f.Name.Name + "." + name
		}
		c.uses[name] = path
	}
	isClass := func(e ast.Expr) bool {
		name := types.ExprString(e)
		return strings.HasPrefix(name, "record.Class[") || f.Name.Name == "record" && strings.HasPrefix(name, "Class[")
	}
	for n := range ast.Preorder(f) {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
				c.constants[f.Name.Name+"."+n.Names[i].Name] = types.ExprString(value)
				if n.Type != nil && isClass(n.Type) || inStore && strings.HasPrefix(n.Names[i].Name, "class") {
					use(value)
				}
			}
		case *ast.CallExpr:
			if isClass(n.Fun) && len(n.Args) == 1 {
				use(n.Args[0])
			}
		case *ast.CompositeLit:
			if n.Type == nil || !slices.Contains([]string{"record.Doc", "resource.Info", "Info"}, types.ExprString(n.Type)) {
				continue
			}
			for _, field := range n.Elts {
				pair, keyed := field.(*ast.KeyValueExpr)
				if keyed && types.ExprString(pair.Key) == "Class" {
					use(pair.Value)
				}
			}
		}
	}
}

// undeclared returns the classes that [Classes] lacks, each with its file.
func (c *census) undeclared() (found int, missing []string) {
	for use, path := range c.uses {
		class, err := strconv.Unquote(use)
		if err != nil {
			class, err = strconv.Unquote(c.constants[use])
		}
		if err != nil {
			continue // a variable, whose values are named elsewhere
		}
		found++
		if !slices.ContainsFunc(Classes, func(d Declaration) bool { return slices.Contains(d.Classes, class) }) {
			missing = append(missing, class+" in "+path)
		}
	}
	slices.Sort(missing)
	return found, missing
}

func newCensus() *census { return &census{map[string]string{}, map[string]string{}} }

func TestEveryClassIsDeclared(t *testing.T) {
	c, repository := newCensus(), os.DirFS(root)
	err := fs.WalkDir(repository, ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (strings.HasSuffix(path, "test") || slices.Contains([]string{"testdata", "integration", "build", ".git"}, d.Name())):
			return fs.SkipDir
		case strings.HasSuffix(path, "_test.go"), filepath.Ext(path) != ".go" && filepath.Ext(path) != ".sql":
			return nil
		}
		source, err := fs.ReadFile(repository, path)
		c.add(t, path, source)
		return err
	})
	found, missing := c.undeclared()
	if err != nil || found < 150 {
		t.Fatalf("found %d classes and %v, want all of them", found, err)
	}
	for _, class := range missing {
		t.Errorf("class %s: declare in internal/replica/lost/classes.go what it does when a part of the history is gone", class)
	}
}

func TestUndeclaredClassIsFound(t *testing.T) {
	c := newCensus()
	c.add(t, "x/x.go", []byte(`package x
		const typed record.Class[int] = "one"
		const known record.Class[int] = "outbox"
		const plain = "two"
		var doc = record.Doc{Class: plain}
		var kind = resource.Info{Class: "three"}`))
	c.add(t, "store/migrations/9.sql", []byte("CREATE TABLE four (id)"))
	_, missing := c.undeclared()
	if len(missing) != 4 {
		t.Errorf("got %q, want four classes", missing)
	}
}

func TestEachClassHasOneDeclaration(t *testing.T) {
	seen := map[string]bool{}
	for _, d := range Classes {
		for _, class := range d.Classes {
			if seen[class] || d.Effect == 0 || d.Why == "" {
				t.Errorf("class %q needs exactly one effect, with a reason", class)
			}
			seen[class] = true
		}
	}
}

func TestDecisions(t *testing.T) {
	var files futago.Group
	if err := json.Unmarshal([]byte(`{"name": "files", "resources": [{"drbd": {"resource": "data"}}]}`), &files); err != nil {
		t.Fatal(err)
	}
	plan := strings.Join(Decisions(&Inventory{Groups: []futago.Group{files, {Name: "web"}}, OpenSessions: 2, Triggers: 1}, false), "\n")
	for _, want := range []string{"groups (files, web)", "mirror (files)", "accept-loss", "sessions (2)", "job owed", "revocations are undone"} {
		if !strings.Contains(plan, want) {
			t.Errorf("the plan lacks %q:\n%s", want, plan)
		}
	}
	empty, unknown := Decisions(&Inventory{}, true), Decisions(nil, true)
	if len(empty) != 2 || len(unknown) != 7 {
		t.Errorf("got %q for an empty site, and %q for an unknown one; want only new groups and the credentials, and everything", empty, unknown)
	}
}
