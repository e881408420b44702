package manager

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/alert/server/rules"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobalerts"
	"github.com/futago/futago/internal/recovery/server/expiry"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/version"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
	"github.com/futago/futago/store"
	"github.com/futago/futago/store/search"
)

// session is this manager's membership from one start of Raft to the next. The
// receivers, the spool and the API outlive it: while there is none, traps are
// kept and the API says why.
type session struct {
	groupAddresses groupAddresses

	store   *store.Store
	search  *search.Index
	machine *machine.Machine
	raft    *raftfsm.Node
	release func() error  // the register's connection
	over    chan struct{} // closed when the manager has let go of the session

	replica *task.Replica // what background tasks see of it
	skipped []applyfault.Entry
	halted  atomic.Pointer[applyfault.PanicError] // set when Raft is closed and only reads work
	repairs jobalerts.RepairGate
}

// openSession opens the database and starts Raft on it.
func (m *Manager) openSession(ctx context.Context) (_ *session, err error) {
	s := &session{over: make(chan struct{})}
	defer func() { //nolint:contextcheck // the end has its own time
		if err != nil {
			err = errors.Join(err, s.close())
		}
	}()
	s.store, err = store.Open(ctx, store.Options{
		Path: m.dir.Path("state.db"), ClusterID: m.node.ClusterID, Version: version.Number, Logger: m.log,
	})
	if err != nil {
		return nil, err
	}
	s.search, err = search.Open(ctx, search.Options{
		Path: m.dir.Path("search.db"), Store: s.store, Facilities: s.origins, Names: m.services.Alerts.Names, Logger: m.log,
	})
	if err != nil {
		return nil, err
	}
	s.machine, err = machine.Open(ctx, s.store, machine.Options{Logger: m.log})
	if err != nil {
		return nil, err
	}
	if s.skipped, err = applyfault.Skipped(m.dir.Path()); err != nil {
		return nil, err
	}
	s.machine.Skip(s.skipped)
	cfg := raftfsm.Config{
		Dir: m.dir, Link: m.link, Timing: m.timing(), Store: s.store, Machine: s.machine, Logger: m.log,
		LocalStatus: func() any { return m.localStatus() }, Now: m.now, KeepLog: int64(m.cfg.Log.Keep),
		InitialDocuments: m.initialDocuments,
	}
	cfg.OnLeader, cfg.OnActing, cfg.OnLost = m.tether.now, m.acts, m.lost
	if m.node.ThirdVote == member.ThirdVoteRegister {
		vote, reg, err := m.register()
		if err != nil {
			return nil, err
		}
		s.release, cfg.Vote = reg.Close, vote
	}
	s.raft, err = raftfsm.Open(ctx, cfg)
	s.replica = &task.Replica{Store: s.store, Machine: s.machine, Keys: m.dir.Keys(), Raft: s.raft, Closed: s.over, Guard: m.guard, Repository: s.repository}
	s.replica.Search = s.search
	s.replica.Metrics = m.openMetrics(s.replica)
	s.replica.Archive = s.replica.NewAlertIndex()
	return s, err
}

// register opens the register that this manager uses.
func (m *Manager) register() (*raftfsm.VoteConfig, thirdvote.Opened, error) {
	n := m.dir.Node() // the register may have moved since the start
	address, err := m.dir.Keys().Open(n.Invitation)
	if err != nil {
		return nil, nil, err
	}
	reg, err := places{m}.Open(address)
	return &raftfsm.VoteConfig{
		Register: reg, Place: thirdvote.Place{Generation: n.Generation, Address: address}, Places: places{m}, OnEvent: m.voteEvent,
		NetworkFaulty:  m.tether.networkFaulty,
		PeerDiskFaulty: func() bool { return m.tether.peerDiskWasFaulty() && !registerOnManagers(m) },
	}, reg, err
}

// registerOnManagers reports whether each write of the register needs both managers' disks.
func registerOnManagers(m *Manager) bool {
	kind, _ := m.registerPlace()
	return kind == rule.Kind || kind == futago.ThirdVoteIsolation
}

// onOneHost reports whether the cluster was set up on one host, and has no third vote yet.
func (m *Manager) onOneHost() bool {
	_, address := m.registerPlace()
	return address == single.Address
}

// places are the registers that this manager may use, by what registers.Decode reads.
type places struct{ m *Manager }

func (p places) Open(address string) (thirdvote.Opened, error) {
	c, err := registers.Decode(address)
	if err != nil {
		return nil, err
	}
	if c.Kind() == single.Kind {
		return openLocalRegister(p.m.own)
	}
	if c.Kind() == rule.Kind {
		return p.m.own, p.m.own.err
	}
	return c.Open(registers.Options{Timeout: p.m.timing().RPCTimeout(), Isolation: p.m.useOwnRegister, Book: p.m.book})
}

func (p places) Keep(at thirdvote.Place) error {
	err := p.m.dir.SetRegister(at.Address, at.Generation)
	if err == nil {
		p.m.fence.setVote(at.Address == rule.Address)
	}
	return err
}

// voteEvent records as events what an operator must be able to look up later:
// who went on alone, and when both held everything again. The voter logs the rest.
func (m *Manager) voteEvent(e thirdvote.Event) {
	severity, what := futago.SeverityNotice, ""
	switch e.Kind {
	case thirdvote.EventSolo:
		if m.onOneHost() {
			return
		}
		severity, what = futago.SeverityWarning, "continues alone: the other manager is not accepting entries"
		if e.Record.Generation == 0 && e.Record.Version <= 2 { // the founding record and the first vote
			severity, what = futago.SeverityNotice, "continues alone until the other manager joins"
		}
	case thirdvote.EventReadmitted:
		what = "readmitted the other manager: both have the complete log"
	case thirdvote.EventMoved:
		what = "uses another register for the third vote: " + m.registerName()
	case thirdvote.EventWentBack:
		severity, what = futago.SeverityCritical, "rejects the third vote's record, which was rolled back: "+string(e.Reason)
	case thirdvote.EventReplaced:
		severity, what = futago.SeverityCritical, "was replaced: the third vote names another data directory for it"
	default:
		return
	}
	if severity == futago.SeverityCritical { // the record is the evidence
		what += fmt.Sprintf(" (term %d, record %d, holders %s)", e.Term, e.Record.Version, e.Record.Holders)
	}
	m.reports.report("third-vote-"+string(e.Kind), severity, fmt.Sprintf("manager %s %s", m.node.Member, what))
}

func (s *session) close() error {
	var errs []error
	if s.raft != nil && s.halted.Load() == nil {
		errs = append(errs, s.raft.Close())
	}
	if s.release != nil {
		errs = append(errs, s.release())
	}
	if s.search != nil {
		errs = append(errs, s.search.Close())
	}
	if s.store != nil {
		errs = append(errs, s.store.Close())
	}
	return errors.Join(errs...)
}

// Pauses between sessions.
const (
	restartPause = time.Second
	restartMax   = time.Minute
)

// runSessions opens one session after another until ctx ends. A full disk is
// waited out; damage and newer data stop this member for good, while traps are
// still received into the spool.
func (m *Manager) runSessions(ctx context.Context) {
	pause := restartPause
	var last futago.Code
	for ctx.Err() == nil {
		started := m.now()
		err := m.runSession(ctx)
		if ctx.Err() != nil {
			if err != nil {
				m.log.Warn("the member stopped with an error", "err", err)
			}
			return
		}
		if m.now().Sub(started) > restartMax {
			pause, last = restartPause, ""
		}
		code := stopCode(err)
		m.setStopped(code, err)
		if code != last {
			m.reports.report("member-stopped", futago.SeverityCritical, fmt.Sprintf("member %s stopped taking part: %v", m.node.Member, err))
		}
		last = code
		m.absent(ctx, func(ctx context.Context) {
			switch code {
			case futago.CodeStorageFull:
				m.log.Error("no space: this member has stepped down and waits for space", "err", err)
				m.awaitSpace(ctx)
			case futago.CodeCorrupt, futago.CodeIncompatible, futago.CodeInvalid, futago.CodeConflict:
				m.log.Error("this member has stopped and needs an operator; traps are still received into the spool", "err", err)
				<-ctx.Done()
			default:
				m.log.Error("this member has stopped and will retry", "err", err, "in", pause)
				sleep(ctx, pause)
				pause = min(2*pause, restartMax)
			}
		})
	}
}

// stopCode classifies why a session ended. A full disk shows itself in many places.
func stopCode(err error) futago.Code {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return futago.CodeStorageFull
	}
	return futago.CodeOf(err)
}

// absent answers the other members for this one while wait runs.
func (m *Manager) absent(ctx context.Context, wait func(context.Context)) {
	serving, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := raftfsm.Absent(serving, m.link, m.hello); err != nil {
			m.log.Warn("cannot serve the member link", "err", err)
		}
	})
	wait(ctx)
	stop()
	wg.Wait()
}

func sleep(ctx context.Context, d time.Duration) { task.Sleep(ctx, d) }

// nextBeat waits for the next round of a periodic check.
func nextBeat(ctx context.Context, interval time.Duration) { task.Sleep(ctx, task.Beat(interval)) }

// runSession returns why the session ended; nil only when ctx did.
func (m *Manager) runSession(ctx context.Context) error {
	if err := m.checkSpace(); err != nil {
		return err
	}
	var s *session
	var err error
	// Opening may take long: taking over a received database, for one.
	m.absent(ctx, func(ctx context.Context) {
		if err = m.checkOnly(ctx); err == nil {
			err = m.awaitFloor(ctx)
		}
		if err == nil {
			s, err = m.openSession(ctx)
		}
	})
	if err != nil {
		return err
	}
	m.gateIntake(s)
	process := ctx
	sieve := rules.NewSieve(m.taskEnv(), s.replica)
	s.raft.SieveBatches(func(b *command.TrapBatch) { sieve.Apply(process, b) })
	m.setSession(s)
	defer func() { //nolint:contextcheck // the end has its own time
		m.setSession(nil)
		close(s.over)
		if err := s.close(); err != nil {
			m.log.Warn("cannot close the replica", "err", err)
		}
	}()
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return s.raft.Wait(ctx) })
	g.Go(func() error { return s.search.Run(ctx) })
	g.Go(func() error { return m.watchSpace(ctx, s) })
	g.Go(func() error { m.watchPeerSpace(ctx, s); return nil })
	g.Go(func() error { expiry.Compact(ctx, m.taskEnv(), s.replica, m.space.isLow); return nil })
	g.Go(func() error { indexOutcomes(ctx, m.taskEnv(), s.replica); return nil })
	if err := g.Wait(); err != nil {
		m.stepsDown(s, err)
		if p, ok := errors.AsType[*applyfault.PanicError](err); ok {
			m.serveHalted(process, s, p)
		}
		return err
	}
	return nil
}

// timing is the Raft pace that the configuration asks for.
func (m *Manager) timing() raftfsm.Timing {
	return raftfsm.Timing{Heartbeat: m.cfg.Timing.Timers().Heartbeat}
}
