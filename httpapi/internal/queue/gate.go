// Package queue makes requests wait for their turn.
package queue

import (
	"context"
	"sync"
)

// gateWidth is how many requests of one agent are read and served at once, of each kind. An
// honest one that has more to say notices nothing.
const gateWidth = 4

// Gate bounds what one caller can have in this manager's memory: a host that was taken over
// can open any number of connections. Who has to wait has sent no body yet. It is safe for
// concurrent use; the zero value is open.
type Gate struct {
	mu    sync.Mutex // guards lines, and the number of those who stand in each
	lines map[string]*line
}

type line struct {
	inside chan struct{} // one element for each
	all    int           // those who wait, too
}

// Enter waits for a caller's turn. leave must be called when there is no error.
func (g *Gate) Enter(ctx context.Context, caller string) (leave func(), err error) {
	g.mu.Lock()
	l := g.lines[caller]
	if l == nil {
		l = &line{inside: make(chan struct{}, gateWidth)}
		if g.lines == nil {
			g.lines = map[string]*line{}
		}
		g.lines[caller] = l
	}
	l.all++
	g.mu.Unlock()
	gone := func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		l.all--
		if l.all == 0 {
			delete(g.lines, caller)
		}
	}
	select {
	case l.inside <- struct{}{}:
		return func() { <-l.inside; gone() }, nil
	case <-ctx.Done():
		gone()
		return nil, ctx.Err()
	}
}
