package triggerrunner

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// maxHistory is how many arrivals are kept for a path, and historyLife for how long after the last.
	maxHistory  = 32
	historyLife = 30 * 24 * time.Hour
	// historyPage is how many histories are read for expiry in each historyInterval.
	historyPage     = 500
	historyInterval = time.Minute
)

// arrivalEntry returns the entry that takes a file as the work x. If another trigger has taken the
// file for the same purpose, it adds no work; it only takes that over from a disabled trigger.
func (r *Runner) arrivalEntry(ctx context.Context, a *activeTrigger, f *foundFile, x *work.Record) (*command.StepTrigger, error) {
	key := ledger.HistoryKey(x)
	h, _, errHistory := ledger.Histories.Get(ctx, r.replica.Records(), key)
	found := ledger.Arrival{
		Size: f.Size, ModTime: f.ModTime.UnixNano(), Identity: f.entry.Identity,
		Work: x.ID, Purpose: x.Purpose(), Triggers: []string{a.Name},
	}
	twin, err := r.findTwin(ctx, a, f, h, found)
	if err := cmp.Or(errHistory, err); err != nil {
		return nil, err
	}
	e := &command.StepTrigger{}
	if twin == nil {
		e.Arrived = x
		h.Arrivals = append(h.Arrivals, found)
		err = r.warnOfOpenSession(ctx, a, f, x)
	} else {
		x.ID = twin.Work
		if !slices.Contains(twin.Triggers, a.Name) {
			twin.Triggers = append(twin.Triggers, a.Name)
		}
		var holder string
		holder, err = r.waitsFor(ctx, x.ID)
		if r.paused[holder] != nil && !a.Disabled {
			e.Takes, e.Arrived = x.ID, x
		}
	}
	h = ledger.History{Key: key, Updated: r.clock(), Arrivals: h.Arrivals[max(0, len(h.Arrivals)-maxHistory):]}
	var b record.Batch
	if err := cmp.Or(err, ledger.Histories.Put(&b, key, h)); err != nil {
		return nil, err
	}
	f.entry.Arrival = x.ID
	if e.File, err = f.mark(); err != nil {
		return nil, err
	}
	e.File.History = &b.Writes[0]
	return e, nil
}

// findTwin returns the arrival that other triggers have recorded for the same file and purpose, or nil.
func (r *Runner) findTwin(ctx context.Context, a *activeTrigger, f *foundFile, h ledger.History, found ledger.Arrival) (*ledger.Arrival, error) {
	readKeepers := sync.OnceValues(func() (map[string][]string, error) { return r.keepersAt(ctx, f) })
	for i, earlier := range h.Arrivals {
		if slices.Contains(earlier.Triggers, a.Name) {
			if f.doubted && earlier.Size == found.Size && earlier.ModTime == found.ModTime { // the former host has told of it
				return &h.Arrivals[i], nil
			}
			continue
		}
		byArrival, err := readKeepers()
		if err != nil {
			return nil, err
		}
		keepers := byArrival[earlier.Work]
		// The recorded purpose has the unit's name, which may have changed since.
		startsTheSame := func(name string) bool {
			keeper := cmp.Or(r.active[name], r.paused[name])
			return keeper != nil && name != a.Name && reflect.DeepEqual(keeper.Start, a.Start)
		}
		if earlier.Purpose != found.Purpose && !slices.ContainsFunc(keepers, startsTheSame) {
			continue
		}
		if earlier.File == found.File {
			return &h.Arrivals[i], nil
		}
		isNewVersion := a.File.Changed && (earlier.Size != found.Size || earlier.ModTime != found.ModTime)
		if isNewVersion || !earlier.SameInode(found.File) {
			continue
		}
		// It has changed in place between the reports, unless it has been away.
		if len(keepers) > 0 {
			return &h.Arrivals[i], nil
		}
	}
	return nil, nil //nolint:nilnil // as documented
}

// keepersAt returns the triggers whose watches still have an arrival at the path of a file, by that arrival.
func (r *Runner) keepersAt(ctx context.Context, f *foundFile) (map[string][]string, error) {
	keepers := map[string][]string{}
	for _, w := range (*r.watches.Load())[f.Facility] {
		entry, _, err := consumedFiles.Get(ctx, r.replica.Records(), consumed.Key(w)+f.Path)
		if err != nil {
			return nil, err
		}
		keepers[entry.Arrival] = append(keepers[entry.Arrival], w.Trigger)
	}
	return keepers, nil
}

// expireHistories deletes the old histories of the next page, if that is due. Those of unfinished work stay.
func (r *Runner) expireHistories(ctx context.Context) error {
	if time.Since(r.expired) < historyInterval {
		return nil
	}
	page, err := ledger.Histories.Scan(ctx, r.replica.Records(), record.Range{After: r.expiredUpTo, Limit: historyPage})
	r.expired, r.expiredUpTo = time.Now(), ""
	if len(page) == historyPage {
		r.expiredUpTo = page[historyPage-1].Key
	}
	now := r.env.Expiry()
	page = slices.DeleteFunc(page, func(h ledger.History) bool { return now.Sub(h.Updated) < historyLife })
	if len(page) == 0 || err != nil {
		return err
	}
	active, err := work.Active.Scan(ctx, r.replica.Records(), record.Range{})
	if err != nil {
		return err
	}
	needed := map[string]bool{}
	for i := range active {
		needed[ledger.HistoryKey(&active[i])] = true
	}
	var b record.Batch
	for _, h := range page {
		if !needed[h.Key] {
			ledger.Histories.Delete(&b, h.Key)
		}
	}
	return r.writeInParts(ctx, b)
}
