package integration_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// shared is an address that two hosts pass to each other.
var shared = netip.MustParsePrefix("10.77.0.200/24")

// Two hosts share an address, as docs/guide/agents.md has it: A and B are their nodes, and X is
// whichever has the address. Jobs of X follow it, and one that runs when it moves is brought
// to its end where it is.
func TestAgents_SharedAddress(t *testing.T) {
	t.Parallel()
	f := newFleet(t, rig.Options{}, "e1", "e2")
	addr := func(h string) []netip.Addr { return []netip.Addr{f.Lab.Host(h).Addr()} }
	f.node(futago.Node{ID: "A", HostNames: []string{"hosta"}, Addresses: addr("e1")})
	f.node(futago.Node{ID: "B", HostNames: []string{"hostb"}, Addresses: addr("e2")})
	f.node(futago.Node{ID: "X", HostNames: []string{"hosta", "hostb"}, Addresses: []netip.Addr{shared.Addr()}})
	f.must(f.Lab.Host("e1").Interface("eth0").AddAddr(shared))
	for h, name := range map[string]string{"e1": "hosta", "e2": "hostb"} {
		f.Enrol(h, func(c *config.Agent) { c.HostName = name })
		f.start(h)
	}
	f.serves("e1", "A", "X")
	f.serves("e2", "B")

	at, other := "e1", "e2"
	own := map[string]futago.FacilityID{"e1": "A", "e2": "B"}
	for range 3 {
		long := f.begin(oneJob("long", "X", counted+gated+where+done))
		f.started(long, "it")
		f.must(f.Lab.Host(at).Interface("eth0").DelAddr(shared))
		f.must(f.Lab.Host(other).Interface("eth0").AddAddr(shared))
		// Nobody has told the managers yet. X must not run where its address is not.
		f.ran(other, "X")
		f.ran(at, own[at])
		f.ran(other, own[other])
		f.open(long)
		if s := f.ended(long, time.Minute); s.Whole.Status != futago.JobNormal {
			t.Errorf("%+v", s.Whole)
		}
		if got := f.place(long, "it", "X"); got != at {
			t.Errorf("the job that ran when the address moved was at %s, and ended at %q", at, got)
		}
		f.serves(at, own[at])
		f.serves(other, own[other], "X")
		at, other = other, at
	}
	if err := f.audit(); err != nil {
		t.Error(err)
	}
}

// The cluster software of two hosts starts an agent of its own for X along with the service,
// by the node's id and a token for it. Jobs of X run where the service is. One that runs when
// it moves goes on, and is reported when the service comes back.
func TestAgents_NodeOfAService(t *testing.T) {
	t.Parallel()
	f := newFleet(t, rig.Options{}, "e1", "e2")
	f.node(futago.Node{ID: "X"})
	for _, h := range []string{"e1", "e2"} {
		f.Enrol(h, func(c *config.Agent) { c.Facilities = []futago.FacilityID{"X"} }, "X")
	}
	move := func(from, to string) {
		if from != "" {
			f.must(f.Process(from).Terminate())
			f.must(f.Process(from).Wait(t.Context()))
		}
		f.start(to)
		f.serves(to, "X")
		f.ran(to, "X")
	}
	move("", "e1")
	long := f.begin(oneJob("long", "X", counted+gated+where+done))
	f.started(long, "it")
	move("e1", "e2")
	f.open(long)
	f.await(func() bool {
		_, ended, err := f.Journal("e1")[0].End()
		return err == nil && ended
	})
	if w := waits(f.session(long).Whole); len(w) != 1 || w[0].For != "run" {
		t.Errorf("it waits for %+v", w)
	}
	move("e2", "e1")
	if s := f.ended(long, time.Minute); s.Whole.Status != futago.JobNormal || f.place(long, "it", "X") != "e1" {
		t.Errorf("%+v", s.Whole)
	}
	if err := f.audit(); err != nil {
		t.Error(err)
	}
}

// where has a command tell its host.
const where = `echo "at $` + rig.HostVariable + `"; `

// ran runs a job on a node, which must run on a host.
func (f *fleet) ran(host string, node futago.FacilityID) {
	f.t.Helper()
	s := f.begin(oneJob("short", string(node), counted+where+done))
	f.ended(s, time.Minute)
	if got := f.place(s, "it", node); got != host {
		f.t.Errorf("a job of %s ran at %q, not at %s", node, got, host)
	}
}

// place is the host where the first run of a job was.
func (f *fleet) place(session, job string, node futago.FacilityID) string {
	f.t.Helper()
	var r futago.Run
	f.do(http.MethodGet, fmt.Sprintf("%s/%s~%s~1:%s", client.RunsPath, session, job, node), nil, &r)
	if r.Result == nil || r.Result.End != futago.RunExited {
		return fmt.Sprintf("nowhere: %+v, %+v", r.RunRecord, r.Result)
	}
	_, at, _ := strings.Cut(string(r.Result.Stdout.Tail), "at ")
	at, _, _ = strings.Cut(at, "\n")
	return at
}
