package runcmd

import "time"

// stopAfter stops the batch after a timeout, if there is one. It retries through a failover.
func (w *waiter) stopAfter(timeout time.Duration) (cancel func()) {
	done := make(chan struct{})
	go func() {
		for ; timeout > 0; timeout = RunPauseMax {
			select {
			case <-done:
				return
			case <-time.After(timeout):
			}
			if stopRuns(w.Ctx, w.Client, w.batch, false) == nil {
				return
			}
		}
	}()
	return func() { close(done) }
}
