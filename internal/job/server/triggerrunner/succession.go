package triggerrunner

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/task"
)

// pruneProgress makes the records follow the watches. That of a removed trigger goes to its
// successor, or waits for one. Those of other watches that have ended are deleted. The caller holds mu.
func (r *Runner) pruneProgress(ctx context.Context, stored []*task.CompiledTrigger) error {
	if r.progressPruned {
		return nil
	}
	docs, err := r.replica.Records().Scan(ctx, string(holders), record.Range{})
	if err != nil {
		return err
	}
	watched := map[string]futago.FileWatch{}
	for _, list := range *r.watches.Load() {
		for _, w := range list {
			watched[consumed.Key(w)] = w
		}
	}
	var obsolete []string
	for _, d := range docs {
		h, _, err := holders.Get(ctx, r.replica.Records(), d.Name) // it may just have inherited
		if err != nil {
			return err
		}
		w, inForce := watched[d.Name]
		exists := slices.ContainsFunc(stored, func(t *task.CompiledTrigger) bool { return t.Name == h.Watch.Trigger })
		expired := !h.Removed.IsZero() && r.clock().Sub(h.Removed) > consumed.Succession
		done := false
		switch {
		case expired, !inForce && (exists || h.Watch.Trigger == ""):
			done = true
		case inForce:
			err = r.keepRecord(ctx, h, w)
		default:
			done, err = r.bequeath(ctx, h)
		}
		if err != nil {
			return err
		}
		if done {
			obsolete = append(obsolete, d.Name)
		}
	}
	err = r.deleteProgress(ctx, obsolete...)
	r.progressPruned = err == nil
	return err
}

// keepRecord notes the watch of a record that is in force, perhaps again.
func (r *Runner) keepRecord(ctx context.Context, h consumed.Holder, w futago.FileWatch) error {
	if h.Watch == w && h.Removed.IsZero() && !h.Added.IsZero() {
		return nil
	}
	if !h.Removed.IsZero() {
		if err := r.endLeftFiles(ctx, h, w); err != nil {
			return err
		}
		h.Journal = "" // its agent starts over from the record
	}
	h.Watch, h.Removed = w, time.Time{}
	h.Added = cmp.Or(h.Added, h.Since) // for a record from before cluster version 6
	return r.putHolder(ctx, consumed.Key(w), h)
}

func (r *Runner) putHolder(ctx context.Context, key string, h consumed.Holder) error {
	var b record.Batch
	if err := holders.Put(&b, key, h); err != nil {
		return err
	}
	return r.writeProgress(ctx, b)
}

// bequeath passes the record of a removed trigger to the recent triggers on the same node and
// path. It reports false if there is none yet.
func (r *Runner) bequeath(ctx context.Context, old consumed.Holder) (passed bool, _ error) {
	key := consumed.Key(old.Watch)
	for _, w := range (*r.watches.Load())[old.Watch.Facility] {
		if w.Path != old.Watch.Path {
			continue
		}
		heir, claimed, err := holders.Get(ctx, r.replica.Records(), consumed.Key(w))
		if err != nil {
			return false, err
		}
		recent := !claimed || (heir.Added.After(old.Added) && r.clock().Sub(heir.Added) <= consumed.Succession)
		if !recent {
			continue
		}
		if err := cmp.Or(r.inherit(ctx, old, heir, w), r.endLeftFiles(ctx, old, w)); err != nil {
			return false, err
		}
		passed = true
	}
	switch {
	case passed:
		old.Watch = futago.FileWatch{} // a record that is partly deleted must not be inherited again
	case old.Removed.IsZero():
		old.Removed = r.clock()
	default:
		return false, nil
	}
	return passed, r.putHolder(ctx, key, old)
}

// inherit replaces the files that a watch has only found in place by those that the old one has
// consumed. The heir's agent loses the record, and so compares the directory with it, as after a move.
func (r *Runner) inherit(ctx context.Context, old, heir consumed.Holder, w futago.FileWatch) error {
	key := consumed.Key(w)
	files, errOld := r.entriesOf(ctx, consumed.Key(old.Watch))
	own, errOwn := r.entriesOf(ctx, key)
	if err := cmp.Or(errOld, errOwn); err != nil {
		return err
	}
	if heir.Epoch == 0 {
		heir.Added = r.clock()
	}
	if heir.Epoch == 0 || old.Since.Before(heir.Since) {
		heir.Since, heir.Edit = old.Since, old.Edit
	}
	heir.Journal, heir.Epoch = "", max(heir.Epoch, 1)
	heir.Watch, heir.Path = w, w.Path
	var b record.Batch
	if err := holders.Put(&b, key, heir); err != nil {
		return err
	}
	for _, path := range slices.Sorted(maps.Keys(own)) {
		former, consumedBefore := files[path]
		switch {
		case own[path].Arrival != "" && own[path].ModTime >= former.ModTime:
			delete(files, path)
		case !consumedBefore:
			consumedFiles.Delete(&b, key+path)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(files)) {
		if err := consumedFiles.Put(&b, key+path, files[path]); err != nil {
			return err
		}
	}
	return r.writeInParts(ctx, b)
}

// entriesOf returns the files of a record by their paths.
func (r *Runner) entriesOf(ctx context.Context, key string) (map[string]consumed.Entry, error) {
	docs, err := r.replica.Records().Scan(ctx, string(consumedFiles), record.Prefix(key))
	entries := make(map[string]consumed.Entry, len(docs))
	for _, d := range docs {
		var entry consumed.Entry
		if err := json.Unmarshal(d.Value, &entry); err != nil {
			return nil, err
		}
		entries[d.Name[len(key):]] = entry
	}
	return entries, err
}

// leftKey is the key of the warning about the files that a removed trigger has not taken on a node.
func leftKey(w futago.FileWatch) string { return w.Trigger + "/removed/" + string(w.Facility) }

// warnOfLeftFiles names the files that a removed trigger has not taken, unless it has a successor.
func (r *Runner) warnOfLeftFiles(ctx context.Context, h consumed.Holder, left map[string]consumed.File) error {
	if h.Removed.IsZero() {
		return nil
	}
	taken, err := r.entriesOf(ctx, consumed.Key(h.Watch))
	var paths []string
	for _, path := range slices.Sorted(maps.Keys(left)) {
		if taken[path].File != left[path] { // otherwise only the answer to its report was lost
			paths = append(paths, engine.Foreign(path))
		}
	}
	if paths == nil || err != nil {
		return err
	}
	said := workfact.LeftBehind.New(h.Watch.Trigger, h.Watch.Facility, work.Names(paths), int(consumed.Succession.Minutes()))
	s := alert.System(fileChanged, leftKey(h.Watch), alert.Warning, said)
	s.Expire = changedLife
	return r.raise(ctx, "", s)
}

// endLeftFiles ends that warning, because a watch has taken the record over.
func (r *Runner) endLeftFiles(ctx context.Context, old consumed.Holder, heir futago.FileWatch) error {
	if old.Removed.IsZero() {
		return nil
	}
	return r.raise(ctx, "", alert.System(fileChanged, leftKey(old.Watch), alert.OK, workfact.TakenOver.New(heir.Trigger, old.Watch.Trigger)))
}
