package main

import (
	"context"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

const (
	// soFarWait is how long the agent of a running job gets to send its output, and soFarQuiet the pause that ends it.
	soFarWait  = 3 * time.Second
	soFarQuiet = 500 * time.Millisecond
	// maxSoFar is how many running jobs one command asks.
	maxSoFar = 5
)

// writeSoFar prints what a run that has not ended has written.
func writeSoFar(e *env, cl *client.Client, run string, p *pen) {
	ctx, cancel := context.WithTimeout(e.ctx, soFarWait)
	defer cancel()
	quiet := time.AfterFunc(soFarWait, cancel)
	defer quiet.Stop()
	_ = cl.FollowRun(ctx, run, futago.OutputPlace{}, func(n futago.RunNews) error { // the caller says that it still runs
		if n.Part != nil {
			p.write(*n.Part)
			quiet.Reset(soFarQuiet)
		}
		return nil
	})
	p.end()
}
