package machine

import (
	"errors"
	"maps"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	payload "github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/raftfsm/command"
)

// putTrigger checks the references alone, as with calendars.
func (t *transaction) putTrigger(p *command.PutTrigger, entry uint64) (refused *futago.Error, err error) {
	x := p.Trigger
	old, had, err := t.tx.Trigger(x.Name)
	if err != nil {
		return nil, err
	}
	if refused := overtaken("trigger", x.Name, x.Revision, old.Revision); refused != nil {
		return refused, nil
	}
	if _, there, err := t.tx.JobUnit(x.Start.Unit); err != nil || !there {
		return futago.Errorf(futago.CodeConflict, "unit %q does not exist", x.Start.Unit).WithAction("make it first (futago jobs set)"), err
	}
	if x.Schedule != nil && x.Schedule.Calendar != "" {
		if _, there, err := t.tx.Calendar(x.Schedule.Calendar); err != nil || !there {
			return futago.Errorf(futago.CodeConflict, "calendar %q does not exist", x.Schedule.Calendar).WithAction("make it first (futago calendar set)"), err
		}
	}
	s, _, err := t.tx.TriggerState(x.Name)
	if err != nil {
		return nil, err
	}
	// No step of a former trigger of that name can follow: steps are fewer than entries.
	s.Trigger, s.Step, s.Problem = x.Name, entry, ""
	same := reflect.DeepEqual(old.Schedule, x.Schedule) && reflect.DeepEqual(old.Event, x.Event)
	if !had || old.Disabled || x.Disabled || !same {
		s.Seen, s.Done, s.Event = p.At, nil, t.m.applied.NextEvent-1
		if err := t.noteMissed(x.Name, nil); err != nil {
			return nil, err
		}
	}
	if err := t.tx.PutTriggerState(s); err != nil {
		return nil, err
	}
	x.Revision = old.Revision + 1
	t.touchDocument(payload.Triggers, x.Name)
	return nil, t.tx.PutTrigger(x)
}

func (t *transaction) deleteTrigger(name string) (refused *futago.Error, err error) {
	had, err := t.tx.DeleteTrigger(name)
	if err == nil && !had {
		return futago.Errorf(futago.CodeNotFound, "trigger %q does not exist", name), nil
	}
	t.touchDocument(payload.Triggers, name)
	return nil, err
}

// startedBy refuses the end of what a trigger needs.
func (t *transaction) startedBy(needs func(*futago.Trigger) bool, what string) (refused *futago.Error, err error) {
	all, err := t.tx.Triggers()
	for i := range all {
		if needs(&all[i]) {
			return futago.Errorf(futago.CodeConflict, "trigger %q needs %s", all[i].Name, what).WithAction("change or remove the trigger first"), nil
		}
	}
	return nil, err
}

// stepTrigger is what makes each reason count once: of all who saw a trigger at one step, it
// lets the first take the next.
func (t *transaction) stepTrigger(p *command.StepTrigger, entry uint64) (refused *futago.Error, err error) {
	name := p.State.Trigger
	have, there, err := t.tx.TriggerState(name)
	if err != nil {
		return nil, err
	}
	if !there || have.Step+1 != p.State.Step {
		return futago.Errorf(futago.CodeConflict, "trigger %q is at step %d, and step %d cannot follow it", name, have.Step, p.State.Step), nil
	}
	if refused, err := t.takeArrival(p.Takes); refused != nil || err != nil {
		return refused, err
	}
	if p.File != nil {
		taken, err := t.tx.FileMark(name, p.File.Journal)
		if err != nil || taken >= p.File.Number {
			return futago.Errorf(futago.CodeConflict, "trigger %q has taken file %d of journal %s before", name, p.File.Number, p.File.Journal), err
		}
		if err := t.tx.PutFileMark(name, p.File.Journal, p.File.Number); err != nil {
			return nil, err
		}
		for _, doc := range []*record.Doc{p.File.Consumed, p.File.History} {
			if doc == nil {
				continue
			}
			if err := t.tx.Records().Write(*doc); err != nil {
				return nil, err
			}
		}
	}
	if err := t.putArrival(p.Arrived); err != nil {
		return nil, err
	}
	if len(have.Changes)+len(p.State.Changes) > 0 && p.Session == nil {
		t.touchDocument(payload.Triggers, name) // an operator may have changed the plan, which the trigger runner must read
	}
	if err := t.withholdRepeat(p, have); err != nil {
		return nil, err
	}
	reports, facts := p.Reports, make([]*futago.Fact, len(p.Reports))
	copy(facts, p.Facts)
	missed := p.Missed
	if p.Session != nil {
		d := t.director(p, entry)
		out, refused, err := d.start(*p.Session)
		if err != nil {
			return nil, err
		}
		if refused != nil {
			p.State.Problem = refused.Message
			var refusal *futago.Fact // only a start with a record has one
			if p.Session.Work != nil {
				missed = append(missed, *work.NewMissed(p.Session, work.Owed, fact.Of(refused)))
				refusal = t.refusal(name, refused)
			}
			reports = append(reports, "trigger "+name+" could not start a session: "+refused.Message)
			facts = append(facts, refusal)
		}
		if err := d.follow(out); err != nil {
			return nil, err
		}
	}
	for i, r := range reports {
		if _, err := t.internal(p.At, futago.InternalField{Topic: trigger.Topic, Fact: facts[i]}, futago.SeverityWarning, r); err != nil {
			return nil, err
		}
	}
	return nil, errors.Join(t.noteMissed(name, missed), t.tx.PutTriggerState(p.State))
}

// noteMissed stores a trigger's missed starts. They include what was due before a restore, so its note goes.
func (t *transaction) noteMissed(trigger string, missed []work.Record) (err error) {
	if t.m.version < clusterversion.V4 {
		return nil
	}
	var b record.Batch
	work.Restored.Delete(&b, trigger)
	for _, r := range missed {
		err = errors.Join(err, work.Missed.Put(&b, r.ID, r))
		t.touch(string(work.Missed))
	}
	for _, doc := range b.Writes {
		err = errors.Join(err, t.tx.Records().Write(doc))
	}
	return err
}

// refusal returns the fact of a trigger's session that apply has refused, if the cluster version stores one.
func (t *transaction) refusal(trigger string, refused *futago.Error) *futago.Fact {
	if t.m.version < clusterversion.V4 {
		return nil
	}
	return runfact.SessionRefused.New(trigger, fact.Sentence(refused.Message))
}

func (t *transaction) passEvents(p *command.PassEvents) error {
	for _, name := range slices.Sorted(maps.Keys(p.Steps)) {
		s, there, err := t.tx.TriggerState(name)
		if err != nil {
			return err
		}
		if !there || s.Step != p.Steps[name] || s.Event >= p.Event {
			continue
		}
		s.Event = p.Event
		if err := t.tx.PutTriggerState(s); err != nil {
			return err
		}
	}
	return nil
}
