// Package filecheck has the agent of a file's node check that file before a run starts on another node.
package filecheck

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/task"
)

const (
	// maxWait is how long one request waits for a verdict, and so bounds the age of that.
	maxWait = 10 * time.Second
	// lastTry is how long before its expiry a run without a verdict is refused, so that it ends with the true reason.
	lastTry = 20 * time.Second
)

// Gate has the pending checks of one leadership term. Each lasts only while a request waits for it.
type Gate struct {
	env    task.Env
	agents monitoring.Agents

	mu      sync.Mutex // guards pending and its checks
	pending map[futago.FacilityID][]*check
}

// check is one order for an agent. Requests share it only until it is sent, so no verdict is older than its request.
type check struct {
	consumed.Check
	topic   string
	sent    bool
	waiting int

	done    chan struct{}
	verdict consumed.Verdict // set before done is closed
}

// New creates the gate of a leadership term.
func New(env task.Env, agents monitoring.Agents) *Gate {
	return &Gate{env: env, agents: agents, pending: map[futago.FacilityID][]*check{}}
}

// Check returns why a node must not start a run, or "". After CodeUnavailable, the caller asks again.
func (g *Gate) Check(ctx context.Context, replica *task.Replica, node futago.FacilityID, name string) (refusal string, err error) {
	run, _ := replica.Machine.OpenRun(name)
	if run.State != futago.RunStateOrdered || run.Facility != node {
		return "", nil // the log decides
	}
	if run.Batch.Name == "" { // the order is not in memory
		if run, err = replica.Store.Run(ctx, name); err != nil {
			return "", err
		}
	}
	wanted, found := consumed.CheckOf(&run.Batch.Order)
	if !found || wanted.Node == node {
		return "", nil
	}
	agent := g.agents.Presence(wanted.Node)
	if agent.Connected && !agent.ChecksFiles { // an earlier release, which does not check its own runs either
		return "", nil
	}
	c := g.join(wanted)
	defer g.leave(c)
	g.agents.News(wanted.Node)
	left := run.Batch.StartBefore.Sub(g.env.Now())
	select {
	case <-c.done:
		temporary := c.verdict.Waits || c.verdict.Away
		if !temporary || left < maxWait+lastTry {
			return c.verdict.Refusal, nil
		}
		task.Sleep(ctx, time.Second)
		if c.verdict.Away {
			return "", workfact.FileAway.Error(futago.CodeUnavailable, wanted.Work)
		}
		return "", workfact.FileOpen.Error(futago.CodeUnavailable, wanted.Work)
	case <-ctx.Done():
		return "", ctx.Err()
	case <-time.After(min(maxWait, left/2)):
	}
	if left < maxWait+lastTry {
		return fact.Text(workfact.FileUnchecked.New(wanted.Work, wanted.Node)), nil
	}
	return "", workfact.FileUnchecked.Error(futago.CodeUnavailable, wanted.Work, wanted.Node)
}

func (g *Gate) join(wanted consumed.Check) *check {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, c := range g.pending[wanted.Node] {
		if !c.sent && c.Check == wanted {
			c.waiting++
			return c
		}
	}
	c := &check{Check: wanted, topic: "check " + rand.Text(), waiting: 1, done: make(chan struct{})}
	g.pending[c.Node] = append(g.pending[c.Node], c)
	return c
}

func (g *Gate) leave(c *check) {
	g.mu.Lock()
	defer g.mu.Unlock()
	c.waiting--
	if c.waiting == 0 {
		g.remove(c)
	}
}

// remove withdraws a check. The caller holds mu.
func (g *Gate) remove(c *check) {
	g.pending[c.Node] = slices.DeleteFunc(g.pending[c.Node], func(other *check) bool { return other == c })
	if len(g.pending[c.Node]) == 0 {
		delete(g.pending, c.Node)
	}
}

// Topics returns the orders for the agent of some nodes.
func (g *Gate) Topics(nodes []futago.FacilityID) (topics []futago.Topic) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, node := range nodes {
		for _, c := range g.pending[node] {
			if len(topics) == consumed.MaxChecks {
				return topics
			}
			c.sent = true
			doc, _ := json.Marshal(c.Check) // its types cannot fail
			topics = append(topics, futago.Topic{Number: c.topic, Facility: node, FileCheck: string(doc)})
		}
	}
	return topics
}

// Report takes the verdict of a node's agent. It ignores one that no request waits for.
func (g *Gate) Report(node futago.FacilityID, v consumed.Verdict) {
	g.mu.Lock()
	i := slices.IndexFunc(g.pending[node], func(c *check) bool { return c.topic == v.Topic })
	if i >= 0 {
		c := g.pending[node][i]
		c.verdict = v
		close(c.done)
		g.remove(c)
	}
	unsent := slices.ContainsFunc(g.pending[node], func(c *check) bool { return !c.sent })
	g.mu.Unlock()
	if unsent {
		g.agents.News(node)
	}
}
