package manager

import (
	"context"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/manager/internal/task"
)

// scanService stores the scans that users start and stop. The leader's task finds them there.
type scanService struct{ base service }

func (s scanService) ScanRecords() (record.Reader, error) {
	c, err := s.base.catalog()
	return c.Reader, err
}

func (s scanService) WriteScans(ctx context.Context, a httpapi.Actor, fill func(record.Reader, *record.Batch) error) error {
	r, err := s.ScanRecords()
	if err == nil {
		err = s.base.m.requireVersion(ctx, clusterversion.V3)
	}
	if err != nil {
		return err
	}
	a.Proposal = task.NewID() // fill recognises a repeated request
	return s.base.writeRecords(ctx, a, discovery.Sequence, func(b *record.Batch) error { return fill(r, b) })
}
