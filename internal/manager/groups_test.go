package manager_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
)

// runner is a host's process for groups, which starts and stops them at once.
type runner struct {
	dialer *link.Dialer
	stop   context.CancelFunc
	done   sync.WaitGroup

	mu     sync.Mutex // guards what follows
	tenure placement.Tenure
	on     map[string]futago.GroupOnHost
	ended  int // how often its tenure has
}

func (s *site) run(id futago.MemberID) *runner {
	s.t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	r := &runner{dialer: s.asks(id), stop: stop, on: map[string]futago.GroupOnHost{}}
	c := report.New(report.Options{Dialer: r.dialer, Member: id, Timers: s.config(id).Timing.Timers()})
	r.done.Go(func() {
		defer c.Close()
		for ctx.Err() == nil {
			o, sent, err := c.Report(ctx, r.report(id))
			r.obey(o, sent, err)
			if err != nil {
				time.Sleep(20 * time.Millisecond)
			}
		}
	})
	s.t.Cleanup(r.end)
	return r
}

func (r *runner) report(id futago.MemberID) futago.GroupReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	said := futago.GroupReport{Host: id, Instance: "1", Seen: r.tenure.Orders().Revision}
	for _, o := range r.on {
		said.Groups = append(said.Groups, o)
	}
	return said
}

// end has the host fall silent.
func (r *runner) end() {
	r.stop()
	r.done.Wait()
}

func (r *runner) obey(o futago.GroupOrders, sent controllerlink.Instant, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if until := r.tenure.Until(); until != 0 && controllerlink.Now() > until {
		r.ended++
	}
	if err != nil || !r.tenure.Answered(sent, o) {
		return
	}
	for _, x := range o.Groups {
		on := futago.GroupOnHost{Group: x.Group.Name, Grant: x.Grant, Phase: futago.GroupStopped}
		if x.Run {
			on.Phase = futago.GroupRunning
		}
		r.on[x.Group.Name] = on
	}
}

func (r *runner) runs(group string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.on[group].Phase == futago.GroupRunning && controllerlink.Now() < r.tenure.Until()
}

// manager is the one of a host.
func (s *site) manager(id futago.MemberID) (m *manager.Manager) {
	s.t.Helper()
	s.eventually("a manager on "+string(id), func() error {
		p := s.running[id].in.Load()
		if p == nil {
			return fmt.Errorf("there is none")
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		m = p.m
		if m == nil {
			return fmt.Errorf("it starts")
		}
		return nil
	})
	return m
}

// putGroup makes a group that runs on either host.
func (s *site) putGroup(at futago.MemberID, name string) {
	s.t.Helper()
	g := futago.Group{Name: name, StopWithin: futago.Duration(2 * time.Second), Resources: []futago.GroupResource{{Name: "smbd", Unit: &futago.GroupUnit{Unit: "smbd.service"}}}}
	s.must(s.manager(at).Propose(s.t.Context(), &command.PutGroup{Group: g}))
}

// awaitGroup waits until a group runs on a host, and returns its state.
func (s *site) awaitGroup(ask futago.MemberID, name string, on *runner, id futago.MemberID) (st futago.GroupState) {
	s.t.Helper()
	s.eventually(fmt.Sprintf("group %s runs on %s", name, id), func() (err error) {
		if st, err = s.manager(ask).GroupState(s.t.Context(), name); err != nil {
			return err
		}
		if st.Host != id || !on.runs(name) {
			return fmt.Errorf("it does not: %+v", st)
		}
		return nil
	})
	return st
}

// TestGroups_ManagerDies: when the leader ends, and its port takes connections but answers
// none, groups run on by the orders of the other manager: also on the host of the one that ended.
func TestGroups_ManagerDies(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	other := leader.Peer()
	hosts := map[futago.MemberID]*runner{leader: s.run(leader), other: s.run(other)}
	s.putGroup(other, "files")
	first := s.awaitGroup(other, "files", hosts[futago.MemberA], futago.MemberA)
	silence, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	s.must(err)
	defer silence.Close()
	for _, h := range hosts {
		h.dialer.SetAddress(leader, silence.Addr().String())
	}
	s.mustStop(leader)
	s.eventually("the other manager hears both hosts", func() error {
		on, problems, err := s.manager(other).GroupReports(t.Context())
		if err == nil && (len(on) != 2 || problems["files"] != "") {
			err = fmt.Errorf("%+v %q", on, problems)
		}
		return err
	})
	if now := s.awaitGroup(other, "files", hosts[futago.MemberA], futago.MemberA); now.Grant != first.Grant {
		t.Errorf("it was started anew: %+v, then %+v", first, now)
	}
	t.Logf("tenures ended %d and %d times", hosts[leader].ended, hosts[other].ended)
}

// TestGroups_HostSilent: a group goes to the other host when its own is not heard, and that is
// an event. The standby knows it from the leader.
func TestGroups_HostSilent(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newPair(t)
	a, b := s.run(futago.MemberA), s.run(futago.MemberB)
	s.putGroup(futago.MemberA, "files")
	first := s.awaitGroup(futago.MemberA, "files", a, futago.MemberA)
	before, err := s.status(futago.MemberA)
	s.must(err)
	a.end()
	// The lease counts from the last report, so the test sends that one itself.
	last := report.New(report.Options{Dialer: a.dialer, Member: futago.MemberA, Timers: s.config(futago.MemberA).Timing.Timers()})
	defer last.Close()
	begun := time.Now()
	if _, _, err := last.Report(t.Context(), a.report(futago.MemberA)); err != nil {
		t.Fatalf("the last report: %v", err)
	}
	now := s.awaitGroup(futago.MemberA, "files", b, futago.MemberB)
	if d := time.Since(begun); d < 4*time.Second || now.Grant != first.Grant+1 || now.Event != futago.GroupFailover {
		t.Errorf("after %s: %+v", d, now)
	}
	s.recorded(futago.MemberA, "group files: host a is silent (the host is reachable: check futago-groups there); it moves to b")
	standby := s.leader(futago.MemberA).Peer()
	if on, _, err := s.manager(standby).GroupReports(t.Context()); err != nil || len(on) != 2 {
		if st, err := s.status(standby); err == nil && st.Term != before.Term {
			tier.Missedf(t, "missed heartbeats caused an election, and a new leader has no report of the silent host")
		}
		t.Errorf("the standby knows %+v, %v", on, err)
	}
}

// TestGroups_Cut: a host that reaches the standby alone gets no orders, and gets them again
// when the way to the leader is there.
func TestGroups_Cut(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	s.putGroup(leader, "files")
	d := s.asks(leader.Peer())
	d.SetAddress(leader, "127.0.0.1:1")
	c := report.New(report.Options{Dialer: d, Member: leader.Peer(), Timers: s.config(leader).Timing.Timers()})
	defer c.Close()
	r := futago.GroupReport{Host: leader.Peer(), Instance: "1"}
	for range 3 {
		if o, _, err := c.Report(t.Context(), r); err == nil {
			t.Errorf("orders without a leader: %+v", o)
		}
	}
	d.SetAddress(leader, s.addresses(leader).Cluster)
	s.eventually("orders", func() error {
		o, _, err := c.Report(t.Context(), r)
		if err == nil && len(o.Groups) != 1 {
			err = fmt.Errorf("%+v", o)
		}
		return err
	})
	r.Host = leader
	if _, _, err := c.Report(t.Context(), r); futago.CodeOf(err) == "" {
		t.Error("a host reports for another one")
	}
}

// TestGroups_Own: the managers' own group is listed, moved by a switch, and cannot be anything
// else. A group of its name from before the name was reserved can still be removed.
func TestGroups_Own(t *testing.T) {
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	const path = client.GroupsPath + "/" + futago.ManagersGroup
	do := func(method, path string, in any) error {
		return s.client(leader, func(c *client.Client) error { return c.Do(t.Context(), method, path, "", in, nil) })
	}
	refused := func(what string, err error, code futago.Code, text string) {
		t.Helper()
		if futago.CodeOf(err) != code || !strings.Contains(err.Error(), text) {
			t.Errorf("%s: %v", what, err)
		}
	}
	first := func(want string) {
		t.Helper()
		s.eventually(want, func() error {
			return s.client(leader, func(c *client.Client) error {
				list, err := c.Groups(t.Context())
				if err != nil || len(list) != 1 {
					return fmt.Errorf("%d groups, %w", len(list), err)
				}
				if got := fmt.Sprintf("%t %s %s", list[0].BuiltIn, list[0].Whole(), list[0].State.Host); got != want {
					return fmt.Errorf("it is %s", got)
				}
				return nil
			})
		})
	}
	word := func(verb futago.GroupVerb, host futago.MemberID) error {
		return do(http.MethodPost, path+"/operations", futago.GroupWord{Verb: verb, Host: host})
	}
	first("true running " + string(leader))
	s.must(word(futago.GroupVerbStart, ""))
	refused("start elsewhere", word(futago.GroupVerbStart, leader.Peer()), futago.CodeConflict, "futago groups move managers")
	refused("stop", word(futago.GroupVerbStop, ""), futago.CodeInvalid, "remove [floating] from futago.toml")
	refused("clear", word(futago.GroupVerbClear, ""), futago.CodeConflict, "futago status")
	refused("move nowhere", word(futago.GroupVerbMove, leader), futago.CodeConflict, "is already the leader")
	refused("delete", do(http.MethodDelete, path, nil), futago.CodeInvalid, "cannot be deleted")
	refused("read", do(http.MethodGet, path, nil), futago.CodeNotFound, "has no definition")
	refused("put", do(http.MethodPut, path, futago.Group{Name: futago.ManagersGroup}), futago.CodeInvalid, "is reserved for the managers' built-in group")
	s.must(s.maintain(leader, leader.Peer(), time.Now().Add(time.Hour), false))
	refused("move in maintenance", word(futago.GroupVerbMove, ""), futago.CodeConflict, "futago maintenance off")
	s.must(s.maintain(leader, leader.Peer(), time.Time{}, false))
	s.must(word(futago.GroupVerbMove, ""))
	first("true running " + string(leader.Peer()))

	s.putGroup(leader, futago.ManagersGroup)
	first("false waiting ")
	leader = leader.Peer()
	s.must(word(futago.GroupVerbStop, ""))
	s.must(do(http.MethodDelete, path, nil))
	first("true running " + string(leader))
}
