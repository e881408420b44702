package machine

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// loseHistory applies the step of package lost, and reloads what the machine keeps of the state.
func (t *transaction) loseHistory(index uint64, p entry.LoseHistory, at time.Time) error {
	if p.Reverted {
		return t.noteRevert(p, at)
	}
	last, err := t.latestGap()
	if err != nil || p.Takeover == "" || last.Takeover == p.Takeover {
		return err
	}
	gap := lost.Gap{Takeover: p.Takeover, From: p.Parted, Until: p.At, Abandoned: !p.Parted.IsZero(), Entry: index}
	if !gap.Abandoned {
		if gap.From, err = t.lastEntryBefore(p.At); err != nil {
			return err
		}
	}
	err = t.tx.LoseHistory(store.Loss{Gap: gap, Version: t.m.version, PutRun: runTable{t.tx, t}.PutRun})
	if err != nil {
		return err
	}
	t.m.pending.loads++ // any class may have changed
	t.groups = true
	return t.reloadSessions()
}

// noteRevert puts the work of some units in doubt, because an agent has shown that the log has gone back.
func (t *transaction) noteRevert(p entry.LoseHistory, at time.Time) error {
	gap := lost.Gap{From: p.Parted, Until: p.At}
	loss := store.Loss{Gap: gap, Version: t.m.version, PutRun: runTable{t.tx, t}.PutRun}
	if err := t.tx.LoseUnits(loss, p.Units, at.UTC()); err != nil {
		return err
	}
	t.touch(string(work.Reverts))
	t.touch(string(work.Unannounced))
	return t.reloadSessions()
}

// markHeldSessions marks those that a loss below cluster version 7 has held, and that still wait for a decision.
func (t *transaction) markHeldSessions() error {
	gap, err := t.latestGap()
	if err != nil || gap.From.IsZero() || gap.Decided {
		return err
	}
	if err := t.tx.MarkHeldSessions(gap); err != nil {
		return err
	}
	return t.reloadSessions()
}

// reloadSessions gives the engine the open sessions as the store has changed them.
func (t *transaction) reloadSessions() error {
	t.starts = true
	t.m.world.tx = t.tx
	t.m.jobs = engine.New(t.m.world)
	return t.tx.EachOpenSession(func(s store.Session) error {
		t.m.progress.Add(1)
		t.m.jobs.Load(s.Start, s.Jobs, s.Runs)
		return nil
	})
}

// lastEntryBefore returns the time of the last entry before a takeover. Traps precede the takeover's
// own entry, so only the outage around it has that time.
func (t *transaction) lastEntryBefore(takeover time.Time) (time.Time, error) {
	outages, err := readOutages(t.tx)
	for _, o := range slices.Backward(outages) {
		if !o.From.After(takeover) && !o.Until.Before(takeover) {
			return o.From, err
		}
	}
	return takeover, err
}

func (t *transaction) latestGap() (gap lost.Gap, _ error) {
	stored, err := t.tx.Records().Get(string(lost.Gaps), lost.Latest)
	if err == nil && stored != nil {
		err = json.Unmarshal(stored, &gap)
	}
	return gap, err
}

// withholdRepeat turns a start that a lost history may have made too into unknown work.
func (t *transaction) withholdRepeat(p *command.StepTrigger, before futago.TriggerState) error {
	if p.Session == nil || p.Session.Work == nil {
		return nil
	}
	repeats, err := t.mayRepeat(p.Session)
	if err != nil || !repeats {
		return err
	}
	p.Missed = append(p.Missed, *work.NewMissed(p.Session, work.Unknown, nil))
	p.Session = nil
	p.State.Session = before.Session
	return nil
}

// mayRepeat reports whether a session is for an event from before a takeover, or for work of a reverted period.
// This host's spool may deliver the event only now, although the lost manager has had its own copy.
func (t *transaction) mayRepeat(s *futago.JobSession) (bool, error) {
	if s.Trigger.Kind == "event" {
		gap, err := t.latestGap()
		arrived, undated := time.Parse(time.RFC3339, s.Trigger.Values["at"])
		return !gap.Restored() && undated == nil && !arrived.After(gap.Until), err
	}
	if t.m.version < clusterversion.V7 {
		return false, nil
	}
	reverts, err := t.tx.Reverts()
	concerns := func(r work.Revert) bool { return !r.Units[s.Unit.ID].IsZero() && r.MayHaveRun(s.Work, s.Trigger) }
	return slices.ContainsFunc(reverts, concerns), err
}

// stopHeldAttempt ends the session that a lost history has held, because a new one takes its work over.
func (d *director) stopHeldAttempt(s *futago.JobSession) error {
	held := d.t.m.jobs.HeldAttempt(s)
	if held == "" {
		return nil
	}
	// If the stop is refused, so is the start.
	out, _ := d.t.m.jobs.Operate(d.now, futago.JobOperation{Session: held, Verb: futago.JobVerbStop, By: s.Trigger.By, Comment: "continued in session " + s.ID})
	return d.follow(out)
}

// noteLateResult passes the result of a run that the log has given up to its job, which may still wait for a decision.
func (d *director) noteLateResult(p command.Proposal) error {
	end, isEnd := p.(*command.EndRun)
	if !isEnd || d.t.m.version < clusterversion.V7 {
		return nil
	}
	result := &end.Result
	if result.End != futago.RunExited && result.End != futago.RunSignalled {
		return nil
	}
	run, _, err := d.t.tx.Run(result.Run)
	isIts := run.Facility == result.Facility && (run.Request == "" || run.Request == result.Request)
	if run.State == futago.RunStateIndeterminate && run.Stop == nil && run.Batch.Order.Session != "" && isIts {
		d.ends = append(d.ends, result)
	}
	return err
}
