package agents

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	// followFor is how long an agent sends output without being asked again.
	followFor = time.Minute
	// slowReader is how long an agent's output waits for one who looks.
	slowReader = 10 * time.Second
)

// follow is a run whose output somebody looks at.
type follow struct {
	node    futago.FacilityID
	order   futago.FollowOrder
	number  string
	readers []*reader
}

// reader is one who looks.
type reader struct {
	parts chan futago.OutputPart
	done  chan struct{} // closed by the reader
	over  chan error    // holds why there is nothing more

	// List.mu guards what follows.
	next  futago.OutputPlace // what it has not seen yet
	waits string             // for parts by this order: earlier ones would leave out the beginning
}

// renew has the agent go on where the reader is who has seen least.
func (f *follow) renew(run string) {
	from := f.readers[0].next
	for _, r := range f.readers[1:] {
		from.Stdout, from.Stderr = min(from.Stdout, r.next.Stdout), min(from.Stderr, r.next.Stderr)
	}
	f.order = futago.FollowOrder{Run: run, From: from, Until: time.Now().Add(followFor).UTC()}
}

func (f *follow) end(why error) {
	for _, r := range f.readers {
		select {
		case r.over <- why:
		default:
		}
	}
}

// Follow has the agent of a node send a run's output from a place on, and passes it to
// take, each stream in order and nothing twice. What an agent does not keep any more leaves
// a gap. It returns nil when the agent has nothing more to send, which does not say that the
// run is over; else an error: that of take or ctx, [ErrNotLeading], or CodeUnavailable when
// take is too slow. While no agent serves the node it waits for one.
func (l *List) Follow(ctx context.Context, node futago.FacilityID, run string, from futago.OutputPlace, take func(futago.OutputPart) error) error {
	r := &reader{parts: make(chan futago.OutputPart), done: make(chan struct{}), over: make(chan error, 1), next: from}
	if err := l.join(r, node, run); err != nil {
		return err
	}
	defer l.leave(r, run)
	l.News(node)
	again := time.NewTicker(followFor / 3)
	defer again.Stop()
	for ended := map[string]bool{}; !ended[futago.Stdout] || !ended[futago.Stderr]; {
		select {
		case p := <-r.parts:
			if !l.pass(r, &p) {
				continue
			}
			if ended[p.Stream] = ended[p.Stream] || p.Last; len(p.Data) == 0 {
				continue
			}
			if err := take(p); err != nil {
				return err
			}
		case err := <-r.over:
			return err
		case <-again.C:
			l.prolong(run)
			l.News(node)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// join adds a reader. The agent begins anew for each, since the others know what they have
// seen.
func (l *List) join(r *reader, node futago.FacilityID, run string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.leads {
		return ErrNotLeading
	}
	f := l.follows[run]
	if f == nil {
		f = &follow{node: node}
		l.follows[run] = f
	}
	f.readers = append(f.readers, r)
	f.number = "follow-" + rand.Text()
	r.waits = f.number
	for _, r := range f.readers {
		if r.waits != "" { // the agent may never hear of the order before
			r.waits = f.number
		}
	}
	f.renew(run)
	return nil
}

// pass reports whether a part is for a reader, notes that he has it, and leaves what is
// new of it.
func (l *List) pass(r *reader, p *futago.OutputPart) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.waits != "" && r.waits != p.Order {
		return false
	}
	r.waits, p.Order = "", ""
	r.next.Pass(p)
	return true
}

func (l *List) leave(r *reader, run string) {
	close(r.done)
	l.mu.Lock()
	defer l.mu.Unlock()
	f := l.follows[run]
	if f == nil {
		return
	}
	if f.readers = slices.DeleteFunc(f.readers, func(x *reader) bool { return x == r }); len(f.readers) == 0 {
		delete(l.follows, run)
	}
}

// prolong has the agent go on.
func (l *List) prolong(run string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f := l.follows[run]; f != nil {
		f.renew(run)
	}
}

// followed returns the orders to follow runs on nodes. The caller holds mu.
func (l *List) followed(nodes []futago.FacilityID) (topics []futago.Topic) {
	for _, f := range l.follows {
		if slices.Contains(nodes, f.node) {
			order := f.order
			topics = append(topics, futago.Topic{Number: f.number, Facility: f.node, Follow: &order})
		}
	}
	return topics
}

// Output passes parts of runs' output to those who look, and waits for them. It fails with
// CodeNotFound when nobody looks at a run, so that the agent stops. Without any parts, it
// tells an agent whether this manager leads.
func (l *List) Output(ctx context.Context, a futago.Agent, parts []futago.OutputPart) error {
	if !l.Leads() {
		return ErrNotLeading
	}
	for i := range parts {
		if err := checkPart(&parts[i]); err != nil {
			return err
		}
		node, readers := l.readers(parts[i].Run)
		if len(readers) == 0 {
			return futago.Errorf(futago.CodeNotFound, "no client follows run %q", parts[i].Run)
		}
		if err := l.allow(a, node, true); err != nil {
			return err
		}
		for _, r := range readers {
			if err := r.pass(ctx, parts[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// Leads reports whether agents are taken now.
func (l *List) Leads() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.leads
}

func (l *List) readers(run string) (futago.FacilityID, []*reader) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f := l.follows[run]
	if f == nil {
		return "", nil
	}
	return f.node, slices.Clone(f.readers)
}

// pass gives a part to a reader. One that is too slow must not hold up the others.
func (r *reader) pass(ctx context.Context, p futago.OutputPart) error {
	slow := time.NewTimer(slowReader)
	defer slow.Stop()
	select {
	case r.parts <- p:
	case <-r.done:
	case <-slow.C:
		select {
		case r.over <- futago.Errorf(futago.CodeUnavailable, "output is produced faster than it is read").WithAction("follow it again from where it stopped"):
		default:
		}
	case <-ctx.Done():
		return ctx.Err()
	}
	return nil
}
