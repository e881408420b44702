package ledger

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
)

// ConsumedFiles has the files that the watches have seen, by [consumed.Key] followed by the path.
const ConsumedFiles record.Class[consumed.Entry] = "consumed file"

// FileState is what the path of an arrival holds now.
type FileState int

// The states.
const (
	FileSame     FileState = iota // or no file, or nothing is known
	FileChanged                   // the same arrival, with another size or time
	FileReplaced                  // another arrival, or a file that may be one
)

// FileState compares the file of a piece of work with what the watches have last seen at its path.
func (l Ledger) FileState(ctx context.Context, id string, a work.Arrival) (FileState, error) {
	if a == (work.Arrival{}) {
		return FileSame, nil
	}
	own, err := l.Store.Trigger(ctx, a.Trigger)
	if own.File != nil && err == nil {
		state, known, err := l.seenBy(ctx, &own, id, a)
		if known || err != nil {
			return state, err
		}
	}
	all, errAll := l.Store.Triggers(ctx)
	if err := cmp.Or(ignoreNotFound(err), errAll); err != nil {
		return FileSame, err
	}
	return l.fileState(ctx, all, id, a)
}

// fileState asks the arrival's own trigger first, and then the others, because it may have been renamed.
func (l Ledger) fileState(ctx context.Context, triggers []futago.Trigger, id string, a work.Arrival) (FileState, error) {
	for _, own := range []bool{true, false} {
		for i := 0; a != (work.Arrival{}) && i < len(triggers); i++ {
			t := &triggers[i]
			if t.File == nil || (t.Name == a.Trigger) != own {
				continue
			}
			state, known, err := l.seenBy(ctx, t, id, a)
			if known || err != nil {
				return state, err
			}
		}
	}
	return FileSame, nil
}

func (l Ledger) seenBy(ctx context.Context, t *futago.Trigger, id string, a work.Arrival) (_ FileState, known bool, _ error) {
	key := consumed.Key(futago.FileWatch{Trigger: t.Name, Facility: a.Node, Path: t.File.Path})
	seen, known, err := ConsumedFiles.Get(ctx, l.Records(), key+a.Path)
	alike := strconv.FormatInt(seen.Size, 10) == a.Size && work.ChangedAt(time.Unix(0, seen.ModTime)) == a.Changed
	anotherOfItsTrigger := seen.Arrival != "" && t.Name == a.Trigger
	switch {
	case !known:
		return FileSame, false, err
	case seen.Arrival == id && seen.Changed:
		return FileChanged, true, err
	case seen.Arrival == id, alike && !anotherOfItsTrigger:
		return FileSame, true, err
	}
	return FileReplaced, true, err
}

// Waiting returns the arrivals whose sessions have not started, the oldest first. They list no jobs.
func (l Ledger) Waiting(ctx context.Context) ([]work.Record, error) {
	list, err := work.Waiting.Scan(ctx, l.Records(), record.Range{})
	slices.SortFunc(list, func(a, b work.Record) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.ID, b.ID)) })
	return list, err
}

// waitingArrivals lists the waiting arrivals. Those of a disabled trigger start only by hand.
func (l Ledger) waitingArrivals(ctx context.Context, triggers []futago.Trigger, unit futago.JobID) (list []work.UnfinishedWork, _ error) {
	waiting, errWaiting := l.Waiting(ctx)
	waivers, errWaivers := work.Waivers.Scan(ctx, l.Records(), record.Range{})
	for i := range waiting {
		r := &waiting[i]
		waived := slices.ContainsFunc(waivers, func(w work.Waiver) bool { return w.Work == r.ID })
		if waived || (unit != "" && r.Unit != unit) {
			continue
		}
		w := r.Listed(false)
		w.Jobs = []work.JobRecord{}
		n := slices.IndexFunc(triggers, func(t futago.Trigger) bool { return t.Name == r.Cause.By })
		switch {
		case n < 0:
			w.Obstacle = owed.WasRemoved.New(r.Cause.By)
		case triggers[n].Disabled:
			w.Obstacle = owed.WasDisabled.New(r.Cause.By)
		default:
			w.State, w.Obstacle = "waiting", owed.WaitsForTrigger.New(r.Cause.By)
		}
		list = append(list, w)
	}
	return list, cmp.Or(errWaiting, errWaivers)
}
