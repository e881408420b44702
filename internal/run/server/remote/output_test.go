package remote

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runoutput"
)

func TestFollowerMissesNothingOfAFailover(t *testing.T) {
	const seen, whole = 2 << 20, 2<<20 + 500_000
	o := newOutput([2]futago.Output{{Size: seen}}, nil, runoutput.Sought{})
	o.streams[0].seek(0)
	_, _ = o.stdout().Write(make([]byte, whole))
	o.publish(o.tails(0))
	var place futago.OutputPlace
	*place.Of(futago.Stdout) = seen
	parts, _ := o.after("run", &place)
	if parts[0].Offset != seen || *place.Of(futago.Stdout) != whole {
		t.Errorf("got the bytes from %d to %v, want %d to %d", parts[0].Offset, place, seen, whole)
	}
}
