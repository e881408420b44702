package jobcmd

import (
	"maps"
	"strings"
	"testing"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/futago"
)

func TestSetKeepsDeclaredSecretWhole(t *testing.T) {
	var warnings strings.Builder
	args := startArgs{Assignments: []string{"A=1;PW=abcd;TAIL=x", "B=2;C=3"}}
	unit := futago.JobUnit{Variables: []futago.JobVariable{{Name: "PW", Type: futago.JobTypeSecret}}}
	err := args.parse(&cli.Env{Err: &warnings}, &unit)
	want := map[string]string{"A": "1", "PW": "abcd;TAIL=x", "B": "2", "C": "3"}
	if err != nil || !maps.Equal(args.Set, want) {
		t.Errorf("got %q, %v", args.Set, err)
	}
	if said := warnings.String(); !strings.Contains(said, "PW") || strings.Contains(said, "TAIL") {
		t.Errorf("the warning is %q", said)
	}
}
