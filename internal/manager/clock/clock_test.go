package clock_test

import (
	"context"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

const (
	year = 365 * 24 * time.Hour
	// absent is the error of a peer that does not answer.
	absent time.Duration = math.MaxInt64
)

// pair is a manager's clock, with the errors of both hosts' clocks and the log.
type pair struct {
	*clock.Clock
	t          *testing.T
	host, peer time.Duration
	log        recordtest.Memory
}

// run begins with right clocks, whose time is in the log.
func run(t *testing.T, test func(*pair)) {
	synctest.Test(t, func(t *testing.T) {
		p := &pair{t: t}
		p.restart()
		p.review(1)
		test(p)
	})
}

func (p *pair) restart() {
	p.Clock = clock.New(func() time.Time { return time.Now().Add(p.host) }, func(context.Context) clock.Reading {
		if p.peer == absent {
			return clock.Reading{}
		}
		return clock.Read(time.Now().Add(p.peer))
	})
}

func (p *pair) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// review does what the leader does every two seconds.
func (p *pair) review(nextEvent uint64) {
	time.Sleep(clock.ReviewInterval)
	p.must(p.Review(p.t.Context(), &p.log))
	p.must(p.Store(p.t.Context(), &p.log, nextEvent))
}

func (p *pair) want(now, expiry time.Duration, doubt bool) {
	p.t.Helper()
	if time.Until(p.Now()) != now || time.Until(p.Expiry()) != expiry || (p.Doubt("a") != "") != doubt {
		p.t.Errorf("Now is off by %s and Expiry by %s, with the doubt %q; want %s, %s and %t", time.Until(p.Now()), time.Until(p.Expiry()), p.Doubt("a"), now, expiry, doubt)
	}
}

func TestSteps(t *testing.T) {
	for name, c := range map[string]struct {
		host, peer  time.Duration
		restart     bool
		now, expiry time.Duration
		doubt       bool
	}{
		"a small error":                 {host: 30 * time.Second, now: 30 * time.Second, expiry: 30 * time.Second},
		"this host jumps ahead":         {host: year, doubt: true},
		"this host jumps back":          {host: -year, doubt: true},
		"the peer jumps":                {peer: year},
		"both jump":                     {host: year, peer: year, now: year, expiry: year},
		"both jump back, apart":         {host: -year, peer: -2 * year, doubt: true},
		"alone, a step within the hour": {host: 30 * time.Minute, peer: absent, now: 30 * time.Minute, expiry: 30 * time.Minute},
		"alone, a jump":                 {host: year, peer: absent, doubt: true},
		"alone, a start after long":     {host: year, peer: absent, restart: true, now: year, expiry: -clock.ReviewInterval, doubt: true},
		"alone, a start behind the log": {host: -year, peer: absent, restart: true, now: -clock.ReviewInterval, expiry: -clock.ReviewInterval, doubt: true},
		"a wrong start beside the peer": {host: year, restart: true, expiry: 0, doubt: true},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(p *pair) {
				p.host, p.peer = c.host, c.peer
				if c.restart {
					p.restart()
				}
				p.review(1)
				p.want(c.now, c.expiry, c.doubt)
			})
		})
	}
}

func TestNothingExpiresBeforeAReview(t *testing.T) {
	run(t, func(p *pair) {
		p.restart()
		if !p.Expiry().Equal(time.Unix(0, 0)) {
			t.Errorf("ages count from %s", p.Expiry())
		}
	})
}

func TestStepAwaitsItsReview(t *testing.T) {
	run(t, func(p *pair) {
		p.host, p.peer = year, year
		p.want(0, 0, false)
		if len(p.Stepped()) == 0 {
			t.Error("no review was requested")
		}
	})
}

func TestRejectedClockStaysRejectedUntilConfirmed(t *testing.T) {
	run(t, func(p *pair) {
		p.host = 30 * time.Minute
		p.review(1)
		p.peer = absent
		p.review(1)
		p.want(0, 0, true)

		b, err := record.Begin(p.t.Context(), &p.log, clock.Sequence)
		p.must(err)
		p.must(clock.Confirm(p.t.Context(), &p.log, &b, p.Host()))
		p.must(p.log.Write(p.t.Context(), b))
		p.review(1)
		p.want(p.host, p.host, false)
	})
}

func TestTrapsOfAWrongClock(t *testing.T) {
	run(t, func(p *pair) {
		p.peer = -year
		p.review(10)
		arrived := time.Now().Add(-time.Second)
		for _, stamp := range []time.Time{arrived, arrived.Add(-year)} {
			if got := p.Arrival(stamp); !got.Equal(arrived) {
				t.Errorf("the stamp %s counts as %s, want %s", stamp, got, arrived)
			}
		}
		p.peer = 0
		time.Sleep(11 * time.Minute)
		p.review(20)
		spans, err := p.Misdated(p.t.Context(), &p.log)
		if err != nil || len(spans) != 1 || spans[0].First != 1 || spans[0].Last != 20 || spans[0].At < arrived.UnixNano() {
			t.Errorf("got %+v, %v; want the events 1 to 20, as of their true arrival or later", spans, err)
		}
	})
}
