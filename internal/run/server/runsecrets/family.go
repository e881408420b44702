package runsecrets

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/runoutput"
)

// maxFamily is how many sessions with one root are read.
const maxFamily = 200

// family returns a session, those that have the same root, and those whose results they keep, the nearest first.
func (f Finder) family(ctx context.Context, id string) (sessions []futago.JobSession, _ error) {
	queue, seen := []string{id}, map[string]bool{"": true}
	for ; len(queue) > 0 && len(sessions) < maxFamily; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		start, exists, err := f.Store.SessionStart(ctx, queue[0])
		if err != nil {
			return nil, err
		}
		if !exists {
			continue
		}
		sessions = append(sessions, start)
		parent, _, _ := strings.Cut(start.Trigger.Run, "~")
		queue = slices.Insert(queue, 1, parent)
		for i := range start.Kept { // an earlier attempt has found those values
			queue = append(queue, start.Kept[i].From)
		}
		if startsOthers(&start.Unit.Job) {
			children, err := f.Store.ChildSessions(ctx, start.ID)
			if err != nil {
				return nil, err
			}
			queue = append(queue, children...)
		}
	}
	return sessions, nil
}

func startsOthers(j *futago.Job) bool {
	for i := range j.Jobs {
		if startsOthers(&j.Jobs[i]) {
			return true
		}
	}
	return j.Start != nil
}

// Holders returns the ordinary variables whose found values contain a secret, and so are secrets too.
// A value that only looks sealed is among them, so that it is opened to what was found.
func (f Finder) Holders(ctx context.Context, run *futago.Run, found map[string]string) (variables []string, _ error) {
	start, exists, err := f.Store.SessionStart(ctx, run.Batch.Order.Session)
	if err != nil || !exists || start.ClusterVersion < clusterversion.V9 {
		return nil, err
	}
	values, err := f.Values(ctx, run)
	masker := runoutput.NewMasker(values)
	for name, value := range found {
		holdsSecret := masker.Text(value) != value && !secretvar.IsRead(&start.Unit.Job, name)
		if (holdsSecret || futago.Secret(value).Sealed()) && !slices.Contains(run.Batch.Order.SecretValues, name) {
			variables = append(variables, name)
		}
	}
	return variables, err
}

// OfOrder returns the masker of the sealed secrets that an order uses.
func (f Finder) OfOrder(o *futago.RunOrder) *runoutput.Masker {
	text, _ := json.Marshal(o) // it was decoded from JSON
	return runoutput.NewMasker(f.open(string(text)))
}
