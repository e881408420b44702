package failover

import (
	"net/netip"
	"runtime"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/test/tier"
)

// TestOverload requires that busy processors cause no failover. Each manager's host runs
// two busy loops for each core, while clients write and send traps.
func TestOverload(t *testing.T) {
	if *overload == 0 {
		tier.Elsewhere(t, "go test -overload, alone, because it slows every other test on the machine")
	}
	p := newPair(t, timing(), netip.MustParsePrefix(*floating))
	w := p.begin(t)
	r := round{At: time.Now()}
	_, r.Host = w.served()
	r.Victim = r.Host
	var loops []*lab.Process
	for range 2 * runtime.NumCPU() {
		for _, host := range []string{"a", "b"} {
			loop, err := p.Lab.Host(host).Start(t.Context(), lab.Proc{Name: "busy", Path: "sh", Args: []string{"-c", "while :; do :; done"}})
			must(t, err)
			loops = append(loops, loop)
		}
	}
	time.Sleep(*overload)
	for _, loop := range loops {
		must(t, loop.Terminate())
	}
	undone := time.Now()
	w.rest(t)
	p.heal(t)
	w.end(t, &r, undone)
	t.Log(r)
	for _, s := range p.switchesSince(t, r.At) {
		t.Errorf("false failover from %s to %s: %s %s", s.From, s.To, s.Cause, s.Detail)
	}
}
