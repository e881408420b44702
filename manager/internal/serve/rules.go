package serve

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/subject"
	"github.com/futago/futago/internal/trap/mib"
	"github.com/futago/futago/manager/internal/rules"
)

func (s Alerts) TestRules(ctx context.Context, d eventrule.Draft) (eventrule.Report, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return eventrule.Report{}, err
	}
	return rules.Try(ctx, replica, d, s.Env.Now())
}

// UploadMIBs compiles files and stores their modules, all or none.
func (s Alerts) UploadMIBs(ctx context.Context, a subject.Actor, files []mib.File, dryRun bool) ([]mib.Report, error) {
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
	_, err = Objects{s.Host}.ChangeObjects(ctx, a, mib.Modules, change)
	return reports, err
}
