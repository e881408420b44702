package polls

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSpareRestsOnlyWhileOrdersArrive(t *testing.T) {
	const eventAfter = time.Minute + time.Second
	for name, c := range map[string]struct {
		event  func(leader *loop)
		needed bool
	}{
		"nothing changes":                   {func(*loop) {}, false},
		"the leader gives further orders":   {(*loop).ordered, false},
		"the leader fails":                  {func(l *loop) { l.failed(errSilence) }, true},
		"the leader becomes the standby":    {func(l *loop) { l.answered(true) }, true},
		"the leader's poll is replaced too": {func(l *loop) { l.answered(false) }, true},
		"the leader's address is withdrawn": {func(l *loop) {
			l.Managers.SetManagers([]string{"balancer:7700", "b:7700"})
			l.wanted()
		}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			_, all := newKeeper(t, "balancer:7700", "a:7700", "b:7700")
			spare, leader, standby := all[0], all[1], all[2]
			leader.ordered()
			standby.answered(true)
			spare.answered(false)
			time.AfterFunc(eventAfter, func() { c.event(leader) })

			began := time.Now()
			spare.rest(t.Context(), spareRest)
			least, most := spareRest, spareRest
			if c.needed {
				least, most = eventAfter, eventAfter+5*time.Second
			}
			if rested := time.Since(began); rested < least || rested > most {
				t.Errorf("%s: the spare address rested for %s, want %s to %s", name, rested, least, most)
			}
		})
	}
}
