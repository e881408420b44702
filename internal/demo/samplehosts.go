package demo

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/capability"
)

const (
	sampleAgent = "sample-hosts"
	sampleEvery = 10 * time.Second
)

// sampleHosts is one agent that serves all simulated hosts. It runs nothing, and reports invented results.
type sampleHosts struct {
	demo     *demo
	managers *uplink.Uplink
	poll     futago.AgentPoll
	plan     monitoring.Plan
}

func (d *demo) connectSampleHosts(ctx context.Context, nodes []futago.FacilityID) (*sampleHosts, error) {
	c, err := d.enrol(ctx, sampleAgent, nodes)
	if err != nil {
		return nil, err
	}
	managers, err := agent.Uplink(c)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, managers.Close)
	h := &sampleHosts{demo: d, managers: managers, poll: futago.AgentPoll{
		Instance: rand.Text(), StartedAt: time.Now(), Version: "simulated", Platform: futago.PlatformLinux, HostNames: []string{sampleAgent},
		Facilities: nodes, Capabilities: []string{capability.Monitors}, Interval: futago.Duration(time.Minute),
	}}
	return h, h.awaitPlan(ctx, 0)
}

// pollOnce waits up to hold for a change. A new leader refuses an agent's other requests until it has polled.
func (h *sampleHosts) pollOnce(ctx context.Context, hold time.Duration) error {
	h.poll.Hold = futago.Duration(hold)
	h.poll.Monitoring = h.plan.Revision
	h.poll.Now = time.Now()
	return h.managers.Try(ctx, polls.Path, h.poll, new(futago.AgentOrders), hold)
}

// awaitPlan polls, and fetches the plan.
func (h *sampleHosts) awaitPlan(ctx context.Context, hold time.Duration) error {
	return h.demo.retry(ctx, func() error {
		if err := h.pollOnce(ctx, hold); err != nil {
			hold = 0 // a new leader needs results at once
			return err
		}
		h.plan = monitoring.Plan{}
		return h.managers.Try(ctx, monitoring.PlanPath, struct{}{}, &h.plan, 0)
	})
}

// send delivers one report. Each attempt polls first, because the leader may have changed.
func (h *sampleHosts) send(ctx context.Context, batch []monitoring.Entry) error {
	return h.demo.retry(ctx, func() error {
		if err := h.pollOnce(ctx, 0); err != nil {
			return err
		}
		return h.managers.Try(ctx, monitoring.ReportPath, monitoring.Report{Entries: batch}, nil, 0)
	})
}

func (h *sampleHosts) entry(a *monitoring.Assignment, at time.Time) monitoring.Entry {
	return monitoring.Entry{Monitor: a.Monitor, Node: a.Node, Revision: a.Revision, Request: a.Request, At: at, Result: sampleResult(a, at, h.poll.StartedAt)}
}

func (h *sampleHosts) report(ctx context.Context, entries []monitoring.Entry) error {
	for batch := range slices.Chunk(entries, monitoring.MaxReportEntries) {
		if err := h.send(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

// reportHistory sends past results, as an agent does after an outage: a day of usage,
// and two months of availability. The last hour has one for each minute.
func (h *sampleHosts) reportHistory(ctx context.Context) error {
	err := h.demo.retry(ctx, func() error {
		if err := h.awaitPlan(ctx, 0); err != nil || slices.ContainsFunc(h.plan.Assignments, func(a monitoring.Assignment) bool { return a.Monitor == sampleService }) {
			return err
		}
		return futago.Errorf(futago.CodeUnavailable, "the sample monitors have not started")
	})
	if err != nil {
		return err
	}
	var entries []monitoring.Entry
	now := time.Now().Truncate(time.Second)
	for i := range h.plan.Assignments {
		a, age := &h.plan.Assignments[i], 24*time.Hour
		if a.Monitor == sampleService {
			age *= 62
		}
		for step := a.Every.D(); age >= 0; age -= step {
			entries = append(entries, h.entry(a, now.Add(-age)))
			if age <= max(time.Hour, step) {
				step = time.Minute
			}
		}
	}
	slices.SortStableFunc(entries, func(a, b monitoring.Entry) int { return a.At.Compare(b.At) })
	return h.report(ctx, entries)
}

// run reports until ctx ends. Errors do not end the demo, because the user may kill both managers
// or remove this agent; the console then shows it as not connected.
func (h *sampleHosts) run(ctx context.Context) error {
	for {
		entries := make([]monitoring.Entry, len(h.plan.Assignments))
		for i := range entries {
			entries[i] = h.entry(&h.plan.Assignments[i], time.Now().Truncate(time.Second))
		}
		_ = h.report(ctx, entries)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
		}
		_ = h.awaitPlan(ctx, sampleEvery)
	}
}
