package main

import (
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestSkips(t *testing.T) {
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "logger"), nil, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	const transcript = "    testscript.go:609: # Send with logger as root\n        PATH=/root/go/bin\n        > skip\n"
	for _, c := range []struct{ output, reason, could string }{
		{"    cmd.go:381: needs snmptrap\n" + transcript, "needs snmptrap", ""},
		{"    cmd.go:381: needs logger\n" + transcript, "needs logger", "logger"},
		{"    a_test.go:1: logger started\n    a_test.go:2: no IPv6\n", "no IPv6", ""},
		{"    a_test.go:1: stat /root/logger: no such file\n", "stat /root/logger: no such file", ""},
		{"    a_test.go:1: needs logger and curl\n", "needs logger and curl", ""},
		{"    a_test.go:1: exec: \"logger\": not found\n", `exec: "logger": not found`, "logger"},
		{"    a_test.go:1: mount failed\n        must be root\n", "mount failed", ""},
		{"", "no reason given", ""},
	} {
		reason := skipReason("=== RUN   TestRoot/logger\n" + c.output + "--- SKIP: TestRoot/logger (0.00s)\n")
		if could := couldRun(reason); reason != c.reason || could != c.could {
			t.Errorf("%q: reason %q, could run with %q; want %q and %q", c.output, reason, could, c.reason, c.could)
		}
	}
}

func TestSkips_RunInTheLab(t *testing.T) {
	r := &results{skipped: []name{{"p", "TestCurl"}}}
	if got := planned(r.planLab); got != "^TestCurl$" || r.report(io.Discard) != 0 {
		t.Errorf("the lab runs %q", got)
	}
}
