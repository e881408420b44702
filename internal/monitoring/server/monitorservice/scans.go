package monitorservice

import (
	"context"

	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
)

func (s Service) ScanRecords() (record.Reader, error) {
	c, err := s.Catalog()
	return c.Reader, err
}

// WriteScans stores the scans that users start and stop. The leader's task finds them there.
func (s Service) WriteScans(ctx context.Context, a service.Actor, fill func(record.Reader, *record.Batch) error) error {
	r, err := s.ScanRecords()
	if err != nil {
		return err
	}
	a.Proposal = task.NewID() // fill recognises a repeated request
	return s.WriteRecords(ctx, a, discovery.Sequence, func(b *record.Batch) error { return fill(r, b) })
}
