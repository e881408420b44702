package manager

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/migrate"
	"github.com/futago/futago/internal/replica/record"
)

// initialDocuments returns the configuration of a cluster that this manager creates.
func (m *Manager) initialDocuments() (record.Batch, error) {
	free, err := freeBytes(m.dir.Path())
	if err != nil {
		return record.Batch{}, err
	}
	b, err := catalog.Initial(free)
	if err != nil {
		return b, err
	}
	if name := sitezone.OfHost(); name != "" {
		err = sitezone.Class.Put(&b, sitezone.SiteName, sitezone.Site{Name: sitezone.SiteName, TimeZone: name})
	}
	err = errors.Join(err, migrate.MarkDone(&b))
	return b, err
}

// AwaitFounding implements [service.Cluster].
func (s clusterService) AwaitFounding(ctx context.Context) error {
	ses, err := s.m.session()
	if err != nil {
		return nil //nolint:nilerr // each request reports a stopped replica itself, and a purge restarts it
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	if ses.raft.AwaitFounding(ctx) == nil {
		return nil
	}
	if _, known := ses.raft.Leader(); known {
		return clusterfact.Starting.Error(futago.CodeUnavailable)
	}
	return futago.Errorf(futago.CodeUnavailable, "there is no leader").WithAction("see futago status for what is missing")
}
