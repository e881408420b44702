package eventservice

import (
	"context"
	"maps"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/store/text"
)

func (s Service) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.EventPage{}, err
	}
	page, err := replica.Search.Events(ctx, q)
	if err != nil {
		return page, err
	}
	page.Reading = text.Parse(q.Text).Reading()
	return page, prepare(ctx, replica, page.Events)
}

func (s Service) Event(ctx context.Context, id uint64) (futago.Event, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.Event{}, err
	}
	e, err := replica.Store.Event(ctx, id)
	if err != nil {
		return e, err
	}
	shown := []futago.Event{e}
	err = prepare(ctx, replica, shown)
	return shown[0], err
}

func (s Service) Subscribe(ctx context.Context) <-chan struct{} {
	out := make(chan struct{}, 1)
	// Taken before the receiver looks, here and below: a commit after that is told of.
	changed := s.Changed()
	s.Go(func() {
		defer close(out)
		for {
			select {
			case <-changed:
				changed = s.Changed()
			case <-ctx.Done():
				return
			case <-s.Closing:
				return
			}
			select {
			case out <- struct{}{}:
			default: // a value waits already: the receiver will look
			}
		}
	})
	return out
}

func (s Service) IntakeSettings(ctx context.Context) (futago.IntakeSettings, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.IntakeSettings{}, err
	}
	set, err := replica.Store.Settings(ctx)
	if err != nil {
		return futago.IntakeSettings{}, err
	}
	// Every rule is shown, so that what is shown can be changed and sent back.
	rules := map[futago.Kind]futago.DedupRule{}
	for k := futago.KindSyslog; k <= futago.KindCustomTrap; k++ {
		rules[k] = futago.DefaultDedupRule()
	}
	maps.Copy(rules, set.Dedup)
	set.Dedup = rules
	return set, nil
}

func (s Service) PutIntakeSettings(ctx context.Context, a service.Actor, want futago.IntakeSettings) (futago.IntakeSettings, error) {
	if err := want.Validate(); err != nil {
		return futago.IntakeSettings{}, err
	}
	err := serve.SetObjects(ctx, s.Host, a, kinds.IntakeSettings, func(ctx context.Context) ([]futago.IntakeSettings, error) {
		present, err := s.IntakeSettings(ctx)
		if err == nil {
			err = s.seal(&want, present)
		}
		return []futago.IntakeSettings{want}, err
	})
	if err != nil {
		return futago.IntakeSettings{}, err
	}
	want.Revision++
	return want, nil
}

// seal encrypts new secrets and keeps those that come back masked.
func (s Service) seal(want *futago.IntakeSettings, present futago.IntakeSettings) error {
	old := map[string]futago.SNMPUser{}
	for _, u := range present.SNMPUsers {
		old[u.Name] = u
	}
	one := func(v *futago.Secret, kept futago.Secret) (err error) {
		switch {
		case v.Reveal() == futago.Masked && kept == "":
			return futago.Errorf(futago.CodeInvalid, "a passphrase is masked, but has no stored value").
				WithAction("send the passphrase itself; it does not move with a new user name")
		case v.Reveal() == futago.Masked:
			*v = kept
		case *v != "" && !v.Sealed():
			*v, err = s.Sealer.Seal(v.Reveal())
		}
		return err
	}
	users := make([]futago.SNMPUser, len(want.SNMPUsers))
	copy(users, want.SNMPUsers)
	for i := range users {
		u := &users[i]
		if err := one(&u.AuthPass, old[u.Name].AuthPass); err != nil {
			return err
		}
		if err := one(&u.PrivPass, old[u.Name].PrivPass); err != nil {
			return err
		}
	}
	want.SNMPUsers = users
	return nil
}

// prepare fills in the facilities of events that a client reads, and masks the secrets of jobs.
func prepare(ctx context.Context, replica *task.Replica, events []futago.Event) error {
	x, err := replica.Repository(ctx)
	if err != nil {
		return err
	}
	for i := range events {
		events[i].Facilities = x.Trap(&events[i].Trap)
		if events[i].Trap.Raw == nil {
			events[i].Trap.Raw = []byte{} // the API documents a string, never null
		}
	}
	return runsecrets.Finder{Replica: replica}.MaskEvents(ctx, events)
}
