package triggerrunner

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/jobs"
	"github.com/futago/futago/manager/internal/ledger"
	"github.com/futago/futago/triggers"
)

const (
	// fileChanged has the trigger as its key. Nothing shows that it is over, so it lasts for changedLife.
	fileChanged = "job-file-changed"
	changedLife = 7 * 24 * time.Hour
	// fileOpen has the key TRIGGER/NODE. It expires after openLife if the agent is no longer heard.
	fileOpen = "job-file-open"
	openLife = 5 * time.Minute
	// unsettledLife is how long a report of unsettled files counts.
	unsettledLife = 6 * consumed.UnsettledRepeat
)

// unsettledFiles is what the agents last said of the files that are on their way.
type unsettledFiles struct {
	mu      sync.Mutex
	byWatch map[watchOf]unsettledReport
}

type watchOf struct {
	trigger string
	node    futago.FacilityID
}

type unsettledReport struct {
	paths map[string]bool
	at    time.Time
}

func (u *unsettledFiles) set(w watchOf, paths []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.byWatch == nil {
		u.byWatch = map[watchOf]unsettledReport{}
	}
	maps.DeleteFunc(u.byWatch, func(_ watchOf, old unsettledReport) bool { return time.Since(old.at) > unsettledLife })
	report := unsettledReport{map[string]bool{}, time.Now()}
	for _, path := range paths {
		report.paths[jobs.Foreign(path)] = true
	}
	u.byWatch[w] = report
}

func (u *unsettledFiles) remove(a work.Arrival) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.byWatch[watchOf{a.Trigger, a.Node}].paths, a.Path)
}

// Unsettled reports whether an agent sees a file at the path of an arrival that it has yet to report.
func (r *Runner) Unsettled(a work.Arrival) bool {
	u := &r.unsettled
	u.mu.Lock()
	defer u.mu.Unlock()
	for w, report := range u.byWatch {
		if w.node == a.Node && report.paths[a.Path] && time.Since(report.at) <= unsettledLife {
			return true
		}
	}
	return false
}

// watching returns the file trigger of a watch that is in force, or nil. The caller holds mu.
func (r *Runner) watching(w futago.FileWatch) *activeTrigger {
	if !slices.ContainsFunc((*r.watches.Load())[w.Facility], func(o futago.FileWatch) bool { return o.Trigger == w.Trigger }) {
		return nil
	}
	return cmp.Or(r.active[w.Trigger], r.paused[w.Trigger])
}

// noteUnsettled takes an agent's report, and warns of a writer that keeps a file from arriving.
func (r *Runner) noteUnsettled(ctx context.Context, w futago.FileWatch, u *consumed.Unsettled) error {
	a := r.watching(w)
	if a == nil {
		return nil
	}
	r.unsettled.set(watchOf{w.Trigger, w.Facility}, u.Paths)
	key := w.Trigger + "/" + string(w.Facility)
	switch {
	case u.Open != "" && !a.Disabled:
		s := alert.System(fileOpen, key, alert.Warning, owed.StillWritten.New(jobs.Foreign(u.Open), w.Facility, consumed.WriterGrace))
		s.Expire = openLife
		return r.raise(ctx, a, s)
	case u.Closed:
		return r.raise(ctx, a, alert.System(fileOpen, key, alert.OK, owed.WriterGone.New(w.Facility)))
	}
	return nil
}

// raise precedes the commit of its cause, which the agent repeats after a failure.
func (r *Runner) raise(ctx context.Context, a *activeTrigger, s alert.Signal) error {
	if r.Alerts == nil {
		return nil
	}
	s.Unit = string(a.Start.Unit)
	if err := r.Alerts.Submit(ctx, alert.Input{Signals: []alert.Signal{s}}); err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the report may not have been committed").Wrap(err).WithAction("retry")
	}
	return nil
}

func (r *Runner) warnOfChange(ctx context.Context, a *activeTrigger, said *futago.Fact) error {
	if a.Disabled {
		return nil
	}
	s := alert.System(fileChanged, a.Name, alert.Warning, said)
	s.Expire = changedLife
	return r.raise(ctx, a, s)
}

// noteChanged adds the files that have changed in place to a batch, and warns of them.
func (r *Runner) noteChanged(ctx context.Context, in *consumed.Report, b *record.Batch) error {
	a, key := r.watching(in.Watch), consumed.Key(in.Watch)
	if a == nil || len(in.Changed) == 0 {
		return nil
	}
	var said *futago.Fact
	for _, path := range slices.Sorted(maps.Keys(in.Changed)) {
		entry, _, err := consumedFiles.Get(ctx, r.replica.Records(), key+path)
		if err != nil {
			return err
		}
		said = owed.ChangedInPlace.New(jobs.Foreign(path), in.Watch.Facility, a.Name)
		if !entry.Changed { // the alert names only the last
			b.Events = append(b.Events, record.Event{Topic: triggers.Topic, Severity: futago.SeverityWarning, Message: fact.Text(said)})
		}
		entry.File, entry.Changed = in.Changed[path], r.recordsArrivals()
		if err := consumedFiles.Put(b, key+path, entry); err != nil {
			return err
		}
	}
	return r.warnOfChange(ctx, a, said)
}

// warnOfLeftFiles names the files that were on their way to the triggers that have been removed.
func (r *Runner) warnOfLeftFiles(ctx context.Context, before map[string]*activeTrigger, states []futago.TriggerState) error {
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if before[name].File == nil || slices.ContainsFunc(states, func(s futago.TriggerState) bool { return s.Trigger == name }) {
			continue
		}
		said := r.unsettled.describe(name)
		if said == nil {
			continue
		}
		if err := r.warnOfChange(ctx, before[name], said); err != nil {
			return err
		}
	}
	return nil
}

// describe names the files of a removed trigger. It returns nil if there are none.
func (u *unsettledFiles) describe(trigger string) *futago.Fact {
	u.mu.Lock()
	defer u.mu.Unlock()
	var said []*futago.Fact
	for _, w := range slices.SortedFunc(maps.Keys(u.byWatch), func(a, b watchOf) int { return cmp.Compare(a.node, b.node) }) {
		report := u.byWatch[w]
		if w.trigger == trigger && len(report.paths) > 0 && time.Since(report.at) <= unsettledLife {
			said = append(said, owed.LeftBehind.New(trigger, w.node, work.Names(slices.Sorted(maps.Keys(report.paths)))))
		}
	}
	return fact.All(said...)
}

// warnOfOpenSession warns if a file has taken the place of one whose session was still open. That
// session may have read either. A trigger with changed expects that.
func (r *Runner) warnOfOpenSession(ctx context.Context, a *activeTrigger, f *foundFile) error {
	if a.File.Changed {
		return nil
	}
	complete := r.clock().Add(-f.Age.D() - cmp.Or(a.File.Settled, futago.DefaultFileSettled).D())
	open, err := ledger.Sessions(ctx, r.replica, futago.SessionQuery{Unit: a.Start.Unit, From: complete})
	path := jobs.Foreign(f.Path)
	i := slices.IndexFunc(open, func(h futago.SessionHead) bool {
		earlier := work.ArrivalOf(h.Trigger)
		renamed := r.active[earlier.Trigger] == nil
		return (earlier.Trigger == a.Name || renamed) && earlier.Node == f.Facility && earlier.Path == path
	})
	if i < 0 || err != nil {
		return err
	}
	return r.warnOfChange(ctx, a, owed.ReplacedInUse.New(path, f.Facility, open[i].ID))
}
