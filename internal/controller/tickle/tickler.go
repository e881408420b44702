package tickle

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	// every is how often a host without the addresses asks who their clients are.
	every = 200 * time.Millisecond
	// renewal is how long a list of clients only grows.
	renewal = 2 * time.Second
	// idle is how many times longer than its last renewal took a list is kept at least: the
	// kernel needs 4 ms to go through its sockets, and 5 more for each 1,000 clients.
	idle = 500
	// batch and pace bound how fast clients are told, and so how fast they come back:
	// each of them wants a TLS handshake, which takes 0.4 ms of a processor.
	batch = 100
	pace  = 50 * time.Millisecond
	// again is when all are told a second time: a packet may be lost, and a client may
	// have missed the address's first announcement. The next one has been made by then.
	again = 1500 * time.Millisecond
	// grace is how long connections outlive the loss of their address.
	grace = 5 * time.Second
)

// Options of a Tickler.
type Options struct {
	// Addresses are the floating ones.
	Addresses []netip.Addr
	// Holds reports whether this host has them.
	Holds func() bool
	// Port is where the manager answers at all of the host's addresses, 0 if it does not.
	// When it has died, its clients are not refused there: they wait for the next holder.
	Port uint16
	// Ask asks the other host for the clients that it has behind a mark.
	Ask    func(context.Context, Mark) (Answer, error)
	Logger *slog.Logger
}

// Tickler tells the clients of the floating addresses when this host has taken them.
// Whatever fails costs clients some time and nothing else, so it is logged.
type Tickler struct {
	o        Options
	log      *slog.Logger
	requests *requests
	book     *book
	taken    chan struct{}

	// For Run alone.
	known []conn    // the other host's clients
	mark  Mark      // behind them
	held  time.Time // when this host was last seen to have the addresses
	due   time.Time // of the next renewal of the book
	blind bool      // something may be missing in the book
}

// New returns a Tickler. Nothing is in the kernel before Run.
func New(o Options) *Tickler {
	r := newRequests(o.Addresses, o.Port)
	return &Tickler{o: o, log: o.Logger.With("component", "tickle"), requests: r, book: newBook(o.Addresses, r), taken: make(chan struct{}, 1)}
}

// Taken says that this host has taken the addresses and announced them. It returns at once.
func (t *Tickler) Taken() {
	select {
	case t.taken <- struct{}{}:
	default:
	}
}

// Answer answers the other host. It may be called concurrently.
func (t *Tickler) Answer(m Mark) Answer {
	_ = t.book.note() // renew complains
	return t.book.after(m)
}

// Run keeps the books of both hosts' clients, and tells those of the other one when
// this host has taken the addresses, until ctx ends.
func (t *Tickler) Run(ctx context.Context) {
	t.complain(t.requests.watch())
	defer func() {
		if err := t.requests.forget(); err != nil {
			t.log.Warn("cannot stop recording connection requests in the kernel", "err", err)
		}
	}()
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.taken:
			t.tell(ctx)
		case <-tick.C:
			t.look(ctx)
		}
	}
}

// complain logs why clients cannot be known, once.
func (t *Tickler) complain(err error) {
	if err != nil && !t.blind {
		t.log.Warn("if the floating addresses move, some clients will be slow to reconnect", "err", err)
	}
	t.blind = err != nil
}

// renew keeps the book of this host's clients small, and sees to what fills it.
func (t *Tickler) renew() {
	start := time.Now()
	if start.Before(t.due) {
		return
	}
	err := t.book.note()
	if err != nil { // somebody flushed the whole ruleset
		err = t.requests.watch()
	}
	t.complain(errors.Join(err, t.book.renew()))
	t.due = start.Add(max(renewal, idle*time.Since(start)))
}

// look keeps this host ready to lose the addresses, or to take them.
func (t *Tickler) look(ctx context.Context) {
	if t.o.Holds() {
		t.held = time.Now()
		t.renew()
		return
	}
	// A host that does not answer is the one whose clients must be remembered.
	if a, err := t.o.Ask(ctx, t.mark); err == nil {
		t.learn(a)
	}
	if !t.held.IsZero() && time.Since(t.held) >= grace {
		t.held = time.Time{}
		t.endLeft()
	}
}

// endLeft ends the connections to addresses that this host has lost for good.
func (t *Tickler) endLeft() {
	left, err := sockets(t.o.Addresses)
	if err == nil {
		err = destroy(left)
	}
	if err != nil {
		t.log.Info("connections to the floating addresses, which this host has lost, stay until they time out", "err", err)
	}
}

// learn takes in the other host's answer and returns the clients that were not known.
func (t *Tickler) learn(a Answer) (newer []conn) {
	if a.List != t.mark.List {
		t.known = nil
	}
	t.mark = a.Mark
	newer = a.Clients.of(t.o.Addresses)
	newer = newer[:min(len(newer), limit-len(t.known))]
	t.known = append(t.known, newer...)
	return newer
}

// tell tickles all clients twice, or until this host has lost the addresses.
func (t *Tickler) tell(ctx context.Context) {
	start := time.Now()
	t.held = start
	late, err := t.requests.list() // to which this host was silent itself
	if err != nil {
		t.log.Info("clients that connected while this host was unresponsive will be slow to reconnect", "err", err)
	}
	clients := without(append(late, t.known...), nil)

	ctx, cancel := context.WithCancel(ctx)
	var asking sync.WaitGroup
	defer asking.Wait()
	defer cancel()
	answer, mark := make(chan Answer, 1), t.mark
	asking.Go(func() {
		if a, err := t.o.Ask(ctx, mark); err == nil { // else there is nobody to know of others
			answer <- a
		}
	})

	from := sender{}
	defer from.close()
	tick := time.NewTicker(pace)
	defer tick.Stop()
	next, unsent, second := 0, 0, false
	for {
		for end := min(next+batch, len(clients)); next < end; next++ {
			if err := from.send(ctx, clients[next]); err != nil {
				unsent++
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-t.taken: // again, so all begins anew
			t.Taken()
			return
		case a := <-answer:
			clients = slices.Insert(clients, next, without(t.learn(a), clients)...)
			continue
		case <-tick.C:
		}
		switch {
		case !t.o.Holds():
			return
		case next < len(clients):
		case second:
			t.log.Info("notified clients that the floating addresses have moved", "clients", len(clients), "unsent", unsent)
			t.known, t.mark = nil, Mark{}
			return
		case time.Since(start) >= again:
			next, second = 0, true
		}
	}
}

// without returns the connections of a list that are not among others, each once.
func without(list, others []conn) (rest []conn) {
	seen := make(map[conn]bool, len(list)+len(others))
	for _, c := range others {
		seen[c] = true
	}
	for _, c := range list {
		if !seen[c] {
			seen[c] = true
			rest = append(rest, c)
		}
	}
	return rest
}
