package ledger

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
)

// ConsumedFiles has the files that the watches have seen, by [consumed.Key] followed by the path.
const ConsumedFiles record.Class[consumed.Entry] = "consumed file"

// FileHolders has the holder of each record of files, by [consumed.Key].
const FileHolders record.Class[consumed.Holder] = "file watch"

// FileState is what the watches have recorded at the path of an arrival. It lags behind the
// directory, so it is only a reason to refuse early: the agent decides when a run starts.
type FileState int

// The states.
const (
	FileSame     FileState = iota // or nothing is known
	FileChanged                   // the same arrival, with another size or time
	FileReplaced                  // another arrival, or a file that may be one
	FileGone                      // no file, or one that has yet to settle
)

// recordedFile is a state, with the file's identity if it is the arrival's own.
type recordedFile struct {
	state    FileState
	identity string
}

// FileState compares the file of a piece of work with what the watches have recorded at its path.
func (l Ledger) FileState(ctx context.Context, r *work.Record) (FileState, error) {
	file, err := l.recordedFile(ctx, r)
	return file.state, err
}

// SessionFile is FileState with what the agent checks for an attempt at the work, or nil if that has no file.
func (l Ledger) SessionFile(ctx context.Context, r *work.Record) (*futago.SessionFile, FileState, error) {
	file, err := l.recordedFile(ctx, r)
	if !r.IsArrival() {
		return nil, file.state, err
	}
	a := work.ArrivalOf(r.Cause)
	return &futago.SessionFile{
		Work: r.ID, Trigger: a.Trigger, Node: a.Node, Path: a.Path, Size: a.Size, Changed: a.Changed, Identity: file.identity,
	}, file.state, err
}

func (l Ledger) recordedFile(ctx context.Context, r *work.Record) (recordedFile, error) {
	if !r.IsArrival() {
		return recordedFile{}, nil
	}
	own, err := l.Store.Trigger(ctx, work.ArrivalOf(r.Cause).Trigger)
	if own.File != nil && err == nil {
		file, known, err := l.seenBy(ctx, &own, r)
		if known || err != nil {
			return file, err
		}
	}
	all, errAll := l.Store.Triggers(ctx)
	if err := cmp.Or(ignoreNotFound(err), errAll); err != nil {
		return recordedFile{}, err
	}
	return l.seenByAny(ctx, all, r)
}

// seenByAny asks the arrival's own trigger first, and then the others, because it may have been renamed.
func (l Ledger) seenByAny(ctx context.Context, triggers []futago.Trigger, r *work.Record) (recordedFile, error) {
	a := work.ArrivalOf(r.Cause)
	for _, own := range []bool{true, false} {
		for i := 0; a != (work.Arrival{}) && i < len(triggers); i++ {
			t := &triggers[i]
			if t.File == nil || (t.Name == a.Trigger) != own {
				continue
			}
			file, known, err := l.seenBy(ctx, t, r)
			if known || err != nil {
				return file, err
			}
		}
	}
	return recordedFile{}, nil
}

func (l Ledger) seenBy(ctx context.Context, t *futago.Trigger, r *work.Record) (_ recordedFile, known bool, _ error) {
	a := work.ArrivalOf(r.Cause)
	key := consumed.Key(futago.FileWatch{Trigger: t.Name, Facility: a.Node, Path: t.File.Path})
	seen, present, err := ConsumedFiles.Get(ctx, l.Records(), key+a.Path)
	alike := strconv.FormatInt(seen.Size, 10) == a.Size && work.ChangedAt(time.Unix(0, seen.ModTime)) == a.Changed
	matches, _ := path.Match(t.File.Path, a.Path) // a pattern that only the agent can read matches nothing
	takesItsFiles := t.Name == a.Trigger || (matches && t.Start.Unit == r.Unit)
	anotherOfItsUnit := seen.Arrival != "" && takesItsFiles
	switch {
	case err != nil, !present && !takesItsFiles:
		return recordedFile{}, false, err
	case !present:
		holder, _, err := FileHolders.Get(ctx, l.Records(), key)
		watchedEverSince := !holder.Added.IsZero() && holder.Since.Before(r.Since) && holder.Edit.At.Before(r.Since)
		return recordedFile{state: FileGone}, watchedEverSince, err
	case seen.Arrival == r.ID && seen.Changed:
		return recordedFile{FileChanged, seen.Identity}, true, nil
	case seen.Arrival == r.ID, alike && !anotherOfItsUnit:
		return recordedFile{FileSame, seen.Identity}, true, nil
	}
	return recordedFile{state: FileReplaced}, true, nil
}

// Waiting returns the arrivals whose sessions have not started, the oldest first. They list no jobs.
func (l Ledger) Waiting(ctx context.Context) ([]work.Record, error) {
	list, err := work.Waiting.Scan(ctx, l.Records(), record.Range{})
	slices.SortFunc(list, func(a, b work.Record) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.ID, b.ID)) })
	return list, err
}

// waitingArrivals lists the waiting arrivals. Those of a disabled trigger start only by hand.
func (l Ledger) waitingArrivals(ctx context.Context, stored func() ([]futago.Trigger, error), unit futago.JobID) (list []work.UnfinishedWork, _ error) {
	waiting, errWaiting := l.Waiting(ctx)
	if len(waiting) == 0 {
		return nil, errWaiting
	}
	triggers, err := stored()
	if err != nil {
		return nil, err
	}
	waivers, errWaivers := work.Waivers.Scan(ctx, l.Records(), record.Range{})
	for i := range waiting {
		r := &waiting[i]
		n := slices.IndexFunc(triggers, func(t futago.Trigger) bool { return t.Name == r.Cause.By })
		if n >= 0 { // it gets the unit that its trigger starts by then
			r.Unit = triggers[n].Start.Unit
		}
		waived := slices.ContainsFunc(waivers, func(w work.Waiver) bool { return w.Work == r.ID })
		if waived || (unit != "" && r.Unit != unit) {
			continue
		}
		w := r.Listed(false)
		w.Jobs = []work.JobRecord{}
		switch {
		case n < 0:
			w.Obstacle = workfact.WasRemoved.New(r.Cause.By)
		case triggers[n].Disabled:
			w.Obstacle = workfact.WasDisabled.New(r.Cause.By)
		default:
			w.State, w.Obstacle = "waiting", workfact.WaitsForTrigger.New(r.Cause.By)
		}
		list = append(list, w)
	}
	return list, cmp.Or(errWaiting, errWaivers)
}
