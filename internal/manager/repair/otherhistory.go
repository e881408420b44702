package repair

import (
	"context"
	"path/filepath"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/diagnosis"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/store"
)

const presentTimeout = 30 * time.Second

// lookAtHistory asks the leader what it lacks, if this manager has stopped with a history of its own.
func (h *host) lookAtHistory(ctx context.Context, f *diagnosis.Facts) (err error) {
	afterSplitBrain := f.State == string(futago.CodeConflict)
	forked := fact.Is(clusterfact.Beside(f.Detail, f.DetailFact), clusterfact.TwoHistories)
	h.history = nil
	if (afterSplitBrain || forked) && f.Other.Leads {
		h.history = h.readHistory(ctx)
		f.Abandoned, err = h.presentHistory(ctx, false)
	}
	return err
}

// readHistory describes this manager's history. One that cannot be read may have lasted until now.
func (h *host) readHistory(ctx context.Context) *takeover.Other {
	other := &takeover.Other{ID: h.node.Directory, Ended: time.Now().UTC()}
	past, err := store.OpenPast(ctx, filepath.Join(h.o.Config.DataDir, "state.db"))
	if err != nil {
		return other
	}
	defer past.Close()
	other.Ended = time.Unix(0, past.Applied.LogTime).UTC()
	all, err := past.Milestones(ctx)
	if err == nil {
		other.Milestones = all[max(0, len(all)-takeover.MaxMilestones):]
	}
	return other
}

func (h *host) presentHistory(ctx context.Context, abandon bool) (*futago.Period, error) {
	ctx, cancel := context.WithTimeout(ctx, presentTimeout)
	defer cancel()
	return takeover.Present(ctx, h.dialer(), h.other, *h.history, abandon)
}

// abandonHistory has the leader record the loss of this manager's own history, if it has one.
func (h *host) abandonHistory(ctx context.Context) error {
	if h.history == nil {
		return nil
	}
	_, err := h.presentHistory(ctx, true)
	return err
}
