package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/integration/report"
)

const idleTime = 10 * time.Second

// idleRun is the CPU time of each host, controller and manager together, in percent of a core.
type idleRun struct {
	Leader  float64 `json:"leader"`
	Standby float64 `json:"standby"`
}

func suiteIdle(ctx context.Context, o *options) error {
	c, err := newCluster(ctx, o, filepath.Join(o.dir, "cluster"))
	if err != nil {
		return err
	}
	defer c.stop()
	leader, err := c.leader(ctx)
	if err != nil {
		return err
	}
	standby := c.nodes[0]
	if standby == leader {
		standby = c.nodes[1]
	}
	used := func(n *node) float64 { return 100 * treeCPU(n.proc.cmd.Process.Pid).Seconds() / idleTime.Seconds() }
	runs := make([]idleRun, sideBySideRuns)
	for i := range runs {
		before := idleRun{used(leader), used(standby)}
		if err := sleep(ctx, idleTime); err != nil {
			return err
		}
		runs[i] = idleRun{used(leader) - before.Leader, used(standby) - before.Standby}
		fmt.Fprintf(os.Stderr, "bench: leader %.1f%% of a core, standby %.1f%%\n", runs[i].Leader, runs[i].Standby)
	}
	return save(ctx, o, "idle", runs)
}

func renderIdle(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]idleRun](o.out, "idle")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("Idle cost"))
	fmt.Fprintf(b, "The leader's host uses %.1f%% of a core and the standby's %.1f%%.\n\n",
		median(s.Results, func(r idleRun) float64 { return r.Leader }), median(s.Results, func(r idleRun) float64 { return r.Standby }))
	return nil
}
