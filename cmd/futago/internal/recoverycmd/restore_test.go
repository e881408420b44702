package recoverycmd

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/host/atomicfile"
)

func TestRestoreWarnsOfRenaming(t *testing.T) {
	for status, want := range map[string]string{
		"": "",
		`{"instance":"1","host":"a","groups":[{"group":"web"}]}`: "",
		`{"instance":"1","host":"b"}`:                            "",
		`{"instance":"1","host":"b","groups":[{"group":"web"}]}`: "Warning: this host serves failover groups as host b",
		`{"instance":`: "Warning: cannot tell whether",
	} {
		cfg := config.Default()
		cfg.Groups.RunDir = t.TempDir()
		if status != "" {
			if err := atomicfile.WriteSummed(filepath.Join(cfg.Groups.RunDir, "status.json"), []byte(status), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var said strings.Builder
		warnOfRenaming(&cli.Env{Err: &said}, cfg)
		if !strings.HasPrefix(said.String(), want) || (want == "") != (said.Len() == 0) {
			t.Errorf("with the status %s, it says %q; want %q", status, said.String(), want)
		}
	}
}
