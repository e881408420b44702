package groupservice

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// Groups implements [service.Groups]. The managers' own comes first.
func (s Service) Groups(ctx context.Context) ([]futago.GroupStatus, error) {
	var st futago.ClusterStatus
	var asked sync.WaitGroup
	asked.Go(func() { st = s.Managers.Members(ctx) }) // which takes a second when one does not answer
	list, err := s.DefinedGroups(ctx)
	asked.Wait()
	if err != nil || slices.ContainsFunc(list, func(g futago.GroupStatus) bool { return g.Name == futago.ManagersGroup }) {
		return list, err
	}
	return slices.Insert(list, 0, ManagersGroup(&st)), nil
}

// DefinedGroups are those that people have made. What the hosts say is the leader's to know:
// without one there is only what the log has.
func (s Service) DefinedGroups(ctx context.Context) (list []futago.GroupStatus, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	var unheard error
	list, err = coordinator.List(ctx, replica, func() (heard coordinator.Status) {
		heard, unheard = s.Reports(ctx)
		return heard
	})
	for i := 0; unheard != nil && i < len(list); i++ {
		list[i].ProblemFact = groupfact.HostsUnknown.New(fact.Of(unheard))
		list[i].Problem = fact.Text(list[i].ProblemFact)
		placement.Describe(&list[i])
	}
	return list, err
}

func (s Service) Group(ctx context.Context, name string) (g futago.Group, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return g, err
	}
	if g, err = replica.Store.Group(ctx, name); isOwn(name, err) {
		err = futago.Errorf(futago.CodeNotFound, "group %q is built in and has no definition", name).WithAction("see futago groups show %s, and [floating] in futago.toml", name)
	}
	resource.Mask(&g)
	return g, err
}

// isOwn reports whether what was not found is the managers' own group. One that people made
// before the name was reserved takes its place until it is deleted.
func isOwn(name string, err error) bool {
	return name == futago.ManagersGroup && futago.CodeOf(err) == futago.CodeNotFound
}

func (s Service) DeleteGroup(ctx context.Context, a service.Actor, name string) error {
	err := s.RemoveObject(ctx, a, kinds.Groups, name)
	if isOwn(name, err) {
		return errBuiltIn("deleted")
	}
	return err
}

// OperateGroup implements [service.Groups].
func (s Service) OperateGroup(ctx context.Context, a service.Actor, name string, w futago.GroupWord) (futago.Progress, error) {
	if first, repeated := service.FirstReply[futago.Progress](a); repeated && first.Outcome != "" { // a switchover has its own reply
		return first, nil
	}
	confirmed, err := s.confirmOff(ctx, a, name, w)
	if err != nil {
		return futago.Progress{}, err
	}
	op := operation.Succeeded()
	err = s.stepOn(ctx, &a, func(ctx context.Context, replica *task.Replica) (command.Proposal, error) {
		g, err := replica.Store.Group(ctx, name)
		if err != nil {
			return nil, err
		}
		pair, _, err := kinds.Pairs.Records().Get(ctx, replica.Records(), g.Pair)
		if err != nil {
			return nil, err
		}
		state, err := replica.Store.GroupState(ctx, name)
		if err != nil {
			return nil, err
		}
		g = pair.Resolve(g)
		if w.Verb == futago.GroupVerbStop {
			hosts, err := groupHosts(ctx, replica)
			if err := cmp.Or(err, placement.RefuseStop(&g, &state, hosts)); err != nil {
				return nil, err
			}
		}
		next, err := placement.Operate(g, state, w, a.Name, s.Env.Now())
		next = placement.ObserveBeforeRelease(state, next)
		if err == nil && slices.Contains([]futago.GroupVerb{futago.GroupVerbStart, futago.GroupVerbStop, futago.GroupVerbMove}, w.Verb) {
			order := groupdef.Order{Verb: w.Verb, Host: w.Host, Step: next.Step}
			if w.Verb == futago.GroupVerbMove {
				order.Host = next.To
			}
			op = operation.Group(name, order)
			if replica.Machine.Version() >= clusterversion.V9 {
				err = s.recordOrder(ctx, &next, order)
			}
		}
		a = service.Replying(a, op)
		report := groupfact.Report.New(name, next.WhyFact)
		return &command.StepGroup{State: next, Reports: []string{next.Why}, Facts: []*futago.Fact{report}}, err
	})
	if isOwn(name, err) {
		return s.ownGroup(ctx, a, w)
	}
	formerHost := futago.CodeOf(err) == futago.CodeInvalid
	if confirmed && (futago.CodeOf(err) == futago.CodeConflict || formerHost) { // the group itself had nothing to release
		return op, nil
	}
	return op, err
}

// recordOrder adds an order to the state that it leads to, and ends the one before it.
func (s Service) recordOrder(ctx context.Context, next *futago.GroupState, order groupdef.Order) error {
	if earlier, isPending := groupdef.Pending(next); isPending {
		list, err := s.DefinedGroups(ctx)
		if err != nil {
			return err
		}
		var p futago.Progress
		if i := slices.IndexFunc(list, func(g futago.GroupStatus) bool { return g.Name == next.Group }); i >= 0 {
			p = earlier.Judge(&list[i], s.Env.Now().Sub(groupdef.PhaseSince(&list[i])))
		}
		groupdef.Supersede(next, p)
	}
	order.Begin(next)
	return nil
}

var errNotAwaited = errors.New("no group waits for that host")

// confirmOff ends the waits of all groups for a host that a lost history has left behind, if a
// release confirms that it is off. It reports whether there was such a wait.
func (s Service) confirmOff(ctx context.Context, a service.Actor, group string, w futago.GroupWord) (confirmed bool, _ error) {
	if w.Verb != "release" || w.Host == "" {
		return false, nil
	}
	a.Claim = nil // the request is not complete before the group's own step
	for range 2 { // the host's own state and that of its peer can each have a wait
		a.Proposal[0]++ // the release is a proposal of its own
		err := s.stepOn(ctx, &a, func(ctx context.Context, replica *task.Replica) (command.Proposal, error) {
			return endWaitFor(ctx, replica, group, w.Host, a.Name)
		})
		if errors.Is(err, errNotAwaited) || isOwn(group, err) {
			break
		}
		if err != nil {
			return false, err
		}
		confirmed = true
	}
	return confirmed, nil
}

// endWaitFor returns the step that ends one wait of a group's pair for a host that is off.
func endWaitFor(ctx context.Context, replica *task.Replica, group string, off futago.MemberID, by string) (command.Proposal, error) {
	g, groupErr := replica.Store.Group(ctx, group)
	list, err := groupHosts(ctx, replica)
	if err := cmp.Or(groupErr, err); err != nil {
		return nil, err
	}
	for _, h := range list {
		next, awaited := placement.ConfirmOff(h, off)
		if awaited && h.Pair == g.Pair {
			why := groupfact.HostConfirmedOff.New(by)
			return &command.StepGroupHost{State: next, Reports: []string{fact.Text(why)}, Facts: []*futago.Fact{groupfact.HostReport.New(off, why)}}, nil
		}
	}
	return nil, errNotAwaited
}

// GroupHosts implements [service.Groups].
func (s Service) GroupHosts(ctx context.Context) ([]futago.GroupHostState, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return groupHosts(ctx, replica)
}

// groupHosts are both managers' hosts, also one that nobody has said anything about, and then the nodes of pairs.
func groupHosts(ctx context.Context, replica *task.Replica) ([]futago.GroupHostState, error) {
	known, err := replica.Store.GroupHosts(ctx)
	list := []futago.GroupHostState{{Host: futago.MemberA}, {Host: futago.MemberB}}
	for _, h := range known {
		slot, ofManager := h.Host.Slot()
		if ofManager {
			list[slot] = h
		} else {
			list = append(list, h)
		}
	}
	return list, err
}

// OperateGroupHost implements [service.Groups].
func (s Service) OperateGroupHost(ctx context.Context, a service.Actor, id futago.MemberID, w futago.GroupHostWord) error {
	return s.stepOn(ctx, &a, func(ctx context.Context, replica *task.Replica) (command.Proposal, error) {
		list, err := groupHosts(ctx, replica)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(list, func(h futago.GroupHostState) bool { return h.Host == id })
		if i < 0 {
			return nil, errNoGroupHost(id)
		}
		h := list[i]
		if !h.Barred && !w.Barred {
			return nil, futago.Errorf(futago.CodeConflict, "host %s is already allowed to run groups", id)
		}
		why := groupfact.BarLifted.New(a.Name)
		if w.Barred {
			why = groupfact.BarOrdered.New(a.Name, w.Why)
		}
		h.Step++
		h.Barred, h.Final = w.Barred, futago.FinalNone
		h.Since, h.By = s.Env.Now().UTC(), a.Name
		h.Why, h.WhyFact = fact.Text(why), why
		return &command.StepGroupHost{State: h, Reports: []string{h.Why}, Facts: []*futago.Fact{groupfact.HostReport.New(id, why)}}, nil
	})
}

// stepOn proposes the step that next makes of the present state, and anew while others take
// steps meanwhile. A request that is repeated gets the answer that it got. next may add its reply to a.
func (s Service) stepOn(ctx context.Context, a *service.Actor, next func(context.Context, *task.Replica) (command.Proposal, error)) error {
	ctx, cancel := context.WithTimeout(ctx, s.Env.ProposeTimeout)
	defer cancel()
	for try := byte(0); ; try++ {
		replica, err := s.Env.Replica()
		if err != nil {
			return err
		}
		changed := replica.Machine.GroupsChanged()
		p, err := next(ctx, replica)
		if err != nil {
			return err
		}
		// Each try is a proposal of its own, or it would get the answer of the first.
		own := *a
		own.Proposal[len(own.Proposal)-1] += try
		if err = s.Propose(ctx, p, own); futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
		select {
		case <-changed:
		case <-time.After(serve.ChangePause):
		case <-ctx.Done():
			return err
		}
	}
}

func (s Service) SetGroups(ctx context.Context, a service.Actor, list []futago.Group) error {
	virtual, err := s.virtualHosts(ctx, list)
	if err != nil {
		return err
	}
	return serve.SetObjects(ctx, s.Host, a, kinds.Groups, func(ctx context.Context) ([]futago.Group, error) {
		replica, err := s.Env.Replica()
		if err != nil {
			return nil, err
		}
		return list, kinds.CheckFenced(ctx, replica.Records(), a.Request, list, virtual)
	})
}

// virtualHosts returns the hosts that have reported that they are virtual machines. It asks only if a group has a shared disk.
func (s Service) virtualHosts(ctx context.Context, list []futago.Group) ([]futago.MemberID, error) {
	if !slices.ContainsFunc(list, func(g futago.Group) bool { return groupdef.SharedDisk(&g) != "" && !g.Unfenced }) {
		return nil, nil
	}
	heard, err := s.Reports(ctx)
	return heard.Virtual, err
}
