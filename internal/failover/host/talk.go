package host

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// final is how this host leaves the others.
type final struct {
	// action is what the leader was told is about to be done.
	action futago.GroupFinal
	// leaving: all groups are to go, for the host is about to go down. gone: the leader lets none
	// run here any more, and has heard that all have stopped.
	leaving, gone bool
	// halting: systemd is shutting the host down.
	halting bool
}

// retryPause is the least pause after a report that failed.
const retryPause = 20 * time.Millisecond

// talk reports to the leader and takes in its orders until ctx ends.
func (h *Host) talk(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-h.told: // what has changed until now is in the report
		default:
		}
		r, held := h.report()
		one, cancel := context.WithCancel(ctx)
		if held {
			// The leader keeps the answer back. It is to hear of changes at once.
			go func() {
				select {
				case <-h.told:
					cancel()
				case <-one.Done():
				}
			}()
		}
		slept := h.o.Slept() // before the report, so that the tenure is rather too short
		o, sent, err := h.o.Leader.Report(one, r)
		broken := one.Err() != nil
		cancel()
		if err == nil {
			h.answered(sent.After(slept), o)
			h.finish(&r, &o)
			continue
		}
		if broken {
			continue
		}
		h.unheard(err)
		select {
		case <-ctx.Done():
		case <-time.After(retryPause):
		}
	}
}

// unheard notes why there is no answer.
func (h *Host) unheard(err error) {
	h.mu.Lock()
	first := h.err == ""
	h.err = err.Error()
	h.mu.Unlock()
	if !first {
		return
	}
	h.log.Warn("the leader does not answer this host's group reports", "err", err)
	if err := h.writeStatus(); err != nil {
		h.log.Warn("status of the groups", "err", err)
	}
}

// report is what the leader has to know now. held tells that it may keep its answer back, and
// that the report may be broken off for a newer one. Each report that is broken off costs a
// part of the tenure, so that in its last half one is answered at once.
func (h *Host) report() (r futago.GroupReport, held bool) {
	r = futago.GroupReport{Host: h.o.Host, Instance: h.instance, Surveys: true, Virtual: h.o.Virtual}
	live := false
	for _, g := range h.all() {
		on := g.status()
		live = live || on.Phase != futago.GroupStopped
		r.Groups = append(r.Groups, on)
	}
	slices.SortFunc(r.Groups, func(a, b futago.GroupOnHost) int { return cmp.Compare(a.Group, b.Group) })
	r.Director = h.directorReport()
	r.Stops = h.stops.current()
	now := h.now()
	h.mu.Lock()
	defer h.mu.Unlock()
	for i := range r.Groups {
		r.Groups[i].Linked, r.Groups[i].Unlinked = h.link.works, h.link.problem
	}
	r.Leaving = h.final.leaving
	o := h.tenure.Orders()
	if powers(o.Final) && !live {
		r.Done, h.final.action = o.Step, o.Final
	}
	if h.tenure.Until().Sub(now) >= o.Lease.D()/2 {
		r.Seen = o.Revision
	}
	return r, r.Seen != ""
}

// powers reports whether a final action is for the host itself.
func powers(f futago.GroupFinal) bool {
	return f == futago.FinalShutdown || f == futago.FinalReboot
}

// finish does what was ordered for the host, when the leader has noted that it is about to
// be done: so it is done once.
func (h *Host) finish(r *futago.GroupReport, o *futago.GroupOrders) {
	reportedLive := slices.ContainsFunc(r.Groups, func(on futago.GroupOnHost) bool { return on.Phase != futago.GroupStopped })
	granted := slices.ContainsFunc(o.Groups, func(g futago.GroupOrder) bool { return g.Run })
	h.mu.Lock()
	h.final.gone = r.Leaving && !o.Linger && !granted && !reportedLive
	action := h.final.action
	h.mu.Unlock()
	if r.Done == 0 || o.Final != futago.FinalNone && o.Step == r.Done || h.o.Power == nil {
		return
	}
	h.log.Warn("running a final action on this host", "action", action)
	if err := h.o.Power(action); err != nil {
		h.log.Error("the final action has failed", "err", err)
	}
}

// Status is what people on the host can see when no manager answers.
type Status struct {
	futago.GroupReport
	// HeardAt is when the leader last answered, by the time of this status, and Problem why it does
	// not now.
	HeardAt time.Time `json:"heard_at,omitzero"`
	Problem string    `json:"problem,omitempty"`
	// Left is for how long the groups may run without another answer. Less than nothing: since
	// when they have had to stop.
	Left futago.Duration `json:"left"`
	// Running is whether the process runs that made this status.
	Running bool `json:"running"`
}

const statusName = "status.json"

func (h *Host) writeStatus() error {
	h.writeOwned()
	return h.journal.write(statusName, func() any {
		r, _ := h.report()
		r.Director = nil // its counters would be stale
		h.mu.Lock()
		defer h.mu.Unlock()
		return Status{GroupReport: r, HeardAt: h.heard, Problem: h.err}
	})
}

// Read returns the status in a directory that is that of a [Host]. An error with
// CodeNotFound says that none has run there since the host's start.
func Read(dir string) (s Status, err error) {
	j := journal{dir: dir}
	if err := load(filepath.Join(dir, statusName), &s); err != nil {
		return s, err
	}
	if s.Instance == "" {
		return s, futago.Errorf(futago.CodeNotFound, "no groups have run on this host since its start").
			WithAction("see systemctl status futago-groups, and futago groups")
	}
	t, err := j.tenure()
	if err != nil {
		return s, err
	}
	o := Options{}
	o.defaults()
	for _, l := range t.Leases {
		t.Until = max(t.Until, min(l.End(), o.Now().After(o.Slept()+futago.GroupCalm))) // a hold has no end
	}
	if t.Until != 0 {
		s.Left = futago.Duration(t.Until.Sub(o.Now().After(o.Slept())).Round(time.Millisecond))
	}
	id, err := holder(dir, lockName)
	s.Running = err == nil && id.Alive()
	s.Problem = strings.TrimSpace(s.Problem)
	return s, nil
}
