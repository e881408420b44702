package service

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/test/tier"
)

func TestUnit(t *testing.T) {
	tier.Lab(t)
	text := Unit(Options{Program: "/bin/true", Config: `/a b/50%/"x".toml`})
	if !strings.Contains(text, `ExecStart="/bin/true" agent run --config "/a b/50%%/\"x\".toml"`+"\n") {
		t.Errorf("%s", text)
	}
	// Whatever is taken from the agent is taken from all jobs.
	for _, setting := range []string{"Capability", "NoNewPrivileges", "Protect", "Private", "Restrict", "System", "ReadOnly", "Inaccessible", "Limit"} {
		if strings.Contains(text, "\n"+setting) {
			t.Errorf("jobs suffer from %s…", setting)
		}
	}
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("systemd-analyze is not installed")
	}
	path := filepath.Join(t.TempDir(), Name+".service")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "systemd-analyze", "verify", "--man=no", path).CombinedOutput()
	if err != nil || strings.Contains(string(out), Name) {
		t.Errorf("%v: %s", err, out)
	}
}
