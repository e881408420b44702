package catalog

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

// entryOf is the storage of the kinds that apply knows. It returns nil for any other
// document, which travels in a batch.
func (e Editor) entryOf(ctx context.Context, k resource.Kind, d record.Doc) (command.Proposal, error) {
	switch k {
	case kinds.JobUnits:
		p := &command.PutJobUnit{}
		return either(d, p, &p.Unit, &command.DeleteJobUnit{Unit: futago.JobID(d.Name)})
	case kinds.JobQueues:
		p := &command.PutJobQueue{}
		return either(d, p, &p.Queue, &command.DeleteJobQueue{Name: d.Name})
	case kinds.Triggers:
		p := &command.PutTrigger{}
		return either(d, p, &p.Trigger, &command.DeleteTrigger{Name: d.Name})
	case kinds.Groups:
		p := &command.PutGroup{}
		return either(d, p, &p.Group, &command.DeleteGroup{Name: d.Name})
	case kinds.Tokens:
		p := &command.PutToken{}
		return either(d, p, &p.Token, &command.DeleteToken{TokenID: d.Name})
	case kinds.Users:
		stored, err := e.Replica.Records().Get(ctx, d.Class, d.Name)
		if err != nil {
			return nil, err
		}
		p := &command.PutUser{Create: stored == nil}
		return either(d, p, &p.User, &command.DeleteUser{Name: d.Name})
	case kinds.IntakeSettings:
		p := &command.PutIntakeSettings{}
		err := json.Unmarshal(d.Value, &p.Settings)
		p.Settings.Revision++
		return p, err
	case kinds.Registration:
		p := &command.PutRegistration{}
		err := json.Unmarshal(d.Value, &p.Registration)
		p.Registration.Revision++
		return p, err
	}
	return nil, nil
}

// either returns put with the document decoded into its object, or remove for a deletion.
func either[T any](d record.Doc, put command.Proposal, object *T, remove command.Proposal) (command.Proposal, error) {
	if d.Value == nil {
		return remove, nil
	}
	return put, json.Unmarshal(d.Value, object)
}

// introduceGroups lets new groups be apart from each other: apply wants the other one to
// exist, so a group that is named too early is first set without its own list.
func (e Editor) introduceGroups(ctx context.Context, parts []command.Proposal) ([]command.Proposal, error) {
	var first []command.Proposal
	named := map[string]bool{}
	for _, part := range parts {
		p, ok := part.(*command.PutGroup)
		if !ok {
			continue
		}
		if g := p.Group; named[g.Name] {
			_, stored, err := kinds.Groups.Records().Get(ctx, e.Replica.Records(), g.Name)
			if err != nil {
				return nil, err
			}
			g.Apart = nil
			if !stored {
				first = append(first, &command.PutGroup{Group: g})
			}
		}
		for _, name := range p.Group.Apart {
			named[name] = true
		}
	}
	return append(first, parts...), nil
}

// commit proposes a plan. It is one atomic entry, which apply refuses
// if any configuration has changed since the plan was made.
func (e Editor) commit(ctx context.Context, p plan, try byte) error {
	version, c, b := e.Replica.Machine.Version(), e.catalog(), p.batch
	var parts []command.Proposal
	b.Writes = nil
	for _, w := range p.batch.Writes {
		if use := p.useIn(w); use != nil {
			b.Writes = append(b.Writes, use.doc)
			b.Require(clusterversion.V9)
			continue
		}
		k := c.KindOf(w)
		part, err := e.entryOf(ctx, k, w)
		if err != nil {
			return err
		}
		if part != nil {
			parts = append(parts, part)
		} else {
			b.Writes = append(b.Writes, w)
		}
		if k == nil {
			continue
		}
		if writing := e.Request.Writing; writing != nil && !p.dryRun {
			writing(ctx, k, w.Name)
		}
	}
	parts, err := e.introduceGroups(ctx, parts)
	if p.repository != nil {
		parts = append(parts, p.repository)
	}
	need := clusterversion.Needed(parts)
	if len(b.Writes) > 0 {
		need = max(need, b.MinVersion())
	}
	if err == nil {
		err = b.Check()
	}
	if err == nil && need > version {
		err = e.Require(ctx, need)
	}
	// Adding nodes and scopes leaves every reference valid, and they have their own revision.
	onlyAdds := p.repository != nil && len(p.repository.Change.Remove) == 0 && len(b.Writes) == 0
	switch records := command.Of(entry.WriteRecords(b)); {
	case err != nil || p.dryRun || len(parts)+len(b.Writes) == 0:
		return err
	case p.beside != nil:
		return e.define(ctx, e.ID, parts, entry.Define{Records: &b, Beside: p.beside})
	case len(parts) == 0:
		return e.Propose(ctx, e.ID, records)
	case onlyAdds && len(parts) == 1:
		return e.Propose(ctx, attemptID(e.ID, try), p.repository)
	default:
		return e.define(ctx, e.ID, parts, entry.Define{Records: &b})
	}
}

// define proposes d with these parts.
func (e Editor) define(ctx context.Context, id command.ID, parts []command.Proposal, d entry.Define) (err error) {
	d.Parts = make([][]byte, len(parts))
	for i, p := range parts {
		if d.Parts[i], err = command.Encode(p); err != nil {
			return err
		}
	}
	return e.Propose(ctx, id, command.Of(d))
}

// attemptID is for entries whose refusal apply remembers: a further attempt would get the
// answer of the first. It is the same for a request that is repeated.
func attemptID(id command.ID, try byte) command.ID {
	id[len(id)-1] += try
	return id
}
