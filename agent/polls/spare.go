package polls

import (
	"context"
	"time"
)

// spareCheck is how often a resting address checks that it is still not needed. The check sends nothing.
const spareCheck = 5 * time.Second

func (l *loop) isSpare() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.spare
}

// rest leaves a spare address unused while another one brings the leader's orders. That can end
// without a failed poll, for example when the other address is withdrawn.
func (l *loop) rest(ctx context.Context, limit time.Duration) {
	for range limit / spareCheck {
		if !l.wait(ctx, spareCheck) || !l.reachesLeader() {
			return
		}
	}
}

// reachesLeader reports whether some address has a poll at a manager that gives orders.
func (k *keeper) reachesLeader() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.gives != nil && k.gives.stands
}
