package manager

import (
	"cmp"
	"context"
	"encoding/binary"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// collectKey marks a context in which propose only collects its proposals.
type collectKey struct{}

// Define calls put, which sets job units, triggers or groups, and commits all or none of them.
func (s service) Define(ctx context.Context, a httpapi.Actor, dryRun bool, put func(context.Context) error) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	var parts []command.Proposal
	if err := put(context.WithValue(ctx, collectKey{}, &parts)); err != nil {
		return err
	}
	if err := s.checkDefinitionLimits(ctx, parts...); err != nil {
		return err
	}
	if err := s.sealDefinitions(ctx, parts...); err != nil {
		return err
	}
	d := entry.Define{DryRun: dryRun, Parts: make([][]byte, len(parts))}
	if !dryRun && ses.machine.Version(private.Key{}) < d.MinVersion() {
		return s.proposeEach(ctx, a, parts)
	}
	for i, p := range parts {
		if d.Parts[i], err = command.Encode(p); err != nil {
			return err
		}
	}
	if dryRun {
		a.Proposal = task.NewID() // the real request may carry the same Idempotency-Key
	}
	return s.propose(ctx, command.Of(d), a)
}

// proposeEach commits proposals one by one, as cluster version 1 requires.
func (s service) proposeEach(ctx context.Context, a httpapi.Actor, parts []command.Proposal) error {
	for i, p := range parts {
		each := a // the last has the request's own ID, which marks its completion
		binary.BigEndian.PutUint32(each.Proposal[:], binary.BigEndian.Uint32(a.Proposal[:])+uint32(len(parts)-1-i))
		if err := s.propose(ctx, p, each); err != nil && i > 0 {
			return futago.Errorf(futago.CodeUnknown, "the first %d of %d definitions were set", i, len(parts)).Wrap(err)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// proposeDefinition proposes a trigger or group. Within Define, the limits are checked once for all.
func (s service) proposeDefinition(ctx context.Context, p command.Proposal, a httpapi.Actor) error {
	if ctx.Value(collectKey{}) == nil {
		if err := s.checkDefinitionLimits(ctx, p); err != nil {
			return err
		}
	}
	return s.propose(ctx, p, a)
}

// checkDefinitionLimits rejects additions above a limit. Existing objects can always be changed.
func (s service) checkDefinitionLimits(ctx context.Context, parts ...command.Proposal) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	triggers, groups := map[string]bool{}, map[string]bool{}
	for _, p := range parts {
		switch p := p.(type) {
		case *command.PutTrigger:
			triggers[p.Trigger.Name] = true
		case *command.PutGroup:
			groups[p.Group.Name] = true
		}
	}
	check := func(class string, names map[string]bool, limit int) error {
		if len(names) == 0 {
			return nil
		}
		stored, err := ses.replica.Records().Scan(ctx, class, record.Range{})
		for _, d := range stored {
			names[d.Name] = true
		}
		if err == nil && len(names) > max(limit, len(stored)) {
			return futago.Errorf(futago.CodeInvalid, "there would be %d %ss; the limit is %d", len(names), class, limit)
		}
		return err
	}
	return cmp.Or(check("trigger", triggers, limits.Triggers), check("group", groups, limits.Groups))
}
