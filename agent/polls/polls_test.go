package polls

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// idle is an agent that only polls.
type idle struct{ alone int }

func (*idle) Say(context.Context, func()) futago.AgentPoll { return futago.AgentPoll{} }
func (*idle) Take(context.Context, string, *futago.AgentPoll, *Answer) Taken {
	return Known
}

func (*idle) Settle(ctx context.Context) { // its orders end after a minute
	select {
	case <-time.After(time.Minute):
	case <-ctx.Done():
	}
}

func (a *idle) Fail(_ error, alone bool) {
	if alone {
		a.alone++
	}
}

// newKeeper has a loop for each manager, none of which runs.
func newKeeper(t *testing.T, managers ...string) (*keeper, []*loop) {
	t.Helper()
	up := uplink.New(uplink.Options{Managers: []string{"a:7700", "b:7700"}})
	t.Cleanup(up.Close)
	usual := config.DefaultAgent()
	k := &keeper{Options: Options{Agent: &idle{}, Managers: up, Hold: usual.Hold.D(), Interval: usual.Interval.D()}, all: map[string]*loop{}}
	all := make([]*loop, len(managers))
	for i, m := range managers {
		all[i] = &loop{keeper: k, manager: m, kick: make(chan struct{}, 1)}
		k.all[m] = all[i]
	}
	return k, all
}

var (
	errSilence = futago.Errorf(futago.CodeUnavailable, "no answer")
	errHint    = futago.Errorf(futago.CodeNotLeader, "the other one leads")
)

// However long nobody has answered: an agent that is told who leads asks that one at once,
// unless the managers go on naming each other.
func TestFailed_FollowsHints(t *testing.T) {
	_, all := newKeeper(t, "")
	l := all[0]
	for range 12 {
		if pause := l.failed(errSilence); pause < 50*time.Millisecond {
			t.Fatalf("a pause of %s after silence", pause)
		}
	}
	for i := range confused + 2 {
		if pause := l.failed(errHint); (pause == 0) != (i+1 < confused) {
			t.Errorf("hint %d: a pause of %s", i+1, pause)
		}
	}
}

// The manager that led is asked again soon, until another one gives orders. Then there is no hurry.
func TestFailed_Leader(t *testing.T) {
	k, all := newKeeper(t, "a:7700", "b:7700")
	a, b := all[0], all[1]
	k.Managers.SetSpread(8 * time.Second)
	a.ordered()
	b.answered(true)
	if k.Managers.Manager() != "a:7700" {
		t.Errorf("requests go to %s", k.Managers.Manager())
	}
	if pause := a.failed(errSilence); pause < 8*time.Second || pause > 16*time.Second {
		t.Errorf("the leader is asked after %s", pause)
	}
	if len(b.kick) > 0 || k.Agent.(*idle).alone > 0 {
		t.Error("the other manager keeps a poll")
	}
	b.ordered()
	if !a.overtaken() || a.overtaken() {
		t.Error("it is to rest once")
	}
	if k.Managers.Manager() != "b:7700" {
		t.Errorf("requests go to %s", k.Managers.Manager())
	}
	var longest time.Duration
	for range 50 {
		longest = max(longest, a.failed(errSilence))
	}
	if longest < 30*time.Second || longest > 2*time.Minute {
		t.Errorf("a manager that does not lead is asked after %s", longest)
	}
	b.failed(errSilence)
	if len(a.kick) == 0 || k.Agent.(*idle).alone != 1 {
		t.Error("nobody keeps a poll, and the other manager is not asked at once")
	}
	for range 3 { // they must not chase each other
		<-a.kick
		a.failed(errSilence)
		if len(b.kick) > 0 {
			t.Fatal("kicked by one that did not answer before")
		}
		a.kick <- struct{}{}
	}
}

// An address of a manager that has a poll already is only needed when one fails.
func TestFailed_Spare(t *testing.T) {
	_, all := newKeeper(t, "floating:7700", "a:7700", "b:7700")
	spare, a, b := all[0], all[1], all[2]
	a.ordered()
	b.answered(true)
	spare.answered(false)
	b.failed(errSilence)
	if len(spare.kick) == 0 || len(a.kick) > 0 {
		t.Errorf("%d, %d", len(spare.kick), len(a.kick))
	}
	if !spare.overtaken() {
		t.Error("a manager is there, and the spare address is asked in a hurry")
	}
	if a.failed(errSilence); spare.overtaken() {
		t.Error("nobody else is there, and the spare address has to wait")
	}
}

// What has just been ordered may need a poll before it can start, if no other manager knows the
// agent.
func TestSettle_Alone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, all := newKeeper(t, "a:7700", "b:7700")
		settles := func() time.Duration {
			began := time.Now()
			all[0].settle(t.Context())
			return time.Since(began)
		}
		if took := settles(); took != settleAlone {
			t.Errorf("without another poll it took %s", took)
		}
		all[1].stands = true
		if took := settles(); took != time.Minute {
			t.Errorf("beside another poll it took %s", took)
		}
	})
}

// Somebody on the way may close connections that are quiet for four minutes. That is learned from two of them; managers
// end at any time.
func TestCutOff(t *testing.T) {
	_, all := newKeeper(t, "a:7700", "b:7700")
	l := all[0]
	l.stands, all[1].stands = true, true
	holds := func() time.Duration {
		var p futago.AgentPoll
		if l.patience(&p); p.Hold != p.Park {
			t.Errorf("%s, and %s where it does not lead", p.Hold.D(), p.Park.D())
		}
		return p.Hold.D()
	}
	for _, after := range []time.Duration{3 * time.Minute, 4 * time.Minute, time.Second, time.Second, 4 * time.Minute} {
		if l.cutOff(after); holds() != l.Hold {
			t.Fatalf("after one of %s, polls are held for %s", after, holds())
		}
	}
	if l.cutOff(4*time.Minute + time.Second); holds() > 3*time.Minute+time.Second || holds() < 2*time.Minute {
		t.Errorf("polls are held for %s", holds())
	}
}
