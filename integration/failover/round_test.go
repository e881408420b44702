package failover

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/integration/sampler"
)

// subject is a pair of hosts that back each other up.
type subject interface {
	name() string
	// begin starts to watch the service; the pair is whole.
	begin(t *testing.T) watch
	// heal undoes every fault and returns when the pair is whole again.
	heal(t *testing.T)
	// phase is the longest of its timers' periods: a fault may hit any moment of it.
	phase() time.Duration
	// patience is how long after a fault the other host takes over for certain,
	// if it does so at all.
	patience() time.Duration
}

// watch sees one round.
type watch interface {
	// served returns when clients were last served, and by which host.
	served() (at time.Time, host string)
	// answered returns when the floating address last answered, and from which host.
	answered() (at time.Time, host string)
	// rest stops what changes anything; the pair is mended after it.
	rest(t *testing.T)
	// end stops watching and judges the time from the fault to undone.
	end(t *testing.T, r *round, undone time.Time)
}

// fault is done to the host that serves, or to the other one.
type fault struct {
	name    string
	standby bool
	do      func(host string) error // nil for no fault, which shows what else there is
}

// round is what one fault did. Times are in milliseconds.
type round struct {
	At   time.Time `json:"at"`
	Host string    `json:"host"` // which served
	// Victim is the host that the fault was done to.
	Victim string  `json:"victim"`
	Load   float64 `json:"load_average_before"`
	// Writes is the longest time without an acknowledged write, at whatever
	// manager, and Floating the same for writes to the floating address.
	Writes   *float64 `json:"writes_ms,omitempty"`
	Floating *float64 `json:"floating_ms,omitempty"`
	// Taken is when the other host answered for the floating address, from the
	// fault on, and Silent the longest time in which a client got no answer from there.
	Taken  *float64 `json:"taken_ms,omitempty"`
	Silent *float64 `json:"silent_ms,omitempty"`
	// Overlap is how long two hosts held the address at once, until everything
	// was mended; one of up to Resolution may have gone unseen.
	Overlap    float64 `json:"overlap_ms"`
	Resolution float64 `json:"resolution_ms"`
	// Traps were sent to both managers in this round; Lost are recorded by
	// nobody. Deaf is the longest time from which the victim has no trap.
	Traps int      `json:"traps,omitempty"`
	Lost  int      `json:"lost,omitempty"`
	Deaf  *float64 `json:"deaf_ms,omitempty"`
}

// milliseconds between two times.
func milliseconds(from, to time.Time) *float64 {
	ms := float64(to.Sub(from).Microseconds()) / 1000
	return &ms
}

// run does a fault to a whole pair and mends it.
func run(t *testing.T, s subject, f fault) (r round) {
	t.Helper()
	r.Load = report.LoadAverage()
	w := s.begin(t)
	time.Sleep(100*time.Millisecond + rand.N(s.phase()))
	_, r.Host = w.served()
	r.Victim = r.Host
	if f.standby {
		r.Victim = map[string]string{"a": "b", "b": "a"}[r.Host]
	}
	r.At = time.Now()
	if f.do != nil {
		if err := f.do(r.Victim); err != nil {
			t.Fatalf("%s: %v", f.name, err)
		}
	}
	for ; !r.settled(w, s.patience()); time.Sleep(5 * time.Millisecond) {
		if time.Since(r.At) > time.Minute {
			t.Errorf("%s of %s: nobody served for a minute", f.name, r.Host)
			break
		}
	}
	time.Sleep(300 * time.Millisecond) // does it stay so?
	undone := time.Now()
	w.rest(t)
	s.heal(t)
	w.end(t, &r, undone)
	return r
}

// settled reports whether the fault's outage is over: the other host has both the service and
// the address, or patience has passed and both work. The address can move long after the service.
func (r *round) settled(w watch, patience time.Duration) bool {
	const lately = 100 * time.Millisecond
	servedAt, server := w.served()
	answeredAt, holder := w.answered()
	moved := server != r.Host && holder != r.Host
	working := time.Since(servedAt) < lately && time.Since(answeredAt) < lately
	return moved || working && time.Since(r.At) > patience
}

// address judges what a client saw of the floating address. Neighbours is nil
// when there is none.
func (r *round) address(t *testing.T, neighbours, datagrams *sampler.Sampler, undone time.Time) {
	t.Helper()
	links, err := neighbours.Stop()
	if err != nil {
		t.Error(err)
	}
	client, err := datagrams.Stop()
	if err != nil {
		t.Error(err)
	}
	if at, ok := links.First(r.At, r.Host); ok && at.Before(undone) {
		r.Taken = milliseconds(r.At, at)
	}
	r.Silent = milliseconds(sampler.Silence(client.Arrivals(), r.At, undone))
	for _, o := range links.Overlaps() {
		r.Overlap += *milliseconds(o.From, o.To)
	}
	r.Resolution = float64(links.Resolution().Microseconds()) / 1000
	if t.Failed() {
		t.Logf("who answered: %s", links)
	}
}
