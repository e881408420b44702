package manager

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/version"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// localStatus is what this member knows of itself.
func (m *Manager) localStatus() local {
	m.mu.Lock()
	state, reason, s, reached := m.state, m.reason, m.current, m.reached
	m.mu.Unlock()
	l := local{Members: m.dir.Node().Members, Gave: m.given(), Reached: reached, Keyring: m.keyring().Digest(), LocalStatus: futago.LocalStatus{
		Version: version.String(), Supports: clusterversion.Supported, StartedAt: m.startedAt, State: state,
		DatabaseBytes: m.databaseBytes(), MemoryBytes: memlimit.Capacity(), Queues: []futago.QueueStatus{m.reports.status()},
	}}
	if m.diary != nil {
		depth, limit, dropped := m.diary.Queue()
		l.Queues = append(l.Queues, futago.QueueStatus{Name: "diary", Depth: uint64(depth), Limit: uint64(limit), Dropped: dropped})
	}
	if m.api != nil {
		l.Queues = append(l.Queues, m.api.api.Streams())
	}
	if m.transfers != nil {
		l.Transfers = m.transfers.Status()
	}
	if t := m.triggerRunner(); t != nil {
		// They are in the history: there is no limit, and none is dropped.
		l.Queues = append(l.Queues, futago.QueueStatus{Name: "events for triggers", Depth: t.Backlog()})
	}
	if reason != nil {
		l.DetailFact = haltReason(reason)
		l.Detail = fact.Text(l.DetailFact)
	}
	m.describeSpace(&l)
	host := m.tether.host()
	l.Host, l.Spool, l.Receivers = host.Host, host.Spool, host.Receivers
	l.Queues = append(l.Queues, host.Queues...)
	l.Status = m.faultStatus(s)
	if s.replicating() != nil {
		l.ThirdVote, l.Recorded = m.registerStatus(s), recorded(s)
		vote, _ := s.raft.VoteStatus()
		l.Outdated = vote.Outdated
	}
	l.Fence = m.fence.Status()
	l.Settings = commonSettings(&m.cfg, m.node.Member)
	l.HostTime = m.clock.Host()
	return l
}

// haltReason says why this member takes no part. Damaged data gets the advice to recover.
func haltReason(err error) *futago.Fact {
	if histories := fact.Find(fact.InError(err), clusterfact.TwoHistories); histories != nil {
		return histories
	}
	reason := fact.Of(err)
	if futago.CodeOf(err) == futago.CodeCorrupt && fact.Is(reason, fact.Failure) {
		return clusterfact.Corrupt.New(reason)
	}
	return reason
}

// status asks every member and judges what the cluster can still survive.
func (m *Manager) status(ctx context.Context) futago.ClusterStatus {
	st := m.members(ctx)
	lookBeforeBlaming(m.tether, &st)
	m.placeGroups(ctx, &st)
	placement := st.FindingFacts
	clusterfact.Set(&st)
	judge(&st)
	if st.Redundancy == futago.RedundancyFull {
		clusterfact.Set(&st, append(safeguardFindings(m), st.FindingFacts...)...)
	} else {
		clusterfact.Add(&st, safeguardFindings(m)...)
	}
	for _, s := range m.guard.Suspensions() {
		st.Suspended = append(st.Suspended, s.Object.String())
	}
	m.advise(ctx, &st)
	clusterfact.Add(&st, placement...)
	// A missing drill lowers nothing, because a drill needs full redundancy.
	if len(placement) > len(st.UntestedFenceDevices) && st.Redundancy == futago.RedundancyFull {
		st.Redundancy = futago.RedundancySurvivesOne
	}
	return st
}

// lookBeforeBlaming renews this host's own checks in a status that has a silent member.
func lookBeforeBlaming(t *tether, st *futago.ClusterStatus) {
	silent := func(ms futago.MemberStatus) bool { return !ms.Reachable && ms.Address != "" }
	own := slices.IndexFunc(st.Members, func(ms futago.MemberStatus) bool { return ms.Member == st.ReportedBy })
	if own < 0 || !slices.ContainsFunc(st.Members, silent) {
		return
	}
	a, _ := t.lookAtSelf() // otherwise it is the last known one
	st.Members[own].Local.Host = a.Host
}

// quorumAdvice says why this manager has no quorum, or returns nil if it cannot tell.
func quorumAdvice(ctx context.Context, m *Manager) *futago.Fact {
	st := m.status(ctx)
	cause := clusterfact.Diagnosis(&st)
	if fact.Is(cause, clusterfact.ManagerSilent) { // that alone costs no quorum
		cause = nil
	}
	return fact.All(cause, m.fence.Status().WaitingFact)
}

// members asks every member, within askTimeout, how it is and who leads.
func (m *Manager) members(ctx context.Context) futago.ClusterStatus {
	st := futago.ClusterStatus{
		ClusterName: m.node.ClusterName, ClusterID: m.node.ClusterID, ReportedBy: m.node.Member, Now: m.now().UTC(),
		Equality: futago.Equality{State: equalityUnknown},
	}
	s, _ := m.session() // without one, this member's own state says why
	answers := m.askAll(ctx, s)
	var newest uint64
	for _, id := range m.ids() {
		ms := futago.MemberStatus{Member: id, Address: m.dir.Node().Members[id].API}
		a := answers[id]
		if a.err != nil {
			ms.Problem = problem(a.err)
		} else {
			a.fill(&ms)
		}
		// A leader that was cut off may still take itself for one.
		if a.Acting && a.Term > st.Term {
			st.Leader, st.LeaderSince, st.Term = id, a.LeaderSince, a.Term
		}
		newest = max(newest, ms.Applied)
		st.Members = append(st.Members, ms)
	}
	for i := range st.Members {
		if ms := &st.Members[i]; ms.Reachable {
			ms.Lag = newest - ms.Applied
		}
	}
	if st.Term == 0 {
		st.Term = answers[m.node.Member].Term
	}
	st.ThirdVote = m.thirdVote(&st, answers)
	requirePeerVote(&st, answers[m.node.Member.Peer()])
	clusterfact.Add(&st, placementFindings(answers)...)
	clusterfact.Add(&st, settingFindings(answers)...)
	m.fence.view(ctx, answers).describe(&st)
	st.Maintenance = m.maintenance(ctx)
	if p, ok := m.cfg.Timing.Promise(); ok {
		st.Promise = &p
	}
	if s != nil {
		if list, err := s.store.Switches(ctx, 0, 1); err == nil && len(list) > 0 {
			st.LastSwitch = &list[0]
		}
		st.ClusterVersion = s.machine.Version()
		compare(&st, s, answers)
	}
	return st
}

func (a *answer) fill(ms *futago.MemberStatus) {
	ms.Reachable, ms.Role, ms.Term = true, a.Role, a.Term
	ms.LastLog, ms.Commit, ms.Applied, ms.Hash = a.LastLog, a.Commit, a.Applied, a.Hash
	ms.ClockOffset, ms.LogBytes, ms.Local = futago.Duration(a.offset.Round(100*time.Microsecond)), a.LogBytes, a.local.LocalStatus
}

// thirdVote describes the third vote as this member sees it, or as the leader
// does where this one does not look.
func (m *Manager) thirdVote(st *futago.ClusterStatus, answers map[futago.MemberID]answer) futago.ThirdVoteStatus {
	if m.node.ThirdVote == member.ThirdVoteManager {
		w := answers[futago.MemberW]
		tv := futago.ThirdVoteStatus{Kind: string(member.ThirdVoteManager), ReadAt: st.Now, Reachable: w.err == nil && w.local.State == stateRunning}
		switch {
		case w.err != nil:
			tv.Problem = problem(w.err)
		case !tv.Reachable:
			tv.Problem = w.local.Detail
		}
		return tv
	}
	leader := answers[st.Leader].local.ThirdVote
	for _, l := range []local{answers[m.node.Member].local, answers[st.Leader].local} {
		if l.ThirdVote != nil {
			seen := *l.ThirdVote
			seen.Holders = present(seen.Holders, l.Recorded, answers)
			seen.Solo = leader != nil && leader.Solo // which the standby cannot know
			return seen
		}
	}
	kind, address := m.registerPlace()
	return futago.ThirdVoteStatus{Kind: kind, Address: address, Problem: "no running manager has checked", ProblemFact: clusterfact.VoteUnchecked.New()}
}

// recorded are the data directories that the register names, nil for the manager kind.
func recorded(s *session) map[futago.MemberID]string {
	v, ok := s.raft.VoteStatus()
	if !ok {
		return nil
	}
	return map[futago.MemberID]string{futago.MemberA: v.Record.IdentityA.String(), futago.MemberB: v.Record.IdentityB.String()}
}

// present leaves out of the recorded holders who runs with another data directory now:
// the record still trusts the old one, until the new one is taken in.
func present(holders string, recorded map[futago.MemberID]string, answers map[futago.MemberID]answer) string {
	return strings.Join(slices.DeleteFunc(strings.Split(holders, ","), func(id string) bool {
		a := answers[futago.MemberID(id)]
		return a.err == nil && a.Directory != "" && a.Directory != recorded[futago.MemberID(id)]
	}), ",")
}

// registerStatus is this member's view of the register, nil for the manager kind.
func (m *Manager) registerStatus(s *session) *futago.ThirdVoteStatus {
	v, ok := s.raft.VoteStatus()
	if !ok {
		return nil
	}
	kind, address := m.registerPlace()
	tv := &futago.ThirdVoteStatus{
		Kind: kind, Address: address, Reachable: v.Reachable,
		Version: v.Record.Version, Term: v.Record.Term, VotedFor: v.Record.VotedFor, Solo: v.Solo,
	}
	if v.ReadAge > 0 {
		tv.ReadAt = m.now().UTC().Add(-v.ReadAge)
	}
	if b, err := v.Record.Holders.MarshalText(); err == nil {
		tv.Holders = string(b)
	}
	if !tv.Reachable {
		tv.Problem = plainVoteError(v.LastError)
	}
	return tv
}

// plainVoteError words an error of the register for operators. The log has the original.
func plainVoteError(text string) string {
	return strings.NewReplacer(register.ErrUnavailable.Error()+": ", "", context.DeadlineExceeded.Error(), "timed out").Replace(text)
}

// The words of futago.Equality.
const (
	equalityEqual     = "equal"
	equalityDifferent = "different"
	equalityUnknown   = "unknown"
)

// compare holds the two managers' running hashes against each other, at an
// index that both have applied.
func compare(st *futago.ClusterStatus, s *session, answers map[futago.MemberID]answer) {
	peer, ok := answers[st.ReportedBy.Peer()]
	if !ok || peer.err != nil {
		return
	}
	set := func(index uint64, equal bool) {
		st.Equality = futago.Equality{State: equalityDifferent, Index: index}
		if equal {
			st.Equality.State = equalityEqual
		}
	}
	// We asked for its hash at our index; if it was behind, look for ours at its.
	own := s.machine.Applied()
	if sum, ok := s.machine.HashAt(peer.AskedIndex); ok && peer.AskedHash != "" {
		set(peer.AskedIndex, hex.EncodeToString(sum[:]) == peer.AskedHash)
	} else if sum, ok := s.machine.HashAt(peer.Applied); ok && peer.Hash != "" && peer.Applied <= own.Index {
		// A member without a database has no hash.
		set(peer.Applied, hex.EncodeToString(sum[:]) == peer.Hash)
	}
}

// registerName names the register for people.
func (m *Manager) registerName() string {
	kind, address := m.registerPlace()
	return cmp.Or(address, kind)
}

// registerPlace is the kind of register for a status, and where it is, for people.
func (m *Manager) registerPlace() (kind, address string) {
	kind = string(member.ThirdVoteRegister)
	c, err := m.presentRegister()
	switch {
	case err != nil:
		return kind, ""
	case c.Kind() == rule.Kind:
		return rule.Kind, ""
	case c.Kind() == registers.KindIsolation:
		return futago.ThirdVoteIsolation, ""
	default:
		return kind, c.Address()
	}
}

// presentRegister is the register that this manager uses.
func (m *Manager) presentRegister() (c registers.Choice, err error) {
	text, err := m.dir.Keys().Open(m.dir.Node().Invitation)
	if err != nil {
		return c, err
	}
	return registers.Decode(text)
}
