package manager

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/eventrule"
	"github.com/futago/futago/internal/kinds"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

func (m *Manager) catalog(ses *session) resource.Catalog {
	return resource.Catalog{
		Kinds: kinds.All, Reader: ses.replica.Records(), Keys: m.dir.Keys(),
		Facility: func(ctx context.Context, id futago.FacilityID) (bool, error) {
			x, err := ses.repository(ctx)
			if err != nil {
				return false, err
			}
			_, node := x.Node(id)
			_, scope := x.Scope(id)
			return node || scope, nil
		},
	}
}

func (s service) ListObjects(ctx context.Context, k resource.Kind, r record.Range) ([]resource.Object, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return s.m.catalog(ses).List(ctx, k, r)
}

func (s service) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	ses, err := s.m.session()
	if err != nil {
		return resource.Object{}, err
	}
	return s.m.catalog(ses).Get(ctx, k, name)
}

// ChangeObjects plans a change and proposes it, and plans again if another came first.
func (s service) ChangeObjects(ctx context.Context, a httpapi.Actor, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	select {
	case s.m.editing <- struct{}{}:
		defer func() { <-s.m.editing }()
	case <-ctx.Done():
		return nil, futago.Errorf(futago.CodeUnavailable, "too many configuration changes are waiting").WithAction("try again")
	}
	repeated, err := ses.store.Remembered(ctx, private.Key{}, a.Proposal)
	if err != nil || repeated && c.Remove != "" {
		return nil, err
	}
	if repeated { // it has taken effect, so only the reply is needed
		c = resource.Change{Set: c.Set, DryRun: true}
	}
	for {
		b, objects, err := s.m.catalog(ses).Plan(ctx, k, c)
		if err == nil {
			err = eventrule.Complete(ctx, ses.replica.Records(), &b, eventrule.Start{Event: ses.machine.Applied().NextEvent, Changed: s.m.now().UTC()})
		}
		if err != nil || c.DryRun {
			return objects, err
		}
		if k == kinds.Calendars && ses.machine.Version(private.Key{}) < (entry.WriteRecords{}).MinVersion() {
			return objects, s.writeCalendarsV1(ctx, a, b.Writes)
		}
		err = s.propose(ctx, command.Of(entry.WriteRecords(b)), a)
		if futago.CodeOf(err) != futago.CodeConflict {
			return objects, err
		}
		if task.Sleep(ctx, task.MinWait); ctx.Err() != nil {
			return nil, err
		}
	}
}

// writeCalendarsV1 uses the entries of cluster version 1, one for each calendar.
func (s service) writeCalendarsV1(ctx context.Context, a httpapi.Actor, writes []record.Doc) error {
	var parts []command.Proposal
	for _, w := range writes {
		if len(w.Value) == 0 {
			return s.propose(ctx, &command.DeleteCalendar{Name: w.Name}, a)
		}
		p := &command.PutCalendar{}
		if err := json.Unmarshal(w.Value, &p.Calendar); err != nil {
			return err
		}
		parts = append(parts, p)
	}
	return s.proposeEach(ctx, a, parts)
}

// writeRecords commits a client's batch, and fills it again if another came first.
func (s service) writeRecords(ctx context.Context, a httpapi.Actor, sequence string, fill func(*record.Batch) error) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	for {
		b, err := record.Begin(ctx, ses.replica.Records(), sequence)
		if err != nil {
			return err
		}
		if err := cmp.Or(fill(&b), b.Check()); err != nil {
			return err
		}
		err = s.propose(ctx, command.Of(entry.WriteRecords(b)), a)
		if futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
		if task.Sleep(ctx, task.MinWait); ctx.Err() != nil {
			return err
		}
	}
}
