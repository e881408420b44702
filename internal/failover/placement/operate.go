package placement

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// Operate returns the state that a person's word takes a group to. It gives no host the right
// to run the group and takes none: the leader does, when the hosts are ready for it. Errors
// are CodeInvalid for a word that makes no sense, and CodeConflict when there is nothing to do.
func Operate(g futago.Group, s futago.GroupState, w futago.GroupWord, by string, at time.Time) (futago.GroupState, error) {
	if w.Host != "" && !slices.Contains(g.HostList(), w.Host) {
		return s, futago.Errorf(futago.CodeInvalid, "group %q is not configured to run on host %q", g.Name, w.Host).WithAction("use one of its hosts: %v", g.HostList())
	}
	places := w.Verb == futago.GroupVerbStart || w.Verb == futago.GroupVerbStop || w.Verb == futago.GroupVerbMove || w.Verb == mirror.AcceptLoss
	if places && pinned(&s) {
		return s, futago.Errorf(futago.CodeConflict, "group %q is held", g.Name).WithAction("run futago groups release %s first", g.Name)
	}
	var err error
	var why *futago.Fact
	switch w.Verb {
	case futago.GroupVerbStart:
		why, err = start(&s, by, w.Host)
	case futago.GroupVerbStop:
		why, err = stop(&s, by)
	case futago.GroupVerbMove:
		why, err = move(&g, &s, by, w.Host)
		s.Forced = w.Force
	case futago.GroupVerbClear:
		why = groupfact.Cleared.New(by)
		forget(&s, "")
	case "pause", "continue":
		why, err = pause(&g, &s, by, w)
	case verbHold:
		why, err = hold(&s, by)
	case verbRelease:
		why, err = release(&s, by, w.Host)
	case mirror.AcceptLoss:
		why, err = acceptLoss(&g, &s, by, w.Host)
	default:
		err = futago.Errorf(futago.CodeInvalid, "%q is not a group operation", w.Verb).WithAction("use start, stop, move, clear, pause, continue, hold, release or accept-loss")
	}
	if err != nil {
		return s, err
	}
	s.Step++
	s.Since, s.By = at.UTC(), by
	s.Why, s.WhyFact = fact.Text(why), why
	return s, nil
}

// forget lets a group be tried again on a host, or on all.
func forget(s *futago.GroupState, h futago.MemberID) {
	s.Moves, s.StopFails = 0, false
	if h == "" {
		s.Failed = nil
		return
	}
	s.Failed = slices.DeleteFunc(slices.Clone(s.Failed), func(f futago.GroupFailure) bool { return f.Host == h })
}

func start(s *futago.GroupState, by string, on futago.MemberID) (why *futago.Fact, err error) {
	to := on
	if s.Host != "" && !s.Leaving {
		switch {
		case !failedUnder(s) && on != "" && on != s.Host:
			return nil, futago.Errorf(futago.CodeConflict, "group %q runs on host %s", s.Group, s.Host).WithAction("move it (futago groups move)")
		case !failedUnder(s):
			return nil, futago.Errorf(futago.CodeConflict, "group %q is already set to run on host %s", s.Group, s.Host).WithAction("see futago groups why %s", s.Group)
		case on == "":
			to = s.Host // it is broken there
		}
	}
	forget(s, on)
	s.Wanted, s.To, s.Event = true, to, futago.GroupStart
	return groupfact.StartOrdered.New(by, on), nil
}

func stop(s *futago.GroupState, by string) (why *futago.Fact, err error) {
	if !s.Wanted && !s.Awaits {
		return nil, futago.Errorf(futago.CodeConflict, "group %q is already set to stop", s.Group).WithAction("see futago groups why %s", s.Group)
	}
	if s.Awaits && s.Host == "" {
		s.Adopts = false // this stop is later than any start that the log has lost
	}
	s.Wanted, s.To, s.Leaving = false, "", s.Host != ""
	s.Awaits = false
	return groupfact.StopOrdered.New(by), nil
}

func move(g *futago.Group, s *futago.GroupState, by string, to futago.MemberID) (why *futago.Fact, err error) {
	if !s.Wanted {
		return nil, futago.Errorf(futago.CodeConflict, "group %q is stopped", s.Group).WithAction("start it (futago groups start %s)", s.Group)
	}
	if to == "" {
		i := slices.IndexFunc(g.HostList(), func(h futago.MemberID) bool { return h != s.Host })
		if i < 0 {
			return nil, futago.Errorf(futago.CodeConflict, "group %q is configured to run only on host %s", s.Group, s.Host).WithAction("give it another host in its definition")
		}
		to = g.HostList()[i]
	}
	if to == s.Host && !s.Leaving {
		return nil, futago.Errorf(futago.CodeConflict, "group %q is already on host %s", s.Group, s.Host)
	}
	forget(s, to)
	s.To = to
	return groupfact.MoveOrdered.New(by, to), nil
}
