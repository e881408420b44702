package integration_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/bmc"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
)

var fenceSeeds = flag.Int("fenceseeds", 1, "how many seeds of faults with fencing")

// acknowledgement is a write that a manager accepted.
type acknowledgement struct {
	name, host string
	from, to   time.Time
}

func TestFence_Seeds(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*fenceSeeds) {
		t.Run(fmt.Sprint(seed+1), func(t *testing.T) {
			t.Parallel()
			rng := rand.New(rand.NewPCG(seed+1, 0))
			// Without a delay, both managers fence at once.
			delay, stayOff := futago.Duration(1+time.Duration(rng.IntN(2))*2*time.Second), rng.IntN(3) == 0
			s := newFencedSite(t, func(d *fence.Device) { d.Delay, d.StayOff = delay, stayOff })
			bmc.BecomeVote(s.Rig)
			w := watchAddresses(s.Rig)
			stop := s.keepWriting(30 * time.Millisecond)
			defer stop()
			var cuts [][2]time.Time
			for range 3 {
				cuts = append(cuts, s.harm(rng))
				s.whole()
			}
			acks := stop()
			s.must(w.end())
			s.audit(acks, cuts)
			t.Logf("%d writes; a was fenced %d times, b %d", len(acks), s.bmc["a"].Fenced.Load(), s.bmc["b"].Fenced.Load())
		})
	}
}

// harm makes several overlapping faults, and returns the period of a partition among them.
func (s *fencedSite) harm(rng *rand.Rand) (cut [2]time.Time) {
	for _, h := range []string{"a", "b"} {
		s.bmc[h].Lag.Store(int64(rng.IntN(2)) * int64(1500*time.Millisecond))
		s.bmc[h].Hang(rng.IntN(4) == 0)
	}
	for step := range 3 {
		host := []string{"a", "b"}[rng.IntN(2)]
		faults := []string{"cut", "cut", "cut one way", "isolate", "power off", "power on", "power on", "kill the manager", "resume the BMC"}
		if step == 0 {
			faults = faults[:5]
		}
		fault := faults[rng.IntN(len(faults))]
		s.t.Logf("%s %s (%s)", time.Now().Format("15:04:05.000"), fault, host)
		switch fault {
		case "cut":
			s.must(s.Lab.Cut("a", "b"))
		case "cut one way":
			s.must(s.Lab.CutOneWay(host, peer(host)))
		case "isolate":
			s.must(s.Lab.Isolate(host))
		case "power off", "power on":
			s.bmc[host].Power(fault == "power on")
		case "kill the manager":
			_ = s.Kill9(host, rig.Manager) // its host may be off
		default:
			s.bmc[host].Hang(false)
		}
		if step == 0 && fault != "power off" {
			cut[0] = time.Now()
		}
		if step == 0 && rng.IntN(3) > 0 { // mostly, fencing gets far before the next fault
			time.Sleep(4 * time.Second)
		}
		time.Sleep(time.Duration(500+rng.IntN(4500)) * time.Millisecond)
	}
	if !cut[0].IsZero() {
		cut[1] = time.Now()
	}
	return cut
}

// keepWriting creates nodes at both managers, over their local sockets.
func (s *fencedSite) keepWriting(pause time.Duration) (stop func() []acknowledgement) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var writers sync.WaitGroup
	var acks [2][]acknowledgement
	for i, host := range []string{"a", "b"} {
		c := s.Client(host)
		writers.Go(func() {
			defer c.Close()
			for n := 0; ctx.Err() == nil; n++ {
				name, from := fmt.Sprint(host, n), time.Now()
				if c.Do(ctx, http.MethodPut, "/api/v1/nodes/"+name, "", map[string]string{"id": name, "platform": "other"}, nil) == nil {
					acks[i] = append(acks[i], acknowledgement{name, host, from, time.Now()})
				}
				time.Sleep(pause)
			}
		})
	}
	return func() []acknowledgement {
		cancel()
		writers.Wait()
		return append(acks[0], acks[1]...)
	}
}

func (s *fencedSite) audit(acks []acknowledgement, cuts [][2]time.Time) {
	if len(acks) == 0 {
		s.t.Fatal("nothing was written")
	}
	for _, cut := range cuts {
		leaders := map[string]bool{}
		for _, a := range acks {
			if a.from.After(cut[0]) && a.to.Before(cut[1]) {
				leaders[a.host] = true
			}
		}
		if len(leaders) > 1 {
			s.t.Errorf("both managers acknowledged writes in the partition from %s", cut[0])
		}
	}
	s.whole()
	for _, host := range []string{"a", "b"} {
		c := s.Client(host)
		for _, a := range acks {
			err := c.Get(s.t.Context(), "/api/v1/nodes/"+a.name, nil, nil)
			if err != nil {
				s.t.Fatalf("%s does not have %s, acknowledged at %s: %v", host, a.name, a.to, err)
			}
		}
		c.Close()
	}
}
