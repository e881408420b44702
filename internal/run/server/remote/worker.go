package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	openAttempts = 3
	maxDetail    = 4 << 10
)

// worker takes a run from whatever state the log has to its end.
type worker struct {
	*Runner
	replica *task.Replica
	journal *journal
	name    string
	node    futago.FacilityID

	session   session
	stored    bool // the session may be in the log
	host      host
	order     futago.RunOrder
	secrets   []string
	out       *output
	recording *logs.Recording // nil without a store
	began     time.Time
	// fate applies once the run is not open, and was read at fateRead.
	fate     takeover.Fate
	fateRead time.Time
}

// work returns only errors of the database and the log. Calling it again is safe.
func (w *worker) work(ctx context.Context) (err error) {
	if w.session, w.stored, err = sessions.Get(ctx, w.journal.log, w.name); err != nil {
		return err
	}
	run, err := w.replica.Store.Run(ctx, w.name)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	nodes, err := w.replica.Repository(ctx)
	if err != nil {
		return err
	}
	node, err := monitoring.RemoteNode(ctx, w.replica.Records(), nodes, w.node)
	if err != nil {
		return err
	}
	if run.State.Over() {
		if w.fate, err = takeover.FateOf(ctx, w.replica, w.name); err != nil {
			return err
		}
	}
	mayRun := run.State == futago.RunStateGranted || w.fate != takeover.Over
	var unusable error
	w.host, unusable = newHost(node, w.o.Keys, &w.session)
	if unusable == nil {
		defer w.host.close()
	}
	unusable = cmp.Or(unusable, w.load(&run))
	w.detach()
	defer w.record()()
	w.outputs.Store(w.name, w.out)
	defer w.outputs.Delete(w.name)
	defer w.out.close()

	switch {
	case run.State == futago.RunStateOrdered && !w.stored:
		w.session.Request = rand.Text()
		if unusable != nil {
			return w.end(ctx, notStarted(unusable))
		}
		err = w.begin(ctx)
	case !mayRun || run.Agent != Agent: // only a shell is left
	case unusable != nil || run.Request != w.session.Request || w.order.Task != nil:
		w.session.Request = run.Request
		err = w.end(ctx, indeterminate(cmp.Or(unusable, errors.New("the leader changed, and this run cannot be resumed"))))
	default:
		w.began = run.GrantedAt
		result := w.supervise(ctx)
		if !w.session.detached() {
			note(&result, "output from the time of the failover may be missing")
		}
		err = w.end(ctx, result)
	}
	if err != nil {
		return err
	}
	return w.cleanUp(ctx)
}

func (w *worker) load(run *futago.Run) error {
	w.order = run.Batch.Order
	w.order.Run, w.order.Env = w.name, maps.Clone(w.order.Env)
	err := w.o.Deliver(&w.order, run.Facility)
	secrets, sought := runoutput.Take(&w.order)
	consumed.RemoveCheck(&w.order)
	localise(&w.order, w.node)
	w.secrets, w.out = secrets, newOutput(w.session.Output, secrets, sought)
	if len(w.order.SecretValues) > 0 {
		return errors.New("a job that prints a secret variable needs an agent on its node")
	}
	return err
}

// begin is the only place that starts a command, and does so only after its own grant.
func (w *worker) begin(ctx context.Context) error {
	err := w.host.open(ctx, &w.order)
	for attempt := 1; attempt < openAttempts && err != nil && w.host.temporary(err) && ctx.Err() == nil; attempt++ {
		task.Sleep(ctx, time.Duration(attempt)*500*time.Millisecond)
		err = w.host.open(ctx, &w.order)
	}
	if err != nil {
		return w.end(ctx, notStarted(err))
	}
	w.stored, err = true, w.journal.save(ctx, w.name, &w.session)
	if err != nil {
		// The next leader may never learn of this shell.
		grace, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		return errors.Join(err, w.host.release(grace))
	}
	refusal, err := w.checkFile(ctx)
	if err != nil {
		return err
	}
	if refusal != "" {
		return w.end(ctx, notStarted(errors.New(refusal)))
	}
	if err := w.repairs.Check(ctx, w.env, w.replica, w.name); err != nil {
		return err
	}
	granted, err := w.commit(ctx, &command.StartRun{Start: futago.RunStart{
		Run: w.name, Facility: w.node, Request: w.session.Request, Agent: Agent, At: w.env.Now().UTC(),
		Instance: w.session.Protocol + " from manager " + string(w.env.Member),
	}})
	if !granted {
		return err
	}
	proposed := w.session.Command
	if w.order.Task == nil {
		if err := w.host.start(ctx, &w.order); err != nil {
			return w.end(ctx, notStarted(err))
		}
	}
	w.began = w.env.Now()
	if w.session.Command != proposed {
		w.checkpoint(ctx)
	}
	return w.end(ctx, w.supervise(ctx))
}

// checkFile waits for the verdict on the file of the run's trigger, if it has one.
func (w *worker) checkFile(ctx context.Context) (refusal string, err error) {
	for ; ctx.Err() == nil; task.Sleep(ctx, time.Second) {
		refusal, err = w.o.Files.Check(ctx, w.replica, w.node, w.name)
		if futago.CodeOf(err) != futago.CodeUnavailable {
			return refusal, err
		}
	}
	return "", ctx.Err()
}

// commit repeats an idempotent proposal until the log accepts or rejects it.
func (w *worker) commit(ctx context.Context, p command.Proposal) (accepted bool, _ error) {
	for ; ctx.Err() == nil; task.Sleep(ctx, time.Second) {
		err := w.env.Propose(ctx, w.replica, task.NewID(), p)
		if code := futago.CodeOf(err); err == nil || code == futago.CodeConflict || code == futago.CodeNotFound {
			return err == nil, nil
		}
		if ctx.Err() == nil {
			w.env.Log.Warn("cannot commit a remote run, retrying", "run", w.name, "err", err)
		}
	}
	return false, ctx.Err()
}

func (w *worker) end(ctx context.Context, r futago.RunResult) error {
	r.Run, r.Facility, r.Request = w.name, w.node, w.session.Request
	r.Detail = monitoring.Clip(string(runoutput.NewMasker(w.secrets).Next([]byte(r.Detail), true)), maxDetail)
	if now := w.env.Now(); !w.began.IsZero() {
		r.StartedAt, r.EndedAt, r.Elapsed = w.began.UTC(), now.UTC(), futago.Duration(max(0, now.Sub(w.began)))
	}
	w.out.flush(&r)
	kept := w.out.tails(min(w.order.KeepOutput, futago.MaxKeptOutput))
	r.Stdout, r.Stderr = kept[0], kept[1]
	r, err := runsecrets.Finder{Replica: w.replica}.ToStore(ctx, r)
	if err != nil {
		return err
	}
	if _, err := w.commit(ctx, &command.EndRun{Result: r}); err != nil {
		return err
	}
	w.out.publish(kept)
	w.out.close()
	w.keepLog(ctx, &r)
	return nil
}

// cleanUp retries until the host would have expired the shell itself.
func (w *worker) cleanUp(ctx context.Context) error {
	if !w.stored {
		return nil
	}
	for start := time.Now(); w.host != nil; task.Sleep(ctx, min(time.Second+time.Since(start), time.Minute)) {
		err := w.host.release(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err == nil {
			break
		}
		if !w.host.temporary(err) || time.Since(start) > winrm.IdleTimeout {
			w.env.Log.Warn("cannot remove a remote shell or script", "run", w.name, "err", err)
			break
		}
	}
	return w.journal.save(ctx, w.name, nil)
}
