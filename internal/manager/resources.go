package manager

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// awaitCurrent waits, for as long as a proposal would, until the replica leads, or has all that its leader has confirmed.
// A dry run does not wait for a leader to be elected.
func awaitCurrent(ctx context.Context, m *Manager) error {
	ses, err := m.session()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	for ; ctx.Err() == nil; sleep(ctx, 2*time.Millisecond) {
		if halted := ses.halted.Load(); halted != nil && resource.RequestOf(ctx).DryRun {
			return nil
		} else if halted != nil {
			return haltedError(halted)
		}
		leader, known := ses.raft.Leader()
		follows := known && leader != ses.raft.Member()
		acts, dryRun := ses.raft.Acting(), resource.RequestOf(ctx).DryRun
		switch {
		case dryRun && (acts || !known):
			return nil
		case acts && ses.raft.VerifyRead(ctx) == nil: // a deposed leader may not know it yet
			return nil
		case follows && catchUp(ctx, m, ses, leader):
			return nil
		}
		if follows || acts {
			sleep(ctx, changePause)
		}
	}
	return futago.Errorf(futago.CodeUnavailable, "no leader accepted the change in time; nothing was changed").
		WithAction("see futago status for what is missing, then repeat")
}

func removeObject(ctx context.Context, s backend, a httpapi.Actor, k resource.Kind, name string) error {
	_, err := s.m.services.Objects.ChangeObjects(ctx, service.Actor(a), k, resource.Change{Remove: name})
	return err
}

// checkPatterns is for the kinds whose preparation compiles their patterns.
func checkPatterns[T any](ctx context.Context, s backend, k *resource.Declaration[T], list []T, nameOf func(*T) string) error {
	c, err := s.m.services.Catalog()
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

// setObjects is [serve.SetObjects] for the methods of the released Backend.
func setObjects[T any](ctx context.Context, s backend, a httpapi.Actor, k *resource.Declaration[T], prepare func(context.Context) ([]T, error)) error {
	return serve.SetObjects(ctx, s.m.services.Host, service.Actor(a), k, prepare)
}
