package remote

import (
	"bufio"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runoutput"
)

// FuzzPollReply checks that no reply of a host breaks the output that followers read.
func FuzzPollReply(f *testing.F) {
	f.Add("data 0 0 3\nup\ndata 1 7 1\nxstate ended closed failed 143 TERM\n")
	f.Add("data 0 1 1\nxdata 0 0 1\nxstate ended\n")
	f.Fuzz(func(t *testing.T, reply string) {
		a := attachment{out: newOutput([2]futago.Output{{Size: 5, Tail: []byte("old")}}, nil, runoutput.Sought{})}
		_, _ = a.read(bufio.NewReader(strings.NewReader(reply)))
		a.out.after("run", &futago.OutputPlace{})
		size := a.out.tails(0)[1].Size
		if size != a.offsets[1] {
			t.Errorf("stderr has %d bytes, want %d", size, a.offsets[1])
		}
	})
}
