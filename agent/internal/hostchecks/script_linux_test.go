package hostchecks

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestFormatNumber(t *testing.T) {
	for script, want := range map[string]string{
		"echo 0": "0", `printf ' -1.5e3\r\n'`: "-1500", `echo '"5"'`: "5", "grep -c x /dev/null || true": "0", "echo 0; exit 1": "failed",
		"ls /missing | wc -l": "", "echo 0; echo 'refused, 111' >&2": "", "true": "", "echo 5; echo 5,000": "",
		"echo 5,000": "", "echo 1_0": "", "echo 0x1p4": "", "echo NaN": "",
	} {
		got := "" // no data
		if r, err := command(&monitoring.Command{Run: []string{"sh", "-c", script}, Format: "number"}, "")(t.Context()); err == nil {
			got = string(r[0].Outcome)
			if got == "" {
				got = fmt.Sprint(r[0].Values[0].Value)
			}
		}
		if got != want {
			t.Errorf("%s: %q, want %q", script, got, want)
		}
	}
}

func TestScriptWithoutInterpreter(t *testing.T) {
	script := filepath.Join(t.TempDir(), "plugin")
	if err := os.WriteFile(script, []byte("echo OK\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := command(&monitoring.Command{Run: []string{script}}, "")(t.Context()); err == nil || !strings.Contains(err.Error(), "#!/bin/sh") {
		t.Error(err)
	}
}
