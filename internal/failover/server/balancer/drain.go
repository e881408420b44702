package balancer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// Sequence orders the changes of drains.
const Sequence = "drains"

const drains record.Class[drain] = "drain"

// drain keeps new connections away from a real server until it is enabled or leaves the service.
type drain struct {
	lb.Target
	lb.Drain
	// Node is set for a member of a scope, which stays drained if its address changes.
	Node futago.FacilityID `json:"node,omitempty"`
}

func (d *drain) name() string { return fmt.Sprintf("%s %s", d.Service, d.Server) }

func (c *config) applyDrains(all []drain) {
	byName := map[string]*service{}
	for _, v := range c.services {
		byName[v.name] = v
	}
	for _, d := range all {
		var s *server
		if v := byName[d.Service]; v != nil {
			s = v.server(d.Server)
			if i := slices.IndexFunc(v.servers, func(s server) bool { return s.fromScope && s.node == d.Node }); i >= 0 {
				s = &v.servers[i]
			}
		}
		if s == nil || s.drain != nil {
			c.staleDrains = append(c.staleDrains, d.name())
		} else {
			s.drain = &d
		}
	}
}

// Operate adds an operation's changes to a batch of [Sequence].
func Operate(ctx context.Context, replica *task.Replica, b *record.Batch, op lb.Operation, who lb.Drain) error {
	c, err := load(ctx, replica)
	if err != nil {
		return err
	}
	return c.operate(b, op, who)
}

func (c *config) operate(b *record.Batch, op lb.Operation, who lb.Drain) error {
	if op.Service == "" || op.Verb != lb.VerbDrain && op.Verb != lb.VerbEnable {
		return futago.Errorf(futago.CodeInvalid, "an operation needs a service, and the verb drain or enable")
	}
	services, err := c.selected(op.Service)
	if err != nil {
		return err
	}
	found := false
	for _, v := range services {
		for _, s := range v.servers {
			if !op.Matches(s.address, s.node) {
				continue
			}
			found = true
			if (s.drain != nil) == (op.Verb == lb.VerbDrain) {
				continue
			}
			if err := toggle(b, v.name, s, who); err != nil {
				return err
			}
		}
	}
	if !found {
		return futago.Errorf(futago.CodeNotFound, "%q is not a real server of %s", op.Server, op.Service).WithAction("see futago lb status %s", op.Service)
	}
	return nil
}

// toggle drains an enabled server, or enables a drained one.
func toggle(b *record.Batch, service string, s server, who lb.Drain) error {
	event := func(did string) {
		b.Events = append(b.Events, record.Event{Topic: "lb", Severity: futago.SeverityNotice, Message: fmt.Sprintf("%s %s real server %s of %s", who.By, did, s.address, service)})
	}
	if s.drain != nil {
		event("enabled")
		drains.Delete(b, s.drain.name())
		return nil
	}
	event("drained")
	d := drain{Service: service, Server: s.address, Drain: who}
	if s.fromScope {
		d.Node = s.node
	}
	return drains.Put(b, d.name(), d)
}

// write commits what fill adds to a batch, and retries if another change came first.
func (b *Balancer) write(ctx context.Context, replica *task.Replica, fill func(*config, *record.Batch) error) error {
	for {
		batch, err := record.Begin(ctx, replica.Records(), Sequence)
		if err != nil {
			return err
		}
		c, err := load(ctx, replica)
		if err != nil {
			return err
		}
		if err := fill(c, &batch); err != nil || len(batch.Writes) == 0 {
			return err
		}
		if err := b.env.RecordLog(replica).Write(ctx, batch); futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
	}
}

func pruneDrains(c *config, b *record.Batch) error {
	for _, name := range c.staleDrains[:min(len(c.staleDrains), record.MaxWrites)] {
		drains.Delete(b, name)
	}
	return nil
}

// Job returns the performer of an lb job's run, or nil for any other order.
func (b *Balancer) Job(o *futago.RunOrder) task.Job {
	if lb.StepOf(o) == nil {
		return nil
	}
	return b.runJob
}

// runJob drains or enables a node, and waits for the effect. It exits with 1 after its timeout.
func (b *Balancer) runJob(ctx context.Context, replica *task.Replica, t futago.Topic) *futago.RunResult {
	step, start := lb.StepOf(t.Run), time.Now()
	op := lb.Operation{Verb: step.Verb, Service: step.Service, Server: string(t.Facility)}
	r := &futago.RunResult{Run: t.Run.Run, Facility: t.Facility, End: futago.RunExited, StartedAt: b.env.Now().UTC()}
	who := lb.Drain{By: fmt.Sprintf("job %s of session %s", t.Run.Job, t.Run.Session), At: r.StartedAt}
	err := b.write(ctx, replica, func(c *config, batch *record.Batch) error { return c.operate(batch, op, who) })
	if code := futago.CodeOf(err); code == futago.CodeNotFound || code == futago.CodeInvalid {
		return &futago.RunResult{Run: r.Run, Facility: r.Facility, End: futago.RunNotStarted, Detail: err.Error()}
	}
	if err != nil || b.Refresh(ctx, replica) != nil {
		return nil
	}
	out := fmt.Sprintf("%s of %s in %s is complete\n", op.Verb, op.Server, op.Service)
	for ctx.Err() == nil {
		pending := op.Pending(b.Status())
		if pending == "" {
			break
		}
		if _, open := replica.Machine.OpenRun(r.Run); !open || time.Since(start) >= step.Timeout.D() {
			r.ExitCode, out = 1, fmt.Sprintf("timed out after %s: %s\n", step.Timeout.D(), pending)
			break
		}
		task.Sleep(ctx, 2*pollInterval)
	}
	r.Stdout, r.EndedAt, r.Elapsed = futago.Output{Size: uint64(len(out)), Tail: []byte(out)}, b.env.Now().UTC(), futago.Duration(time.Since(start))
	return r
}
