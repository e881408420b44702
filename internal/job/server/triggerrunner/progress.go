package triggerrunner

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
)

const (
	// holders has the holder of each record, by the key of its watch.
	holders = ledger.FileHolders
	// consumedFiles has the records' files.
	consumedFiles = ledger.ConsumedFiles
)

// ClaimFiles makes an agent the holder of a record, and returns it. A watch that is not in force has none.
func (r *Runner) ClaimFiles(ctx context.Context, c consumed.Claim) (rec consumed.Record, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.ready(ctx); err != nil {
		return rec, err
	}
	key := consumed.Key(c.Watch)
	current := (*r.watches.Load())[c.Watch.Facility]
	i := slices.IndexFunc(current, func(w futago.FileWatch) bool { return consumed.Key(w) == key })
	if i < 0 {
		return rec, nil
	}
	c.Watch = current[i] // the agent may not have received an edit yet
	rec.Holder, _, err = holders.Get(ctx, r.replica.Records(), key)
	if err != nil {
		return rec, err
	}
	next := rec.After(c)
	next.Watch = c.Watch
	if rec.Epoch == 0 {
		next.Added = r.clock()
	}
	if next != rec.Holder {
		rec.Holder = next
		var b record.Batch
		if err := holders.Put(&b, key, rec.Holder); err != nil {
			return rec, err
		}
		if err := r.writeProgress(ctx, b); err != nil {
			return rec, err
		}
	}
	rec.Files, err = r.filesOf(ctx, key)
	return rec, err
}

func (r *Runner) filesOf(ctx context.Context, key string) (map[string]consumed.File, error) {
	within := record.Prefix(key)
	within.Limit = 2 * consumed.MaxFiles // the holder deletes the excess
	docs, err := r.replica.Records().Scan(ctx, string(consumedFiles), within)
	if err != nil {
		return nil, err
	}
	files := make(map[string]consumed.File, len(docs))
	for _, d := range docs {
		var f consumed.File
		if err := json.Unmarshal(d.Value, &f); err != nil {
			return nil, err
		}
		files[d.Name[len(key):]] = f
	}
	return files, nil
}

// ReportFiles commits an agent's report, unless another agent holds the record.
func (r *Runner) ReportFiles(ctx context.Context, agent string, in consumed.Report) (holder consumed.Holder, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.ready(ctx); err != nil {
		return holder, err
	}
	key := consumed.Key(in.Watch)
	holder, recorded, err := holders.Get(ctx, r.replica.Records(), key)
	if err != nil || holder.Supersedes(in.Journal) {
		return holder, err
	}
	switch {
	case in.Left != nil:
		return holder, r.warnOfLeftFiles(ctx, holder, in.Left)
	case !holder.Removed.IsZero(): // the record stays as it is, for a successor
		return holder, futago.Errorf(futago.CodeNotFound, "no trigger %q watches files on node %s", in.Watch.Trigger, in.Watch.Facility)
	case in.Writer != nil:
		return holder, r.noteWriter(ctx, in.Watch, in.Writer)
	}
	if in.Found != nil {
		f := foundFile{FileFound: *in.Found, replaced: in.Replaced, moves: holder.Epoch > 1}
		if recorded {
			f.name, f.entry.File = key+f.Path, in.Files[f.Path]
		}
		return holder, r.takeFile(ctx, f)
	}
	if !recorded || !in.HasChanges() {
		return holder, nil
	}
	var b record.Batch
	for path, f := range in.Files {
		if err := consumedFiles.Put(&b, key+path, consumed.Entry{File: f}); err != nil {
			return holder, err
		}
	}
	if err := r.noteChanged(ctx, &in, &b); err != nil {
		return holder, err
	}
	for _, path := range in.Gone {
		consumedFiles.Delete(&b, key+path)
	}
	if in.Skipped.Count > 0 {
		skipped := clusterfact.FilesSkipped.New(in.Watch.Trigger, in.Watch.Facility, agent, in.Skipped.Count, in.Skipped.Example)
		b.Events = append(b.Events, record.Event{Topic: trigger.Topic, Severity: futago.SeverityWarning, Message: fact.Text(skipped)})
	}
	return holder, r.writeProgress(ctx, b)
}

// writeProgress commits changes of records. The caller holds mu.
func (r *Runner) writeProgress(ctx context.Context, changes record.Batch) error {
	log := r.env.RecordLog(r.replica)
	b, err := record.Begin(ctx, log, string(holders))
	if err != nil {
		return err
	}
	b.Writes = changes.Writes
	b.Events = changes.Events
	err = log.Write(ctx, b)
	if futago.CodeOf(err) == futago.CodeConflict { // with an earlier attempt
		return futago.Errorf(futago.CodeUnavailable, "the report may not have been committed").Wrap(err).WithAction("retry")
	}
	return err
}

// deleteProgress deletes each holder after its files, so that an interruption leaves no orphans.
func (r *Runner) deleteProgress(ctx context.Context, keys ...string) error {
	var b record.Batch
	for _, key := range keys {
		_, recorded, err := holders.Get(ctx, r.replica.Records(), key)
		if err != nil {
			return err
		}
		files, err := r.replica.Records().Scan(ctx, string(consumedFiles), record.Prefix(key))
		if err != nil {
			return err
		}
		for _, f := range files {
			consumedFiles.Delete(&b, f.Name)
		}
		if recorded {
			holders.Delete(&b, key)
		}
	}
	return r.writeInParts(ctx, b)
}

// writeInParts is writeProgress for any number of changes, in their order.
func (r *Runner) writeInParts(ctx context.Context, b record.Batch) error {
	for part := range slices.Chunk(b.Writes, consumed.MaxChanges) {
		if err := r.writeProgress(ctx, record.Batch{Writes: part}); err != nil {
			return err
		}
	}
	return nil
}
