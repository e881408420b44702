package manager

import (
	"context"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/beat"
	"github.com/futago/futago/internal/host/reserve"
)

// freeBytes is the room that an ordinary user has on dir's file system.
func freeBytes(dir string) (uint64, error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0, err
	}
	return st.Bavail * uint64(st.Bsize), nil
}

// spareDisk returns the free space that can be used for a moment without coming near the level at which intake stops.
func (m *Manager) spareDisk() int64 {
	free, _ := freeBytes(m.dir.Path()) // 0 after an error
	return int64(free) - 2*reserve.MinFree(m.cfg.MinFree).Intake()
}

// spaceCheck is how often the room is looked at.
const spaceCheck = 200 * time.Millisecond

// resumeExtra is the least room above min_free at which a member goes on that
// stopped for want of it, so that one at the edge does not come and go.
const resumeExtra = 16 << 20

// watchSpace ends the session before the file system is full: a leader can
// still hand over then, and SQLite and the log never meet a failed write.
func (m *Manager) watchSpace(ctx context.Context, s *session) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-beat.After(spaceCheck):
			if err := m.checkSpace(); err != nil {
				return err
			}
			m.gateIntake(s)
		}
	}
}

// checkSpace wants min_free.
func (m *Manager) checkSpace() error {
	free, err := freeBytes(m.dir.Path())
	if err != nil {
		return fmt.Errorf("check free space: %w", err)
	}
	if least := uint64(m.cfg.MinFree); free < least && !m.space.rescues(free) {
		return futago.Errorf(futago.CodeStorageFull, "the free space of %s is below min_free, %d MiB", m.dir.Path(), least>>20).
			WithAction("free space on that file system, or run futago purge: at %d MiB this member resumes automatically", (m.resumeAt()+1<<20-1)>>20)
	}
	return nil
}

// resumeAt is the room in bytes that awaitSpace waits for.
func (m *Manager) resumeAt() uint64 {
	least := uint64(m.cfg.MinFree)
	return least + max(least/4, resumeExtra)
}

// awaitSpace waits until there is room again, or ctx ends.
func (m *Manager) awaitSpace(ctx context.Context) {
	t := time.NewTicker(peerSpaceCheck)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
			m.askPeerSpace(ctx, nil)
			if free, err := freeBytes(m.dir.Path()); err == nil && (free >= m.resumeAt() || m.space.rescues(free)) {
				return
			}
		}
	}
}

const (
	peerSpaceCheck = 500 * time.Millisecond
	// For rescueFor after a purge request, managers run with as little as rescueFree.
	rescueFor  = time.Minute
	rescueFree = 8 << 20
)

// spaceState is what a manager knows of its own and its peer's disk.
type spaceState struct {
	mu          sync.Mutex
	gauge       reserve.Gauge
	peerHasRoom bool
	purged      time.Time // of the last request
	peerPurges  bool
}

func (p *spaceState) beginPurge() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.purged = time.Now()
}

func (p *spaceState) isLow() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.gauge.Low
}

// rescues reports whether the manager may run below min_free, to commit a purge.
func (p *spaceState) rescues(free uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return free >= rescueFree && (p.peerPurges || time.Since(p.purged) < rescueFor)
}

// describeSpace measures the disk and fills in the fields about it.
func (m *Manager) describeSpace(l *local) {
	free, err := freeBytes(m.cfg.DataDir)
	p := &m.space
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.gauge.Observe(time.Now(), int64(free)-reserve.MinFree(m.cfg.MinFree).Intake())
	}
	if !p.gauge.Low { // the peer is no longer asked
		p.peerHasRoom, p.peerPurges = false, false
	}
	l.FreeBytes, l.LowSpace, l.RecentLowSpace, l.DaysUntilFull = free, p.gauge.Low, p.gauge.RecentlyLow, p.gauge.Days
	l.IntakePaused, l.Purging = p.gauge.Low && !p.peerHasRoom, time.Since(p.purged) < rescueFor
}

// gateIntake pauses intake when no running manager has space. While the peer has some,
// intake continues, and the peer takes over at min_free.
func (m *Manager) gateIntake(s *session) {
	var l local
	m.describeSpace(&l)
	s.raft.PauseIntake(l.IntakePaused)
	if lead := m.leadership.Load(); lead != nil {
		lead.Monitors.PauseLogs(l.IntakePaused)
		lead.Samples.Pause(l.IntakePaused)
	}
}

// watchPeerSpace is separate from watchSpace, which must not wait for the network.
func (m *Manager) watchPeerSpace(ctx context.Context, s *session) {
	for ; ctx.Err() == nil; nextBeat(ctx, peerSpaceCheck) {
		m.askPeerSpace(ctx, s)
	}
}

func (m *Manager) askPeerSpace(ctx context.Context, s *session) {
	var own local
	if m.describeSpace(&own); !own.LowSpace {
		return
	}
	room, purges := false, false
	for id, a := range m.askAll(ctx, s) {
		if id != m.node.Member && id != futago.MemberW && a.err == nil {
			room = room || a.local.State == stateRunning && !a.local.LowSpace
			purges = purges || a.local.Purging
		}
	}
	m.space.mu.Lock()
	defer m.space.mu.Unlock()
	m.space.peerHasRoom, m.space.peerPurges = room, purges
}
