package httpapi_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// TestOptionalInterfacesAreChecked finds the interfaces that are looked for at run time, and
// requires each to be embedded in an interface of optional.go.
func TestOptionalInterfacesAreChecked(t *testing.T) {
	for _, dir := range []string{".", "console"} {
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		set, declared, checked := token.NewFileSet(), map[string]bool{}, map[string]bool{}
		var asserted []ast.Expr
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(set, name, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for n := range ast.Preorder(file) {
				switch n := n.(type) {
				case *ast.TypeSpec:
					i, ok := n.Type.(*ast.InterfaceType)
					declared[n.Name.Name] = ok
					if ok && filepath.Base(name) == "optional.go" {
						for _, f := range i.Methods.List {
							if id, ok := f.Type.(*ast.Ident); ok {
								checked[id.Name] = true
							}
						}
					}
				case *ast.TypeAssertExpr:
					asserted = append(asserted, n.Type)
				case *ast.CaseClause:
					asserted = append(asserted, n.List...)
				case *ast.IndexExpr: // such as optional[T]
					asserted = append(asserted, n.Index)
				}
			}
		}
		found := 0
		for _, x := range asserted {
			if id, ok := x.(*ast.Ident); ok && declared[id.Name] {
				found++
				if !checked[id.Name] {
					t.Errorf("%s: list %s in optional.go", set.Position(x.Pos()), id.Name)
				}
			} else if _, literal := x.(*ast.InterfaceType); literal {
				t.Errorf("%s: name this interface, and list it in optional.go", set.Position(x.Pos()))
			}
		}
		if found == 0 {
			t.Errorf("found no optional interface in %s", dir)
		}
	}
}
