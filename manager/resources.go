package manager

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/catalog"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

func (s service) catalog() (resource.Catalog, error) {
	ses, err := s.m.session()
	if err != nil {
		return resource.Catalog{}, err
	}
	return catalog.Of(ses.replica, s.m.dir.Keys()), nil
}

func (s service) editor(a httpapi.Actor) (catalog.Editor, error) {
	ses, err := s.m.session()
	if err != nil {
		return catalog.Editor{}, err
	}
	return catalog.Editor{
		Replica: ses.replica, Keys: s.m.dir.Keys(), Now: s.m.now, Turn: s.m.editing, Budget: s.m.budget, By: a.Name, ID: a.Proposal, Require: s.m.requireVersion,
		Propose: func(ctx context.Context, id command.ID, p command.Proposal) error {
			return s.propose(ctx, p, httpapi.Actor{Name: a.Name, Local: a.Local, Proposal: id})
		},
		AwaitLeader: func(ctx context.Context) error { return awaitCurrent(ctx, ses) },
	}, nil
}

// awaitCurrent waits, for as long as a proposal would, until the replica leads or follows a leader.
func awaitCurrent(ctx context.Context, ses *session) error {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	for ; ctx.Err() == nil; sleep(ctx, 2*time.Millisecond) {
		if halted := ses.halted.Load(); halted != nil {
			return haltedError(halted)
		}
		if leader, known := ses.raft.Leader(); ses.raft.Acting() || known && leader != ses.raft.Member() {
			return nil
		}
	}
	return futago.Errorf(futago.CodeUnavailable, "no leader accepted the change in time; nothing was changed").
		WithAction("see futago status for what is missing, then repeat")
}

func (s service) ListObjects(ctx context.Context, k resource.Kind, r record.Range) ([]resource.Object, error) {
	c, err := s.catalog()
	if err != nil {
		return nil, err
	}
	return c.List(ctx, k, r)
}

func (s service) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	c, err := s.catalog()
	if err != nil {
		return resource.Object{}, err
	}
	return c.Get(ctx, k, name)
}

// References returns the references to an object, or without a kind those that lead nowhere.
func (s service) References(ctx context.Context, k resource.Kind, name string) ([]resource.Link, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	} else if k == nil {
		return catalog.Broken(ctx, ses.replica)
	}
	return catalog.Of(ses.replica, nil).Users(ctx, k, name)
}

func (s service) ChangeObjects(ctx context.Context, a httpapi.Actor, k resource.Kind, c resource.Change) ([]resource.Object, error) {
	e, err := s.editor(a)
	if err != nil {
		return nil, err
	}
	out, err := e.Change(ctx, k, func(context.Context) (resource.Change, error) { return c, nil })
	return out.Objects, err
}

func removeObject(ctx context.Context, s service, a httpapi.Actor, k resource.Kind, name string) error {
	_, err := s.ChangeObjects(ctx, a, k, resource.Change{Remove: name})
	return err
}

// setObjects sets the objects that prepare returns. It runs while no other change does, so
// it may read what is stored, such as the secrets that came back masked.
func setObjects[T any](ctx context.Context, s service, a httpapi.Actor, k *resource.Declaration[T], prepare func(context.Context) ([]T, error)) error {
	e, err := s.editor(a)
	if err != nil {
		return err
	}
	_, err = e.Change(ctx, k, func(ctx context.Context) (c resource.Change, _ error) {
		list, err := prepare(ctx)
		c.Set = make([]json.RawMessage, len(list))
		for i := 0; err == nil && i < len(list); i++ {
			if c.Set[i], err = json.Marshal(list[i]); err != nil {
				err = futago.Errorf(futago.CodeInvalid, "a value cannot be stored").Wrap(err)
			}
		}
		return c, err
	})
	return err
}

// checkPatterns is for the kinds whose preparation compiles their patterns.
func checkPatterns[T any](ctx context.Context, s service, k *resource.Declaration[T], list []T, nameOf func(*T) string) error {
	c, err := s.catalog()
	if err != nil {
		return err
	}
	var used resource.PatternBudget
	for i := range list {
		name := nameOf(&list[i])
		stored, _, err := k.Records().Get(ctx, c.Reader, name)
		if err = cmp.Or(err, resource.CheckPatterns(k, &list[i], &stored, &used)); err != nil {
			return fmt.Errorf("%s %q: %w", k.Name, name, err)
		}
	}
	return nil
}

// given is the preparation of objects that need none.
func given[T any](list ...T) func(context.Context) ([]T, error) {
	return func(context.Context) ([]T, error) { return list, nil }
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
		task.Sleep(ctx, task.MinWait)
		if ctx.Err() != nil {
			return err
		}
	}
}
