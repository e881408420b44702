package replay

import (
	"context"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

// settlePatience bounds the wait for the other manager's spool.
const settlePatience = time.Minute

// settled waits until the cluster has recorded what its managers received up to a
// time: an event that is still in a spool would seem to be missing. It also
// waits until the manager that answers has applied all of that.
func (h *History) settled(ctx context.Context, c Cluster, last time.Time) error {
	last = last.Add(futago.DefaultDedupRule().Span())
	var applied uint64
	var why error
	for deadline := time.Now().Add(settlePatience); time.Now().Before(deadline); {
		st, err := c.Status(ctx)
		if err != nil {
			return err
		}
		if applied == 0 {
			for _, m := range st.Members {
				applied = max(applied, m.Applied)
			}
		}
		if why = h.behind(&st, last, applied); why == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
	return why
}

// behind returns what is still to come, nil for nothing.
func (h *History) behind(st *futago.ClusterStatus, last time.Time, applied uint64) error {
	single := clusterfact.First(st, clusterfact.SingleHost) != nil
	for _, m := range st.Members {
		sp := m.Local.Spool
		switch {
		case m.Member == futago.MemberW, single && !m.Reachable:
		case !m.Reachable && m.Member == h.Member:
			// Its place may be empty, or taken by a new directory that knows nothing
			// of that time.
		case !m.Reachable:
			return futago.Errorf(futago.CodeUnavailable, "manager %s does not answer, and what it received at that time may wait in its spool", m.Member).
				WithAction("start it; if it is permanently lost, rejoin its host (futago token join --member %s)", m.Member)
		case sp.Depth > 0 && !sp.OldestAt.After(last):
			return futago.Errorf(futago.CodeUnavailable, "the spool of manager %s holds %d traps that are not recorded yet", m.Member, sp.Depth).
				WithAction("see futago status for why, and try again")
		case m.Applied < applied:
			return futago.Errorf(futago.CodeUnavailable, "manager %s has applied entry %d of %d", m.Member, m.Applied, applied).
				WithAction("try again when it has caught up")
		}
	}
	return nil
}
