package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// usualNodes is the size of a large site. The suite also measures ten times as many.
const usualNodes = 10_000

// nodesResult is the cost of a repository of one size.
type nodesResult struct {
	Nodes   int     `json:"nodes"`
	Import  float64 `json:"import_ms"`
	Change  float64 `json:"change_ms"`
	Page    float64 `json:"page_ms"`
	Idle    float64 `json:"idle_percent"`
	Memory  memory  `json:"memory"`
	Restart float64 `json:"restart_ms"`
}

func suiteNodes(ctx context.Context, o *options) error {
	results := []nodesResult{{Nodes: usualNodes}, {Nodes: 10 * usualNodes}}
	for i := range results {
		var failed error
		err := withLeader(ctx, o, func(c *testCluster, api *client.Client) { failed = results[i].measure(ctx, c, api) })
		if err := errors.Join(err, failed); err != nil {
			return err
		}
	}
	return save(ctx, o, "nodes", results)
}

// medianTime returns the median duration of n calls, in milliseconds.
func medianTime(n int, call func() error) (float64, error) {
	took := make([]time.Duration, n)
	for i := range took {
		start := time.Now()
		if err := call(); err != nil {
			return 0, err
		}
		took[i] = time.Since(start)
	}
	return report.Summarise(took).P50, nil
}

// cli runs a command on manager a's host.
func (c *testCluster) cli(ctx context.Context, args ...string) error {
	_, err := c.futago(ctx, append([]string{args[0], "--dir", c.nodes[0].dir}, args[1:]...)...)
	return err
}

// load passes a document to a command as a file.
func (c *testCluster) load(ctx context.Context, name string, content []byte, command ...string) error {
	name = filepath.Join(c.root, name)
	if err := os.WriteFile(name, content, 0o600); err != nil {
		return err
	}
	return c.cli(ctx, append(command, name)...)
}

// importNodes adds nodes from x000000 on.
func (c *testCluster) importNodes(ctx context.Context, n int) error {
	csv := []byte("id\n")
	for i := range n {
		csv = fmt.Appendf(csv, "x%06d\n", i)
	}
	return c.load(ctx, "nodes.csv", csv, "repository", "import")
}

func (r *nodesResult) measure(ctx context.Context, c *testCluster, api *client.Client) (err error) {
	leader, standby := c.nodes[0], c.nodes[1] // a created the cluster
	if r.Import, err = medianTime(1, func() error { return c.importNodes(ctx, r.Nodes) }); err != nil {
		return err
	}
	if r.Change, err = medianTime(15, func() error { return c.cli(ctx, "node", "set", "x000000", "--name", newKey()) }); err != nil {
		return err
	}
	var page []futago.Node
	if r.Page, err = medianTime(15, func() error { return api.Get(ctx, "/api/v1/nodes", url.Values{"limit": {"100"}}, &page) }); err != nil {
		return err
	}
	if len(page) != 100 {
		return fmt.Errorf("the page has %d nodes instead of 100", len(page))
	}
	pid := leader.proc.cmd.Process.Pid
	before := treeCPU(pid)
	if err := sleep(ctx, idleTime); err != nil {
		return err
	}
	r.Idle, r.Memory = 100*(treeCPU(pid)-before).Seconds()/idleTime.Seconds(), treeMemory(pid)
	standby.proc.stop(syscall.SIGKILL)
	r.Restart, err = medianTime(1, func() error {
		if err := c.start(ctx, standby); err != nil {
			return err
		}
		return standby.awaitPart(ctx)
	})
	return err
}

func renderNodes(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]nodesResult](o.out, "nodes")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("Ten times the nodes"))
	b.WriteString("| nodes | import | `futago node set` | page of 100 nodes | leader's host when idle: CPU, own memory | standby killed and restarted, until it has caught up |\n|---|---|---|---|---|---|\n")
	for _, r := range s.Results {
		fmt.Fprintf(b, "| %d | %.0f ms | %.0f ms | %.1f ms | %.1f%% of a core, %s MiB | %.0f ms |\n", r.Nodes, r.Import, r.Change, r.Page, r.Idle, mib(r.Memory.Anonymous), r.Restart)
	}
	b.WriteString("\n")
	return nil
}
