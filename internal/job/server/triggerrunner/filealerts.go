package triggerrunner

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
)

const (
	// fileChanged has a key that begins with the trigger. It lasts for changedLife, unless its cause is seen to end.
	fileChanged = "job-file-changed"
	changedLife = 7 * 24 * time.Hour
	// fileOpen has the key TRIGGER/NODE. It expires after openLife if the agent is no longer heard.
	fileOpen = "job-file-open"
	openLife = 5 * time.Minute
)

// watching returns the file trigger of a watch that is in force, or nil. The caller holds mu.
func (r *Runner) watching(w futago.FileWatch) *activeTrigger {
	if !slices.ContainsFunc((*r.watches.Load())[w.Facility], func(o futago.FileWatch) bool { return o.Trigger == w.Trigger }) {
		return nil
	}
	return cmp.Or(r.active[w.Trigger], r.paused[w.Trigger])
}

// noteWriter warns of a writer that keeps a file from arriving, or ends that warning.
func (r *Runner) noteWriter(ctx context.Context, w futago.FileWatch, writer *consumed.Writer) error {
	a := r.watching(w)
	key := w.Trigger + "/" + string(w.Facility)
	switch {
	case a == nil:
	case writer.Path == "":
		return r.raise(ctx, a.Start.Unit, alert.System(fileOpen, key, alert.OK, workfact.WriterGone.New(w.Facility)))
	case !a.Disabled:
		s := alert.System(fileOpen, key, alert.Warning, workfact.StillWritten.New(engine.Foreign(writer.Path), w.Facility, consumed.WriterGrace))
		s.Expire = openLife
		return r.raise(ctx, a.Start.Unit, s)
	}
	return nil
}

// raise precedes the commit of its cause, which is repeated after a failure.
func (r *Runner) raise(ctx context.Context, unit futago.JobID, s alert.Signal) error {
	if r.Alerts == nil {
		return nil
	}
	s.Unit = string(unit)
	if err := r.Alerts.Submit(ctx, alert.Input{Signals: []alert.Signal{s}}); err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the report may not have been committed").Wrap(err).WithAction("retry")
	}
	return nil
}

func (r *Runner) warnOfChange(ctx context.Context, a *activeTrigger, key string, said *futago.Fact) error {
	if a.Disabled || said == nil {
		return nil
	}
	s := alert.System(fileChanged, key, alert.Warning, said)
	s.Expire = changedLife
	return r.raise(ctx, a.Start.Unit, s)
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
		first := !entry.Changed
		entry.File, entry.Changed = in.Changed[path], true
		taken, err := r.takenAsIs(ctx, entry)
		if err := cmp.Or(err, consumedFiles.Put(b, key+path, entry)); err != nil {
			return err
		}
		if taken {
			continue
		}
		said = workfact.ChangedInPlace.New(engine.Foreign(path), in.Watch.Facility, a.Name)
		if first { // the alert names only the last
			b.Events = append(b.Events, record.Event{Topic: trigger.Topic, Severity: futago.SeverityWarning, Message: fact.Text(said)})
		}
	}
	return r.warnOfChange(ctx, a, a.Name, said)
}

// takenAsIs reports whether an operator has retried a file with --as-is since its last change,
// and has kept no job from before.
func (r *Runner) takenAsIs(ctx context.Context, file consumed.Entry) (bool, error) {
	l := ledger.Ledger{Replica: r.replica}
	x, err := l.Stored(ctx, file.Arrival)
	if x == nil || err != nil {
		return false, err
	}
	attempts, err := ledger.Sessions(ctx, r.replica, futago.SessionQuery{Unit: x.Unit, Day: x.Day})
	i := slices.IndexFunc(attempts, func(h futago.SessionHead) bool { return h.Work == x.ID })
	if i < 0 || err != nil || attempts[i].StartedAt.UnixNano() < file.ModTime {
		return false, err
	}
	s, err := l.Session(ctx, attempts[i].ID)
	if s == nil || s.Start.Work.File == nil {
		return false, err
	}
	readEarlier := func(r futago.SessionRun) bool { return r.From != "" }
	return s.Start.Work.File.AsIs && !slices.ContainsFunc(s.Runs, readEarlier), err
}

// ReviewChanges follows the start of a session with --as-is. It ends the warnings of the triggers
// of its unit that have no other changed file. After an error, a warning stays open.
func (r *Runner) ReviewChanges(ctx context.Context, session string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.reviewChanges(ctx, session); err != nil {
		r.env.Log.Warn("cannot review the changed files", "session", session, "err", err)
	}
}

func (r *Runner) reviewChanges(ctx context.Context, session string) error {
	if err := r.ready(ctx); err != nil {
		return err
	}
	s, err := ledger.Ledger{Replica: r.replica}.Session(ctx, session)
	if s == nil || err != nil || s.Start.Work.File == nil {
		return err
	}
	names := []string{s.Start.Work.File.Trigger}
	for _, a := range r.sorted { // the trigger may have been renamed
		if a.File != nil && a.Start.Unit == s.Start.Unit.ID && a.Name != names[0] {
			names = append(names, a.Name)
		}
	}
	for _, name := range names {
		changed, err := r.hasChangedFile(ctx, name)
		if err == nil && !changed {
			err = r.raise(ctx, s.Start.Unit.ID, alert.System(fileChanged, name, alert.OK, workfact.ChangeTaken.New(name)))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hasChangedFile reports whether a trigger has a file whose last change no session has taken.
func (r *Runner) hasChangedFile(ctx context.Context, trigger string) (bool, error) {
	for _, list := range *r.watches.Load() {
		i := slices.IndexFunc(list, func(w futago.FileWatch) bool { return w.Trigger == trigger })
		if i < 0 {
			continue
		}
		files, err := r.entriesOf(ctx, consumed.Key(list[i]))
		if err != nil {
			return false, err
		}
		for _, file := range files {
			if !file.Changed {
				continue
			}
			taken, err := r.takenAsIs(ctx, file)
			if !taken || err != nil {
				return true, err
			}
		}
	}
	return false, nil
}

// warnOfOpenSession warns if a file has taken the place of one whose session was still open. That
// session may have read either. A trigger with changed expects that.
func (r *Runner) warnOfOpenSession(ctx context.Context, a *activeTrigger, f *foundFile, x *work.Record) error {
	if a.File.Changed {
		return nil
	}
	complete := r.clock().Add(-f.Age.D() - cmp.Or(a.File.Settled, futago.DefaultFileSettled).D())
	open, err := ledger.Sessions(ctx, r.replica, futago.SessionQuery{Unit: a.Start.Unit, From: complete})
	path, own := engine.Foreign(f.Path), work.ArrivalOf(x.Cause)
	i := slices.IndexFunc(open, func(h futago.SessionHead) bool { return succeeds(own, work.ArrivalOf(h.Trigger)) })
	if i < 0 || err != nil {
		return err
	}
	return r.warnOfChange(ctx, a, a.Name+"/replaced", workfact.ReplacedInUse.New(path, f.Facility, open[i].ID))
}
