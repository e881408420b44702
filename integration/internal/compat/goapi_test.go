package compat

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
)

const module = "github.com/futago/futago"

// goBreaks compares the modules in two directories. It reads apidiff's output, because
// the exit status is 0 even for incompatible changes.
func goBreaks(t *testing.T, before, after string) (breaks []string) {
	t.Helper()
	export := func(dir string) string {
		file := filepath.Join(t.TempDir(), "api")
		run(t, dir, apidiff, "-m", "-w", file, module)
		return file
	}
	for line := range strings.Lines(string(run(t, ".", apidiff, "-m", "-incompatible", export(before), export(after)))) {
		if !strings.HasPrefix(line, "- ./version.Number: value changed") { // as every release does
			breaks = append(breaks, strings.TrimSpace(line))
		}
	}
	return breaks
}

func TestGoAPI(t *testing.T) {
	eachRelease(t, func(t *testing.T, source string) { wantCompatible(t, goBreaks(t, source, release.Root(t))) })
}

func TestGoAPI_DetectsBreaks(t *testing.T) {
	needScript(t)
	const source = `package version; const Number = "0.1"; func Open() {}; type T struct{ Field int }; type I interface{ Get() }`
	create := func(t *testing.T, file, source string) string {
		dir := t.TempDir()
		write(t, dir, "go.mod", "module "+module+"\ngo 1.26\n")
		write(t, dir, file, source)
		return dir
	}
	before := create(t, "version/v.go", source)
	for _, m := range []mutation{
		{"function removed", "Open", "open", "Open: removed"},
		{"field removed", "Field int", "", "Field: removed"},
		{"interface method added", "Get()", "Get(); Put()", "Put: added"},
		{"field added", "Field", "Field, Other", ""},
		{"method added", "func Open() {}", "func Open() {}; type hidden int; func (T) With(hidden) {}", ""},
		{"new release", "0.1", "0.2", ""},
	} {
		t.Run(m.name, func(t *testing.T) { m.check(t, goBreaks(t, before, create(t, "version/v.go", m.apply(t, source)))) })
	}
	t.Run("package moved", func(t *testing.T) {
		mutation{want: "version: removed"}.check(t, goBreaks(t, before, create(t, "other/v.go", source)))
	})
}
