package alertservice

import (
	"context"
	"encoding/json"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/server/rules"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

func (s Service) TestRules(ctx context.Context, d eventrule.Draft) (eventrule.Report, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return eventrule.Report{}, err
	}
	return rules.Try(ctx, replica, d, s.Env.Now())
}

// UploadMIBs compiles files and stores their modules, all or none.
func (s Service) UploadMIBs(ctx context.Context, a service.Actor, files []mib.File, dryRun bool) ([]mib.Report, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	stored, err := mib.Modules.All(ctx, replica.Records())
	if err != nil {
		return nil, err
	}
	modules, reports, err := mib.Compile(files, stored)
	if err != nil {
		return nil, err
	}
	change := resource.Change{DryRun: dryRun, Set: make([]json.RawMessage, len(modules))}
	for i, m := range modules {
		if change.Set[i], err = json.Marshal(m); err != nil {
			return nil, err
		}
	}
	_, err = serve.Objects{Host: s.Host}.ChangeObjects(ctx, a, mib.Modules, change)
	return reports, err
}

// Names returns the names of the built-in and the uploaded MIBs.
func (s Service) Names(ctx context.Context) (*mib.Table, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return s.mibs.Get(ctx, replica)
}

// DiscardCounts returns what each rule with discard has discarded.
func (s Service) DiscardCounts(ctx context.Context) ([]eventrule.DiscardCount, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return eventrule.DiscardCounts(ctx, replica.Records())
}

// LargestSenders counts the events of the last hour and day in this manager's search index.
func (s Service) LargestSenders(ctx context.Context, q volume.Query) (largest volume.LargestSenders, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return largest, err
	}
	nodes, err := replica.Repository(ctx)
	if err != nil {
		return largest, err
	}
	now := s.Env.Now().UTC()
	largest.Hour.From, largest.Day.From = now.Add(-time.Hour), now.Add(-24*time.Hour)
	for _, period := range []*volume.SenderPeriod{&largest.Hour, &largest.Day} {
		counts, complete, err := replica.Search.CountOrigins(ctx, period.From)
		if err != nil {
			return largest, err
		}
		period.Complete = complete
		period.Fill(q, counts, nodes)
	}
	return largest, nil
}
