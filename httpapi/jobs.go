package httpapi

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
)

// JobBackend is what the API needs of the manager for jobs and their sessions.
type JobBackend interface {
	// JobUnits are in the order of their ids.
	JobUnits(ctx context.Context) ([]futago.JobUnitHead, error)
	JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error)
	// PutJobUnit creates a unit or replaces one. Revision is that of the unit which the
	// caller read, and CodeConflict says that it changed since; 0 replaces any. Doubts are
	// what would keep its jobs from running now.
	PutJobUnit(ctx context.Context, a Actor, u futago.JobUnit) (doubts []string, err error)
	DeleteJobUnit(ctx context.Context, a Actor, id futago.JobID) error
	// PlanJobs tells what a session that starts at a time would do.
	PlanJobs(ctx context.Context, s futago.JobStart, at time.Time) ([]futago.JobStep, error)

	// JobQueues are in the order of their names.
	JobQueues(ctx context.Context) ([]futago.JobQueue, error)
	PutJobQueue(ctx context.Context, a Actor, q futago.JobQueue) error
	DeleteJobQueue(ctx context.Context, a Actor, name string) error

	Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error)
	Session(ctx context.Context, id string) (futago.SessionDetail, error)
	StartSession(ctx context.Context, a Actor, s futago.JobStart) (id string, err error)
	// OperateSession does what a person asks; By is filled in.
	OperateSession(ctx context.Context, a Actor, op futago.JobOperation) error
}

const (
	jobsPath   = "/api/v1/jobs"
	queuesPath = "/api/v1/job-queues"
)

// maxUnitBytes bounds a unit: it stands in an entry of the log, and in each session of it.
const maxUnitBytes = 8 << 20

// UnitID is the path of one unit.
type UnitID struct {
	ID futago.JobID `path:"id"`
}

// PutUnit answers a unit that was put.
type PutUnit struct {
	Doubts []string `json:"doubts" doc:"What would keep its jobs from running now, such as nodes that are not there, or that no agent serves."`
}

// QueuePlaces is the body that makes a queue.
type QueuePlaces struct {
	Places int `json:"places" minimum:"0" maximum:"1000000" doc:"How many of its jobs run at once, in all sessions; 0 for any number."`
}

func (a *API) jobOperations(api huma.API) {
	tags := []string{"jobs"}
	read(a, api, huma.Operation{
		OperationID: "list-jobs", Path: jobsPath, Tags: tags, Summary: "Units of jobs", Description: "All units, without their jobs.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.JobUnitHead], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.backend(ctx).JobUnits(ctx)
		return &body[[]futago.JobUnitHead]{orEmpty(list)}, err
	})
	get := huma.Operation{OperationID: "get-jobs", Path: jobsPath + "/{id}", Tags: tags, Summary: "A unit of jobs", Description: "As it was put."}
	errorsOf(&get, http.StatusNotFound)
	read(a, api, get, futago.RoleViewer, func(ctx context.Context, in *struct {
		UnitID
		Consistent
	},
	) (*body[futago.JobUnit], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		u, err := a.backend(ctx).JobUnit(ctx, in.ID)
		return &body[futago.JobUnit]{u}, err
	})
	change(a, api, huma.Operation{
		OperationID: "put-jobs", Method: http.MethodPut, Path: jobsPath + "/{id}", Tags: tags, Summary: "Make a unit of jobs, or replace it", MaxBodyBytes: maxUnitBytes,
		Description: "Sessions under way keep to the unit as it was. Send the revision that you have read, and the change is refused when there is another one; without it, any is replaced.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *struct {
		UnitID
		Body futago.JobUnit
	},
	) (*body[PutUnit], error) {
		if in.Body.ID != in.ID {
			return nil, futago.Errorf(futago.CodeInvalid, "body.id: is %q, and the path says %q", in.Body.ID, in.ID).WithAction("send the same")
		}
		doubts, err := a.backend(ctx).PutJobUnit(ctx, who, in.Body)
		return &body[PutUnit]{PutUnit{orEmpty(doubts)}}, err
	})
	change(a, api, huma.Operation{
		OperationID: "delete-jobs", Method: http.MethodDelete, Path: jobsPath + "/{id}", Tags: tags, Summary: "Remove a unit of jobs",
		Description: "Its sessions go on, and stay in the history.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *UnitID) (*nothing, error) {
		return nil, a.backend(ctx).DeleteJobUnit(ctx, who, in.ID)
	})
	a.planOperation(api, tags)
	a.queueOperations(api, tags)
}

func (a *API) planOperation(api huma.API, tags []string) {
	plan := huma.Operation{
		OperationID: "plan-jobs", Path: jobsPath + "/{id}/plan", Tags: tags, Summary: "What a session would do",
		Description: "If all went well, every run took no time, and people did at once what is asked of them.",
	}
	errorsOf(&plan, http.StatusNotFound)
	read(a, api, plan, futago.RoleViewer, func(ctx context.Context, in *struct {
		UnitID
		Job futago.JobID `query:"job" doc:"A part of the unit; all of it when left out."`
		At  time.Time    `query:"at" doc:"When it would start; now when left out."`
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
				return nil, futago.Errorf(futago.CodeInvalid, "query.set: %q gives no variable", s).WithAction("write NAME=VALUE")
			}
			given[name] = value
		}
		steps, err := a.backend(ctx).PlanJobs(ctx, futago.JobStart{Unit: in.ID, Job: in.Job, Variables: given}, at)
		return &body[[]futago.JobStep]{orEmpty(steps)}, err
	})
}

func (a *API) queueOperations(api huma.API, tags []string) {
	getOne(a, api, "job-queue", queuesPath+"/{name}", "jobs", futago.RoleViewer, func(ctx context.Context, in *namedRead) (futago.JobQueue, error) {
		return findQueue(ctx, a.backend(ctx), in.Name)
	})
	read(a, api, huma.Operation{
		OperationID: "list-job-queues", Path: queuesPath, Tags: tags, Summary: "Queues of jobs", Description: "Jobs that stand in a queue run so many at once.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.JobQueue], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.backend(ctx).JobQueues(ctx)
		return &body[[]futago.JobQueue]{orEmpty(list)}, err
	})
	change(a, api, huma.Operation{
		OperationID: "put-job-queue", Method: http.MethodPut, Path: queuesPath + "/{name}", Tags: tags, Summary: "Make a queue of jobs, or change its places",
		Description: "What runs already goes on.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *struct {
		Named
		Body QueuePlaces
	},
	) (*nothing, error) {
		return nil, a.backend(ctx).PutJobQueue(ctx, who, futago.JobQueue{Name: in.Name, Places: in.Body.Places})
	})
	change(a, api, huma.Operation{
		OperationID: "delete-job-queue", Method: http.MethodDelete, Path: queuesPath + "/{name}", Tags: tags, Summary: "Remove a queue of jobs",
		Description: "Not while a unit names it.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *Named) (*nothing, error) {
		return nil, a.backend(ctx).DeleteJobQueue(ctx, who, in.Name)
	})
}

// orEmpty has an empty list shown as one.
func orEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
