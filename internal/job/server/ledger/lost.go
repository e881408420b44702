package ledger

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
)

// HeldByLoss reports whether a session waits for a decision about a lost history. It runs nothing,
// and the next attempt at its work ends it.
func HeldByLoss(whole *futago.SessionJob) bool {
	return whole.Held && !whole.Lost.IsZero() && whole.State != futago.JobEnded
}

// Weigh applies the lost parts of the history to some records: what may have run there is unknown,
// unless an agent remembers it.
func (l Ledger) Weigh(ctx context.Context, records ...*work.Record) error {
	if !slices.ContainsFunc(records, func(r *work.Record) bool { return r.Troubled }) {
		return nil
	}
	losses, err := work.ReadLosses(ctx, l.Records())
	for i := 0; err == nil && i < len(records); i++ {
		records[i].Doubt(losses)
		err = l.weigh(ctx, records[i], nil, losses.Latest(), futago.MaxJobDepth)
	}
	return err
}

// weigh enters the evidence for one record. depth bounds the nested work that it reads.
// Nested work gets lostAs, its IDs in the lost history, from the outer work.
func (l Ledger) weigh(ctx context.Context, r *work.Record, lostAs []string, latest futago.Period, depth int) error {
	if !r.Troubled || !r.SpansLoss() || depth == 0 {
		return nil
	}
	if r.LostFiles() {
		return l.weighFiles(ctx, r, latest)
	}
	unit, err := l.unitOf(ctx, r)
	if unit == nil || err != nil {
		return err
	}
	if r.Cause.Kind == "file" {
		if lostAs, err = l.lostIDs(ctx, r); err != nil {
			return err
		}
	}
	outcomes, err := l.outcomesOf(ctx, append([]string{r.ID}, lostAs...))
	if err != nil {
		return err
	}
	outdated := func(o work.Outcome) bool { return !o.Lost.Equal(latest.Until) } // the latest loss may have repeated the job
	e := work.Evidence{Unit: unit, Members: l.Machine.Index().Members, Outcomes: slices.DeleteFunc(outcomes, outdated), Nested: map[futago.JobID]string{}}
	for _, j := range r.Left() {
		def := batch.Find(&unit.Job, j.Job)
		if !j.Lost || j.Nested != "" || def == nil || def.Start == nil {
			continue
		}
		if e.Nested[j.Job], err = l.nestedSuccess(ctx, r, lostAs, def, latest, depth-1); err != nil {
			return err
		}
	}
	r.Weigh(e)
	return nil
}

// lostIDs returns the [Arrival.LostAs] of a file's work.
func (l Ledger) lostIDs(ctx context.Context, r *work.Record) ([]string, error) {
	h, _, err := Histories.Get(ctx, l.Records(), HistoryKey(r))
	own := slices.IndexFunc(h.Arrivals, func(a Arrival) bool { return a.Work == r.ID })
	if own < 0 {
		return nil, err
	}
	return h.Arrivals[own].LostAs, err
}

// outcomesOf returns what the agents remember under the IDs of one piece of work, the oldest first.
func (l Ledger) outcomesOf(ctx context.Context, ids []string) (all []work.Outcome, _ error) {
	for _, id := range ids {
		outcomes, err := work.Outcomes.Scan(ctx, l.Records(), record.Prefix(id+"/"))
		if err != nil {
			return nil, err
		}
		all = append(all, outcomes...)
	}
	slices.SortStableFunc(all, func(a, b work.Outcome) int { return a.Granted.Compare(b.Granted) })
	return all, nil
}

// unitOf returns the definition of a record's latest session, or else the current one. It may be nil.
func (l Ledger) unitOf(ctx context.Context, r *work.Record) (*futago.JobUnit, error) {
	s, err := l.Session(ctx, r.Latest)
	if s != nil {
		return &s.Start.Unit, err
	}
	if err != nil {
		return nil, err
	}
	unit, err := l.Store.JobUnit(ctx, r.Unit)
	if err != nil {
		return nil, ignoreNotFound(err)
	}
	return &unit, nil
}

// nestedSuccess returns the lost session in which the unit that a job starts has done all its jobs, or "".
func (l Ledger) nestedSuccess(ctx context.Context, outer *work.Record, outerLostAs []string, def *futago.Job, latest futago.Period, depth int) (string, error) {
	nested := &work.Record{
		ID: work.ChildID(outer.ID, def.ID), Unit: def.Start.Unit, Part: def.Start.Job, Given: def.Start.Variables,
		Start: work.Unknown, Troubled: true,
	}
	if err := l.OweAll(ctx, nested); err != nil {
		return "", err
	}
	nested.Doubt(work.Losses{})
	var lostAs []string
	for _, id := range outerLostAs {
		lostAs = append(lostAs, work.ChildID(id, def.ID))
	}
	if err := l.weigh(ctx, nested, lostAs, latest, depth); err != nil || !nested.Complete() {
		return "", err
	}
	return nested.Last().Session, nil
}

// weighFiles closes the record that stands for a trigger's files, once each of its agents has named them.
func (l Ledger) weighFiles(ctx context.Context, r *work.Record, latest futago.Period) error {
	t, err := l.Store.Trigger(ctx, r.Cause.By)
	if err != nil || t.File == nil || latest.Until.IsZero() {
		return ignoreNotFound(err)
	}
	for _, node := range l.Machine.Index().Nodes(t.File.On) {
		for _, name := range append(l.accountsOfHosts(node), string(node)) {
			told, _, err := work.Accounted.Get(ctx, l.Records(), name)
			if err != nil || !told.Until.Equal(latest.Until) {
				return err
			}
		}
	}
	r.NoFiles()
	return nil
}

// accountsOfHosts names the account of each host that a moving node may have had in the lost time.
func (l Ledger) accountsOfHosts(id futago.FacilityID) (names []string) {
	nodes := l.Machine.Index()
	if node, _ := nodes.Node(id); len(node.HostNames) < 2 {
		return nil
	}
	l.Machine.FindAgent(func(agent *futago.Agent) bool {
		if MayHaveServed(nodes, agent, id) {
			names = append(names, work.AccountOf(agent.ID))
		}
		return false
	})
	if len(names) < 2 { // the node's own account is that host's
		return nil
	}
	return names
}

// MayHaveServed reports whether an agent serves a node whenever its host has the node's address.
// The leader of a restored cluster does not know which hosts have had a floating address.
func MayHaveServed(nodes *node.Index, agent *futago.Agent, id futago.FacilityID) bool {
	if len(agent.Facilities) > 0 {
		return slices.Contains(agent.Facilities, id)
	}
	node, _ := nodes.Node(id)
	served, _ := nodes.Agent(futago.AgentPoll{HostNames: agent.KnownAs, Addresses: node.Addresses})
	return slices.Contains(served, id)
}
