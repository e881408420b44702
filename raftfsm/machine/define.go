package machine

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// define applies several changes of configuration atomically. A savepoint undoes the
// database, but not the machine's memory, so a part that changes memory must be the last.
// The exception is the removal of tokens, from cluster version 6.
func (t *transaction) define(e *Entry, meta *command.Meta, d entry.Define, res *Result) (refused *futago.Error, err error) {
	tokensBefore := len(t.tokens)
	err = t.tx.Savepoint(func() (keep bool, err error) {
		refused, err = t.defineParts(e, meta, d, res)
		return refused == nil && !d.DryRun, err
	})
	if refused != nil {
		t.tokens = t.tokens[:tokensBefore]
	}
	return refused, err
}

func (t *transaction) defineParts(e *Entry, meta *command.Meta, d entry.Define, res *Result) (refused *futago.Error, err error) {
	// A change with records may combine every kind, and is made in earnest.
	full := d.Records != nil && !d.DryRun
	if full {
		if refused, err := t.checkStep(*d.Records); refused != nil || err != nil {
			return refused, err
		}
	}
	if full && d.Beside != nil {
		if refused, err := t.checkStep(*d.Beside); refused != nil || err != nil {
			return refused, err
		}
	}
	var last command.Proposal
	for i := range d.Parts {
		part, _ := command.Decode(d.Parts[i])
		p, _ := part.(command.Proposal)
		allowed := full
		switch p.(type) {
		case *command.PutJobUnit, *command.PutTrigger, *command.PutGroup:
			allowed = true
		case *command.DeleteJobUnit, *command.DeleteTrigger, *command.DeleteGroup, *command.PutUser, *command.DeleteUser, *command.PutRegistration:
		case *command.DeleteToken:
			if t.m.version < clusterversion.V6 {
				allowed, last = full && i == len(d.Parts)-1, p
			}
		case *command.PutJobQueue, *command.DeleteJobQueue, *command.PutToken, *command.PutIntakeSettings, *command.ChangeRepository:
			allowed, last = full && i == len(d.Parts)-1, p
		default:
			allowed = false
		}
		if !allowed {
			return futago.Errorf(futago.CodeInvalid, "part %d is not a definition", i), nil
		}
		*p.Header() = *meta
		if last == nil {
			if refused, err := t.perform(e, p, res); refused != nil || err != nil {
				return refused, err
			}
		}
	}
	if !full {
		return nil, nil
	}
	if refused, err = t.checkUses(*d.Records); refused == nil && err == nil && last != nil {
		refused, err = t.perform(e, last, res)
	}
	if refused != nil || err != nil {
		return refused, err
	}
	if d.Beside != nil {
		if err := t.putRecords(meta, *d.Beside); err != nil {
			return nil, err
		}
	}
	return nil, t.putRecords(meta, *d.Records)
}
