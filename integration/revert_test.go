package integration_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	agentid "github.com/futago/futago/agent/identity"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

var revertSeeds = flag.Int("revertseeds", 1, "number of seeds of TestRevertsAndRenumbering")

// How a reverted manager returns.
const (
	besideRunningPeer = iota
	withItsPeer
	aloneAndOld
	aloneAndRecent // inside the window: changes may be lost, but no run repeats
)

func TestRevertsAndRenumbering(t *testing.T) {
	t.Parallel()
	for seed := *first; seed < *first+*revertSeeds; seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			t.Parallel()
			rng := rand.New(rand.NewPCG(uint64(seed), 16))
			r := reverter{fleet: newFleet(t, rig.Options{}, "e1"), published: map[string]netip.Prefix{}}
			r.staff(often, "e1")
			for round, how := range rng.Perm(aloneAndRecent + 1) {
				r.revert([]string{"a", "b"}[rng.IntN(2)], how)
				if round < 3 {
					r.renumber([]string{"a", "b"}[rng.IntN(2)], byte(200+round))
				}
			}
			r.same()
		})
	}
}

type reverter struct {
	*fleet
	acknowledged []string // sessions
	published    map[string]netip.Prefix
}

// use sends the operator's requests to a host's local socket, which no renumbering affects.
func (r *reverter) use(host string) {
	r.operator = r.Client(host)
	r.t.Cleanup(r.operator.Close)
}

func (r *reverter) settle() {
	r.AwaitFull(time.Minute)
	r.use(r.leads())
}

// snapshot copies a host's disk, and returns a function that puts the copy back.
func (r *reverter) snapshot(host string, old bool) func() {
	dir := r.Path(host)
	thaw, err := r.Freeze(host, rig.Both)
	r.must(err)
	r.Await(10*time.Second, "a copy of "+dir, func() error {
		return errors.Join(os.RemoveAll(dir+".copy"), exec.CommandContext(r.t.Context(), "cp", "-a", dir, dir+".copy").Run())
	})
	if old { // the readmission raises the floor, as a minute would
		r.kill(host)
		r.word(peer(host), futago.RedundancyNoSpare)
		r.use(peer(host))
		r.node(futago.Node{ID: "alone"})
		r.start(host)
	} else {
		r.must(thaw())
	}
	r.settle()
	return func() { r.must(errors.Join(os.RemoveAll(dir), os.Rename(dir+".copy", dir))) }
}

func (r *reverter) revert(host string, how int) {
	r.t.Logf("revert %s, kind %d", host, how)
	r.settle()
	r.kill("e1")
	pending := r.begin(oneJob("pending", "e1", counted+done))
	back := r.snapshot(host, how == aloneAndOld)
	r.start("e1")
	r.ended(pending, time.Minute)
	later := r.begin(oneJob("later", "e1", counted+done))
	r.ended(later, time.Minute)
	r.acknowledged = append(r.acknowledged, pending)
	if how != aloneAndRecent {
		r.acknowledged = append(r.acknowledged, later)
	}
	r.settle()

	if how == besideRunningPeer {
		r.kill(host)
	} else {
		r.kill("w", host, peer(host)) // the witness first, so that both stay holders
		r.start("w")
	}
	back()
	r.start(host)
	leads := how >= aloneAndOld && r.leadsAlone(host)
	if leads {
		if how == aloneAndOld {
			r.t.Fatal("an old copy leads")
		}
		r.use(host)
		// The agent answers with the result that it remembers. The count of starts below shows that it repeats nothing.
		held := r.ended(pending, time.Minute).Whole
		if run := held.Jobs[0].Runs[0]; run.Status != futago.JobNormal {
			r.t.Errorf("the finished run was settled as %+v", run)
		}
		// A new session shows that success, because the lost history has held the first.
		page, err := r.operator.Sessions(r.t.Context(), futago.SessionQuery{Unit: "pending", Limit: 1})
		r.must(err)
		if closing := r.ended(page.Sessions[0].ID, time.Minute).Whole; closing.Status != futago.JobNormal {
			r.t.Errorf("its work was settled as %+v", closing)
		}
	}
	if how != besideRunningPeer {
		r.start(peer(host))
	}
	if leads {
		r.found(r.mends(peer(host))(), "two histories")
	}
	r.settle()
	for _, session := range r.acknowledged {
		r.session(session) // fails the test if it is gone
	}
	for run, n := range r.starts() {
		if n != 1 {
			r.t.Errorf("%s started %d times", run, n)
		}
	}
}

// leadsAlone waits until a manager either leads or reports why it must not.
func (r *reverter) leadsAlone(host string) (leads bool) {
	r.Await(time.Minute, host+" leads or refuses to", func() error {
		st, err := r.Status(host)
		all := strings.Join(st.Findings, "; ")
		leads = st.Leader != ""
		if leads || clusterfact.First(&st, clusterfact.OldCopy) != nil || st.ThirdVote.Holders == peer(host) {
			return nil
		}
		return errors.Join(err, errors.New(all))
	})
	return leads
}

// renumber publishes a new address for a host, and removes the one that it added before.
func (r *reverter) renumber(host string, last byte) {
	nic := r.Lab.Host(host).Interfaces()[0]
	ip := nic.Addr().As4()
	ip[3] = last
	addr := netip.AddrFrom4(ip)
	if old, ok := r.published[host]; ok {
		r.must(nic.DelAddr(old))
	}
	r.published[host] = netip.PrefixFrom(addr, 32)
	r.must(nic.AddAddr(r.published[host]))
	r.found(r.mends(host, "--cluster", addr.String()+":7701")(), "is now at "+addr.String())
	r.Await(time.Minute, "the agent learns "+addr.String(), func() error {
		id, err := agentid.Load(r.Path("e1"))
		if err == nil && !slices.Contains(id.Managers(), addr.String()+":7700") {
			err = fmt.Errorf("it knows %v", id.Managers())
		}
		return err
	})
}
