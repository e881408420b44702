package manager

import (
	"context"
	"maps"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/store/text"
)

func (s eventService) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.EventPage{}, err
	}
	page, err := ses.search.Events(ctx, q)
	if err != nil {
		return page, err
	}
	page.Reading = text.Parse(q.Text).Reading()
	return page, ses.locate(ctx, page.Events)
}

func (s eventService) Event(ctx context.Context, id uint64) (futago.Event, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Event{}, err
	}
	e, err := ses.store.Event(ctx, id)
	if err != nil {
		return e, err
	}
	located := []futago.Event{e}
	return located[0], ses.locate(ctx, located)
}

func (s eventService) Subscribe(ctx context.Context) <-chan struct{} {
	out := make(chan struct{}, 1)
	// Taken before the receiver looks, here and below: a commit after that is told of.
	changed := s.m.changed()
	s.m.tasks.Go(func() {
		defer close(out)
		for {
			select {
			case <-changed:
				changed = s.m.changed()
			case <-ctx.Done():
				return
			case <-s.m.closing:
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

func (s eventService) IntakeSettings(ctx context.Context) (futago.IntakeSettings, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.IntakeSettings{}, err
	}
	set, err := ses.store.Settings(ctx)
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

func (s eventService) PutIntakeSettings(ctx context.Context, a service.Actor, want futago.IntakeSettings) (futago.IntakeSettings, error) {
	if err := want.Validate(); err != nil {
		return futago.IntakeSettings{}, err
	}
	err := serve.SetObjects(ctx, s.m.services.Host, a, kinds.IntakeSettings, func(ctx context.Context) ([]futago.IntakeSettings, error) {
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
func (s eventService) seal(want *futago.IntakeSettings, present futago.IntakeSettings) error {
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
			*v, err = s.m.dir.Keys().Seal(v.Reveal())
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
