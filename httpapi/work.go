package httpapi

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/redact"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/work"
)

func (a *API) workOperations(api huma.API, tags []string) {
	read(a, api, huma.Operation{
		OperationID: "list-work", Path: work.Path, Tags: tags, Summary: "List unfinished work",
		Description: "Each due time, file, event or start by hand that has failed or was missed, and is neither complete nor waived. The oldest comes first.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct {
		Unit futago.JobID `query:"unit" doc:"Only the work of this unit."`
		Consistent
	},
	) (*body[[]work.UnfinishedWork], error) {
		b, err := limited[batchBackend](ctx, a)
		if err == nil {
			err = a.verify(ctx, in.Consistent)
		}
		if err != nil {
			return nil, err
		}
		list, err := b.UnfinishedWork(ctx, in.Unit)
		return &body[[]work.UnfinishedWork]{append([]work.UnfinishedWork{}, list...)}, err
	})
	change(a, api, huma.Operation{
		OperationID: "operate-work", Method: http.MethodPost, Path: work.Path + "/{id}/operate", Tags: tags, Summary: "Continue or waive a piece of work",
		Description: "Continuing runs only what is owed. It resumes the latest session, or starts one that keeps the results of the others.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *struct {
		ID   string `path:"id" maxLength:"64" doc:"Of the work, or of one of its sessions."`
		Body work.WorkOperation
	},
	) (*body[work.WorkOutcome], error) {
		b, err := limited[batchBackend](ctx, a)
		if err != nil {
			return nil, err
		}
		out, err := b.OperateWork(ctx, who, in.ID, in.Body)
		return &body[work.WorkOutcome]{out}, err
	})
}

func (v *roleView) UnfinishedWork(ctx context.Context, unit futago.JobID) ([]work.UnfinishedWork, error) {
	b, err := v.batch(nil)
	if err != nil || !v.reads("jobs") {
		return nil, err
	}
	list, err := b.UnfinishedWork(ctx, unit)
	list = slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return !v.role.HasUnit(w.Unit) })
	for i := range list {
		w := &list[i]
		w.Inputs = redact.Inputs(v.role, futago.SessionStart{Trigger: w.Cause, Given: maps.Clone(w.Inputs)}, "").Given
	}
	return list, err
}

func (v *roleView) WorkUnits(context.Context, string) (futago.JobID, *futago.JobUnit, error) {
	return "", nil, errUnsupported // only this view asks for them
}

// checkWork needs the unit both as it is now and as the work's latest session has it.
func (v *roleView) checkWork(ctx context.Context, id string) (batchBackend, error) {
	b, err := v.batch(nil)
	if err != nil {
		return nil, err
	}
	unit, latest, err := b.WorkUnits(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case unit == "":
		return nil, owed.NotFound.Error(futago.CodeNotFound, id)
	case latest != nil:
		err = v.check(ctx, func(r access.Reach) error { return r.CheckUnit(*latest) })
	}
	if err == nil {
		err = v.checkStored(ctx, unit)
	}
	return b, err
}

func (v *roleView) OperateWork(ctx context.Context, a Actor, id string, op work.WorkOperation) (work.WorkOutcome, error) {
	b, err := v.checkWork(ctx, id)
	if err != nil {
		return work.WorkOutcome{}, err
	}
	out, err := b.OperateWork(ctx, a, id, op)
	if op.Verb == work.VerbWaive {
		out.Note = "" // it has the inputs
	}
	return out, err
}

// OperateWork is the console's form for a piece of work.
func (f form) OperateWork(ctx context.Context, id string, op work.WorkOperation) (work.WorkOutcome, error) {
	b, ok := f.b.(batchBackend)
	if !ok {
		return work.WorkOutcome{}, errUnsupported
	}
	return b.OperateWork(ctx, f.actor, id, op)
}
