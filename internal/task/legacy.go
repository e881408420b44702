package task

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// Releases up to cluster version 3 raise all built-in alerts in one task with one cursor. The
// readers of [Reports] start from it, and it follows them while such a release may lead again.

// SharedCursorClass and SharedCursorName identify that cursor's document.
const (
	SharedCursorClass = "built-in alert cursor"
	SharedCursorName  = "cursor"
)

type legacyCursor struct {
	Event uint64 `json:"event"`
}

func sharedCursor(ctx context.Context, r *Replica) (event uint64, found bool, _ error) {
	c, found, err := record.Class[legacyCursor](SharedCursorClass).Get(ctx, r.Records(), SharedCursorName)
	return c.Event, found, err
}

func earlierReleaseMayLead(r *Replica) bool {
	return r.Machine.Version() < clusterversion.V4
}

// SharedPosition returns the event that an earlier release must continue after, or 0 if none can lead.
func (r *Replica) SharedPosition(ctx context.Context) (uint64, error) {
	if !earlierReleaseMayLead(r) {
		return 0, nil
	}
	jobs, _, errJobs := classReportCursor.Get(ctx, r.Records(), JobReports)
	groups, _, errGroups := classReportCursor.Get(ctx, r.Records(), GroupReports)
	return min(jobs, groups), errors.Join(errJobs, errGroups)
}
