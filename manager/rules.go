package manager

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/trap/mib"
	"github.com/futago/futago/manager/internal/rules"
)

func (s service) TestRules(ctx context.Context, d eventrule.Draft) (eventrule.Report, error) {
	ses, err := s.m.session()
	if err != nil {
		return eventrule.Report{}, err
	}
	return rules.Try(ctx, ses.replica, d, s.m.now())
}

// UploadMIBs compiles files and stores their modules, all or none.
func (s service) UploadMIBs(ctx context.Context, a httpapi.Actor, files []mib.File, dryRun bool) ([]mib.Report, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	stored, err := mib.Modules.All(ctx, ses.replica.Records())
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
	_, err = s.ChangeObjects(ctx, a, mib.Modules, change)
	return reports, err
}
