package setupcmd

import (
	"strings"
	"testing"

	"github.com/futago/futago/cmd/futago/internal/cli"
)

func TestWitnessWarnsOfDir(t *testing.T) {
	for data, want := range map[string]bool{"/var/lib/futago-witness": true, "/srv/w": false} {
		var out strings.Builder
		witnessDir{data}.warnOfDir(&cli.Env{Err: &out, Global: &cli.Globals{Dir: "w"}})
		if strings.Contains(out.String(), "pass --data") != want {
			t.Errorf("with %s: %q", data, &out)
		}
	}
}
