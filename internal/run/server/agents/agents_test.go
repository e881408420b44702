package agents

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

func numbers(o futago.AgentOrders) (out []string) {
	for _, t := range o.Topics {
		out = append(out, t.Number)
	}
	return out
}

func TestPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		if _, err := h.ask(); !errors.Is(err, ErrNotLeading) {
			t.Errorf("a manager that does not lead: %v", err)
		}
		l.Begin()
		// The first answer tells what it serves.
		o, took := h.must()
		if took != 0 || !slices.Equal(o.Facilities, []futago.FacilityID{"A"}) || o.Problem != "" || !o.Now.Equal(time.Now()) {
			t.Errorf("after %s: %+v", took, o)
		}
		// Then there is nothing to do.
		if o, took = h.must(); took < 22*time.Second || took > 30*time.Second || len(o.Topics) != 0 {
			t.Errorf("after %s: %+v", took, o)
		}
		// An order for somebody else changes nothing, one for it is there at once.
		answer := h.later()
		w.order("1", "C")
		l.News("C")
		time.Sleep(time.Second)
		w.order("2", "A")
		began := time.Now()
		l.News("A")
		if o, err := answer(); err != nil || time.Since(began) != 0 || !slices.Equal(numbers(o), []string{"2"}) {
			t.Errorf("after %s: %+v, %v", time.Since(began), o, err)
		}
		// As long as the agent has not acted on it, it comes again, but not in a hurry.
		if o, took = h.must(); took != repeatAfter || !slices.Equal(numbers(o), []string{"2"}) {
			t.Errorf("after %s: %+v", took, o)
		}
		// A new one comes with all others.
		answer = h.later()
		w.order("3", "A")
		l.News() // somewhere
		if o, err := answer(); err != nil || !slices.Equal(numbers(o), []string{"2", "3"}) {
			t.Errorf("%+v, %v", o, err)
		}
		// A process that was started again knows nothing.
		h.poll.Instance = "second"
		if o, took = h.must(); took != 0 || len(o.Topics) != 2 {
			t.Errorf("after %s: %+v", took, o)
		}
		// One that does not wait is answered at once.
		h.poll.Hold = 0
		if o, took = h.must(); took != 0 || len(o.Topics) != 2 {
			t.Errorf("after %s: %+v", took, o)
		}
	})
}

// TestPoll_Watches: what an agent is to look for comes until it goes by it.
func TestPoll_Watches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.must()
		answer := h.later()
		w.mu.Lock()
		w.watch = futago.WatchOrder{Revision: "r1", Watches: []futago.FileWatch{{Trigger: "x", Facility: "A", Path: "/in/x"}}}
		w.mu.Unlock()
		l.News("A")
		if o, err := answer(); err != nil || len(o.Topics) != 1 || o.Topics[0].Watch.Revision != "r1" {
			t.Errorf("%+v, %v", o, err)
		}
		if _, took := h.must(); took != repeatAfter {
			t.Errorf("it comes again after %s", took)
		}
		h.poll.Watching = "r1"
		if o, took := h.must(); took < 22*time.Second || len(o.Topics) != 0 {
			t.Errorf("after %s: %+v", took, o)
		}
	})
}

func TestPoll_Ends(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		for _, st := range []struct {
			name string
			do   func()
			want futago.Code
		}{
			{"a newer poll", func() { h.poll.Hold = 0; h.must(); h.poll.Hold = futago.Duration(time.Minute) }, futago.CodeConflict},
			{"removed", func() { l.Remove(h.ID) }, futago.CodeUnauthorized},
			{"another leader", func() { l.End() }, futago.CodeUnavailable},
		} {
			h.must()
			answer, began := h.later(), time.Now()
			st.do()
			if _, err := answer(); futago.CodeOf(err) != st.want || time.Since(began) != 0 {
				t.Errorf("%s: after %s %v", st.name, time.Since(began), err)
			}
		}
	})
}

// TestPoll_Refresh registers the node after its agent has come.
func TestPoll_Refresh(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		nodes := w.nodes
		w.nodes = nil
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		if o, _ := h.must(); len(o.Facilities) != 0 || o.Problem != "no node fits" {
			t.Errorf("%+v", o)
		}
		answer, began := h.later(), time.Now()
		l.Refresh() // nothing has changed
		time.Sleep(time.Second)
		w.mu.Lock()
		w.nodes = nodes
		w.mu.Unlock()
		l.Refresh()
		if o, err := answer(); err != nil || time.Since(began) != time.Second || !slices.Equal(o.Facilities, []futago.FacilityID{"A"}) {
			t.Errorf("after %s: %+v, %v", time.Since(began), o, err)
		}
	})
}

// TestPoll_Twice runs a copy of a host, certificate and all.
func TestPoll_Twice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.must()
		copied := *h
		copied.poll.Instance, copied.from = "copy", h.from.Next()
		copied.must()
		for range 3 {
			if _, err := h.ask(); futago.CodeOf(err) != futago.CodeConflict {
				t.Errorf("the original: %v", err)
			}
		}
		wantReports(t, w, "agent hosta runs twice with one certificate, at 192.0.2.2 and 192.0.2.1")
		want(t, l.Status(w.enrolled)[0].Problem, "its certificate is also used at 192.0.2.1")
		// The copy has gone, and nobody has to do anything.
		time.Sleep(2 * time.Minute)
		l.look(t.Context())
		h.must()
		if p := l.Status(w.enrolled)[0].Problem; p != "" {
			t.Errorf("a problem is left: %s", p)
		}
	})
}

// TestPoll_TwiceElsewhere runs the copy on a host with another address, which serves nothing:
// the original goes on.
func TestPoll_TwiceElsewhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.must()
		copied := *h
		copied.poll.Instance, copied.from = "copy", h.from.Next()
		copied.move("192.0.2.2")
		copied.must()
		for range 3 {
			if o, _ := h.must(); !slices.Equal(o.Facilities, []futago.FacilityID{"A"}) {
				t.Errorf("the original serves %v", o.Facilities)
			}
			if _, err := copied.ask(); futago.CodeOf(err) != futago.CodeConflict {
				t.Errorf("the copy: %v", err)
			}
		}
		wantReports(t, w, "agent hosta runs twice with one certificate, at 192.0.2.2 and 192.0.2.1")
		want(t, l.Status(w.enrolled)[0].Problem, "its certificate is also used at 192.0.2.2")
	})
}

// TestPoll_TwinForEver: a host that was taken over does not fill the history of events.
func TestPoll_TwinForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.poll.Hold = 0
		for i := range 100 {
			h.poll.Instance = strconv.Itoa(i)
			h.must()
			h.poll.Instance = strconv.Itoa(max(0, i-1)) // the one before
			_, _ = h.ask()
		}
		wantReports(t, w, "agent hosta runs twice")
		time.Sleep(tellAgain)
		l.look(t.Context())
		if len(l.told) != 0 {
			t.Error("something is kept")
		}
	})
}

// TestPoll_Restarted: what a process was granted and forgot is looked for once after each
// start, however long the log takes.
func TestPoll_Restarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.poll.Instance, h.poll.Runs = "first", []string{"r1"}
		w.failing = futago.Errorf(futago.CodeUnavailable, "no leader")
		if _, err := h.ask(); futago.CodeOf(err) != futago.CodeUnavailable {
			t.Errorf("answered although nothing was looked for: %v", err)
		}
		w.failing = nil
		h.must()
		h.must()
		h.poll.Instance, h.poll.Runs = "second", nil
		h.must()
		h.must()
		if d := cmp.Diff([]string{"first[r1] [A]", "first[r1] [A]", "second[] [A]"}, w.restarts); d != "" {
			t.Error(d)
		}
	})
}

// TestPoll_Trial: who looks whether an agent would work neither takes its place nor ends
// what it runs.
func TestPoll_Trial(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		look := *h
		look.poll.Instance, look.poll.Trial = "look", true
		if _, err := look.ask(); !errors.Is(err, ErrNotLeading) {
			t.Errorf("a manager that does not lead: %v", err)
		}
		l.Begin()
		for range 2 { // before the agent runs, and while it does
			if o, took := look.must(); took != 0 || !slices.Equal(o.Facilities, []futago.FacilityID{"A"}) || !o.Now.Equal(time.Now()) {
				t.Errorf("after %s: %+v", took, o)
			}
			h.must()
		}
		if d := cmp.Diff([]string{"first of hosta[] [A]"}, w.restarts); d != "" {
			t.Error(d)
		}
		wantReports(t, w)
	})
}

func TestPoll_Bounds(t *testing.T) {
	w := newWorld()
	l := w.list()
	l.Begin()
	for name, spoil := range map[string]func(*futago.AgentPoll){
		"instance":   func(p *futago.AgentPoll) { p.Instance = "" },
		"version":    func(p *futago.AgentPoll) { p.Version = "\x1b[2J" },
		"host_names": func(p *futago.AgentPoll) { p.HostNames = slices.Repeat(p.HostNames, 1000) },
		"addresses":  func(p *futago.AgentPoll) { p.Addresses = slices.Repeat(p.Addresses, 10_000) },
		"facilities": func(p *futago.AgentPoll) { p.Facilities = []futago.FacilityID{"a\nb"} },
	} {
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		spoil(&h.poll)
		_, err := h.ask()
		if futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%s: %v", name, err)
		} else {
			want(t, err.Error(), name)
		}
	}
	if n := l.Connected(); n != 0 {
		t.Errorf("%d agents are connected", n)
	}
}

func TestMayServe(t *testing.T) {
	w := newWorld()
	l := w.list()
	for _, tt := range []struct {
		name    string
		bound   []futago.FacilityID
		named   []futago.FacilityID
		addrs   []string
		want    []futago.FacilityID
		problem string
	}{
		{"by its host", nil, nil, []string{"192.0.2.1"}, []futago.FacilityID{"A"}, ""},
		{"with an address that moves", nil, nil, []string{"192.0.2.1", "192.0.2.9"}, []futago.FacilityID{"A", "X"}, ""},
		{"one of those that fit", nil, []futago.FacilityID{"X"}, []string{"192.0.2.1", "192.0.2.9"}, []futago.FacilityID{"X"}, ""},
		{"one that does not fit", nil, []futago.FacilityID{"A", "B"}, []string{"192.0.2.1"}, []futago.FacilityID{"A"}, "may not act for B: they do not match"},
		{"bound, by its host", []futago.FacilityID{"A"}, nil, []string{"192.0.2.1", "192.0.2.9"}, []futago.FacilityID{"A"}, "may not act for X: its token was issued for other nodes"},
		{"bound, whatever its host", []futago.FacilityID{"B"}, []futago.FacilityID{"B"}, []string{"192.0.2.1"}, []futago.FacilityID{"B"}, ""},
		{"bound, and wants more", []futago.FacilityID{"B"}, []futago.FacilityID{"B", "A"}, []string{"192.0.2.1"}, []futago.FacilityID{"B"}, "--facility A"},
		{"bound, and does not fit", []futago.FacilityID{"B"}, nil, []string{"192.0.2.77"}, nil, "name them in the agent's configuration"},
		{"by another's name", nil, nil, []string{"192.0.2.2"}, nil, "its host is called hostb, and was HOSTA when it was enrolled"},
		{"by another's name, named", nil, []futago.FacilityID{"B"}, []string{"192.0.2.2"}, nil, "re-enrol it"},
		{"by another's name, bound", []futago.FacilityID{"B"}, nil, []string{"192.0.2.2"}, []futago.FacilityID{"B"}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			h := newHost(t, w, l, "hosta", tt.addrs...)
			if strings.HasPrefix(tt.name, "by another") {
				h.poll.HostNames = []string{"hostb"}
			}
			h.Facilities, h.poll.Facilities = tt.bound, tt.named
			got, problem := l.mayServe(h.Agent, h.poll)
			if d := cmp.Diff(tt.want, got); d != "" {
				t.Error(d)
			}
			if want(t, problem, tt.problem); tt.problem == "" && problem != "" {
				t.Errorf("problem %q", problem)
			}
		})
	}
}

// TestPoll_Mixed: agents that came at the same time do not go on doing so.
func TestPoll_Mixed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		const many = 100
		early := 0
		for i := range many {
			h := newHost(t, w, l, fmt.Sprint("host", i), "192.0.2.1")
			h.poll.Hold = futago.Duration(10 * time.Minute)
			h.must()
			if _, took := h.must(); took > 10*time.Minute {
				t.Errorf("after %s", took)
			} else if took < 5*time.Minute {
				early++
			}
			if _, took := h.must(); took < 7*time.Minute {
				t.Errorf("the next one after %s", took)
			}
		}
		if early < many/5 || early > many*4/5 {
			t.Errorf("%d of %d polls ended within half of the time", early, many)
		}
	})
}
