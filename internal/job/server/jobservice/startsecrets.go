package jobservice

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// secretNames has the secret variables of each unit. A value in start.variables is a
// secret if the started unit declares it so.
type secretNames map[futago.JobID][]string

// secretNamesOf lets a later definition of a unit replace an earlier one.
func secretNamesOf(units []futago.JobUnit) secretNames {
	names := secretNames{}
	for i := range units {
		u := &units[i]
		names[u.ID] = nil
		for _, v := range u.Variables {
			if v.Type == futago.JobTypeSecret {
				names[u.ID] = append(names[u.ID], v.Name)
			}
		}
	}
	return names
}

// startedSecrets returns the secret variables of the units that are started. A pending
// definition replaces the stored one.
func (s Service) startedSecrets(ctx context.Context, pending []futago.JobUnit, starts ...futago.JobStart) (secretNames, error) {
	var units []futago.JobUnit
	for _, start := range starts {
		is := func(u futago.JobUnit) bool { return u.ID == start.Unit }
		if slices.ContainsFunc(units, is) {
			continue
		} else if i := slices.IndexFunc(pending, is); i >= 0 {
			units = append(units, pending[i])
		} else if u, err := s.sealedUnit(ctx, start.Unit); err == nil {
			units = append(units, u)
		} else if futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
	}
	return secretNamesOf(units), nil
}

func startsOf(net futago.Job) (starts []futago.JobStart) {
	mapStarts(net, func(_ futago.JobID, start futago.JobStart) futago.JobStart {
		starts = append(starts, start)
		return start
	})
	return starts
}

// mask hides the secrets of a start, sealed or not. Mere references to variables stay visible.
func (n secretNames) mask(start futago.JobStart) futago.JobStart {
	start.Variables = maps.Clone(start.Variables)
	for name, value := range start.Variables {
		literal := slices.ContainsFunc(futago.ParseJobText(value), func(p futago.JobText) bool { return p.Literal != "" })
		if literal && slices.Contains(n[start.Unit], name) || sealedText.MatchString(value) {
			start.Variables[name] = futago.Masked
		}
	}
	return start
}

// mapStarts returns a copy of a job net in which f has replaced every start.
func mapStarts(j futago.Job, f func(futago.JobID, futago.JobStart) futago.JobStart) futago.Job {
	if j.Start != nil {
		j.Start = new(f(j.ID, *j.Start))
	}
	j.Jobs = slices.Clone(j.Jobs)
	for i := range j.Jobs {
		j.Jobs[i] = mapStarts(j.Jobs[i], f)
	}
	return j
}

// sealStart encrypts the secrets of a start. A masked value keeps the stored one.
func (k Secrets) sealStart(n secretNames, start, stored futago.JobStart) (_ futago.JobStart, err error) {
	start.Variables = maps.Clone(start.Variables)
	shown := n.mask(stored)
	for name, value := range start.Variables {
		secret := slices.Contains(n[start.Unit], name)
		switch {
		case value != futago.Masked:
		case stored.Unit == start.Unit && shown.Variables[name] == futago.Masked:
			value = stored.Variables[name]
		case secret:
			return start, futago.Errorf(futago.CodeInvalid, "start: variable %q is masked, but has no stored value", name).WithAction("give the secret itself")
		}
		if secret {
			if value, err = k.sealLiterals(value); err != nil {
				return start, err
			}
		}
		start.Variables[name] = value
	}
	return start, nil
}

// dateReference finds a variable with a date filter, which ParseJobText takes for literal text.
var dateReference = regexp.MustCompile(`\{\{\s*[\w.-]+\s*\|\s*date[^{}]*\}\}`)

// sealLiterals encrypts a text except for its references to variables. It is idempotent.
func (k Secrets) sealLiterals(text string) (string, error) {
	var b strings.Builder
	for _, p := range futago.ParseJobText(text) {
		if p.Variable != "" {
			b.WriteString("{{" + p.Variable + "}}")
			continue
		}
		dates := append(dateReference.FindAllString(p.Literal, -1), "")
		for i, literal := range dateReference.Split(p.Literal, -1) {
			if sealedText.FindString(literal) != literal {
				sealed, err := k.Seal(k.open(literal, false))
				if err != nil {
					return "", err
				}
				literal = engine.SealedText(futago.Secret(sealed))
			}
			b.WriteString(literal + dates[i])
		}
	}
	return b.String(), nil
}

// sealStarts applies sealStart to every job of a net.
func (k Secrets) sealStarts(n secretNames, net, stored futago.Job) (_ futago.Job, failed error) {
	kept := map[futago.JobID]futago.JobStart{}
	mapStarts(stored, func(id futago.JobID, start futago.JobStart) futago.JobStart {
		kept[id] = start
		return start
	})
	net = mapStarts(net, func(id futago.JobID, start futago.JobStart) futago.JobStart {
		if failed == nil {
			start, failed = k.sealStart(n, start, kept[id])
		}
		return start
	})
	return net, failed
}

func (s Service) sealTrigger(ctx context.Context, n secretNames, t futago.Trigger) (futago.JobStart, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return t.Start, err
	}
	stored, err := replica.Store.Trigger(ctx, t.Name)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return t.Start, err
	}
	return s.secrets().sealStart(n, t.Start, stored.Start)
}

// maskRuns hides the secrets that runs passed to the sessions they started.
func (s Service) maskRuns(ctx context.Context, runs []futago.SessionRun) error {
	var starts []futago.JobStart
	for _, r := range runs {
		if r.Start != nil && len(r.Start.Variables) > 0 {
			starts = append(starts, *r.Start)
		}
	}
	names, err := s.startedSecrets(ctx, nil, starts...)
	for i := range runs {
		runs[i].Output = MaskFound(runs[i].Output)
		if start := runs[i].Start; start != nil {
			runs[i].Start = new(names.mask(*start))
		}
	}
	return err
}

// resealInterval bounds how long a value stays in clear after its variable is declared secret.
const resealInterval = time.Minute

// ResealStarts is the leader task that seals start variables stored in clear: by an
// earlier release, or before the started unit declared them secret.
func (k Secrets) ResealStarts(ctx context.Context) {
	k.Env.Loop(ctx, "sealing start variables", func(ctx context.Context, r *task.Replica) error {
		err := k.ResealStored(ctx, r)
		task.Sleep(ctx, resealInterval)
		return err
	})
}

// ResealStored proposes each change with the revision it read, so it overwrites no edit.
func (k Secrets) ResealStored(ctx context.Context, r *task.Replica) error {
	units, err := r.Store.JobUnits(ctx)
	if err != nil {
		return err
	}
	all, failed := r.Store.Triggers(ctx)
	names := secretNamesOf(units)
	for _, u := range units {
		net, err := k.sealStarts(names, u.Job, u.Job)
		if err == nil && !reflect.DeepEqual(net, u.Job) {
			u.Job = net
			err = k.Env.Propose(ctx, r, task.NewID(), &command.PutJobUnit{Unit: u})
		}
		failed = errors.Join(failed, err)
	}
	for _, t := range all {
		start, err := k.sealStart(names, t.Start, t.Start)
		if err == nil && !maps.Equal(start.Variables, t.Start.Variables) {
			t.Start = start
			err = k.Env.Propose(ctx, r, task.NewID(), &command.PutTrigger{Trigger: t})
		}
		failed = errors.Join(failed, err)
	}
	return failed
}
