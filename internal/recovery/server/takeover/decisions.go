package takeover

import (
	"cmp"
	"context"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// decisionInterval is how often the leader checks whether all decisions are made. The first
// interval also lets the triggers record their unknown work.
const decisionInterval = time.Minute

// LosesHistory reports whether the log may lack acknowledged entries because of a takeover.
func LosesHistory(t groupdef.Takeover) bool { return t.ID != "" && !t.Complete }

// Record logs that a takeover has lost a part of the history. No leader task may run before it
// returns.
func Record(ctx context.Context, env task.Env, t groupdef.Takeover) {
	ctx, done := context.WithCancel(ctx)
	defer done()
	if t.At.IsZero() {
		t.At = env.Now().UTC()
	}
	env.Loop(ctx, "forced takeover", func(ctx context.Context, r *task.Replica) error {
		err := env.Propose(ctx, r, task.NewID(), command.Of(entry.LoseHistory{Takeover: t.ID, At: t.At}))
		if err == nil {
			done()
		}
		return err
	})
}

// Decisions returns what still waits for an operator after a restore or a takeover. Groups that wait
// for a start or for a host say that themselves.
func Decisions(ctx context.Context, r *task.Replica) (list []*futago.Fact, _ error) {
	gap, found, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if err != nil {
		return nil, err
	}
	if !found || gap.Decided {
		return decisionsAfterRevert(ctx, r)
	}
	since := gap.From.UTC().Format(time.RFC3339)
	states, statesErr := r.Store.GroupStates(ctx)
	for _, s := range states {
		if s.Mirror.Resource == "" && !s.Mirror.Doubted.IsZero() {
			list = append(list, clusterfact.LostMirror.New(since, s.Group))
		}
	}
	held, heldErr := heldSessions(ctx, r, gap)
	if held > 0 {
		list = append(list, clusterfact.LostSessions.New(since, held))
	}
	unknown, unknownErr := unknownWork(ctx, r)
	if unknown > 0 {
		list = append(list, clusterfact.LostWork.New(since, unknown))
	}
	return list, cmp.Or(statesErr, heldErr, unknownErr)
}

func decisionsAfterRevert(ctx context.Context, r *task.Replica) ([]*futago.Fact, error) {
	reverts, err := work.Reverts.Scan(ctx, r.Records(), record.Range{})
	if len(reverts) == 0 {
		return nil, err
	}
	unknown, err := unknownWork(ctx, r)
	if unknown == 0 {
		return nil, err
	}
	since := work.Losses{Reverts: reverts}.Latest().From
	return []*futago.Fact{clusterfact.LostWork.New(since.UTC().Format(time.RFC3339), unknown)}, err
}

// heldSessions counts those that need a release or a stop: of job channels, and all after a loss from before 0.7.0.
func heldSessions(ctx context.Context, r *task.Replica, gap lost.Gap) (held int, _ error) {
	for q := (futago.SessionQuery{Open: true, Limit: futago.MaxPage}); ; {
		page, err := r.Store.Sessions(ctx, q)
		for _, s := range page.Sessions {
			beganBefore := !s.StartedAt.After(gap.From) || !s.StartedAt.After(gap.Until)
			mayRepeat := s.Trigger.Values[lost.MayRepeat] != ""
			if s.Whole.Held && s.Whole.Lost.IsZero() && (beganBefore || mayRepeat) {
				held++
			}
		}
		if err != nil || page.Next == 0 {
			return held, err
		}
		q.Before = page.Next
	}
}

func unknownWork(ctx context.Context, r *task.Replica) (unknown int, _ error) {
	list, err := ledger.Ledger{Replica: r}.List(ctx, "")
	for _, w := range list {
		if w.State == "unknown" {
			unknown++
		}
	}
	return unknown, err
}

// Watch is the leader task that notes when no decision is left, so that a status stops searching for them.
type Watch struct{ Env task.Env }

// Run works until ctx is done.
func (w Watch) Run(ctx context.Context) { w.Env.Loop(ctx, "lost history", w.settle) }

func (w Watch) settle(ctx context.Context, r *task.Replica) error {
	gap, found, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if err != nil {
		return err
	}
	task.Sleep(ctx, decisionInterval)
	if !found || gap.Decided {
		return nil
	}
	b, err := record.Begin(ctx, r.Records(), string(lost.Gaps))
	if err != nil {
		return err
	}
	left, err := Decisions(ctx, r)
	if err != nil || left != nil {
		return err
	}
	latest, _, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if err != nil || latest.Entry != gap.Entry {
		return err
	}
	gap.Decided = true
	return writeGap(ctx, w.Env, r, b, gap)
}

// NoteUndecided has the status search for decisions again, because one has been added. It always
// writes, so that a concurrent [Watch] fails.
func NoteUndecided(ctx context.Context, env task.Env, r *task.Replica) error {
	b, beginErr := record.Begin(ctx, r.Records(), string(lost.Gaps))
	gap, found, err := lost.Gaps.Get(ctx, r.Records(), lost.Latest)
	if err := cmp.Or(beginErr, err); err != nil || !found {
		return err
	}
	gap.Decided = false
	return writeGap(ctx, env, r, b, gap)
}

func writeGap(ctx context.Context, env task.Env, r *task.Replica, b record.Batch, gap lost.Gap) error {
	if err := lost.Gaps.Put(&b, lost.Latest, gap); err != nil {
		return err
	}
	return env.Propose(ctx, r, task.NewID(), command.Of(entry.WriteRecords(b)))
}
