package main

import "testing"

func TestSkips(t *testing.T) {
	const transcript = "    testscript.go:609: # Send with logger as root\n        PATH=/root/go/bin\n        > skip\n"
	for output, want := range map[string]string{
		"    cmd.go:381: needs snmptrap\n" + transcript:               "needs snmptrap",
		"    a_test.go:1: logger started\n    a_test.go:2: no IPv6\n": "no IPv6",
		"    a_test.go:1: mount failed\n        must be root\n":       "mount failed",
		"": "no reason given",
	} {
		reason := skipReason("=== RUN   TestRoot/logger\n" + output + "--- SKIP: TestRoot/logger (0.00s)\n")
		if reason != want {
			t.Errorf("%q: reason %q, want %q", output, reason, want)
		}
	}
}

func TestSkips_RunInTheLab(t *testing.T) {
	r := &results{skipped: []name{{"p", "TestIPv6"}}}
	if got := planned(r.planLab); got != "^TestIPv6$" {
		t.Errorf("the lab runs %q", got)
	}
}
