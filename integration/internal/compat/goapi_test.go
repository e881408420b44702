package compat

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
)

const module = "github.com/futago/futago"

// goAPI returns apidiff's export data of the module in a directory.
func goAPI(t *testing.T, dir string) []byte {
	t.Helper()
	file := filepath.Join(t.TempDir(), "api")
	run(t, dir, apidiff, "-m", "-w", file, module)
	return []byte(read(t, file))
}

// goBreaks compares the export data of two modules. It reads apidiff's output, because
// the exit status is 0 even for incompatible changes.
func goBreaks(t *testing.T, before, after []byte) (breaks []string) {
	t.Helper()
	dir := t.TempDir()
	out := run(t, ".", apidiff, "-m", "-incompatible", write(t, dir, "before", string(before)), write(t, dir, "after", string(after)))
	for line := range strings.Lines(string(out)) {
		line = strings.TrimSpace(line)
		if affectsOtherModules(line) {
			breaks = append(breaks, line)
		}
	}
	return breaks
}

var (
	typeChange = regexp.MustCompile(`: changed from (.*) to (.*)$`)
	// keyParameter matches a function that only this module can call.
	keyParameter = regexp.MustCompile(`^func\((context\.Context, )?` + regexp.QuoteMeta(module+"/internal/private.Key") + `[,)]`)
	// internalFolders matches the path of an internal package, up to its name.
	internalFolders = regexp.MustCompile(regexp.QuoteMeta(module+"/internal/") + `(\w+/)*`)
	// optionalMethod matches an addition to the interfaces of httpapi/optional.go, which only a function with a key exposes.
	optionalMethod = regexp.MustCompile(`^- \./httpapi(/console)?\.[a-z]\w*(Backend|Reader|Operator)\.\w+: added$`)
)

// affectsOtherModules reports whether a change that apidiff calls incompatible can break a program.
// No other module can name an internal package, or call a function that takes a private.Key.
func affectsOtherModules(change string) bool {
	if strings.HasPrefix(change, "- ./version.Number: value changed") { // as every release does
		return false
	}
	types := typeChange.FindStringSubmatch(change)
	if types == nil {
		return !optionalMethod.MatchString(change)
	}
	before, after := types[1], types[2]
	onlyMoved := before != after && internalFolders.ReplaceAllString(before, "") == internalFolders.ReplaceAllString(after, "")
	return !onlyMoved && !keyParameter.MatchString(before)
}

func TestAffectsOtherModules(t *testing.T) {
	const key, internal = module + "/internal/private.Key", module + "/internal/"
	for change, want := range map[string]bool{
		"- ./p.F: changed from func(" + key + ") int to func(" + key + ") string":       false,
		"- ./p.F: changed from func() to func(" + key + ")":                             true,
		"- ./p.T.F: changed from " + internal + "lb.Plan to " + internal + "a/lb.Plan":  false,
		"- ./p.T.F: changed from " + internal + "lb.Plan to " + internal + "lb.Service": true,
		"- ./httpapi.batchBackend.Get: added":                                           false,
		"- ./httpapi.Backend.Get: added":                                                true,
		"- ./p.F: removed":                                                              true,
	} {
		if got := affectsOtherModules(change); got != want {
			t.Errorf("%s: got %t, want %t", change, got, want)
		}
	}
}

var allReleases = flag.Bool("all-releases", false, "compare the Go API with each release, which compiles them all")

// TestGoAPI compares with only the latest release by default. That release has passed this test,
// so it has every exported name of the earlier ones.
func TestGoAPI(t *testing.T) {
	needScript(t)
	now := goAPI(t, release.Root(t))
	if !*allReleases {
		wantCompatible(t, goBreaks(t, goAPI(t, release.Latest.Source(t)), now))
		return
	}
	release.Each(t, func(t *testing.T, r release.Release) {
		// Only the types are needed. CI's upgrade test compiles the newest release anyway.
		if r != release.Latest {
			t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" '-gcflags="+module+"/...=-N -l -dwarf=false'")
		}
		wantCompatible(t, goBreaks(t, goAPI(t, r.Source(t)), now))
	})
}

func TestGoAPI_DetectsBreaks(t *testing.T) {
	needScript(t)
	const source = `package version; const Number = "0.1"; func Open() {}; type T struct{ Field int }; type I interface{ Get() }`
	create := func(t *testing.T, file, source string) []byte {
		dir := t.TempDir()
		write(t, dir, "go.mod", "module "+module+"\ngo 1.26\n")
		write(t, dir, file, source)
		return goAPI(t, dir)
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
