package task

import (
	"context"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// SplitReportCursor gives each reader of [Reports] its position from the one cursor that
// all built-in alerts had up to 0.3.0.
var SplitReportCursor = Migration{Name: "report-cursors", Version: clusterversion.Floor, Run: splitReportCursor}

type sharedCursor struct {
	Event *uint64 `json:"event"`
}

const classSharedCursor record.Class[sharedCursor] = "built-in alert cursor"

func splitReportCursor(ctx context.Context, m Migrating) error {
	log := m.Env.RecordLog(m.Replica)
	b, err := record.Begin(ctx, log, string(classReportCursor))
	if err != nil {
		return err
	}
	shared, _, err := classSharedCursor.Get(ctx, log, "cursor")
	if shared.Event == nil || err != nil {
		return err
	}
	for _, reader := range []string{JobReports, GroupReports} {
		own, _, err := classReportCursor.Get(ctx, log, reader)
		if err != nil {
			return err
		}
		if err := classReportCursor.Put(&b, reader, max(own, *shared.Event)); err != nil {
			return err
		}
	}
	return log.Write(ctx, b)
}
