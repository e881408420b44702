package catalog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	unreadableAlert = "secret-unreadable"
	keeperInterval  = 2 * time.Second
	// keeperRepeat is how soon an alert that an operator resolved is raised again.
	keeperRepeat = time.Minute
	// sealBatchBytes bounds one log entry of sealed objects.
	sealBatchBytes = 256 << 10
)

// SecretKeeper is the leader task that seals the credentials which an earlier cluster version
// stored in clear, and raises an alert for secrets that cannot be opened.
type SecretKeeper struct {
	Env    task.Env
	Keys   resource.Keys
	Alerts alert.Sink
}

// Run works until ctx is done.
func (k SecretKeeper) Run(ctx context.Context) { k.Env.Loop(ctx, "secrets", k.serve) }

func (k SecretKeeper) serve(ctx context.Context, r *task.Replica) error {
	if !r.AwaitRecords(ctx) {
		return nil
	}
	// No change makes a secret unreadable, so that scan ends once it finds none. A change that was
	// planned below cluster version 3 may still arrive in clear, so the other repeats after changes.
	var readable, sealed bool
	var checkedAt, sealedAt stamp
	var checked, sealing time.Time
	for {
		at, err := stampOf(ctx, r)
		start := time.Now()
		if err == nil && !readable && (at != checkedAt || time.Since(checked) >= keeperRepeat) {
			readable, err = k.report(ctx, r)
			checkedAt, checked = at, start
		}
		if err == nil && r.Machine.Version() >= clusterversion.V3 && (!sealed || at != sealedAt && time.Since(sealing) >= keeperRepeat) {
			sealed, err = k.seal(ctx, r)
			sealedAt, sealing = at, start
		}
		if err != nil {
			return err
		}
		select {
		case <-time.After(max(keeperInterval, scanRest*min(time.Since(start), time.Second))):
		case <-r.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// report keeps one alert open for each kind with unreadable secrets.
func (k SecretKeeper) report(ctx context.Context, r *task.Replica) (readable bool, _ error) {
	list, err := FindUnreadable(ctx, r, k.Keys)
	if err != nil {
		return false, err
	}
	problems := make([]alert.Signal, len(list))
	for i, u := range list {
		problems[i] = alert.System(unreadableAlert, u.Kind.Plural, alert.Critical, u.finding())
	}
	alerts, err := r.Alerts(ctx, k.Alerts, unreadableAlert)
	if err != nil {
		return false, err
	}
	for _, s := range alerts.SetAll(unreadableAlert, problems) {
		alerts.Recover(s, alertfact.SecretsReadable.New(s.Key))
	}
	return len(list) == 0, alerts.Commit(ctx)
}

// seal rewrites a batch of each kind, and reports whether there was nothing to do. It
// overwrites no edit, because apply refuses a batch if the configuration has changed since.
func (k SecretKeeper) seal(ctx context.Context, r *task.Replica) (done bool, failed error) {
	done = true
	for _, kind := range kinds.All {
		b, err := record.Begin(ctx, r.Records(), record.Configuration)
		var docs []record.Doc
		if err == nil {
			docs, err = Of(r, k.Keys).SealStored(ctx, kind)
		}
		for done = done && len(docs) == 0; err == nil && len(docs) > 0; {
			n := batchLength(docs)
			b.Writes, docs = docs[:n], docs[n:]
			err = Editor{Replica: r, Keys: k.Keys, ID: task.NewID(), Propose: func(ctx context.Context, id command.ID, p command.Proposal) error {
				return k.Env.Propose(ctx, r, id, p)
			}}.Rewrite(ctx, &b)
		}
		if err != nil && futago.CodeOf(err) != futago.CodeConflict {
			failed = errors.Join(failed, fmt.Errorf("seal the credentials of %s: %w", kind.Describe().Plural, err))
		}
	}
	return done, failed
}

// batchLength returns how many of the documents the next log entry takes.
func batchLength(docs []record.Doc) int {
	n, size := 1, len(docs[0].Value)
	for ; n < min(len(docs), record.MaxWrites) && size+len(docs[n].Value) < sealBatchBytes; n++ {
		size += len(docs[n].Value)
	}
	return n
}
