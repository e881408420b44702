package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A dependency without a licence text fails here, before it fails a release.
func TestPrograms(t *testing.T) {
	for _, c := range []struct {
		os, program string
		want        []string
	}{
		{"linux", "futago", []string{
			"==== Go go1.", "The Go Authors", "==== github.com/hashicorp/raft@v", "Mozilla Public License",
			": NOTICE ====", ": LICENSE-SQLITE ====", "==== Web assets: static/uplot.js", "Permission is hereby granted",
		}},
		{"linux", "futago-guest", []string{"==== github.com/cilium/ebpf@v"}},
		{"windows", "futago-agent", []string{"==== golang.org/x/sys@v"}},
	} {
		packages, err := linked(c.os, "amd64", []string{"../../../cmd/" + c.program})
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := write(&out, packages); err != nil {
			t.Fatal(err)
		}
		for _, want := range c.want {
			if !strings.Contains(out.String(), want) {
				t.Errorf("the notices of %s lack %q", c.program, want)
			}
		}
		if strings.Contains(out.String(), "var uPlot=") || strings.Contains(out.String(), "go-cmp@") {
			t.Errorf("the notices of %s contain code, or a module that only tests use", c.program)
		}
	}
}

func TestLicenceRequired(t *testing.T) {
	for _, c := range []struct {
		file, text string
		ok         bool
	}{
		{"LICENSE", "terms", true},
		{"COPYING", "terms", true},
		{"licence.md", "terms", true},
		{"LICENSE", "\n", false},
		{"NOTICE", "terms", false},
		{"license.go", "package m", false},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, c.file), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		err := write(&out, []goPackage{{Dir: dir, Module: &goModule{Path: "example.com/m", Version: "v1.0.0", Dir: dir}}})
		if (err == nil) != c.ok || strings.Contains(out.String(), c.text) != c.ok || err != nil && !strings.Contains(err.Error(), "example.com/m@v1.0.0") {
			t.Errorf("%s with %q: %v\n%s", c.file, c.text, err, &out)
		}
	}
}
