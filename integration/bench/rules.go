package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/client"
)

const (
	ruleCount   = 1000
	maxRuleCost = 0.2
)

// benchRules are of mixed shapes. Only the last matches, so no event leaves the list early.
func benchRules(count int, enabled bool) []eventrule.Rule {
	shapes := []string{
		`port (?P<key>\d+) of switch%d down`, `(?i)disk \S+ failed with code %d\b`,
		`(login|session) (failed|refused) for user%d from (?P<key>\S+)`, `^%%SYS-\d-FAULT%d: .*timeout`,
	}
	rules := make([]eventrule.Rule, count)
	for i := range rules {
		rules[i] = eventrule.Rule{Name: fmt.Sprintf("rule%04d", i), Disabled: !enabled}
		if shape := i % (len(shapes) + 1); shape < len(shapes) {
			rules[i].Event.Pattern = eventrule.Pattern(fmt.Sprintf(shapes[shape], i))
		} else {
			rules[i].Event.Trap = fmt.Sprint("1.3.6.1.4.1.32473.9.0.", i)
		}
	}
	rules[count-1].Event = eventrule.Match{Pattern: `00; \w+`} // one event in 256
	return rules
}

// ruleRound is one load with or without the rules.
type ruleRound struct {
	Rules bool `json:"rules"`
	// Handled is events per second until both managers and the rules have handled the last.
	Handled float64 `json:"handled_per_second"`
	// CPU is the processor time of both managers for each event. Other load affects it less.
	CPU  time.Duration `json:"cpu_ns"`
	Load *loadResult   `json:"load"`
}

// suiteRules compares the throughput of a saturated cluster with and without rules. The
// order of the rounds cancels out the growth of the database.
func suiteRules(ctx context.Context, o *options) error {
	c, err := newCluster(ctx, o, filepath.Join(o.dir, "rules"))
	if err != nil {
		return err
	}
	defer c.stop()
	l := load{Name: "rules", flavour: generate.SyslogBSD, rate: cmp.Or(o.rate, 150_000), seconds: cmp.Or(o.seconds, 1.5), port: syslogPort}
	var rounds []ruleRound
	sum, cpu := map[bool]float64{}, map[bool]float64{}
	for i, enabled := range []bool{false, true, true, false, true, false, false, true} {
		r, err := c.ruleRound(ctx, l, uint32(i+1), enabled)
		if err != nil {
			return err
		}
		fmt.Fprintf(os.Stderr, "bench: rules %-5t offered %.0f/s, handled %.0f/s, CPU %s each\n", enabled, r.Load.Offered, r.Handled, r.CPU)
		cpu[enabled] += r.CPU.Seconds()
		rounds, sum[enabled] = append(rounds, r), sum[enabled]+r.Handled
	}
	cost := 1 - sum[true]/sum[false]
	fmt.Fprintf(os.Stderr, "bench: %d rules cost %.1f %% of throughput and add %.1f %% CPU\n", ruleCount, 100*cost, 100*(cpu[true]/cpu[false]-1))
	if cost > maxRuleCost {
		err = fmt.Errorf("the goal is at most %.0f %%", 100*maxRuleCost)
	}
	return errors.Join(err, save(ctx, o, "rules", rounds))
}

func (c *testCluster) ruleRound(ctx context.Context, l load, run uint32, enabled bool) (r ruleRound, err error) {
	leader, err := c.leader(ctx)
	if err != nil {
		return r, err
	}
	api, err := leader.api()
	if err != nil {
		return r, err
	}
	defer api.Close()
	if err := api.Do(ctx, http.MethodPost, eventrule.Rules.Path(), newKey(), benchRules(ruleCount, enabled), nil); err != nil {
		return r, err
	}
	before := c.managersCPU()
	if r.Load, err = c.runLoad(ctx, l, run); err != nil {
		return r, err
	} else if r.Load.Problem != "" {
		return r, errors.New(r.Load.Problem)
	}
	start := time.Now()
	r.Rules = enabled
	if enabled {
		err = awaitRules(ctx, api, leader.host, run)
	}
	r.CPU = (c.managersCPU() - before) / time.Duration(r.Load.Sent)
	sent := float64(r.Load.Sent)
	r.Handled = sent / (sent/r.Load.Committed + time.Since(start).Seconds())
	return r, err
}

func (c *testCluster) managersCPU() (sum time.Duration) {
	for _, n := range c.nodes {
		sum += treeCPU(n.proc.cmd.Process.Pid)
	}
	return sum
}

// awaitRules sends one more event and waits for its alert.
func awaitRules(ctx context.Context, api *client.Client, host string, run uint32) error {
	ctx, cancel := context.WithTimeout(ctx, stallLimit)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "udp", fmt.Sprint(host, ":", syslogPort))
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "<29>bench: port %d of switch0 down", run)
	for ; err == nil; time.Sleep(5 * time.Millisecond) {
		var page alert.Page
		err = api.Get(ctx, "/api/v1/alerts", nil, &page)
		if slices.ContainsFunc(page.Alerts, func(a alert.Alert) bool { return a.Key == fmt.Sprint(run) }) {
			break
		}
	}
	return err
}
