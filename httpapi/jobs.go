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
	Doubts []string `json:"doubts" doc:"Warnings: what would prevent its jobs from running now, such as nodes that do not exist or have no agent."`
}

// QueuePlaces is the body that makes a queue.
type QueuePlaces struct {
	Places int `json:"places" minimum:"0" maximum:"1000000" doc:"Number of slots: concurrent jobs across all sessions; 0 is unlimited."`
}

func (a *API) jobOperations(api huma.API) {
	tags := []string{"jobs"}
	read(a, api, huma.Operation{
		OperationID: "list-jobs", Path: jobsPath, Tags: tags, Summary: "List job units", Description: "All units, without their jobs.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.JobUnitHead], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.backend(ctx).JobUnits(ctx)
		return &body[[]futago.JobUnitHead]{orEmpty(list)}, err
	})
	get := huma.Operation{OperationID: "get-jobs", Path: jobsPath + "/{id}", Tags: tags, Summary: "Get a job unit", Description: "The definition as it was stored."}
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
		OperationID: "put-jobs", Method: http.MethodPut, Path: jobsPath + "/{id}", Tags: tags, Summary: "Create or replace a job unit", MaxBodyBytes: maxUnitBytes,
		Description: "Running sessions keep the previous definition. If the request has a revision, the change is rejected when the unit has changed since; without one, the unit is always replaced.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *struct {
		UnitID
		Body futago.JobUnit
	},
	) (*body[PutUnit], error) {
		if in.Body.ID != in.ID {
			return nil, futago.Errorf(futago.CodeInvalid, "body.id: %q differs from %q in the path", in.Body.ID, in.ID).WithAction("use the same value in both")
		}
		doubts, err := a.backend(ctx).PutJobUnit(ctx, who, in.Body)
		return &body[PutUnit]{PutUnit{orEmpty(doubts)}}, err
	})
	change(a, api, huma.Operation{
		OperationID: "delete-jobs", Method: http.MethodDelete, Path: jobsPath + "/{id}", Tags: tags, Summary: "Remove a job unit",
		Description: "Its sessions continue, and stay in the history.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *UnitID) (*nothing, error) {
		return nil, a.backend(ctx).DeleteJobUnit(ctx, who, in.ID)
	})
	a.planOperation(api, tags)
	a.queueOperations(api, tags)
}

func (a *API) planOperation(api huma.API, tags []string) {
	plan := huma.Operation{
		OperationID: "plan-jobs", Path: jobsPath + "/{id}/plan", Tags: tags, Summary: "What a session would do",
		Description: "A simulation in which every run succeeds instantly and every approval is given immediately.",
	}
	errorsOf(&plan, http.StatusNotFound)
	read(a, api, plan, futago.RoleViewer, func(ctx context.Context, in *struct {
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
		steps, err := a.backend(ctx).PlanJobs(ctx, futago.JobStart{Unit: in.ID, Job: in.Job, Variables: given}, at)
		return &body[[]futago.JobStep]{orEmpty(steps)}, err
	})
}

func (a *API) queueOperations(api huma.API, tags []string) {
	getOne(a, api, "job-queue", queuesPath+"/{name}", "jobs", futago.RoleViewer, func(ctx context.Context, in *namedRead) (futago.JobQueue, error) {
		return findQueue(ctx, a.backend(ctx), in.Name)
	})
	read(a, api, huma.Operation{
		OperationID: "list-job-queues", Path: queuesPath, Tags: tags, Summary: "List job queues", Description: "A queue limits how many of its jobs run concurrently.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.JobQueue], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.backend(ctx).JobQueues(ctx)
		return &body[[]futago.JobQueue]{orEmpty(list)}, err
	})
	change(a, api, huma.Operation{
		OperationID: "put-job-queue", Method: http.MethodPut, Path: queuesPath + "/{name}", Tags: tags, Summary: "Create a job queue, or change its slots",
		Description: "Running jobs continue.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *struct {
		Named
		Body QueuePlaces
	},
	) (*nothing, error) {
		return nil, a.backend(ctx).PutJobQueue(ctx, who, futago.JobQueue{Name: in.Name, Places: in.Body.Places})
	})
	change(a, api, huma.Operation{
		OperationID: "delete-job-queue", Method: http.MethodDelete, Path: queuesPath + "/{name}", Tags: tags, Summary: "Remove a job queue",
		Description: "Rejected while a unit uses it.",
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
