package catalog

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"slices"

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
func (e Editor) entryOf(ctx context.Context, k resource.Kind, d record.Doc, v clusterversion.Version) (command.Proposal, error) {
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
	case kinds.Calendars:
		if p := (&command.PutCalendar{}); v < clusterversion.V2 {
			return either(d, p, &p.Calendar, &command.DeleteCalendar{Name: d.Name})
		}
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

// commit proposes a plan. From cluster version 3 it is one atomic entry, which apply refuses
// if any configuration has changed since the plan was made.
func (e Editor) commit(ctx context.Context, p plan, try byte) error {
	version, c, b := e.Replica.Machine.Version(), Of(e.Replica, e.Keys), p.batch
	var parts []command.Proposal
	var endsWithDocument bool
	b.Writes = nil
	for _, w := range p.batch.Writes {
		k := c.KindOf(w)
		part, err := e.entryOf(ctx, k, w, version)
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
		endsWithDocument = part == nil && p.repository == nil
		if writing := resource.RequestOf(ctx).Writing; writing != nil && !p.dryRun {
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
	if p.beside != nil {
		need = max(need, clusterversion.V6)
	}
	if err == nil {
		err = b.Check()
	}
	if err == nil && need > version {
		err = e.Require(ctx, need)
	}
	// Adding nodes and scopes leaves every reference valid, and they have their own revision.
	onlyAdds := p.repository != nil && len(p.repository.Change.Remove) == 0 && len(b.Writes) == 0
	fitsOneEntry := version >= clusterversion.V6 || tokenRemovals(parts) < 2
	switch records := command.Of(entry.WriteRecords(b)); {
	case err != nil || p.dryRun || len(parts)+len(b.Writes) == 0:
		return err
	case p.beside != nil:
		return e.define(ctx, e.ID, parts, entry.Define{Records: &b, Beside: p.beside})
	case len(parts) == 0:
		return e.Propose(ctx, e.ID, records)
	case max(version, need) >= clusterversion.V3 && !onlyAdds && fitsOneEntry:
		return e.define(ctx, e.ID, parts, entry.Define{Records: &b})
	case len(b.Writes) > 0 && endsWithDocument:
		return e.proposeEach(ctx, try, append(parts, records))
	case len(b.Writes) > 0:
		return e.proposeEach(ctx, try, slices.Insert(parts, 0, records))
	case len(parts) > 1 && version >= clusterversion.V2 && !slices.ContainsFunc(parts, notDefinition):
		return e.define(ctx, attemptID(e.ID, try), parts, entry.Define{})
	default:
		return e.proposeEach(ctx, try, parts)
	}
}

// tokenRemovals counts the parts that remove a token. Below cluster version 6, an entry takes one.
func tokenRemovals(parts []command.Proposal) (n int) {
	for _, p := range parts {
		if p.EntryType() == command.TypeDeleteToken {
			n++
		}
	}
	return n
}

// notDefinition reports what cluster version 2 cannot combine in one entry.
func notDefinition(p command.Proposal) bool {
	t := p.EntryType()
	return t != command.TypePutJobUnit && t != command.TypePutTrigger && t != command.TypePutGroup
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

// proposeEach commits entries one by one. The last has the request's ID, which marks its completion.
func (e Editor) proposeEach(ctx context.Context, try byte, parts []command.Proposal) error {
	for i, p := range parts {
		id := attemptID(e.ID, try)
		binary.BigEndian.PutUint32(id[:], binary.BigEndian.Uint32(id[:])+uint32(len(parts)-1-i))
		if err := e.Propose(ctx, id, p); err != nil && i > 0 {
			return futago.Errorf(futago.CodeUnknown, "only the first %d of %d parts of the change were made", i, len(parts)).Wrap(err)
		} else if err != nil {
			return err
		}
	}
	return nil
}
