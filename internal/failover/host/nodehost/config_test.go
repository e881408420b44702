package nodehost

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/config"
)

func TestLoad(t *testing.T) {
	path := filepath.Join(t.TempDir(), ConfigName)
	for text, want := range map[string]string{
		"\ufeffnode = 'fs1'\r\n":             "<nil>",
		"":                                   "cannot be a node",
		"node = 'a'":                         "cannot be a node",
		"node = 'fs1'\nlisten = '7706'":      "not a valid address",
		"node = 'fs1'\nfence = 'none'":       "unknown key",
		"node = 'fs1'\ngroups.fence = 'off'": "groups.fence",
		"node = 'fs1'\nhealth.targets = ['a router']": "health.targets",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := Load(path)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
		if err == nil && c.Groups.Fence != config.FenceReboot {
			t.Errorf("%q: the host would not reset itself", text)
		}
	}
}
