package hostchecks

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

func TestCommand_MasksItsEnvironment(t *testing.T) {
	for _, c := range []struct{ format, script string }{
		{"", `echo "login with $PASSWORD"; exit 2`},
		{"", `echo "login with $PASSWORD" >&2; exit 3`},
		{"values", `echo "login with $PASSWORD" >&2; exit 1`},
		{"values", `echo "login with $PASSWORD"`},
		{"values", `echo "login with $PASSWORD" >&2; echo a,1`},
		{"number", `echo "login with $PASSWORD" >&2; echo 1`},
		{"number", `echo "login with $PASSWORD"`},
		{"values", `echo "login with $PASSWORD" >&2`},
	} {
		r, err := command(&monitoring.Command{
			Run: []string{"/bin/sh", "-c", c.script}, Format: c.format,
			Env: map[string]resource.Secret{"PASSWORD": "s3cret-word", "LETTER": "l"},
		}, "")(t.Context())
		if got := fmt.Sprintf("%+v %v", r, err); strings.Contains(got, "s3cret") || !strings.Contains(got, "login with") {
			t.Errorf("%s, format %q: %s", c.script, c.format, got)
		}
	}
}
