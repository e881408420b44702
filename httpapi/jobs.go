package httpapi

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
)

const jobsPath = "/api/v1/jobs"

// maxUnitBytes bounds a unit: it stands in an entry of the log, and in each session of it.
const maxUnitBytes = 8 << 20

// UnitID is the path of one unit.
type UnitID struct {
	ID futago.JobID `path:"id"`
}

// PutUnit answers a unit that was put.
type PutUnit struct {
	Doubts []string `json:"doubts" doc:"Warnings: what would prevent its jobs from running now, such as nodes that do not exist or have no agent."`
}

// QueuePlaces is the body that makes a queue.
type QueuePlaces struct {
	Places int    `json:"places" minimum:"0" maximum:"1000000" doc:"Number of slots: concurrent jobs across all sessions; 0 is unlimited."`
	Name   string `json:"name,omitempty" doc:"The name in the path."`
}

func (a *API) planOperation(api huma.API) {
	tags := []string{"jobs"}
	plan := huma.Operation{
		OperationID: "plan-jobs", Path: jobsPath + "/{id}/plan", Tags: tags, Summary: "What a session would do",
		Description: "A simulation in which every run succeeds instantly and every approval is given immediately.",
	}
	errorsOf(&plan, http.StatusNotFound)
	read(a, api, plan, rest.Reads("jobs"), func(ctx context.Context, in *struct {
		UnitID
		Job futago.JobID `query:"job" doc:"A job or net of the unit; the default is the whole unit."`
		At  time.Time    `query:"at" doc:"Start time to assume; the default is now."`
		Set []string     `query:"set,explode" doc:"Variables: NAME=VALUE."`
		Consistent
	},
	) (*body[[]futago.JobStep], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		at := in.At
		if at.IsZero() {
			at = a.o.Now()
		}
		given := map[string]string{}
		for _, s := range in.Set {
			name, value, ok := strings.Cut(s, "=")
			if !ok {
				return nil, futago.Errorf(futago.CodeInvalid, "query.set: %q is not NAME=VALUE", s).WithAction("write NAME=VALUE")
			}
			given[name] = value
		}
		steps, err := a.services(ctx).Jobs.PlanJobs(ctx, futago.JobStart{Unit: in.ID, Job: in.Job, Variables: given}, at)
		return &body[[]futago.JobStep]{orEmpty(steps)}, err
	})
}

// orEmpty has an empty list shown as one.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
