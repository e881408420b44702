// Package signin keeps a wrong password from locking its account. A gate sees every sign-in of a
// leader or a relay, and lets rejected credentials rest for all hosts that share them.
package signin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/run/runoutput"
)

const (
	// So many rejections in a row, with no acceptance between them, stop the hosts that have not
	// accepted the password. The others continue, because the fault may lie with a few hosts,
	// until maxReversals of them reject it too.
	maxRejections = 3
	maxReversals  = 2
	// For this long after an acceptance, sign-ins run in parallel. Otherwise they take turns.
	freshProof = 2 * time.Second
	// maxTurn bounds the wait for a host that does not answer.
	maxTurn = 5 * time.Second
	// shortRest lets a check that runs each minute try each time.
	shortRest = 50 * time.Second
	// Memory is how long a gate remembers a host that nothing signs in to.
	Memory = 2 * time.Hour
)

// pause is the rest after a number of failed rounds. The third outlasts the 30 minutes after
// which Active Directory usually resets its count.
func pause(round int) time.Duration {
	return [...]time.Duration{time.Minute, 10 * time.Minute, 35 * time.Minute, time.Hour}[min(round, 4)-1]
}

// Login is a password on its way to a host.
type Login struct {
	Protocol, User, Password string
	// Host names the listener in messages.
	Host string
}

type passwordID struct {
	account string
	sum     [sha256.Size]byte
}

// password is what a gate knows about one password of an account.
type password struct {
	hosts                 map[string]*host
	rejections, reversals int // since the last acceptance
	rounds                int
	until, proven         time.Time
	cause                 string
	rejection             error         // that cause describes
	turn                  chan struct{} // closed when the sign-in in progress ends
}

type host struct {
	accepted     bool
	rejections   int
	alerted      bool
	until, asked time.Time
	interval     time.Duration // the longest between two sign-ins
}

// abandoned reports whether the sign-ins have stopped, as after a return to an earlier password.
func (h *host) abandoned(now time.Time) bool {
	return now.Sub(h.asked) > min(2*h.interval, 10*time.Minute)
}

// Gate is safe for concurrent use. Its zero value is that of a relay.
type Gate struct {
	// Alerts says that the owner raises alerts from [Gate.Accounts].
	Alerts bool

	mu        sync.Mutex
	passwords map[passwordID]*password
	inherited map[string]int // rounds by account, until its first answer
	pruned    time.Time
}

// Purpose is why a caller signs in.
type Purpose int

// The purposes.
const (
	Routine Purpose = iota
	Test            // raises no alert
	Retry           // a Test that an operator makes despite a rest
)

type (
	passKey struct{}
	pass    struct {
		gate    *Gate
		purpose Purpose
	}
)

// With returns a context whose sign-ins pass through the gate. A nil gate limits nothing.
func (g *Gate) With(ctx context.Context, p Purpose) context.Context {
	return context.WithValue(ctx, passKey{}, pass{g, p})
}

// GateOf returns the gate of a context, or nil.
func GateOf(ctx context.Context) *Gate {
	p, _ := ctx.Value(passKey{}).(pass)
	return p.gate
}

// PurposeOf returns the purpose of a context's sign-ins.
func PurposeOf(ctx context.Context) Purpose {
	p, _ := ctx.Value(passKey{}).(pass)
	return p.purpose
}

// Error is a sign-in that was rejected or not attempted.
type Error struct {
	error
	// Skipped says that the host was not asked, and Alerted that the account has an alert of its own.
	Skipped, Alerted bool
	// Rejection is the last one of the password.
	Rejection error
}

func (e *Error) Unwrap() error { return e.error }

// Attempt is a sign-in in progress. A nil one does nothing.
type Attempt struct {
	pass
	id       passwordID
	name     string
	secret   string
	password *password
	host     *host
	turn     chan struct{}
	harmless bool
}

// LocksNothing says that a rejection cannot lock an account in a directory, so the password rests only for a minute.
func (a *Attempt) LocksNothing() {
	if a != nil {
		a.harmless = true
	}
}

// Begin waits for the login's turn, and fails if its password rests. The caller must end the attempt.
func Begin(ctx context.Context, l Login) (a *Attempt, err error) {
	p, _ := ctx.Value(passKey{}).(pass)
	if p.gate == nil || l.Password == "" {
		return a, nil
	}
	a = &Attempt{pass: p, name: l.Host, secret: l.Password, id: passwordID{l.Protocol + " " + strings.ToLower(l.User), sha256.Sum256([]byte(l.Password))}}
	for overtake := false; ; {
		turn, err := a.enter(overtake)
		if err != nil {
			return nil, err
		} else if turn == nil {
			return a, nil
		}
		wait := maxTurn
		if deadline, limited := ctx.Deadline(); limited {
			wait = min(wait, time.Until(deadline)/3)
		}
		select {
		case <-turn:
		case <-time.After(wait):
			overtake = true
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// enter returns the turn to wait for, if any.
func (a *Attempt) enter(overtake bool) (wait <-chan struct{}, _ error) {
	g, now := a.gate, time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	g.prune(now)
	p := cmp.Or(g.passwords[a.id], &password{hosts: map[string]*host{}})
	h := cmp.Or(p.hosts[a.name], &host{asked: now})
	h.interval = max(h.interval, now.Sub(h.asked))
	g.passwords[a.id], p.hosts[a.name], a.password, a.host, h.asked = p, h, p, h, now
	until := h.until
	if (!h.accepted || p.reversals >= maxReversals) && p.until.After(until) {
		until = p.until
	}
	switch {
	case now.Before(until) && a.purpose != Retry:
		return nil, a.refusal(fmt.Errorf("the password of %s is not tried again before %s UTC, so that the account is not locked: %s",
			a.id.account, until.UTC().Format(time.TimeOnly), p.cause), true)
	case overtake || now.Sub(p.proven) < freshProof:
	case p.turn != nil:
		wait = p.turn
	default:
		a.turn = make(chan struct{})
		p.turn = a.turn
	}
	return wait, nil
}

func (a *Attempt) refusal(err error, skipped bool) error {
	a.host.alerted = a.host.alerted || a.purpose == Routine
	return &Error{err, skipped, a.gate.Alerts && a.purpose == Routine, a.password.rejection}
}

// End takes the outcome and returns the error for the caller. An error that is no rejection proves nothing.
func (a *Attempt) End(err error, rejected bool) error {
	if a == nil {
		return err
	}
	a.gate.mu.Lock()
	defer a.gate.mu.Unlock()
	if a.turn != nil {
		close(a.turn)
		a.turn, a.password.turn = nil, nil
	}
	if err == nil {
		a.accept(time.Now())
	} else if rejected {
		a.reject(time.Now(), err)
		return a.refusal(err, false)
	}
	return err
}

func (a *Attempt) accept(now time.Time) {
	p := a.password
	delete(a.gate.inherited, a.id.account)
	for id, old := range a.gate.passwords {
		if old == p || old.cause == "" || id.account != a.id.account {
			continue
		}
		if h := old.hosts[a.name]; h != nil && h.alerted && (!a.host.accepted || h.abandoned(now)) { // the password was corrected
			old.clearAlert()
		}
	}
	if p.rounds > 0 || a.purpose == Retry {
		for _, h := range p.hosts {
			h.alerted = h.alerted && h.rejections > 0
			if a.host.rejections > 0 || a.purpose == Retry { // the account was fixed
				h.until = time.Time{}
			}
		}
	}
	*a.host = host{accepted: true, asked: now}
	p.rejections, p.reversals, p.rounds, p.until, p.proven = 0, 0, 0, time.Time{}, now
}

// clearAlert lasts until the password is used again.
func (p *password) clearAlert() {
	for _, h := range p.hosts {
		h.alerted = false
	}
}

func (a *Attempt) reject(now time.Time, err error) {
	p, h := a.password, a.host
	if h.accepted {
		p.reversals++
	}
	p.rejections, p.proven, p.cause = p.rejections+1, time.Time{}, fmt.Sprintf("%.400s", a.masked(err))
	if !strings.Contains(p.cause, a.name+": ") {
		p.cause = a.name + ": " + p.cause
	}
	p.rejection = err
	if a.harmless {
		p.rejections, p.reversals = 0, 0
		h.accepted, h.until = false, now.Add(shortRest)
		return
	}
	if rounds, found := a.gate.inherited[a.id.account]; found {
		delete(a.gate.inherited, a.id.account)
		p.rejections, p.rounds = maxRejections, max(p.rounds, rounds)
	}
	h.accepted, h.rejections = false, h.rejections+1
	h.until = now.Add(pause(h.rejections))
	if (p.rejections >= maxRejections || p.reversals >= maxReversals) && !now.Before(p.until) {
		p.rounds++
		p.until = now.Add(pause(p.rounds + 1))
		for _, other := range p.hosts { // a host that has not rejected it gets the next try
			if later := p.until.Add(2 * time.Minute); other.rejections > 0 && other.until.Before(later) {
				other.until = later
			}
		}
	}
}

// masked hides the password, which a server may repeat in its answer.
func (a *Attempt) masked(err error) []byte {
	return runoutput.NewMasker([]string{a.secret}).Next([]byte(err.Error()), true)
}

func (g *Gate) prune(now time.Time) {
	if g.passwords == nil {
		g.passwords = map[passwordID]*password{}
	}
	if now.Sub(g.pruned) < time.Minute {
		return
	}
	g.pruned = now
	maps.DeleteFunc(g.passwords, func(_ passwordID, p *password) bool {
		maps.DeleteFunc(p.hosts, func(_ string, h *host) bool { return now.Sub(h.asked) > Memory })
		return len(p.hosts) == 0
	})
}

// Accounts returns the problem of each rejected account, and "" for each accepted one.
func (g *Gate) Accounts() map[string]string {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.prune(time.Now())
	accounts := map[string]string{}
	for id, p := range g.passwords {
		for _, h := range p.hosts {
			if h.alerted {
				accounts[id.account] = p.cause
			} else if h.accepted && accounts[id.account] == "" {
				accounts[id.account] = ""
			}
		}
	}
	return accounts
}

// The protocols whose accounts run commands. Every other one serves only monitors.
const (
	SSH   = "SSH"
	WinRM = "WinRM"
)

// RunsCommands reports whether an account of [Gate.Accounts] has one of those protocols.
func RunsCommands(account string) bool {
	protocol, _, _ := strings.Cut(account, " ")
	return protocol == SSH || protocol == WinRM
}
