package jobalerts

import (
	"context"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// maxKnownSessions bounds the memory of a RepairGate.
const maxKnownSessions = 10_000

// RepairGate keeps a repair from beginning between its problem's end and the next check of the
// waiting sessions. The zero value is ready for use.
type RepairGate struct {
	mu    sync.Mutex
	known map[string]*lookup // by session
}

// lookup is what a gate knows of one session. Its lock is held while the session is read,
// because thousands of its runs can start together, and each read takes time in proportion to them.
type lookup struct {
	mu     sync.Mutex
	done   bool
	repair repair
}

// sessionReader returns nil for a session that does not exist.
type sessionReader func(ctx context.Context, id string) (*session, error)

// Check is called before a run is granted. If the run would begin a repair whose problem is over,
// Check stops its session, and the grant is then refused.
func (g *RepairGate) Check(ctx context.Context, env task.Env, replica *task.Replica, run string) error {
	open, found := replica.Machine.OpenRun(run)
	if !found || open.State != futago.RunStateOrdered || open.Batch.Order.Session == "" {
		return nil
	}
	w := &watch{Env: env, replica: replica}
	r, err := g.repairOf(ctx, w.session, open.Batch.Order.Session)
	if err == nil && r.alert != 0 {
		_, err = w.withdrawIfOver(ctx, r)
	}
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "cannot check whether run %s is still needed", run).Wrap(err).WithAction("retry")
	}
	return nil
}

// repairOf returns the repair that a session is, or is nested in. It reads each session once.
func (g *RepairGate) repairOf(ctx context.Context, read sessionReader, id string) (repair, error) {
	l := g.lookupOf(id)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.done {
		return l.repair, nil
	}
	s, err := read(ctx, id)
	if s == nil {
		return repair{}, err
	}
	l.repair = repair{id, s.repairs}
	if s.parent != "" {
		l.repair, err = g.repairOf(ctx, read, s.parent)
	}
	l.done = err == nil
	return l.repair, err
}

func (g *RepairGate) lookupOf(id string) *lookup {
	g.mu.Lock()
	defer g.mu.Unlock()
	l := g.known[id]
	if l != nil {
		return l
	}
	if g.known == nil || len(g.known) >= maxKnownSessions {
		g.known = map[string]*lookup{}
	}
	l = &lookup{}
	g.known[id] = l
	return l
}
