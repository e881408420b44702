package placement

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// mirrorPeer returns what a host is told of the other copy, or nil.
func (w *World) mirrorPeer(g *futago.Group, s *futago.GroupState, h futago.MemberID) *futago.MirrorPeer {
	if !observes(g, s, w.other(h)) {
		return nil
	}
	c := w.on(w.other(h), g.Name).Mirror
	switch {
	case c.Resource != mirror.Of(g):
		return &futago.MirrorPeer{}
	case !w.well(w.other(h), w.heard[h].At):
		return &futago.MirrorPeer{Note: c.Note}
	}
	return &futago.MirrorPeer{Note: c.Note, Disk: c.Disk}
}

// copyOn returns a host's view of a group's mirror. A silent host has none.
func (p *planner) copyOn(g *futago.Group, h futago.MemberID) futago.MirrorCopy {
	c := p.on(h, g.Name).Mirror
	if !p.well(h, p.now) || c.Resource != mirror.Of(g) {
		return futago.MirrorCopy{}
	}
	return c
}

// recordMirror brings the record of a group's mirror up to date, before anything is decided from it.
func (p *planner) recordMirror(g *futago.Group, s futago.GroupState) {
	was := s.Mirror
	switch {
	case was.Resource != "" && was.Resource != mirror.Of(g):
		p.stepMirror(s, futago.MirrorRecord{}, nil)
		return
	case was.Accept != "":
		p.decideLoss(g, s)
		return
	case mirror.Of(g) == "":
		return
	}
	for _, h := range g.HostList() {
		next := mirror.Next(&s, h, p.other(h), p.copyOn(g, h), p.now)
		next = mirror.Recall(next, h, p.other(h), p.copyOn(g, h), p.copyOn(g, p.other(h)), p.now)
		if next == was {
			continue
		}
		var news *futago.Fact
		switch {
		case next.Reverted != "" && was.Reverted == "":
			news = groupfact.MirrorReverted.New(next.Reverted)
		case next.Reverted != was.Reverted:
			news = groupfact.MirrorEmptied.New(next.Outdated)
		case next.Lost:
			news = mirror.Obstacle(next, p.other(next.Outdated), futago.MirrorCopy{})
		case next.Outdated == was.Outdated:
		case next.Outdated == "":
			news = groupfact.MirrorInSync.New()
		default:
			news = groupfact.MirrorMarked.New(next.Outdated)
		}
		p.stepMirror(s, next, news)
		return
	}
}

// stepMirror changes only the record, so the group keeps the reason for its state.
func (p *planner) stepMirror(s futago.GroupState, r futago.MirrorRecord, news *futago.Fact) {
	s.Step++
	s.Mirror = r
	s.Mirror.Version = s.Step
	*p.state(s.Group) = s
	step := Step{Group: &s}
	if news != nil {
		step.Reports = []string{fact.Text(news)}
		step.Facts = []*futago.Fact{groupfact.Report.New(s.Group, news)}
	}
	p.steps = append(p.steps, step)
}

// staleCopy says why the mirror keeps a group off a host, or returns nil.
func (p *planner) staleCopy(g *futago.Group, s *futago.GroupState, h futago.MemberID) *futago.Fact {
	onlySilent := !p.well(h, p.now) && s.Mirror.Outdated != h
	if mirror.Of(g) == "" || onlySilent {
		return nil
	}
	c := p.copyOn(g, h)
	why := mirror.Obstacle(s.Mirror, h, c)
	if why != nil && mirror.LossRefused(s.Mirror, h, p.other(h), c, p.copyOn(g, p.other(h))) == nil {
		return groupfact.MirrorLastCopy.New(g.Name, why)
	}
	return why
}

// lostCopy says why the mirror takes a group off its host, or returns nil.
func (p *planner) lostCopy(g *futago.Group, s *futago.GroupState) *futago.Fact {
	c := p.copyOn(g, s.Host)
	writesLocally := c.Role == mirror.Primary && c.Disk == mirror.UpToDate
	unreadable := c.Disk == "" && (c.Problem == nil || hasStarted(p.on(s.Host, g.Name)))
	if s.Mirror.Outdated != s.Host && !s.Mirror.Lost && (writesLocally || unreadable) {
		return p.stalledAlone(g, s.Host)
	}
	if c.Disk == mirror.Diskless {
		return groupfact.MirrorDisk.New(s.Host, c.Disk)
	}
	return mirror.Obstacle(s.Mirror, s.Host, c)
}

// stalledAlone returns the fault of a disk that has hung for long while the other copy is current and
// completes its writes. A hung standby blocks the primary too, but not the primary's disk.
func (p *planner) stalledAlone(g *futago.Group, h futago.MemberID) *futago.Fact {
	own, other := p.copyOn(g, h), p.copyOn(g, p.other(h))
	if own.Stalled.D() < mirror.StallFailover || !mirror.InSync(own) || !mirror.InSync(other) || other.Stalled > 0 {
		return nil
	}
	return groupfact.MirrorStalled.New(h)
}

// comparisonTime covers two of DRBD's attempts to connect, at its default interval.
const comparisonTime = 30 * time.Second

// awaitsComparison reports whether a group stays on a host that has just restarted, until DRBD has
// compared the copies. A former primary then overwrites the other copy, so a failover would come straight back.
func (p *planner) awaitsComparison(g *futago.Group, s *futago.GroupState) bool {
	marked := s.Mirror.Outdated == s.Host || s.Mirror.Lost
	if marked || p.copyOn(g, s.Host).Disk != mirror.Consistent || p.lostCopy(g, s) == nil {
		return false
	}
	began := slices.MaxFunc([]time.Time{p.heard[s.Host].Since, s.Since}, time.Time.Compare)
	until := began.Add(comparisonTime)
	if !p.now.Before(until) {
		return false
	}
	p.again(until)
	return true
}

// mustLeaveCopy reports whether a group has to leave a host whose copy is not current. While it
// cannot move, a primary continues with the other host's disk.
func (p *planner) mustLeaveCopy(g *futago.Group, s *futago.GroupState) bool {
	if mirror.Of(g) == "" || p.lostCopy(g, s) == nil {
		return false
	}
	c := p.copyOn(g, s.Host)
	serves := c.Role == mirror.Primary && c.PeerDisk == mirror.UpToDate && !s.Mirror.Lost
	h, _, _ := p.choose(g, s, s.Host)
	return !serves || h != "" && !g.Manual
}

func (p *planner) leaveCopy(g *futago.Group, s futago.GroupState) {
	why := p.lostCopy(g, &s)
	h, no, _ := p.choose(g, &s, s.Host)
	switch {
	case g.Manual:
		s.Wanted = false
		p.goes(s, "", futago.GroupStart, groupfact.AwaitsStart.New(why))
	case h == "":
		p.goes(s, "", futago.GroupFailover, groupfact.NowhereToGo.New(why, no))
	default:
		p.failOver(s, h, why)
	}
}

// acceptLoss records an operator's request. The leader decides, because only it knows the copies.
func acceptLoss(g *futago.Group, s *futago.GroupState, by string, h futago.MemberID) (*futago.Fact, error) {
	switch {
	case mirror.Of(g) == "":
		return nil, futago.Errorf(futago.CodeInvalid, "group %q has no mirror", g.Name)
	case h == "":
		return nil, futago.Errorf(futago.CodeInvalid, "name the host whose copy is to be kept")
	}
	s.Mirror.Accept = h
	return groupfact.MirrorLossOrdered.New(by, h), nil
}

// decideLoss makes the accepted copy the current one, unless a better one is available.
func (p *planner) decideLoss(g *futago.Group, s futago.GroupState) {
	if !p.settled(p.Elected, p.Lease) { // both hosts may not have reported yet
		return
	}
	h := s.Mirror.Accept
	no := mirror.LossRefused(s.Mirror, h, p.other(h), p.copyOn(g, h), p.copyOn(g, p.other(h)))
	if no != nil {
		s.Mirror.Accept = ""
		p.step(s, groupfact.MirrorLossRefused.New(no))
		return
	}
	accepted := futago.MirrorRecord{Resource: mirror.Of(g), Outdated: p.other(h), Since: p.now.UTC(), Force: true}
	accepted.Accepted = true
	accepted.Reverted = s.Mirror.Reverted
	p.stepMirror(s, accepted, groupfact.MirrorLossAccepted.New(h, p.other(h)))
}
