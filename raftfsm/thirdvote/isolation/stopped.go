package isolation

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Copy is the copy of a stopped manager as a register of its own, for an operator who
// makes a cluster, or says which manager goes on. What is written counts as written
// alone. The caller has locked the data directory.
type Copy struct{ cell *cell }

var _ register.Register = (*Copy)(nil)

// OpenCopy reads the copy at path. An error is a *futago.Error.
func OpenCopy(path string) (*Copy, error) {
	c, err := openCell(path, atomicfile.OS(), time.Now)
	return &Copy{c}, err
}

// OwnCopy returns the copy of a running manager that has never had a peer.
func (r *Register) OwnCopy() register.Register { return &Copy{r.cell} }

// Alone reports whether the manager may go on by this copy without the other one's.
func (c *Copy) Alone() bool { return c.cell.peek().IsAlone() }

// Close implements [io.Closer].
func (*Copy) Close() error { return nil }

// Read implements [register.Register].
func (c *Copy) Read(context.Context) (register.Record, error) {
	own := c.cell.peek()
	if own.Empty() {
		return own.Record, register.ErrMissing
	}
	return own.Record, nil
}

// CompareAndSet implements [register.Register].
func (c *Copy) CompareAndSet(ctx context.Context, old, next register.Record) (register.Record, error) {
	own := c.cell.peek()
	switch {
	case own.Empty():
		return register.Record{}, register.ErrMissing
	case !own.Record.Same(old):
		return register.Record{}, &register.ConflictError{Current: own.Record}
	}
	next.Version = old.Version + 1
	return c.write(ctx, own, next)
}

// Create implements [register.Register].
func (c *Copy) Create(ctx context.Context, first register.Record) (register.Record, error) {
	own := c.cell.peek()
	if !own.Empty() {
		return register.Record{}, register.ErrExists
	}
	first.Version = 1
	return c.write(ctx, own, first)
}

func (c *Copy) write(ctx context.Context, own rules.Copy, next register.Record) (register.Record, error) {
	if err := next.Validate(); err != nil {
		return register.Record{}, err
	}
	now, err := c.cell.swap(ctx, own, rules.Copy{Record: next, Standing: rules.Wrote}, nil)
	if err != nil {
		return register.Record{}, fmt.Errorf("%w: %w", register.ErrAmbiguous, err)
	}
	if now.Record != next {
		return register.Record{}, &register.ConflictError{Current: now.Record}
	}
	return next, nil
}
