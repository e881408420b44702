package agents

import "time"

// A job on thousands of nodes must not have all their agents ask for its start in one moment: each such request
// takes the manager more memory than a held poll, and the last ones give up before their turn. So agents are woken
// as others have started.
const (
	// maxAloft is how many agents act on new orders at once: enough to fill the log's batches.
	maxAloft = 256
	// aloftTime is for those that do not ask for the start.
	aloftTime = 2 * time.Second
)

// flow is the agents that wait for their turn to hear of new orders. [List.mu] guards it.
type flow struct {
	aloft map[string]struct{} // by agent: woken, and has not asked for a start yet
	queue []*session
	last  bool // the last turn went to the end of the queue
}

// launch has a session's poll look for orders, now or when it is its turn. The caller holds mu.
func (l *List) launch(s *session) {
	f := &l.flow
	switch _, up := f.aloft[s.agent.ID]; {
	case s.queued:
	case !up && len(f.aloft) >= maxAloft:
		s.queued = true
		f.queue = append(f.queue, s)
	default:
		l.lift(s)
	}
}

func (l *List) lift(s *session) {
	id := s.agent.ID
	l.flow.aloft[id] = struct{}{}
	time.AfterFunc(aloftTime, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.land(id)
	})
	s.here.wake()
}

// land gives an agent's turn to others: by turns to who has waited longest and to who came last, for an order to
// one node need not wait for a job on all. The caller holds mu.
func (l *List) land(agent string) {
	f := &l.flow
	delete(f.aloft, agent)
	for len(f.queue) > 0 && len(f.aloft) < maxAloft {
		i := 0
		if f.last = !f.last; f.last {
			i = len(f.queue) - 1
		}
		s := f.queue[i]
		if f.queue[i] = nil; i == 0 {
			f.queue = f.queue[1:]
		} else {
			f.queue = f.queue[:i]
		}
		if s.queued = false; s.here != nil { // else its next poll looks by itself
			l.lift(s)
		}
	}
}
