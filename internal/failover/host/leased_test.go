package host

import (
	"net/netip"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// A host that wakes from a stall after the groups' time is over is reset only for a resource that outlasts the lease.
func TestJudge_AfterStall(t *testing.T) {
	address := futago.GroupResource{Name: "ip", Address: &futago.GroupAddress{Address: netip.MustParsePrefix("192.0.2.20/24")}}
	script := futago.GroupResource{Name: "script", Exec: &futago.GroupExec{Start: "true"}}
	overlapping := script
	overlapping.MayOverlap = true
	for name, c := range map[string]struct {
		running []futago.GroupResource
		ordered futago.GroupResource // the script in the latest order
		reset   bool
	}{
		"an address":                {[]futago.GroupResource{address}, script, false},
		"an address and a script":   {[]futago.GroupResource{address, script}, script, true},
		"a script that may overlap": {[]futago.GroupResource{address, overlapping}, overlapping, false},
		"may_overlap was withdrawn": {[]futago.GroupResource{address, overlapping}, script, true},
	} {
		s := newSite(t)
		o := options(s.dir)
		o.Now = func() controllerlink.Instant { return controllerlink.Instant(13 * time.Second) }
		h, err := New(o)
		if err != nil {
			t.Fatal(err)
		}
		e := entry{Order: run(1, files(10*time.Second, c.running...)), Within: futago.Duration(10 * time.Second)}
		for _, r := range c.running {
			e.Resources = append(e.Resources, futago.ResourceOnHost{Name: r.Name, Phase: futago.GroupRunning})
		}
		g := h.add("files")
		if err := g.resume(&e); err != nil {
			t.Fatal(err)
		}
		latest := run(1, files(10*time.Second, address, c.ordered))
		g.set(&latest)
		h.judge()
		forGuard, _ := g.entry()
		if (s.fenced() != "") != c.reset || forGuard.Leased == c.reset {
			t.Errorf("%s: reset for %q, and the guard reads leased = %t; want a reset: %t", name, s.fenced(), forGuard.Leased, c.reset)
		}
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	}
}
