package integration_test

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Each switch has one sentence, and it names what was done.

// actingLine is in a manager's log when it begins to act as leader.
var actingLine = regexp.MustCompile(`(?m)^time=(\S+) .*msg="acting as leader" member=([ab]) .*term=(\d+) from="?([ab]?)"?`)

// begin is when a manager began to act as leader.
type begin struct {
	term uint64
	by   string
	at   time.Time
}

// begins reads them from the managers' logs.
func (x *trial) begins() (all []begin, err error) {
	for _, host := range []string{"a", "b"} {
		for _, m := range actingLine.FindAllStringSubmatch(x.r.Process(host).Log(), -1) {
			at, err := time.Parse(time.RFC3339, m[1])
			if err != nil {
				return nil, err
			}
			term, err := strconv.ParseUint(m[3], 10, 64)
			if err != nil {
				return nil, err
			}
			all = append(all, begin{term, m[2], at})
		}
	}
	slices.SortFunc(all, func(x, y begin) int { return x.at.Compare(y.at) })
	return all, nil
}

// explained compares the switches that there were with those that futago why tells of.
func (x *trial) explained() error {
	c := x.r.Client("a")
	defer c.Close()
	told, err := c.Switches(x.t.Context(), 0, 1000)
	if err != nil {
		return err
	}
	begins, err := x.begins()
	if err != nil {
		return err
	}
	var errs []error
	by := map[uint64]begin{}
	for _, b := range begins {
		if o, twice := by[b.term]; twice {
			errs = append(errs, fmt.Errorf("two managers led term %d: %s and %s", b.term, o.by, b.by))
		}
		by[b.term] = b
	}
	var sentences []string
	for _, s := range slices.Backward(told) {
		sentences = append(sentences, fmt.Sprintf("%s term %d: %s", s.At.Format("15:04:05.000"), s.Term, s))
		b, ok := by[s.Term]
		if !ok || b.by != string(s.To) {
			errs = append(errs, fmt.Errorf("futago why tells of a switch to %s in term %d that never was: %s", s.To, s.Term, s))
		}
		delete(by, s.Term)
		err := x.n.explains(s)
		if from := s.At.Add(-s.Writes().D() - time.Second); err != nil && unprovoked(s) && x.w.crowded(from, s.At) {
			x.t.Logf("for want of processors: %v", err)
			continue
		}
		errs = append(errs, err)
	}
	for _, b := range by {
		errs = append(errs, fmt.Errorf("futago why does not know that %s led in term %d from %s", b.by, b.term, b.at.Format("15:04:05.000")))
	}
	x.t.Logf("%d switches:\n%s", len(told), strings.Join(sentences, "\n"))
	return errors.Join(errs...)
}

// unprovoked reports whether a switch can come of nothing but a machine that is too busy.
func unprovoked(s futago.Switch) bool {
	return slices.Contains([]futago.Cause{futago.CauseSilent, futago.CauseHung, futago.CauseStepped}, s.Cause)
}

// aftermath is how long after its end a fault may bring about a switch.
const aftermath = 5 * time.Second

// explains returns an error when a switch is put down to something that was not done.
func (n *nemesis) explains(s futago.Switch) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.done) == 0 || s.At.Before(n.done[0].from) {
		return nil // from before the first fault
	}
	begun := s.At.Add(-s.Writes().D())
	var near []string
	for _, i := range n.done {
		if i.from.After(s.At) || !i.to.IsZero() && i.to.Add(aftermath).Before(begun) {
			continue
		}
		if slices.Contains(i.causes, s.Cause) {
			return nil
		}
		near = append(near, i.name+" ("+i.host+")")
	}
	return fmt.Errorf("at %s, term %d: %q, but done was %q", s.At.Format("15:04:05.000"), s.Term, s, near)
}

// healed waits until nothing is missing.
func (n *nemesis) healed(limit time.Duration) error {
	deadline := time.Now().Add(limit)
	if err := n.r.Healed(limit); err != nil {
		return err
	}
	if err := n.tidy(); err != nil {
		return err
	}
	return n.r.Healed(time.Until(deadline))
}
