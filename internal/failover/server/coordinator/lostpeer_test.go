package coordinator_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// losses are the ways back to an older log.
var losses = map[string]func(*pairSite, []byte){
	"restore": func(s *pairSite, old []byte) { s.Restore(old, 10*time.Second) },
	"takeover": func(s *pairSite, old []byte) {
		s.Seize(old, 10*time.Second, groupdef.Takeover{ID: "lost", Off: true})
	},
}

func (s *pairSite) share() futago.GroupState {
	state, err := s.Replica().Store.GroupState(s.Context(), "share")
	s.Must(err)
	return state
}

func (s *pairSite) operate(w futago.GroupWord) {
	g, err := s.Replica().Store.Group(s.Context(), "share")
	s.Must(err)
	pair, _, err := kinds.Pairs.Records().Get(s.Context(), s.Replica().Records(), "files")
	s.Must(err)
	next, err := placement.Operate(pair.Resolve(g), s.share(), w, "admin", time.Now())
	s.Must(err)
	s.Must(s.Propose(&command.StepGroup{State: next}))
	time.Sleep(30 * time.Second)
}

func (s *pairSite) confirmOff(off futago.MemberID) {
	site, err := s.Replica().Store.GroupSite(s.Context())
	s.Must(err)
	for _, h := range site.Hosts {
		next, awaited := placement.ConfirmOff(h, off)
		if awaited {
			s.Must(s.Propose(&command.StepGroupHost{State: next}))
		}
	}
	time.Sleep(time.Minute)
}

// replaceAfterBackup replaces fs2 by fs3, and returns a backup from before that. The group runs on before, and then on after.
func (s *pairSite) replaceAfterBackup(before, after futago.MemberID) []byte {
	move := func(to futago.MemberID) {
		if s.share().Host != to {
			s.operate(futago.GroupWord{Verb: futago.GroupVerbMove, Host: to})
		}
	}
	move(before)
	backup := s.Backup()
	move("fs1")
	s.node("fs2", powerOff)
	s.Set(kinds.Pairs, `{"name":"files","nodes":["fs1","fs3"]}`)
	time.Sleep(30 * time.Second)
	move(after)
	return backup
}

func TestSimLostReplacementIsRepeated(t *testing.T) {
	for name, lose := range losses {
		for _, hosts := range [][2]futago.MemberID{{"fs1", "fs3"}, {"fs2", "fs3"}, {"fs1", "fs1"}, {"fs2", "fs1"}} {
			t.Run(name+" from "+string(hosts[0])+" to "+string(hosts[1]), func(t *testing.T) {
				tasktest.Run(t, withPairs(func(s *pairSite) {
					backup, serving := s.replaceAfterBackup(hosts[0], hosts[1]), string(hosts[1])
					s.node(serving, func(n *simNode) { n.starts = 1 })
					lose(s, backup)
					time.Sleep(time.Minute)
					s.Transfer()
					s.confirmOff("fs2")
					s.undisturbed(serving, "web1")
					advice := func(a alert.Alert) bool { return strings.Contains(a.Message, "--confirm-off fs3") }
					if !slices.ContainsFunc(s.Alerts(alert.Query{Name: "group-host"}), advice) {
						s.Errorf("no alert names the lost peer: %+v", s.Alerts(alert.Query{}))
					}

					s.Set(kinds.Pairs, `{"name":"files","nodes":["fs1","fs3"]}`)
					time.Sleep(time.Minute)
					s.undisturbed(serving, "web1")
					left := s.Leader().Groups.LostPairs()
					if s.share().Host != hosts[1] || left != nil {
						s.Errorf("state %+v, findings %v; want the group adopted on %s", s.share(), left, serving)
					}
					s.node(serving, powerOff)
					s.awaitRuns("fs1", "fs3")
				}))
			})
		}
	}
}

// A held group needs no promise, so only the wait keeps it off the remaining node.
func TestSimLostPeerIsConfirmedOff(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		backup := s.replaceAfterBackup("fs1", "fs3")
		s.operate(futago.GroupWord{Verb: "hold"})
		s.node("fs3", cutOff)
		s.Restore(backup, 10*time.Second)
		time.Sleep(time.Minute)
		s.confirmOff("fs2")
		problem := s.ops.Await("group-down", alert.Critical).Message
		if !strings.Contains(problem, "fs3 may run groups") {
			s.Errorf("the group's alert says %q", problem)
		}
		s.operate(futago.GroupWord{Verb: futago.GroupVerbStart})
		s.undisturbed("fs3")
		s.refuses(kinds.Pairs, `{"name":"files","nodes":["fs3","fs2"]}`, "--confirm-off fs3")

		s.node("fs3", powerOff)
		s.confirmOff("fs3")
		s.awaitRuns("fs1")
		s.node("fs2", repair)
		time.Sleep(30 * time.Second)
		s.node("fs1", powerOff)
		s.awaitRuns("fs2")
	}))
}

// The new host has kept the node's ID, and the restored log knows only its predecessor's agent.
func TestSimLostAgentOfANodeIsEnrolledAgain(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		backup := s.Backup()
		s.node("fs2", powerOff)
		time.Sleep(30 * time.Second)
		s.Must(s.Propose(&command.DeleteAgent{AgentID: "fs2"}))
		s.boot("new", &simNode{agent: s.enrol("new", "fs2")})
		time.Sleep(30 * time.Second)
		s.operate(futago.GroupWord{Verb: futago.GroupVerbMove, Host: "fs2"})
		s.node("new", cutOff) // the managers refuse its certificate
		s.Restore(backup, 10*time.Second)
		time.Sleep(2 * time.Minute)
		s.undisturbed("new")

		s.Must(s.Propose(&command.DeleteAgent{AgentID: "fs2"}))
		time.Sleep(time.Minute)
		again := s.enrol("again", "fs2")
		s.node("new", repair, func(n *simNode) { n.agent = again })
		time.Sleep(time.Minute)
		s.undisturbed("new")
		s.node("new", powerOff)
		s.awaitRuns("fs1")
	}))
}

func TestSimRestoreOfAnUnchangedPairWaitsForNoPeer(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		s.Restore(s.Backup(), 10*time.Second)
		time.Sleep(time.Minute)
		s.undisturbed("fs1", "web1")
		left := s.Leader().Groups.LostPairs()
		if left != nil {
			s.Errorf("the status has %v", left)
		}
		s.node("fs1", powerOff)
		s.awaitRuns("fs2")
	}))
}
