// Command typecheck reports the type errors of this module's packages without compiling them,
// which takes a tenth of the time. Its arguments are those of go list, such as -test ./...,
// and GOOS and GOARCH select the platform.
package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	problems, err := check(context.Background(), os.Args[1:])
	if err != nil {
		problems = append(problems, err.Error())
	}
	for _, problem := range problems {
		fmt.Fprintln(os.Stderr, problem)
	}
	if len(problems) > 0 {
		os.Exit(1)
	}
}

// listed is a package as go list describes it. With -test, its ImportPath may name a variant.
type listed struct {
	ImportPath, Dir, ForTest string
	GoFiles                  []string
	ImportMap                map[string]string
	Module                   struct{ Main bool }
}

func check(ctx context.Context, args []string) (problems []string, _ error) {
	list := exec.CommandContext(ctx, "go", append([]string{"list", "-deps", "-json=ImportPath,Dir,ForTest,GoFiles,ImportMap,Module"}, args...)...)
	list.Env = append(os.Environ(), "CGO_ENABLED=0")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, err
	}
	c := checker{files: token.NewFileSet(), parsed: map[string]*ast.File{}, packages: map[string]*types.Package{"unsafe": types.Unsafe}}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); { // dependencies come first
		var p listed
		if err := decoder.Decode(&p); err != nil {
			return c.problems, err
		}
		if err := c.add(p); err != nil {
			return c.problems, err
		}
	}
	return c.problems, nil
}

type checker struct {
	files    *token.FileSet
	parsed   map[string]*ast.File
	packages map[string]*types.Package
	problems []string
}

type importer func(path string) (*types.Package, error)

func (f importer) Import(path string) (*types.Package, error) { return f(path) }

// add checks a package. Of other modules, it reads only the declarations.
func (c *checker) add(p listed) error {
	path, _, _ := strings.Cut(p.ImportPath, " ")
	if path == "unsafe" || strings.HasSuffix(path, ".test") {
		return nil
	}
	var files []*ast.File
	hasNewFiles := false
	for _, name := range p.GoFiles {
		name = filepath.Join(p.Dir, name)
		if c.parsed[name] == nil {
			file, err := parser.ParseFile(c.files, name, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			c.parsed[name] = file
			hasNewFiles = true
		}
		files = append(files, c.parsed[name])
	}
	config := types.Config{
		IgnoreFuncBodies: !p.Module.Main || !hasNewFiles,
		Sizes:            types.SizesFor("gc", build.Default.GOARCH),
		Importer: importer(func(imported string) (*types.Package, error) {
			if found := c.packages[cmp.Or(p.ImportMap[imported], imported)]; found != nil {
				return found, nil
			}
			return nil, errors.New("go list has not listed it")
		}),
		Error: func(err error) {
			if !slices.Contains(c.problems, err.Error()) { // a test's variant repeats them
				c.problems = append(c.problems, err.Error())
			}
		},
	}
	c.packages[p.ImportPath], _ = config.Check(path, c.files, files, nil) // config.Error has the errors
	return nil
}
