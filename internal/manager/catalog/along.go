package catalog

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// planAlong adds the objects that a request sets along with its change of the repository.
// They may refer to its new nodes and scopes.
func (e Editor) planAlong(ctx context.Context, p *plan) error {
	request := e.Request
	if len(request.Along) == 0 {
		return nil
	}
	var nodes futago.RepositoryChange
	if p.repository != nil {
		nodes = p.repository.Change
	}
	o := e.newOverlay(e.Replica.Machine.Index(), nodes)
	err := o.add(p.batch, resource.Outcome{}, nil)
	for i := 0; err == nil && i < len(request.Along); i++ {
		objects := request.Along[i]
		err = o.plan(ctx, objects.Kind, resource.Change{Set: objects.Set, MayWrite: request.MayWrite, By: e.By})
	}
	if err != nil {
		return err
	}
	p.batch, p.removal = o.batch, false
	return cmp.Or(checkRelayedMonitors(p.batch.Writes, request.MayWrite), e.checkCredentialUsers(ctx, p.batch.Writes))
}

// planRemovedToo adds the objects that a request removes along with another. Nothing can refer to them,
// except to a calendar. That stays if it is still used, or if the caller may not remove it.
func (e Editor) planRemovedToo(ctx context.Context, p *plan) error {
	var calendars []string
	for _, t := range e.Request.RemovedToo {
		if t.Class == kinds.Calendars.Class {
			calendars = append(calendars, t.Name)
		} else {
			p.batch.Writes = append(p.batch.Writes, record.Doc{Class: t.Class, Name: t.Name})
		}
	}
	if len(calendars) == 0 {
		return nil
	}
	o := e.newOverlay(e.Replica.Machine.Index(), futago.RepositoryChange{})
	if err := o.add(p.batch, resource.Outcome{}, nil); err != nil {
		return err
	}
	for _, name := range calendars {
		err := o.plan(ctx, kinds.Calendars, resource.Change{Remove: name, MayWrite: e.Request.MayWrite})
		stays := futago.CodeOf(err) == futago.CodeConflict || futago.CodeOf(err) == futago.CodeForbidden
		if err != nil && !stays {
			return err
		}
	}
	p.batch = o.batch
	return nil
}

// planBeside adds the step of another sequence that a request takes with its change.
func (e Editor) planBeside(ctx context.Context, p *plan, step uint64) error {
	beside := e.Request.Beside
	if beside == nil {
		return nil
	}
	p.beside = &record.Batch{Sequence: beside.Sequence, Step: step}
	return cmp.Or(beside.Fill(e.Replica.Records(), p.beside), p.beside.Check())
}
