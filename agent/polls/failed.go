package polls

import (
	"math/rand/v2"
	"time"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/futago"
)

const (
	// confused is how many failures in a row may be the managers' own business: around a switch
	// they name each other, and one that lags behind does not know this agent yet.
	confused = 4
	// spareRest is how long an address is left alone whose manager has a poll under another one; see [loop.rest].
	spareRest = time.Hour
	// noHurry is over how many times the agents' spread they come back to a manager that does not lead: the one that
	// does has time for its work then.
	noHurry = 8
)

// failed takes note of a poll that failed, and returns how long to wait.
func (l *loop) failed(err error) time.Duration {
	others := l.fell(err)
	l.turn.Lock()
	l.Agent.Fail(err, l.stranded(err))
	l.turn.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case others && l.leads == l:
		if l.led = true; l.failures == 1 {
			return l.Managers.Whole() + l.Managers.Spread() // after a switch, the next one has given orders by then
		}
	case others:
		return l.unhurried()
	case l.failures == 1 && l.came, // many agents have lost the same manager
		l.manager == "" && 0 < l.hints && l.hints < confused: // and know the next one
		return l.Managers.Spread()
	case l.failures >= confused && !uplink.Passing(err): // a person has to do something
		return l.Interval
	}
	return l.Managers.Pause(l.failures)
}

// stranded reports whether the agent gets no orders after a failed poll. A poll that waits at the standby brings
// none, but the first failure may be a failover. The caller holds turn, so later orders are taken after the verdict.
func (l *loop) stranded(err error) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused = l.gives == nil && !uplink.Passing(err)
	for _, o := range l.all {
		if o.refused && !l.refused { // that remains the better explanation
			return false
		}
	}
	return !l.others() || l.gives == nil && (l.failures > 1 || l.refused)
}

// withdraw notes that this loop's manager gives no orders. The caller holds mu.
func (l *loop) withdraw() {
	if l.gives == l {
		l.gives = nil
	}
}

// cutOff notes that a poll broke off. When that happens twice after the same time, it is no manager that ends them, but
// somebody on the way who does not let a connection be quiet for so long.
func (l *loop) cutOff(after time.Duration) {
	if after > noHaste && (after-l.cut).Abs() < after/20 {
		l.most = after * 3 / 4
	}
	l.cut = after
}

// fell notes that a manager does not answer, and reports whether another one keeps a poll. Those that might are asked at once
// when this one did.
func (l *loop) fell(err error) (others bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	did := l.stands
	l.stands = false
	l.withdraw()
	l.failures++
	if l.hints++; futago.CodeOf(err) != futago.CodeNotLeader {
		l.hints = 0
	}
	others = l.others()
	for _, o := range l.all {
		if did && o != l && (o.spare || !others) {
			select {
			case o.kick <- struct{}{}:
			default:
			}
		}
	}
	return others
}

// overtaken reports whether there is no hurry after the last pause: another manager has given orders since this one, which
// did before, failed; or a spare address may be needed, but another manager is there.
func (l *loop) overtaken() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	led := l.led
	l.led = false
	return led && l.leads != l && l.leads.stands || l.spare && l.others()
}

// unhurried is the pause before a manager is asked again that is not needed now. It begins when a switch is over for all
// agents.
func (l *loop) unhurried() time.Duration {
	whole := l.Managers.Whole()
	return whole + rand.N(noHurry*whole+1) + l.Managers.Pause(l.failures)
}
