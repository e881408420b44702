package monitors

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/signin"
)

const (
	maxTestNodes = 100
	// A test must end within the client's and the API's request timeouts.
	testCheckLimit = 10 * time.Second
	testLimit      = 13 * time.Second
)

// requests are the checks that tests and jobs are awaiting from agents.
type requests struct {
	mu     sync.Mutex
	byNode map[futago.FacilityID][]*request
}

type request struct {
	monitoring.Assignment
	agent futago.FacilityID // the node whose agent performs it
	reply chan monitoring.Entry
}

func (q *requests) add(r *request) (remove func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.byNode == nil {
		q.byNode = map[futago.FacilityID][]*request{}
	}
	q.byNode[r.agent] = append(q.byNode[r.agent], r)
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.byNode[r.agent] = slices.DeleteFunc(q.byNode[r.agent], func(other *request) bool { return other == r })
	}
}

func (q *requests) of(nodes []futago.FacilityID) (list []monitoring.Assignment) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, n := range nodes {
		for _, r := range q.byNode[n] {
			list = append(list, r.Assignment)
		}
	}
	return list
}

// answer takes the reply of the agent that serves the nodes.
func (q *requests) answer(nodes []futago.FacilityID, entry *monitoring.Entry) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, n := range nodes {
		for _, r := range q.byNode[n] {
			if r.Request == entry.Request && len(r.reply) == 0 {
				r.reply <- monitoring.Entry{Result: monitoring.NewMask(&r.Check).Result(entry.Result).Bounded(), Page: entry.Page}
			}
		}
	}
}

// once runs a monitor on one node now. It changes no state and raises no alert.
// A patient caller waits for an agent that may yet reconnect, even if another one resembles the node.
func (e *Engine) once(ctx context.Context, c *config, d *definition, n *futago.Node, patient bool) monitoring.Status {
	d = d.usedBy(n.ID)
	policy, _ := d.ForNode(c.nodes, n.ID)
	in, status := c.newInstance(d, policy, n), monitoring.Status{Monitor: d.Name, Node: n.ID, At: e.env.Now().UTC()}
	judge := func(r monitoring.Result) []monitoring.Verdict {
		return policy.Judge(e.verifyIdentity(in, status.At, e.withNames(in, in.variableSecrets.Result(r)), false))
	}
	if in.assignment != nil {
		in.assignment.Retry = signin.PurposeOf(ctx) == signin.Retry
	}
	switch {
	case n.Unmanaged:
		status.Items = policy.Judge(monitoring.Unknown("the node is unmanaged"))
	case in.assignment != nil && in.via != "":
		status.Items = judge(resultOf(e.askRelay(ctx, c, in.via, *in.assignment)))
	case in.assignment != nil:
		status.Items = judge(e.ask(ctx, *in.assignment, patient))
	default:
		cpuqueue.AwaitTurn()
		status.Items = judge(e.explainRefusal(ctx, in, e.checker(in).RunOnce(ctx, d.TimeLimit())))
	}
	return status
}

func (e *Engine) ask(ctx context.Context, a monitoring.Assignment, patient bool) monitoring.Result {
	switch p := e.o.Agents.Presence(a.Node); {
	case !p.Connected && (!p.Expected || p.Mismatch != "" && !patient):
		return unserved(p)
	case p.Connected && !p.Capable:
		return monitoring.Unknown("the agent is too old to run monitors; upgrade it")
	}
	reply, err := e.await(ctx, a.Node, a)
	if p := e.o.Agents.Presence(a.Node); err != nil && !p.Connected {
		return unserved(p)
	}
	return resultOf(reply, err)
}

func unserved(p monitoring.Presence) monitoring.Result {
	if p.Mismatch != "" {
		return monitoring.Unknown("no agent serves the node: " + p.Mismatch)
	}
	return monitoring.Unknown("no agent is connected; see futago agents")
}

func resultOf(reply monitoring.Entry, err error) monitoring.Result {
	if err != nil {
		return monitoring.Unknown(err.Error())
	}
	return reply.Result
}

// await has the agent of a node perform an assignment once.
func (e *Engine) await(ctx context.Context, agent futago.FacilityID, a monitoring.Assignment) (monitoring.Entry, error) {
	a.Request, a.Calendar = rand.Text(), ""
	r := &request{a, agent, make(chan monitoring.Entry, 1)}
	defer e.requests.add(r)()
	e.o.Agents.News(agent)
	select {
	case reply := <-r.reply:
		return reply, nil
	case <-ctx.Done():
		return monitoring.Entry{}, errors.New("the agent did not reply in time; see futago agents")
	}
}

// Test runs a valid monitor, with its secrets in plain text, on each of its nodes.
func (e *Engine) Test(ctx context.Context, m *monitoring.Monitor) ([]monitoring.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, testLimit)
	defer cancel()
	c, err := e.current(ctx)
	if err != nil {
		return nil, err
	}
	nodes := c.nodes.Members(m.On)
	if m.On == futago.ScopeUnregistered { // a target that is no node yet
		nodes = []*futago.Node{{ID: m.On, Platform: futago.PlatformOther}}
	}
	if len(nodes) == 0 || len(nodes) > maxTestNodes {
		return nil, futago.Errorf(futago.CodeInvalid, "on: %s has %d nodes; a test needs 1 to %d", m.On, len(nodes), maxTestNodes).WithAction("test it on one node")
	}
	purpose := signin.Test
	if len(nodes) == 1 && m.SQL != nil { // for WinRM, futago winrm check does that
		purpose = signin.Retry
	}
	ctx = signin.GateOf(e.term).With(ctx, purpose) //nolint:contextcheck // only the gate is the term's
	shortened, began := m.TimeLimit() > testCheckLimit, time.Now()
	mayRest := purpose == signin.Test && m.SQL != nil
	m.Timeout = futago.Duration(min(m.TimeLimit(), testCheckLimit))
	d, list := &definition{Policy: monitoring.NewPolicy(m)}, make([]monitoring.Status, len(nodes))
	d = d.withUses(nil, nil)
	var running sync.WaitGroup
	for i, n := range nodes {
		running.Go(func() {
			list[i] = e.once(ctx, c, d, n, false)
			if items := list[i].Items; shortened && time.Since(began) >= testCheckLimit && len(items) == 1 && items[0].Priority != alert.OK {
				items[0].Priority, items[0].NoData = alert.Unknown, true
				items[0].Message += fmt.Sprintf("; a test allows only %s, unlike the stored monitor", testCheckLimit)
			}
			if items := list[i].Items; mayRest && len(items) == 1 && fact.Find(items[0].Fact, alertfact.SignInRejected) != nil {
				items[0].Message += "; a test of several nodes does not try a rejected password again, so test this node alone with --on"
				items[0].Fact = nil
			}
		})
	}
	running.Wait()
	return list, nil
}
