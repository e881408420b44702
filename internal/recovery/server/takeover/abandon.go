package takeover

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// MaxMilestones is how many milestones describe another history.
const MaxMilestones = 2000

// Other is the history of a manager that has acknowledged entries which the leader lacks. A reverted
// manager that has led, or a split brain, leaves one.
type Other struct {
	// ID is that of its data directory.
	ID string `json:"id"`
	// Milestones are its latest, oldest first. Ended is the time of its last entry.
	Milestones []futago.Milestone `json:"milestones"`
	Ended      time.Time          `json:"ended"`
}

// Lacking returns the period in which only the other history knows what happened. It returns nil if
// a takeover has recorded that loss already.
func Lacking(ctx context.Context, r *task.Replica, other Other) (*futago.Period, error) {
	shared, err := lost.LastShared(ctx, r.Store, other.Milestones)
	switch {
	case err != nil:
		return nil, err
	case len(other.Milestones) == 0:
		shared = futago.Milestone{Entry: r.Machine.Applied().Index, At: other.Ended}
	case shared.Entry == 0: // they have parted before the oldest
		shared = other.Milestones[0]
	}
	gap, _, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if err != nil || gap.Entry > shared.Entry {
		return nil, err
	}
	return &futago.Period{From: shared.At, Until: other.Ended}, nil
}

// Abandon logs that the other history is given up, and returns what [Lacking] did.
func Abandon(ctx context.Context, env task.Env, r *task.Replica, other Other) (*futago.Period, error) {
	period, err := Lacking(ctx, r, other)
	if period == nil {
		return nil, err
	}
	loss := entry.LoseHistory{Takeover: other.ID, At: period.Until, Parted: period.From}
	return period, env.Propose(ctx, r, task.NewID(), command.Of(loss))
}
