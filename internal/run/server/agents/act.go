package agents

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

// StartRun asks for the start of a run on a node that the agent serves.
func (l *List) StartRun(ctx context.Context, a futago.Agent, s futago.RunStart) (futago.RunGrant, error) {
	if err := first(checkStart(&s), l.allow(a, s.Facility, false)); err != nil {
		if futago.CodeOf(err) == futago.CodeForbidden && l.displaced(a.ID, s.Instance) {
			err = errCloned
		}
		return futago.RunGrant{}, err
	}
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.land(a.ID)
	}()
	return l.o.Runs.StartRun(ctx, a, s)
}

// EndRun takes the result of a run. Whoever was allowed to start it may tell its end: the
// node may have gone since, with the address that moved to another host. About a run that
// nobody has started, that host decides.
func (l *List) EndRun(ctx context.Context, a futago.Agent, r futago.RunResult) error {
	err := first(checkResult(&r), l.allow(a, r.Facility, false))
	if futago.CodeOf(err) == futago.CodeForbidden {
		granted, gerr := l.o.Runs.Granted(ctx, a, r.Run)
		if gerr != nil {
			return gerr
		}
		if granted {
			err = nil
		}
	}
	if err != nil {
		return err
	}
	if r.End == futago.RunIndeterminate && l.maybeCloned(a.ID) {
		return errCloned // a clone has the run's journal, but not its process
	}
	return l.o.Runs.EndRun(ctx, a, r)
}

// allow refuses what an agent does for nodes of others. Afterwards, the nodes that it served
// before are its own, too.
func (l *List) allow(a futago.Agent, node futago.FacilityID, afterwards bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.all[a.ID]
	switch {
	case !l.leads:
		return ErrNotLeading
	case afterwards && slices.Contains(a.Facilities, node):
		return nil
	case s != nil && (slices.Contains(s.serves, node) || afterwards && slices.Contains(s.served, node)):
		return nil
	case s == nil, s.missed:
		// Its next poll tells what it serves. It may only have been late.
		return clusterfact.PollFirst.Error(futago.CodeUnavailable)
	}
	return futago.Errorf(futago.CodeForbidden, "agent %s does not serve node %.64q", a.Name, node).WithAction("see futago agents for what it serves")
}
