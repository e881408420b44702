package recoverycmd

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/config"
)

func TestRestoredSettings(t *testing.T) {
	saved := &config.Shared{
		Timing:    config.Timing{Profile: config.VM},
		Addresses: []netip.Prefix{netip.MustParsePrefix("192.0.2.10/24")},
		Hooks:     config.Hooks{Take: "/take", Release: "/release", Check: "/check"},
		Targets:   []string{"192.0.2.1"},
	}
	other := []netip.Prefix{netip.MustParsePrefix("198.51.100.10/24")}
	for name, c := range map[string]struct {
		flags      SettingsFlags
		file       string
		saved      *config.Shared
		want, note string
	}{
		"a new host":      {SettingsFlags{}, "", saved, "vm [192.0.2.10/24]  [192.0.2.1]", "--hooks restores them"},
		"with hooks":      {SettingsFlags{Hooks: true}, "", saved, "vm [192.0.2.10/24] /take [192.0.2.1]", ""},
		"a rehearsal":     {SettingsFlags{NoFloating: true, Hooks: true}, "", saved, "vm []  []", "left out: 192.0.2.10/24"},
		"another site":    {SettingsFlags{Floating: other, Targets: []string{"198.51.100.1"}}, "", saved, "vm [198.51.100.10/24]  [198.51.100.1]", "left out: 192.0.2.10/24"},
		"the file wins":   {SettingsFlags{}, "[timing]\nprofile = 'fast'\n[floating]\naddresses = []", saved, "fast []  [192.0.2.1]", "win over the backup's: 192.0.2.10/24"},
		"an older backup": {SettingsFlags{Floating: other}, "", nil, "standard [198.51.100.10/24]  []", "lacks the floating addresses"},
	} {
		path := filepath.Join(t.TempDir(), "futago.toml")
		if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		cfg, err := config.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.flags.restore(cfg, readOwn(path), c.saved)
		got := fmt.Sprintf("%s %v %s %v", r.Timing.Profile, r.Floating.Addresses, r.Floating.Take, r.Health.Targets)
		if err != nil || got != c.want || !strings.Contains(strings.Join(r.notes, "\n"), c.note) {
			t.Errorf("%s: got %q, %q, %v; want %q, %q", name, got, r.notes, err, c.want, c.note)
		}
	}
}
