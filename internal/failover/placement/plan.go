package placement

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// Step is a change that the leader puts into the log. Exactly one of Group and Host is set.
type Step struct {
	Group *futago.GroupState
	Host  *futago.GroupHostState
	// Reports are for people.
	Reports []string
	// Facts has the fact of each report's event.
	Facts []*futago.Fact
}

// Times of a plan.
const (
	// Patience is how long a host is waited for that is not heard though a group would rather
	// run there.
	Patience = 10 * time.Second
	// FailbackCalm is how long the preferred host must have been well, and the group have run
	// where it is, before it goes back. After a second loss of that host it is [futago.GroupCalm].
	FailbackCalm = 5 * time.Minute
)

// Plan returns the next steps, and when to look again if nothing changes; zero for never. The
// steps are proposed one after another, and the first that is refused ends them: what follows
// may rest on it.
func Plan(w *World, now time.Time) (steps []Step, next time.Time) {
	p := newPlanner(w, now)
	p.run()
	return p.steps, p.next
}

// ProblemFacts says for each group that does not run though it is wanted, or that has something
// else wrong with it, what it waits for.
func ProblemFacts(w *World, now time.Time) map[string]*futago.Fact {
	p := newPlanner(w, now)
	p.problems = map[string]*futago.Fact{}
	p.run()
	return p.problems
}

// planner makes a plan on a copy of the states, which goes along with the steps.
type planner struct {
	*World
	now time.Time
	// was has the states as they were before the steps.
	was      *World
	steps    []Step
	next     time.Time
	problems map[string]*futago.Fact // nil when nobody asks for them
}

func newPlanner(w *World, now time.Time) *planner {
	x := *w
	x.States, x.Hosts = slices.Clone(w.States), slices.Clone(w.Hosts)
	for i, s := range x.States {
		x.States[i] = groupfact.OfState(s)
	}
	return &planner{World: &x, was: w, now: now}
}

// stopped reports whether the host of a group that is leaving it has none of it any more. The
// host may also not have begun to start it yet. So its word counts only together with the
// orders of the present step, after which it starts nothing under this grant.
func (p *planner) stopped(s *futago.GroupState) bool {
	return !live(p.on(s.Host, s.Group)) && p.current(s.Host)
}

// current reports whether a host has acknowledged its latest orders.
func (p *planner) current(h futago.MemberID) bool {
	return p.heard[h].Seen == p.was.Orders(h).Revision
}

func (p *planner) run() {
	p.recordTakeover()
	for _, h := range p.Hosts {
		p.finish(h)
		p.confirm(p.host(h.Host))
		p.checkPeer(p.host(h.Host))
	}
	for i := range p.Groups {
		g := &p.Groups[i]
		if s := p.state(g.Name); s != nil {
			p.recordAdoption(g, *s)
			p.recordMirror(g, *s)
			p.recordExemption(g, *s)
			p.recordOverlap(g, *s)
			p.recordChecked(g, *s)
			p.decide(g, *s)
		}
	}
}

func (p *planner) decide(g *futago.Group, s futago.GroupState) {
	unconfirmed := p.unconfirmedFor(g, &s)
	seizerUnheard := p.heard[p.Leader].At.IsZero() && p.awaitsSeizer(g, &s, p.Leader.Peer())
	switch {
	case unconfirmed != "":
		p.problem(g, p.awaitsConfirmation(g, unconfirmed))
	case s.Wanted && seizerUnheard:
		p.unobserved(g, &s, p.Leader)
	case p.isSuperseded(g, &s):
		p.goes(s, "", futago.GroupStart, p.LostPeer())
	case s.Held && s.Releasing:
		p.checkRelease(g, s)
	case s.Held:
		p.held(g, s)
	case s.Releasing:
		p.releasing(g, s)
	case s.Host == "":
		p.place(g, s)
	case s.Leaving:
		p.leave(g, s)
	default:
		p.keep(g, s)
	}
}

// again has the plan made anew at a time.
func (p *planner) again(at time.Time) {
	if p.next.IsZero() || at.Before(p.next) {
		p.next = at
	}
}

func (p *planner) problem(g *futago.Group, why *futago.Fact) {
	if p.problems != nil {
		p.problems[g.Name] = why
	}
}

// step takes a group on. The reason is also what people are told.
func (p *planner) step(s futago.GroupState, why *futago.Fact) {
	s.Step++
	s.Since, s.By = p.now.UTC(), string(p.Leader)
	s.Why, s.WhyFact = fact.Text(why), why
	s.Failed = recent(s.Failed, p.now)
	*p.state(s.Group) = s
	p.steps = append(p.steps, Step{Group: &s, Reports: []string{s.Why}, Facts: []*futago.Fact{groupfact.Report.New(s.Group, why)}})
}

// record takes a step that is not reported. The group keeps the reason for its state.
func (p *planner) record(s futago.GroupState) {
	s.Step++
	*p.state(s.Group) = s
	p.steps = append(p.steps, Step{Group: &s})
}

// finish notes that what was to be done with a host is about to be done. The host waits for
// that, so that it is done once.
func (p *planner) finish(h futago.GroupHostState) {
	if h.Final == futago.FinalNone || p.heard[h.Host].Done != h.Step {
		return
	}
	what := h.Final
	h.Final = futago.FinalNone
	p.stepHost(h, groupfact.FinalAction.New(what))
}

func (p *planner) stepHost(h futago.GroupHostState, report *futago.Fact) {
	h.Since, h.By = p.now.UTC(), string(p.Leader)
	p.recordHost(h, report)
}

// recordHost takes a step that leaves a bar as it is. The report may be nil.
func (p *planner) recordHost(h futago.GroupHostState, report *futago.Fact) {
	h.Step++
	if i := slices.IndexFunc(p.Hosts, func(x futago.GroupHostState) bool { return x.Host == h.Host }); i >= 0 {
		p.Hosts[i] = h
	} else {
		p.Hosts = append(p.Hosts, h)
	}
	step := Step{Host: &h}
	if report != nil {
		step.Reports, step.Facts = []string{fact.Text(report)}, []*futago.Fact{groupfact.HostReport.New(h.Host, report)}
	}
	p.steps = append(p.steps, step)
}

// place finds a host for a group that has none.
func (p *planner) place(g *futago.Group, s futago.GroupState) {
	if !s.Wanted {
		why := lastFailure(&s)
		if s.Awaits && why != nil && fact.Text(keptCause(&s)) != fact.Text(why) { // a pause has replaced Why
			p.problem(g, why)
		}
		p.noteSilentHost(g, &s)
		return
	}
	if p.awaitsLostPeer() {
		p.problem(g, p.LostPeer())
		return
	}
	for _, h := range g.HostList() {
		if o := p.on(h, g.Name); live(o) && p.well(h, p.now) {
			p.problem(g, groupfact.RunsWithoutLease.New(h))
			return
		}
	}
	for _, h := range g.HostList() {
		if p.awaitsAnswer(g, &s, h) {
			p.unobserved(g, &s, h)
			return
		}
	}
	if p.adopt(g, s) {
		return
	}
	from := p.Elected
	if s.To != "" && s.Since.After(from) {
		from = s.Since // a person wants it on a host
	}
	h, why, await := p.choose(g, &s, "")
	if await && fact.Is(why[0], groupfact.MirrorUnread) && s.Since.After(from) {
		from = s.Since // the hosts read a new group's mirror at different speeds
	}
	if await && p.now.Before(from.Add(Patience)) {
		p.again(from.Add(Patience))
		p.problem(g, groupfact.WaitsForPreferred.New(why))
		return
	}
	if h == "" {
		p.problem(g, groupfact.NoHost.New(why))
		return
	}
	doubt, _ := p.otherMayRun(g, &s, h)
	if doubt != nil {
		p.problem(g, groupfact.NoHost.New([]*futago.Fact{doubt}))
		return
	}
	p.grant(g, s, h, p.arrival(&s, h, nil))
}

func (p *planner) grant(g *futago.Group, s futago.GroupState, h futago.MemberID, why *futago.Fact) {
	s.Host, s.Leaving, s.To, s.Within = h, false, "", futago.Duration(g.Within())
	s.Lease = g.Lease
	s.Exempt = p.irreplaceable(g, h)
	s.Adopts, s.Forced = false, false
	s.StopFails = fact.Is(why, groupfact.MoveUndone)
	s.Grant++
	if s.Event == "" {
		s.Event = futago.GroupStart
	}
	p.step(s, why)
}

// leave waits until the host of a group has certainly stopped it, and gives it to the next.
func (p *planner) leave(g *futago.Group, s futago.GroupState) {
	from, silent := s.Host, !p.well(s.Host, p.now)
	how := groupfact.HasStopped.New(from)
	on := p.on(from, g.Name)
	switch {
	case p.stopped(&s):
		if on.StopFailed != "" {
			how = groupfact.StopForced.New(from, groupfact.OfScript(on.StopFailed))
		}
	case p.off(from):
		how = groupfact.ConfirmedOff.New(from)
	case p.mustFence(from, p.now):
		p.again(p.now.Add(fencePoll))
		p.problem(g, groupfact.MustFence.New(from))
		if p.now.Sub(s.Since) >= Patience {
			p.problem(g, groupfact.NotFenced.New(from))
		}
		return
	case mayBeExempt(&s) && silent:
		p.problem(g, groupfact.AwaitsExempt.New(from, g.Name))
		return
	default:
		gone := p.goneFrom(&s)
		if p.now.Before(gone) {
			if p.Fencing[from].Possible {
				p.again(p.now.Add(fencePoll))
			}
			if p.again(gone); silent {
				p.problem(g, groupfact.AwaitsLease.New(from, gone.Format(time.TimeOnly)))
			} else if on.Blocked {
				p.problem(g, groupfact.StopBlocked.New(from, groupfact.OfScript(on.StopFailed)))
			} else if s.Wanted {
				p.problem(g, groupfact.StopsFirst.New(from))
			}
			return
		}
		how = groupfact.LeaseRanOut.New(from)
		if s.Overlaps {
			how = groupfact.LeaseEnded.New(from)
		}
	}
	s.Overlaps = false
	s.Exempt, s.ExemptionEnds = false, false
	s.Adopts = s.Adopts && p.awaitsLostPeer()
	s.Lapsed = p.lapsed(&s, !fact.Is(how, groupfact.LeaseRanOut, groupfact.LeaseEnded))
	if p.undoesMove(&s, how) {
		p.grant(g, s, from, groupfact.MoveUndone.New(from, how, g.Name))
		return
	}
	h, why, _ := p.choose(g, &s, "")
	for _, x := range g.HostList() {
		if x != from && live(p.on(x, g.Name)) && p.well(x, p.now) {
			h, why = "", []*futago.Fact{groupfact.StillRuns.New(x)}
		}
	}
	if s.Wanted && h != "" {
		other := p.other(h)
		if observes(g, &s, other) && p.well(other, p.now) && p.awaitsAnswer(g, &s, other) {
			p.problem(g, groupfact.Unobserved.New(other))
			return
		}
		doubt, brief := p.otherMayRun(g, &s, h)
		switch {
		case doubt == nil:
			p.grant(g, s, h, p.arrival(&s, h, how))
			return
		case brief:
			p.problem(g, doubt)
			return
		}
		why = []*futago.Fact{doubt}
	}
	// A later start needs the cause too, since no recorded failure may explain it.
	forLaterStart := s.Wanted && s.Event == futago.GroupFailover && hostCaused(&s)
	var cause *futago.Fact
	if s.Awaits || forLaterStart {
		cause = p.cause(&s)
	}
	s.Host, s.Leaving = "", false
	if !s.Wanted {
		s.To = ""
		p.step(s, groupfact.Left.New(how, cause))
		return
	}
	p.step(s, groupfact.Stranded.New(how, why, cause))
}

// undoesMove reports whether a planned move ends on its own host, because a stop script has failed there.
// The service may still run. A failover and a shutdown continue, because many such scripts fail for a dead service.
func (p *planner) undoesMove(s *futago.GroupState, how *futago.Fact) bool {
	isPlanned := s.Wanted && s.Event == futago.GroupStart && s.To != "" && s.To != s.Host
	scriptFailed := fact.Is(how, groupfact.StopForced) && fact.Is(how.Cause, groupfact.ScriptFailed)
	hostStays := p.well(s.Host, p.now) && !p.heard[s.Host].Leaving && !p.host(s.Host).Barred
	return p.UndoesMoves && isPlanned && scriptFailed && hostStays && !s.Forced
}

// keep looks for a reason why a group must not stay where it is.
func (p *planner) keep(g *futago.Group, s futago.GroupState) {
	o := p.on(s.Host, g.Name)
	mine := o.Grant == s.Grant
	switch {
	case !p.well(s.Host, p.now):
		p.lost(g, s)
	case p.heard[s.Host].Leaving:
		p.down(g, s)
	case p.awaitsPerson(g, &s):
		s.Wanted, s.Leaving = false, true
		p.step(s, groupfact.AwaitsStart.New(groupfact.CameBack.New(s.Host)))
	case s.To != "":
		p.wish(g, s)
	case o.Blocked:
		p.problem(g, groupfact.StopBlocked.New(s.Host, groupfact.OfScript(o.StopFailed)))
	case p.awaitsComparison(g, &s):
		p.problem(g, p.lostCopy(g, &s))
	case p.mustLeaveCopy(g, &s):
		p.leaveCopy(g, s)
	case o.Mirror.Suspended:
		p.problem(g, groupfact.MirrorSuspended.New())
	case mine && o.Phase == futago.GroupBroken && !slices.Contains(s.Paused, o.Monitor):
		p.broken(g, s, o)
	case mine && p.host(s.Host).Final == futago.FinalNone && repaired(&s, o) >= 0:
		i := repaired(&s, o)
		why := s.Failed[i].WhyFact
		s.Failed = slices.Delete(slices.Clone(s.Failed), i, i+1) // so that the next failure is recorded
		p.step(s, groupfact.RunsAgain.New(why))
	case p.host(s.Host).Barred:
		p.barred(g, s)
	case p.beside(g, s) != "":
		p.part(g, s)
	case p.networkFails(s.Host):
		p.unreachable(g, s)
	case p.inMaintenance(s.Host):
		p.evacuate(g, s)
	default:
		switch {
		case mine && o.Problem != "":
			p.problem(g, groupfact.OfScript(o.Problem))
		case mine && o.AwaitsVerdict != "":
			p.problem(g, groupfact.AwaitsVerdict.New(s.Host, o.AwaitsVerdict))
		case !mine || o.Phase != futago.GroupRunning:
			p.problem(g, groupfact.Starting.New(s.Host))
		case len(s.Paused) > 0:
			p.problem(g, groupfact.Paused.New(strings.Join(s.Paused, ", ")))
		case groupdef.PausedCommands(&o) != nil:
			p.problem(g, groupfact.CommandPaused.New(s.Host, strings.Join(groupdef.PausedCommands(&o), ", ")))
		}
		p.failback(g, s, mine && hasStarted(o))
	}
	if now := p.state(g.Name); now.Step == s.Step && p.well(s.Host, p.now) {
		p.again(p.silentFrom(s.Host))
	}
}

// goes has a group leave its host for another one.
func (p *planner) goes(s futago.GroupState, to futago.MemberID, e futago.GroupEvent, why *futago.Fact) {
	if s.StopFails && e == futago.GroupStart && to != "" && to != s.Host {
		p.problem(&futago.Group{Name: s.Group}, groupfact.StopKeepsFailing.New(s.Host, s.Group))
		return
	}
	s.Leaving, s.To, s.Event = true, to, e
	p.step(s, why)
}

// lost deals with a silent host. It has to stop its groups by itself.
func (p *planner) lost(g *futago.Group, s futago.GroupState) {
	from := p.lostFrom(g, s.Host)
	if p.now.Before(from) {
		p.again(from)
		p.problem(g, groupfact.NotReported.New(s.Host))
		return
	}
	why := p.silence(s.Host)
	together := p.silentTogether(p.other(s.Host), from)
	outOfReach := together && !p.pair.OfManagers()
	if g.Manual && !outOfReach {
		s.Wanted, s.Leaving, s.To = false, true, ""
		p.step(s, groupfact.AwaitsStart.New(why))
		return
	}
	h, no, _ := p.choose(g, &s, s.Host)
	if h == "" {
		needsConfirmation := mayBeExempt(&s) && len(g.HostList()) > 1 && !p.Fencing[s.Host].Possible
		if needsConfirmation {
			no = append(no, groupfact.AwaitsExempt.New(s.Host, g.Name))
		}
		p.problem(g, groupfact.NowhereToGo.New(why, no))
		return
	}
	if together {
		p.problem(g, groupfact.NotReported.New(s.Host))
		return
	}
	p.failOver(s, h, why)
}

// failOver moves a group because of a fault of its host, which does not lower that host's rank.
func (p *planner) failOver(s futago.GroupState, h futago.MemberID, why *futago.Fact) {
	loss := p.failureNow(&s, why)
	loss.Lost = true
	s.Failed = append(slices.Clone(s.Failed), loss)
	p.goes(s, h, futago.GroupFailover, groupfact.LeavesHost.New(why, h))
}

// down deals with a host that is about to go down, and stops its groups whatever becomes of
// them.
func (p *planner) down(g *futago.Group, s futago.GroupState) {
	why := groupfact.GoingDown.New(s.Host)
	h, no, _ := p.choose(g, &s, s.Host)
	switch {
	case g.Manual:
		s.Wanted = false
		p.goes(s, "", futago.GroupStart, groupfact.AwaitsStart.New(why))
	case h == "":
		p.goes(s, "", futago.GroupStart, groupfact.NowhereToGo.New(why, no))
	default:
		p.goes(s, h, futago.GroupFailover, groupfact.LeavesHost.New(why, h))
	}
}

// wish follows a person's word, when the host that he wants can take the group.
func (p *planner) wish(g *futago.Group, s futago.GroupState) {
	to := s.To
	why, await := p.unable(g, &s, to)
	if why == nil && p.on(s.Host, g.Name).Phase != futago.GroupBroken {
		why = p.cannotRun(g, to)
	}
	if why == nil && p.avoided(s.Host) == nil {
		why = p.avoided(to) // it would come straight back
	}
	switch {
	case why == nil && to == s.Host:
		p.goes(s, to, futago.GroupStart, groupfact.WantedRestarted.New(s.By, to))
	case why == nil:
		p.goes(s, to, futago.GroupStart, groupfact.WantedThere.New(s.By, to))
	case await && p.now.Before(s.Since.Add(Patience)):
		p.again(s.Since.Add(Patience))
	default:
		s.To = ""
		p.step(s, groupfact.Stays.New(s.Host, why))
	}
}

// barred has a group leave a host that is to run none. What runs well stays until another host
// can take it.
func (p *planner) barred(g *futago.Group, s futago.GroupState) {
	why := groupfact.Barred.New(s.Host, nil)
	h, no, _ := p.untried(g, &s)
	o := p.on(s.Host, g.Name)
	mayStay := o.Phase != futago.GroupBroken && p.host(s.Host).Final == futago.FinalNone
	if h != "" && mayStay && p.cannotRun(g, h) != nil {
		h, no = "", []*futago.Fact{p.cannotRun(g, h)}
	}
	switch {
	case h != "":
		p.goes(s, h, futago.GroupFailover, groupfact.LeavesHost.New(why, h))
	case failedUnder(&s) && o.Phase == futago.GroupBroken:
		p.goes(s, "", futago.GroupFailover, groupfact.StopsOnBarredHost.New(groupfact.NowhereToGo.New(why, no), groupfact.Failure(g, o)))
	case failedUnder(&s) && p.host(s.Host).Final != futago.FinalNone:
		p.goes(s, "", futago.GroupFailover, groupfact.NowhereToGo.New(why, no))
	default:
		p.problem(g, groupfact.StaysBarred.New(why, no))
	}
}

// beside is a group on the same host that this one is to be apart from, and that was there
// before it. Only a change of a definition brings that about.
func (p *planner) beside(g *futago.Group, s futago.GroupState) string {
	for _, name := range p.apart(g) {
		o := p.state(name)
		if o == nil || o.Host != s.Host || o.Leaving {
			continue
		}
		if c := o.Since.Compare(s.Since); c < 0 || c == 0 && o.Group < s.Group {
			return name
		}
	}
	return ""
}

func (p *planner) part(g *futago.Group, s futago.GroupState) {
	other := p.beside(g, s)
	if h, _, _ := p.choose(g, &s, s.Host); h != "" {
		p.goes(s, h, futago.GroupStart, groupfact.Parts.New(other, h))
		return
	}
	p.goes(s, "", futago.GroupStart, groupfact.PartsAndStops.New(other))
}

// failback has a group go back to the preferred host, which must have been well for a while.
func (p *planner) failback(g *futago.Group, s futago.GroupState, runs bool) {
	home := g.HostList()[0]
	if !g.Failback || s.Host == home || !runs {
		return
	}
	losses, calm := 0, FailbackCalm
	for _, f := range recent(s.Failed, p.now) {
		if f.Host == home && f.Lost {
			losses++
		} else if f.Host == home { // even if it has recovered, because the group is healthy where it is
			p.again(f.At.Add(futago.GroupCalm))
			return
		}
	}
	if losses > 1 {
		calm = futago.GroupCalm
	}
	if why, _ := p.unable(g, &s, home); why != nil || p.avoided(home) != nil || p.cannotRun(g, home) != nil {
		return // what it waits for makes itself heard, or is a failure
	}
	since := s.Since
	if h := p.heard[home].Since; h.After(since) {
		since = h
	}
	if at := since.Add(calm); p.now.Before(at) {
		p.again(at)
		return
	}
	p.goes(s, home, futago.GroupFailover, groupfact.FailsBack.New(groupfact.HealthyAgain.New(home)))
}
