package queue

import "context"

// MaxTurns is how many changes of runs are carried out at once: enough to fill some of the
// log's batches, which hold 64.
const MaxTurns = 256

// Turns bounds the orders, starts and ends of runs that are carried out at once, for thousands
// may come in one moment. Each would wait for the log, and whoever writes the log for a turn on
// a processor among them. Who has to wait comes in order.
type Turns chan struct{}

// Take waits for a turn. done must be called when there is no error.
func (t Turns) Take(ctx context.Context) (done func(), err error) {
	select {
	case t <- struct{}{}:
		return func() { <-t }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
