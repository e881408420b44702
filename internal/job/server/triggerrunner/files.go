package triggerrunner

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/raftfsm/command"
)

// ready loads the triggers for an agent's request. The caller holds mu.
func (r *Runner) ready(ctx context.Context) error {
	if r.replica == nil {
		return agents.ErrNotLeading // triggers are not loaded yet
	}
	return r.load(ctx, r.replica)
}

// foundFile is an agent's report of an arrival.
type foundFile struct {
	futago.FileFound
	// name is that of its entry in the node's record, or "" if the node has none.
	name  string
	entry consumed.Entry
	// replaced says that the agent has already seen a later arrival at its path.
	replaced bool
	// moves says that another agent has held the node's record before.
	moves bool
	// doubted says that such an agent may have taken the file in a lost part of the history.
	doubted bool
}

// mark returns what keeps the file from being taken again.
func (f *foundFile) mark() (*command.FileMark, error) {
	mark := &command.FileMark{Journal: f.Journal, Number: f.Number}
	if f.name == "" {
		return mark, nil
	}
	var b record.Batch
	if err := consumedFiles.Put(&b, f.name, f.entry); err != nil {
		return nil, err
	}
	mark.Consumed = &b.Writes[0]
	return mark, nil
}

// takeFile commits a file that an agent has reported, together with its entry in the node's
// record. The agent retries on CodeUnavailable. The caller holds mu.
func (r *Runner) takeFile(ctx context.Context, in foundFile) error {
	f := &in.FileFound
	// The agent is authorised for its node, but the trigger may not cover that node.
	if !slices.ContainsFunc((*r.watches.Load())[f.Facility], func(w futago.FileWatch) bool { return w.Trigger == f.Trigger }) {
		return futago.Errorf(futago.CodeNotFound, "no trigger %q watches files on node %s", f.Trigger, f.Facility)
	}
	handled, err := r.replica.Store.FileMark(ctx, f.Trigger, f.Journal)
	if err != nil || handled >= f.Number {
		return err
	}
	err = r.recordArrival(ctx, in)
	if futago.CodeOf(err) == futago.CodeConflict {
		err = futago.Errorf(futago.CodeUnavailable, "the trigger was changed meanwhile").WithAction("repeat this").Wrap(err)
	}
	return err
}

// watches is an immutable snapshot of the file watches by node.
type watches map[futago.FacilityID][]futago.FileWatch

// updateWatches recomputes the file watches and notifies the affected agents.
func (r *Runner) updateWatches(x *node.Index) {
	all, files := watches{}, maps.Clone(r.disabled)
	for name, a := range r.active {
		if a.File != nil {
			files[name] = a.File
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		f := files[name]
		for _, node := range x.Nodes(f.On) {
			all[node] = append(all[node], futago.FileWatch{
				Trigger: name, Facility: node, Path: f.Path, Changed: f.Changed, Settled: cmp.Or(f.Settled, futago.DefaultFileSettled),
			})
		}
	}
	var before watches
	if old := r.watches.Swap(&all); old != nil {
		before = *old
	}
	var changed []futago.FacilityID
	for node := range all {
		if !slices.Equal(all[node], before[node]) {
			changed = append(changed, node)
		}
	}
	for node := range before {
		if all[node] == nil {
			changed = append(changed, node)
		}
	}
	if len(changed) > 0 { // an empty list would notify every agent
		r.progressPruned = false
		r.notify(changed...)
	}
}

// Watches returns the file watches for nodes. It reports false until the triggers are loaded.
func (r *Runner) Watches(nodes []futago.FacilityID) (w futago.WatchOrder, known bool) {
	all := r.watches.Load()
	if all == nil {
		return w, false
	}
	for _, n := range nodes {
		w.Watches = append(w.Watches, (*all)[n]...)
	}
	if len(w.Watches) > 0 {
		b, _ := json.Marshal(w.Watches) // cannot fail for these types
		sum := sha256.Sum256(b)
		w.Revision = hex.EncodeToString(sum[:8])
	}
	return w, true
}
