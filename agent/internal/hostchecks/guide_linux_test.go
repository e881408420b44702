package hostchecks

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestUserParameterRecipeOfTheGuide(t *testing.T) {
	guide, err := os.ReadFile("../../../docs/nagios-zabbix.md")
	recipe := regexp.MustCompile(`'(.*)/usr/local/bin/queue-length'`).FindSubmatch(guide)
	if recipe == nil {
		t.Fatal("the guide has no recipe", err)
	}
	for script, valid := range map[string]bool{
		"echo 0": true, "grep -c x /dev/null || true": true,
		"ls /missing | wc -l": false, "grep -c x /missing || true": false, "echo 0; echo lost >&2": false, "true": false,
	} {
		r, err := command(&monitoring.Command{Run: []string{"sh", "-c", string(recipe[1]) + script}, Format: "values"}, "")(t.Context())
		if got := err == nil && r[0].Key == "orders" && len(r[0].Values) == 1; got != valid {
			t.Errorf("%s: %+v, %v", script, r, err)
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
