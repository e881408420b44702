package eventcmd

import (
	"strings"
	"testing"

	"github.com/futago/futago/cmd/futago/internal/cli"
)

func TestSearchForVerbOrID(t *testing.T) {
	for word, want := range map[string]string{"remove": "are list and show", "12": "futago event show 12", "timeout": ""} {
		var said strings.Builder
		(&EventsCmd{Text: []string{word}}).noteSearch(&cli.Env{Err: &said})
		if !strings.Contains(said.String(), want) || (want == "") != (said.Len() == 0) {
			t.Errorf("futago events %s says %q, want %q", word, &said, want)
		}
	}
}
