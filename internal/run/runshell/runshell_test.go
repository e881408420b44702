package runshell_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runshell"
)

func TestExitCodes(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("the host has no bash")
	}
	const twoLines = "false\necho done"
	for name, c := range map[string]struct {
		order futago.RunOrder
		want  int
	}{
		"a script":          {futago.RunOrder{Script: twoLines}, 1},
		"a script for bash": {futago.RunOrder{Script: twoLines, Command: "bash"}, 1},
		"two lines":         {futago.RunOrder{Command: twoLines}, 1},
		"a pipeline":        {futago.RunOrder{Command: "no-such-dump | cat"}, 127},
		"SHELL":             {futago.RunOrder{Command: "(exit 3) &>>/dev/null", Env: map[string]string{"SHELL": "bash"}}, 3},
		"SHELL=/bin/sh":     {futago.RunOrder{Command: "no-such-dump | cat", Env: map[string]string{"SHELL": "/bin/sh"}}, 127},
		"a script for sh":   {futago.RunOrder{Script: "no-such-dump | cat", Command: "sh"}, 127},
		"one line":          {futago.RunOrder{Command: `false; test $? = '1'`}, 0},
		"set +e":            {futago.RunOrder{Script: "set +e\n" + twoLines}, 0},
		"a #! line":         {futago.RunOrder{Script: "#!/bin/sh\n" + twoLines}, 0},
		"options":           {futago.RunOrder{Command: twoLines, Shell: "bash -u"}, 0},
	} {
		for strict, want := range map[bool]int{true: c.want, false: 0} {
			o := c.order
			o.Strict = strict
			runshell.Apply(&o, futago.PlatformLinux)
			if got := exitCode(t, o); got != want && (strict || name != "SHELL") { // sh may be bash
				t.Errorf("%s, strict %t: %q ends with %d, want %d", name, strict, o.Command, got, want)
			}
			if o.Strict || o.Shell != "" || o.Script != c.order.Script {
				t.Errorf("%s: an agent of 0.8.0 would get %+v", name, o)
			}
		}
	}
}

// exitCode runs an order as an agent does.
func exitCode(t *testing.T, o futago.RunOrder) int {
	t.Helper()
	line := o.Command
	if o.Script != "" {
		path := filepath.Join(t.TempDir(), "script")
		if err := os.WriteFile(path, []byte(o.Script), 0o600); err != nil {
			t.Fatal(err)
		}
		line = cmp.Or(line, "/bin/sh") + " '" + path + "'"
	}
	cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", line)
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode()
}

func TestNetworkDeviceGetsItsCommand(t *testing.T) {
	o := futago.RunOrder{Command: "show run | include ntp", Strict: true}
	runshell.Apply(&o, futago.PlatformNetwork)
	if o.Command != "show run | include ntp" {
		t.Errorf("got %q", o.Command)
	}
}
