package fileserver

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/exitreason"
	"github.com/futago/futago/internal/futago"
)

func TestExitLeavesAnEventAndAReason(t *testing.T) {
	hung, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer hung.Close()
	monitor := "w -c 1 -r 1 -a " + hung.Addr().String()
	for name, c := range map[string]struct{ args, want string }{
		"invalid option":     {monitor + " -s data -i 0", "sambamon w: 11 "},
		"misplaced password": {monitor + " -s data -u -p hunter2", "sambamon w: 11 "},
		"no share":           {monitor, "sambamon w: 12 "},
		"hung server":        {monitor + " -s data", "sambamon w: 74 "},
		"already stopped":    {"w -stop", ""},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "reason")
			if err := os.WriteFile(file, nil, 0o600); err != nil {
				t.Fatal(err)
			}
			t.Setenv(exitreason.Variable, file)
			events := ""
			err := Command{
				Kind: Samba, Args: strings.Fields(c.args), Err: io.Discard, Directory: t.TempDir(),
				Report: func(_ futago.Severity, text string) { events += text + "\n" },
			}.Run(t.Context())
			if err == nil {
				t.Fatal("got no error, want one")
			}
			for what, got := range map[string]string{"events": events, "reason": exitreason.Read(file)} {
				// Only an empty text contains "" once.
				if strings.Count(got, c.want) != 1 || strings.Contains(got, "hunter2") {
					t.Errorf("got the %s %q, want %q once and no password", what, got, c.want)
				}
			}
		})
	}
}
