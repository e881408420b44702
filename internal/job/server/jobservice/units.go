package jobservice

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

func (s Service) JobUnits(ctx context.Context, within record.Range) (heads []futago.JobUnitHead, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	units, err := resource.Selected(ctx, catalog.Of(replica, nil), kinds.JobUnits, within)
	for i := range units {
		heads = append(heads, units[i].Head())
	}
	return heads, err
}

func (s Service) JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	u, err := s.sealedUnit(ctx, id)
	if err != nil {
		return u, err
	}
	names, err := s.startedSecrets(ctx, nil, startsOf(u.Job)...)
	if err != nil {
		return futago.JobUnit{}, err
	}
	resource.Mask(&u)
	u.Job = mapStarts(u.Job, func(_ futago.JobID, start futago.JobStart) futago.JobStart { return names.mask(start) })
	return u.WithSecrets(func(*futago.JobVariable) (string, error) { return futago.Masked, nil })
}

func (s Service) sealedUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.JobUnit{}, err
	}
	return replica.Store.JobUnit(ctx, id)
}

// SetJobUnits sets units, all or none. They may start each other.
func (s Service) SetJobUnits(ctx context.Context, a service.Actor, list []futago.JobUnit) ([]string, error) {
	return s.setUnits(ctx, a, list, func(context.Context) error { return nil })
}

// setUnits sets units and returns the warnings. first runs before each attempt, while no other change does.
func (s Service) setUnits(ctx context.Context, a service.Actor, list []futago.JobUnit, first func(context.Context) error) (doubts []string, _ error) {
	list = slices.Clone(list)
	for i := range list {
		list[i] = secretvar.Declared(list[i])
	}
	err := serve.SetObjects(ctx, s.Host, a, kinds.JobUnits, func(ctx context.Context) (sealed []futago.JobUnit, _ error) {
		doubts = nil
		if err := first(ctx); err != nil {
			return nil, err
		}
		if err := checkPatterns(ctx, s, kinds.JobUnits, list, func(u *futago.JobUnit) string { return string(u.ID) }); err != nil {
			return nil, err
		}
		for _, u := range list {
			prepared, err := s.prepareUnit(ctx, a, u, list)
			if err != nil {
				return nil, fmt.Errorf("unit %s: %w", u.ID, err)
			}
			sealed = append(sealed, prepared)
			standing, err := s.checkMistakes(ctx, u)
			if err != nil {
				return nil, fmt.Errorf("unit %s: %w", u.ID, err)
			}
			doubts = append(doubts, standing...)
		}
		return sealed, checkQueues(ctx, s, list)
	})
	if err != nil {
		return nil, err
	}
	for i := range list {
		doubts = append(doubts, s.doubts(ctx, a.Request, &list[i])...)
	}
	doubts = append(doubts, queueDoubts(ctx, s, list)...)
	if c, err := s.Catalog(); err == nil {
		unfit, err := catalog.Unfit(ctx, c, list...)
		if err != nil {
			doubts = append(doubts, "cannot check its triggers: "+err.Error())
		}
		for _, l := range unfit {
			doubts = append(doubts, "this breaks "+l.Missing())
		}
	}
	early, err := s.scheduleDoubts(ctx, list)
	if err != nil {
		early = append(early, "cannot check its triggers: "+err.Error())
	}
	doubts = append(doubts, early...)
	// These routes have their warnings in the body.
	doubts, a.Request.Notes = append(doubts, a.Request.Notes...), nil
	return doubts, nil
}

// prepareUnit validates a unit and seals its secrets.
func (s Service) prepareUnit(ctx context.Context, a service.Actor, u futago.JobUnit, together []futago.JobUnit) (futago.JobUnit, error) {
	stored, err := s.sealedUnit(ctx, u.ID)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return u, err
	}
	if err := u.Validate(); err != nil {
		return u, err
	}
	if slices.ContainsFunc(u.Variables, hasTypeWithoutAsk) {
		if err := s.RequireVersion(ctx, clusterversion.V9); err != nil {
			return u, err
		}
	}
	_, err = jobtext.Check(&u)
	if err = cmp.Or(err, s.checkBindingEdit(ctx, a, u.ID)); err != nil {
		return u, err
	}
	names, err := s.startedSecrets(ctx, together, startsOf(u.Job)...)
	if err != nil {
		return u, err
	}
	if u.Job, err = s.secrets().sealStarts(names, u.Job, stored.Job); err != nil {
		return u, err
	}
	return s.sealJobs(ctx, u)
}

func hasTypeWithoutAsk(v futago.JobVariable) bool {
	return v.Ask == "" && v.Type != "" && v.Type != futago.JobTypeSecret
}

func calendarOf(j *futago.Job) string { return j.Calendar }

// named returns what a job and those in it name in a field, some perhaps twice.
func named(j *futago.Job, field func(*futago.Job) string) (names []string) {
	if name := field(j); name != "" {
		names = append(names, name)
	}
	for i := range j.Jobs {
		names = append(names, named(&j.Jobs[i], field)...)
	}
	return names
}

func (s Service) DeleteJobUnit(ctx context.Context, a service.Actor, id futago.JobID) error {
	if err := s.checkBindingEdit(ctx, a, id); err != nil {
		return err
	}
	return s.RemoveObject(ctx, a, kinds.JobUnits, string(id))
}

// checkPatterns is for the kinds whose preparation compiles their patterns.
func checkPatterns[T any](ctx context.Context, s Service, k *resource.Declaration[T], list []T, nameOf func(*T) string) error {
	c, err := s.Catalog()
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
