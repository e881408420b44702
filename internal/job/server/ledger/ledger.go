// Package ledger reads the records of pieces of work from a replica, and brings them up to date
// with the sessions. The rules are in package work, and the job alerts store the records.
package ledger

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/task"
)

// Ledger reads one replica.
type Ledger struct{ *task.Replica }

// Session returns a session with its work, or nil if it has expired.
func (l Ledger) Session(ctx context.Context, id string) (*batch.Session, error) {
	stored, err := l.Store.Session(ctx, id)
	if err != nil {
		return nil, ignoreNotFound(err)
	}
	s := batch.Session{Number: stored.Number, Start: stored.Start, Jobs: stored.Jobs, Runs: stored.Runs}
	s.Mask = func(value string) string { return runsecrets.Finder{Replica: l.Replica}.Text(ctx, id, value) }
	if s.Start.Work == nil {
		s.Start.Work, err = l.Identify(ctx, &s.Start)
	}
	return &s, err
}

func ignoreNotFound(err error) error {
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	return err
}

// Identify returns the work of a new session, or of one from before cluster version 4.
func (l Ledger) Identify(ctx context.Context, s *futago.JobSession) (*futago.JobWork, error) {
	w, err := l.identify(ctx, s)
	if w != nil {
		w.LogNames = work.LogNames(&s.Unit)
	}
	return w, err
}

func (l Ledger) identify(ctx context.Context, s *futago.JobSession) (*futago.JobWork, error) {
	uses := work.Uses(&s.Unit)
	if !slices.Contains(uses, work.DayInput) {
		usesDay, err := l.usesDay(ctx, s.Unit.ID, map[futago.JobID]bool{})
		if err != nil {
			return nil, err
		}
		if usesDay {
			uses = append(uses, work.DayInput)
		}
	}
	id, _, nested := strings.Cut(s.Trigger.Run, "~")
	if !nested {
		return work.Identify(s, uses, nil), nil
	}
	parent, err := l.Session(ctx, id)
	if parent == nil {
		return work.Identify(s, uses, nil), err
	}
	w := work.Identify(s, uses, parent.Start.Work)
	w.ByHand = parent.Start.ClusterVersion >= clusterversion.V5 && work.ByHand(&parent.Start)
	return w, err
}

// usesDay reports whether a stored unit, or one that it starts, uses the business day.
func (l Ledger) usesDay(ctx context.Context, id futago.JobID, seen map[futago.JobID]bool) (uses bool, _ error) {
	seen[id] = true
	u, err := l.Store.JobUnit(ctx, id)
	if err != nil {
		return false, ignoreNotFound(err)
	}
	uses = slices.Contains(work.Uses(&u), work.DayInput)
	batch.First(&u.Job, func(j *futago.Job) bool {
		if !uses && j.Start != nil && !seen[j.Start.Unit] {
			uses, err = l.usesDay(ctx, j.Start.Unit, seen)
		}
		return uses || err != nil
	})
	return uses, err
}

// Stored returns a record as it is stored, or nil.
func (l Ledger) Stored(ctx context.Context, id string) (*work.Record, error) {
	for _, class := range []record.Class[work.Record]{work.Waiting, work.Missed, work.Active, work.Closed} { // the order in which it moves
		r, found, err := class.Get(ctx, l.Records(), id)
		switch {
		case err != nil:
			return nil, err
		case found && class == work.Waiting:
			err := l.OweAll(ctx, &r)
			r.Exact = true // no later success stands for a file that has yet to have its turn
			return &r, err
		case found && class == work.Missed:
			return &r, l.OweAll(ctx, &r)
		case found:
			return &r, nil
		}
	}
	return nil, nil //nolint:nilnil // most work has no record
}

// OweAll gives a missed start the jobs of its unit, and its rule for later runs.
func (l Ledger) OweAll(ctx context.Context, r *work.Record) error {
	u, err := l.Store.JobUnit(ctx, r.Unit)
	u.ID = r.Unit
	r.OweAll(&u)
	r.Exact = r.CountsItself(&u, false)
	return ignoreNotFound(err)
}

// Entry is a record as of the last commit.
type Entry struct {
	*work.Record
	// Open are the sessions that work on it now: its own, and those by hand with the same inputs.
	Open []string
	// Held are its own sessions that a lost history has held. They are not among Open.
	Held []string
	// Nested has the work that its failed jobs have started, by job.
	Nested map[futago.JobID]*Entry
}

// Of is [Ledger.Load] for the work of a stored session.
func (l Ledger) Of(ctx context.Context, s *batch.Session) (*Entry, error) {
	e, err := l.Load(ctx, s.Start.Unit.ID, s.Start.Day, s.Start.Work.ID)
	if e == nil && err == nil { // the session has just expired
		e = &Entry{Record: work.New(&s.Start)}
		e.Add(s)
	}
	return e, err
}

// Find is [Ledger.Load] for the ID of a record or of one of its sessions.
func (l Ledger) Find(ctx context.Context, id string) (*Entry, error) {
	s, err := l.Session(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case s != nil:
		return l.Of(ctx, s)
	}
	r, err := l.Stored(ctx, id)
	if r != nil && err == nil {
		return l.Load(ctx, r.Unit, r.Day, id)
	}
	// It is not stored until a second after its failure, nor while a run's outcome awaits a decision.
	page, errRecent := l.Store.Sessions(ctx, futago.SessionQuery{Limit: futago.MaxPage})
	i := slices.IndexFunc(page.Sessions, func(h futago.SessionHead) bool { return h.Work == id })
	if i < 0 || err != nil {
		return nil, cmp.Or(err, errRecent)
	}
	return l.Load(ctx, page.Sessions[i].Unit, page.Sessions[i].Day, id)
}

// Load returns a piece of work with all that its sessions have done, or nil if it has neither a
// record nor a session.
func (l Ledger) Load(ctx context.Context, unit futago.JobID, day, id string) (*Entry, error) {
	r, err := l.Stored(ctx, id)
	if err != nil {
		return nil, err
	}
	q := futago.SessionQuery{Unit: unit, Day: day}
	if r != nil && (!r.Exact || r.OfFile() || (work.Dated(r.Inputs) && r.Inputs[work.DayInput] == "")) {
		q.Day, q.From = "", r.Since
	}
	heads, err := Sessions(ctx, l.Replica, q)
	if err != nil {
		return nil, err
	}
	e := &Entry{Record: r}
	var others []*batch.Session
	for _, h := range slices.Backward(heads) {
		mayBeOwn := h.Work == id || h.Work == ""
		if !mayBeOwn && (e.Record == nil || !e.Troubled || !e.MayCount(&h.SessionStart)) {
			continue
		}
		s, err := l.Session(ctx, h.ID)
		if err != nil {
			return nil, err
		}
		if s != nil {
			e.add(s, id, &h.Whole)
		}
		if s != nil && s.Start.Work.ID != id {
			others = append(others, s)
		}
	}
	if e.Record == nil {
		return nil, nil //nolint:nilnil // as documented
	}
	err = l.follow(ctx, e)
	for i := 0; i < len(others) && len(e.Nested) > 0; i++ { // they may now settle what follows the nested work
		e.Add(others[i])
	}
	return e, cmp.Or(err, l.Weigh(ctx, e.Record), l.waive(ctx, e.Record), l.HideSecrets(ctx, e.Record))
}

func (e *Entry) add(s *batch.Session, id string, whole *futago.SessionJob) {
	own := s.Start.Work.ID == id
	if e.Record == nil && own {
		e.Record = work.New(&s.Start)
	}
	if e.Record == nil || !e.Counts(s) {
		return
	}
	switch {
	case whole.State == futago.JobEnded:
	case HeldByLoss(whole):
		if own && !slices.Contains(e.Held, s.Start.ID) {
			e.Held = append(e.Held, s.Start.ID)
		}
	case own || s.Start.Trigger.Kind == "manual":
		e.Open = append(e.Open, s.Start.ID)
	}
	e.Add(s)
}

// follow loads the nested work of the jobs that failed with it.
func (l Ledger) follow(ctx context.Context, e *Entry) error {
	e.Nested = map[futago.JobID]*Entry{}
	for _, j := range slices.Clone(e.Jobs) {
		if j.Nested == "" {
			continue
		}
		nested, err := l.Load(ctx, j.Nested, e.Day, work.ChildID(e.ID, j.Job))
		if err != nil {
			return err
		}
		if nested != nil {
			e.Nested[j.Job] = nested
			e.Follow(j.Job, nested.Record)
		}
	}
	return nil
}

// waive applies the waivers that the leader has yet to enter: by command, and by resolving an alert.
func (l Ledger) waive(ctx context.Context, records ...*work.Record) error {
	closings, errClosings := alert.Closings.Scan(ctx, l.Records(), record.Range{})
	waivers, errWaivers := work.Waivers.Scan(ctx, l.Records(), record.Range{})
	byWork := map[string]work.Waiver{}
	for _, w := range waivers {
		byWork[w.Work] = w
	}
	for _, r := range records {
		w, found := byWork[r.ID]
		if found {
			r.Waive(w)
		}
		for i := range closings {
			if GivesUp(&closings[i], r) {
				r.Waive(WaiverOf(&closings[i]))
			}
		}
	}
	return cmp.Or(errClosings, errWaivers)
}

// Sessions returns all sessions that a query selects, the newest first.
func Sessions(ctx context.Context, replica *task.Replica, q futago.SessionQuery) (list []futago.SessionHead, _ error) {
	q.Limit = futago.MaxPage
	for {
		page, err := replica.Store.Sessions(ctx, q)
		list, q.Before = append(list, page.Sessions...), page.Next
		if err != nil || page.Next == 0 {
			return list, err
		}
	}
}

// StoredOf returns all stored records of a unit, without the jobs of the starts that it has just missed.
func (l Ledger) StoredOf(ctx context.Context, unit futago.JobID) (list []work.Record, _ error) {
	for _, class := range []record.Class[work.Record]{work.Missed, work.Active, work.Closed} {
		all, err := class.Scan(ctx, l.Records(), record.Range{})
		if err != nil {
			return nil, err
		}
		list = append(list, slices.DeleteFunc(all, func(r work.Record) bool { return r.Unit != unit })...)
	}
	return list, nil
}

// recent is how many of the newest sessions are read beside the stored records, which follow within a second.
const recent = 20

// Unfinished returns the unfinished work of a unit, or of all for "", the oldest first.
// Its entries have only their own open sessions, and no nested work.
func (l Ledger) Unfinished(ctx context.Context, unit futago.JobID) ([]*Entry, error) {
	missed, errMissed := work.Missed.Scan(ctx, l.Records(), record.Range{})
	active, errActive := work.Active.Scan(ctx, l.Records(), record.Range{})
	open, errOpen := Sessions(ctx, l.Replica, futago.SessionQuery{Unit: unit, Open: true})
	newest, errNewest := l.Store.Sessions(ctx, futago.SessionQuery{Unit: unit, Limit: recent})
	err := cmp.Or(errMissed, errActive, errOpen, errNewest)
	for i := 0; err == nil && i < len(missed); i++ {
		err = l.OweAll(ctx, &missed[i])
	}
	byID := map[string]*Entry{}
	for _, r := range slices.Concat(missed, active) {
		if unit == "" || r.Unit == unit {
			byID[r.ID] = &Entry{Record: &r}
		}
	}
	ended := slices.DeleteFunc(newest.Sessions, func(h futago.SessionHead) bool { return h.Whole.State != futago.JobEnded })
	for _, h := range slices.Backward(slices.Concat(open, ended)) {
		if err == nil {
			err = l.addListed(ctx, byID, &h)
		}
	}
	if err != nil {
		return nil, err
	}
	list := slices.Collect(maps.Values(byID))
	var records []*work.Record
	for _, e := range list {
		records = append(records, e.Record)
	}
	err = cmp.Or(l.Weigh(ctx, records...), l.waive(ctx, records...), l.HideSecrets(ctx, records...))
	list = slices.DeleteFunc(list, func(e *Entry) bool {
		undecided := slices.ContainsFunc(e.Jobs, func(j work.JobRecord) bool { return j.Pending && j.State == work.Unknown })
		return !e.Unfinished() && !undecided
	})
	slices.SortFunc(list, func(a, b *Entry) int { return cmp.Or(a.Due.Compare(b.Due), cmp.Compare(a.ID, b.ID)) })
	return list, err
}

// addListed enters a session in the records that it counts for, and in a new one if it has failed.
func (l Ledger) addListed(ctx context.Context, byID map[string]*Entry, h *futago.SessionHead) error {
	open := h.Whole.State != futago.JobEnded
	undecided := slices.ContainsFunc(h.Persons, func(w futago.JobWait) bool { return w.Node != "" })
	troubled := undecided || !h.Whole.Lost.IsZero() || h.Worst != "" || (!open && h.Whole.Status != futago.JobNormal)
	if open && !troubled && byID[h.Work] == nil {
		return nil
	}
	s, err := l.Session(ctx, h.ID)
	if s == nil || err != nil {
		return err
	}
	id := s.Start.Work.ID
	if byID[id] == nil && troubled {
		withdrawn, err := l.Records().Get(ctx, Withdrawn, h.ID)
		if withdrawn != nil || err != nil {
			return err
		}
		byID[id], err = l.Of(ctx, s)
		if err != nil {
			return err
		}
	}
	for _, e := range byID {
		if e.ID == id || !open {
			e.add(s, e.ID, &h.Whole)
		}
	}
	return nil
}

// Withdrawn is the class of the repairs that were stopped because their problem was over. They owe nothing.
const Withdrawn = "withdrawn repair"

// MarkMadeUp names, for each failed session of a list, the one that did the rest of its work.
func (l Ledger) MarkMadeUp(ctx context.Context, list []futago.SessionHead) error {
	for i := range list {
		h := &list[i]
		if h.Whole.State != futago.JobEnded || h.Whole.Status == futago.JobNormal {
			continue
		}
		r, err := l.recordOf(ctx, h)
		if err != nil {
			return err
		}
		if r != nil {
			h.MadeUpBy = r.MadeUpBy(h.ID)
		}
	}
	return nil
}

func (l Ledger) recordOf(ctx context.Context, h *futago.SessionHead) (*work.Record, error) {
	if h.Work != "" {
		return l.Stored(ctx, h.Work)
	}
	return l.recordOfUnnamed(ctx, h)
}
