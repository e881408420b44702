package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// cost is what storing one message takes, on both hosts together. Stored is for one database.
type cost struct {
	Rate    float64 `json:"per_second"`
	CPU     float64 `json:"cpu_us"`
	Written float64 `json:"written_bytes"`
	Stored  float64 `json:"stored_bytes"`
	// Search is how long it took to rule out a word right after the last commit. That reads all that is not indexed.
	Search float64 `json:"search_ms,omitempty"`
}

// contender is one row of the comparison.
type contender struct {
	Name string  `json:"name"`
	Peer bool    `json:"peer"`
	Runs []*cost `json:"runs"`

	id      string // for -loads
	measure func(run uint32) (*cost, error)
}

func (c *contender) median(of func(*cost) float64) float64 {
	var list []float64
	for _, r := range c.Runs {
		list = append(list, of(r))
	}
	slices.Sort(list)
	return list[len(list)/2]
}

// besideRounds alternate between the contenders. background is how long the managers are
// still measured after the last commit, for the search index and packing.
const (
	besideRounds = 3
	background   = 2 * time.Second
)

// suitePeer gives the same lines to rsyslog with PostgreSQL and to a new cluster, in turns.
func suitePeer(ctx context.Context, o *options) error {
	ours := func(id, name string, flavour generate.Flavour, rate, seconds float64, rules int) *contender {
		l := load{Name: id, flavour: flavour, rate: rate, seconds: seconds, port: syslogPort}
		if flavour == generate.SNMPv2c {
			l.port = snmpPort
		}
		return &contender{Name: "Futago: " + name, id: id, measure: func(run uint32) (*cost, error) { return measureCost(ctx, o, l, rules, run) }}
	}
	peer := func(id, name, action string) *contender {
		return &contender{Name: "rsyslog and PostgreSQL: " + name, Peer: true, id: id, measure: func(run uint32) (*cost, error) { return measurePeer(ctx, action, run) }}
	}
	list := []*contender{
		peer("rsyslog", "TCP, defaults", ""),
		peer("rsyslog-workers", "TCP, 4 workers with batches of 2,048",
			`queue.type="LinkedList" queue.size="2000000" queue.dequeueBatchSize="2048" queue.workerThreads="4" queue.workerThreadMinimumMessages="2048"`),
		ours("tcp", "TCP, a million lines", generate.SyslogBSDStream, 1e6, 1, 0),
		ours("tcp-rules", "TCP, a million lines, 100 event rules", generate.SyslogBSDStream, 1e6, 1, 100),
		ours("tcp-short", "TCP, 100,000 lines", generate.SyslogBSDStream, 1e5, 1, 0),
		ours("udp", "UDP, offered 60,000 a second, 100 event rules", generate.SyslogBSD, 60_000, 10, 100),
		ours("snmp", "SNMPv2c, offered 40,000 a second, 100 event rules", generate.SNMPv2c, 40_000, 10, 100),
	}
	_, missing := findPostgres()
	if missing != nil {
		fmt.Fprintln(os.Stderr, "bench: the peer is skipped:", missing)
	}
	list = slices.DeleteFunc(list, func(c *contender) bool { return c.Peer && missing != nil || o.loads != "" && !among(c.id, o.loads) })
	for round := range uint32(besideRounds) {
		for _, c := range list {
			r, err := c.measure(200 + round)
			if err != nil {
				return fmt.Errorf("%s: %w", c.Name, err)
			}
			fmt.Fprintf(os.Stderr, "bench: %-15s %.0f/s, %.1f µs, %.0f B written, %.1f B stored, searched in %.0f ms\n", c.id, r.Rate, r.CPU, r.Written, r.Stored, r.Search)
			c.Runs = append(c.Runs, r)
		}
		if o.profile != "" {
			break
		}
	}
	return save(ctx, o, "beside", list)
}

func measurePeer(ctx context.Context, action string, run uint32) (*cost, error) {
	bin, err := findPostgres()
	if err != nil {
		return nil, err
	}
	// Not below the build directory: the user postgres must reach it.
	root, err := os.MkdirTemp("", "futago-bench-pg-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	pg := &postgres{bin: bin, root: root}
	defer pg.stop()
	if err := pg.start(ctx); err != nil {
		return nil, err
	}
	return pg.measure(ctx, action, run)
}

func measureCost(ctx context.Context, o *options, l load, rules int, run uint32) (*cost, error) {
	c, err := newCluster(ctx, o, filepath.Join(o.dir, "cluster"))
	if err != nil {
		return nil, err
	}
	defer c.stop()
	leader, err := c.leader(ctx)
	if err != nil {
		return nil, err
	}
	api, err := leader.api()
	if err != nil {
		return nil, err
	}
	defer api.Close()
	if rules > 0 {
		if err := api.Do(ctx, http.MethodPost, eventrule.Rules.Path(), newKey(), benchRules(rules, true), nil); err != nil {
			return nil, err
		}
	}
	used, wrote := c.managersCPU(), c.managersWritten()
	if o.profile != "" {
		go c.profileAll(ctx, o.profile, load{Name: l.Name, seconds: 8})
	}
	r, err := c.runLoad(ctx, l, run)
	if err != nil {
		return nil, err
	}
	start, n := time.Now(), float64(r.Sent)
	if r.Problem != "" {
		return nil, errors.New(r.Problem)
	} else if rules > 0 {
		err = awaitRules(ctx, api, leader.host, run)
	}
	out := &cost{Rate: n / (n/r.Committed + time.Since(start).Seconds())}
	if err == nil {
		out.Search, err = searchAll(ctx, api)
	}
	time.Sleep(background)
	out.CPU, out.Written = float64((c.managersCPU()-used).Microseconds())/n, float64(c.managersWritten()-wrote)/n
	c.stop()
	if err = errors.Join(err, c.audit(ctx, []*loadResult{r})); err == nil && r.Missing+r.Excess > 0 {
		err = fmt.Errorf("%d missing, %d too many: %v", r.Missing, r.Excess, r.Findings)
	}
	out.Stored = float64(sizeOf(filepath.Join(leader.dir, "state.db"))+sizeOf(filepath.Join(leader.dir, "search.db"))) / n
	return out, err
}

// searchAll returns the milliseconds that a search for an absent word takes, over all of its pages.
func searchAll(ctx context.Context, api *client.Client) (float64, error) {
	start := time.Now()
	for q := (futago.EventQuery{Text: "nowhere"}); ; {
		page, err := api.Events(ctx, q)
		q.Before = page.Next
		if err != nil || page.Next == 0 {
			return float64(time.Since(start).Microseconds()) / 1000, err
		}
	}
}

func (c *testCluster) managersWritten() (sum int64) {
	for _, n := range c.nodes {
		sum += treeWritten(n.proc.cmd.Process.Pid)
	}
	return sum
}

func renderPeer(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]*contender](o.out, "beside")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("Beside rsyslog and PostgreSQL with a synchronous standby"))
	fmt.Fprintf(b, "| | stored on both, a second | CPU a message, both hosts | written a message, both hosts | stored an event |\n|---|---|---|---|---|\n")
	var ours, best, search float64
	for _, c := range s.Results {
		rate := c.median(func(r *cost) float64 { return r.Rate })
		fmt.Fprintf(b, "| %s | %.0f | %.1f µs | %.0f B | %.0f B |\n", c.Name, rate,
			c.median(func(r *cost) float64 { return r.CPU }), c.median(func(r *cost) float64 { return r.Written }), c.median(func(r *cost) float64 { return r.Stored }))
		search = max(search, c.median(func(r *cost) float64 { return r.Search }))
		if c.Peer {
			best = max(best, rate)
		} else if ours == 0 {
			ours = rate
		}
	}
	fmt.Fprintf(b, "\nMedians of %d runs. A line has %.0f bytes on average.", besideRounds, meanLine())
	if best > 0 {
		fmt.Fprintf(b, " Over TCP, Futago stores %.1f times as many lines a second as the faster peer.", ours/best)
	}
	if search > 0 {
		fmt.Fprintf(b, " Right after the last commit, a search through all events takes at most %.0f ms.", search)
	}
	b.WriteString("\n\n")
	return nil
}
