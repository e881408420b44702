package manager_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/agent/task"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// carrier is the agent of db1 and web1, and does the transfers that are ordered there as a
// real one does.
type carrier struct {
	*simagent.Agent
	s    *site
	from string // a file
	to   string // a directory
}

func (s *site) carrier(at futago.MemberID) *carrier {
	s.t.Helper()
	a, err := simagent.Enrol(s.t.Context(), s.agentToken(at, map[string]any{}), "carrier")
	s.must(err)
	s.t.Cleanup(a.Close)
	c := &carrier{Agent: a, s: s, from: filepath.Join(s.t.TempDir(), "dump"), to: s.t.TempDir()}
	s.set(at, fmt.Sprintf("{id: copy, jobs: [{id: bring, on: web1, transfer: {from: db1, path: %s, directory: %s}}]}", c.from, c.to))
	return c
}

// step does the next part of a transfer, which must be on a node. Before is called when the
// run is granted.
func (c *carrier) step(at futago.MemberID, node futago.FacilityID, before func(run string)) error {
	c.s.t.Helper()
	t, ctx := c.s.t, c.s.t.Context()
	var topic futago.Topic
	c.s.eventually("an order for "+string(node), func() error {
		list, err := c.s.orders(at).Topics(ctx, []futago.FacilityID{node})
		if err == nil && len(list) != 1 {
			err = fmt.Errorf("%+v", list)
		}
		if err == nil {
			topic = list[0]
		}
		return err
	})
	run := topic.Run.Run
	c.s.eventually("the start of "+run, func() error {
		g, err := c.s.orders(at).StartRun(ctx, futago.Agent{ID: c.ID, Name: c.Name}, futago.RunStart{Run: run, Facility: node, Request: "r", At: time.Now()})
		if err == nil && !g.Granted {
			t.Fatal(g.Reason)
		}
		return err
	})
	if before != nil {
		before(run)
	}
	do, err := task.Parse(topic.Run.Task)
	c.s.must(err)
	up := c.uplink()
	defer up.Close()
	var notes bytes.Buffer
	limit, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	value, err := do.Run(limit, task.Env{
		Run: run, Stdout: &notes, Stderr: &notes, Managers: func() (task.Managers, error) { return up, nil }, As: func(_ string, f func() error) error { return f() },
	})
	t.Logf("%s: %d, %v\n%s", run, value, err, &notes)
	c.s.must(c.s.orders(at).EndRun(ctx, futago.Agent{ID: c.ID, Name: c.Name}, futago.RunResult{
		Run: run, Facility: node, Request: "r", End: futago.RunExited, ExitCode: value,
	}))
	return err
}

func (c *carrier) uplink() *uplink.Uplink {
	return uplink.New(uplink.Options{Managers: c.Managers, TLS: c.TLS()})
}

// start begins to bring a file with a text.
func (c *carrier) start(at futago.MemberID, text []byte) (session string) {
	c.s.t.Helper()
	c.s.must(os.WriteFile(c.from, text, 0o600))
	return c.s.startSession(at, httpapi.NewSession{Unit: "copy"})
}

func (c *carrier) arrived(want []byte) {
	c.s.t.Helper()
	got, err := os.ReadFile(filepath.Join(c.to, "dump"))
	if err != nil || !bytes.Equal(got, want) {
		c.s.t.Errorf("%d of %d bytes, %v", len(got), len(want), err)
	}
}

// kept returns which parts of a run's files are on a manager's disk.
func (s *site) kept(at futago.MemberID, run string) (names []string) {
	entries, err := os.ReadDir(filepath.Join(s.dir(at), "transfers", run))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		s.t.Fatal(err)
	}
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// TestTransfers_OverASwitch has the managers change between send and receive, in each way.
func TestTransfers_OverASwitch(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	s.must(s.putNode(leader, futago.Node{ID: "web1", Platform: futago.PlatformLinux}))
	s.must(s.putNode(leader, futago.Node{ID: "db1", Platform: futago.PlatformLinux}))
	c := s.carrier(leader)

	// Both have all of it when the sender is done, so one may die at once.
	large := bytes.Repeat([]byte("0123456789abcdef"), futago.MaxFilePart/16+1)
	run := c.start(leader, large) + "~bring.send~1:db1"
	s.must(c.step(leader, "db1", nil))
	if a, b := s.kept(leader, run), s.kept(leader.Peer(), run); len(a) != 3 || !slices.Equal(a, b) {
		t.Errorf("manager %s has %q, and the other one %q", leader, a, b)
	}
	s.mustStop(leader)
	alone := leader.Peer()
	s.eventually("the other one leads", func() error {
		if l := s.leader(alone); l != alone {
			return errors.New("it does not")
		}
		return nil
	})
	s.must(c.step(alone, "web1", nil))
	c.arrived(large)

	// What comes to the only one is on the other one soon after that is back.
	run = c.start(alone, []byte("alone")) + "~bring.send~1:db1"
	s.must(c.step(alone, "db1", nil))
	s.start(leader)
	s.awaitWord(alone, futago.RedundancyFull)
	s.eventually("it has caught up", func() error {
		if got := s.kept(leader, run); len(got) != 2 {
			return fmt.Errorf("it has %q", got)
		}
		return nil
	})
	s.mustStop(alone)
	s.eventually("the first one leads again", func() error {
		if l := s.leader(leader); l != leader {
			return errors.New("it does not")
		}
		return nil
	})
	s.must(c.step(leader, "web1", nil))
	c.arrived([]byte("alone"))

	// When the files are nowhere to be had, that is a clear end.
	run = c.start(leader, []byte("lost")) + "~bring.send~1:db1"
	s.must(c.step(leader, "db1", nil))
	s.must(os.RemoveAll(filepath.Join(s.dir(leader), "transfers", run)))
	if err := c.step(leader, "web1", nil); futago.CodeOf(err) != futago.CodeNotFound || !strings.Contains(err.Error(), "start that manager") {
		t.Errorf("files that nobody has: %v", err)
	}
}

// TestTransfers_Grant: an agent reaches the files of its own runs, while they run.
func TestTransfers_Grant(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	s.must(s.putNode(leader, futago.Node{ID: "web1", Platform: futago.PlatformLinux}))
	s.must(s.putNode(leader, futago.Node{ID: "db1", Platform: futago.PlatformLinux}))
	c := s.carrier(leader)
	other, err := simagent.Enrol(t.Context(), s.agentToken(leader, map[string]any{}), "other")
	s.must(err)
	defer other.Close()
	refused := func(a *simagent.Agent, method, run string) {
		t.Helper()
		up := uplink.New(uplink.Options{Managers: a.Managers, TLS: a.TLS()})
		defer up.Close()
		path := "/agent/v1/files/" + run + "/list"
		var err error
		if method == http.MethodPut {
			err = up.Put(t.Context(), path+"?whole=1", []byte("x"), func(error) {})
		} else {
			_, err = up.Get(t.Context(), path, make([]byte, 100), func(error) {})
		}
		if futago.CodeOf(err) != futago.CodeForbidden && futago.CodeOf(err) != futago.CodeNotFound {
			t.Errorf("%s %s by %s: %v", method, run, a.Name, err)
		}
	}
	session := c.start(leader, []byte("text"))
	send, receive := session+"~bring.send~1:db1", session+"~bring.receive~1:web1"
	refused(c.Agent, http.MethodPut, send) // not granted yet
	s.must(c.step(leader, "db1", func(run string) {
		if run != send {
			t.Errorf("it is called %s", run)
		}
		refused(other, http.MethodPut, send)
		refused(c.Agent, http.MethodGet, send)
		// More than there can be room for is refused at once, and not tried again.
		up := c.uplink()
		defer up.Close()
		err := up.Put(t.Context(), "/agent/v1/files/"+run+"/list?whole=100000000000000", []byte("x"), func(error) {})
		if futago.CodeOf(err) != futago.CodeStorageFull || !strings.Contains(err.Error(), "manager "+string(leader)+": no space for") {
			t.Errorf("100 TB: %v", err)
		}
	}))
	refused(c.Agent, http.MethodPut, send) // over
	s.must(c.step(leader, "web1", func(run string) {
		refused(other, http.MethodGet, receive)
		refused(c.Agent, http.MethodPut, receive)
		refused(c.Agent, http.MethodGet, strings.Replace(run, "web1", "db1", 1))
		// The part that this manager has lost comes from the other one.
		s.must(os.RemoveAll(filepath.Join(s.dir(leader), "transfers", send)))
	}))
	c.arrived([]byte("text"))

	for _, id := range []futago.MemberID{leader, leader.Peer()} {
		s.must(s.tidyTransfers(id, time.Now().Add(-time.Hour)))
		if len(s.kept(id, send)) == 0 {
			t.Errorf("manager %s has removed what has just come", id)
		}
		s.eventually("the files go with their transfer", func() error {
			if err := s.tidyTransfers(id, time.Now().Add(time.Hour)); err != nil {
				return err
			}
			if left := s.kept(id, send); len(left) > 0 {
				return fmt.Errorf("manager %s has %q", id, left)
			}
			return nil
		})
	}
	s.must(s.client(leader, func(cl *client.Client) error {
		v, err := cl.Session(t.Context(), session)
		if err == nil && v.Whole.Status != futago.JobNormal {
			err = fmt.Errorf("%+v", v.Whole)
		}
		return err
	}))
}

func (s *site) tidyTransfers(id futago.MemberID, before time.Time) error {
	p := s.running[id].in.Load()
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.m.TidyTransfers(s.t.Context(), before)
}
