package runcmd

import (
	"context"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

const (
	// soFarWait is how long the agent of a running job gets to send its output, and soFarQuiet the pause that ends it.
	soFarWait  = 3 * time.Second
	soFarQuiet = 500 * time.Millisecond
	// MaxSoFar is how many running jobs one command asks.
	MaxSoFar = 5
)

// WriteSoFar prints what a run that has not ended has written.
func WriteSoFar(e *cli.Env, cl *client.Client, run string, p *pen) {
	ctx, cancel := context.WithTimeout(e.Ctx, soFarWait)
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
