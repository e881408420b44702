package jobalerts

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// inboxPage is how many missed starts, waivers and closed alerts a round reads of each.
const inboxPage = 50

// records is the active records of work, as they are stored. This task is their only writer.
type records struct {
	active map[string]*work.Record
	// checked has, by unit, the revision whose removed jobs its records know.
	checked map[futago.JobID]uint64
	pruned  string // the last closed record that pruneClosed read
}

func (w *watch) ledger() ledger.Ledger { return ledger.Ledger{Replica: w.replica} }

func (w *watch) loadRecords(ctx context.Context) error {
	list, err := work.Active.Scan(ctx, w.replica.Records(), record.Range{})
	w.records = records{active: map[string]*work.Record{}, checked: map[futago.JobID]uint64{}}
	for i := range list {
		w.active[list[i].ID] = &list[i]
		err = cmp.Or(err, w.ledger().HideSecrets(ctx, &list[i]))
	}
	return err
}

// where returns the active records that match, the oldest first.
func (w *watch) where(matches func(*work.Record) bool) (list []*work.Record) {
	for _, x := range w.active {
		if matches(x) {
			list = append(list, x)
		}
	}
	slices.SortFunc(list, func(a, b *work.Record) int { return cmp.Or(a.Due.Compare(b.Due), cmp.Compare(a.ID, b.ID)) })
	return list
}

// find returns a record as of this round, or nil.
func (r *round) find(ctx context.Context, id string) (*work.Record, error) {
	x := cmp.Or(r.changed[id], r.active[id])
	if x != nil {
		return x, nil
	}
	return r.ledger().Stored(ctx, id)
}

// recordOf returns the record of a session's work. A new one is stored only once it is troubled.
func (r *round) recordOf(ctx context.Context, s *session) (x *work.Record, stored bool, _ error) {
	x, err := r.find(ctx, s.stored.Start.Work.ID)
	if x != nil || err != nil {
		return x, true, err
	}
	x = work.New(&s.stored.Start)
	x.Add(s.stored)
	if !x.Troubled || x.ID == s.id {
		return x, false, nil
	}
	x, err = r.rebuild(ctx, s) // it may have had earlier sessions
	return x, false, err
}

// rebuild returns the record of work that has none stored, from its sessions.
func (r *round) rebuild(ctx context.Context, s *session) (*work.Record, error) {
	e, err := r.ledger().Of(ctx, s.stored)
	if err != nil {
		return nil, err
	}
	return e.Record, r.inherit(ctx, e.Record, s)
}

// inherit makes new nested work exact if the work around it is, whichever attempt at that has started it.
func (r *round) inherit(ctx context.Context, x *work.Record, s *session) error {
	if x.Parent == "" {
		return nil
	}
	outer, err := r.session(ctx, s.parent)
	if outer == nil || err != nil {
		return err
	}
	parent, err := r.find(ctx, x.Parent)
	if parent == nil && err == nil {
		parent, err = r.rebuild(ctx, outer)
	}
	if err == nil {
		x.Exact = parent.Exact || x.CountsItself(&s.stored.Start.Unit, work.ByHand(&s.stored.Start))
	}
	return err
}

// catchUp enters the other work that has helped a waived record, which gets no credit while it is closed.
func (r *round) catchUp(ctx context.Context, x *work.Record) error {
	if x.Waiver == nil || x.Superseded() {
		return nil
	}
	for _, j := range slices.Clone(x.Jobs) { // first, because what follows nested work is settled only after it
		if j.Nested == "" {
			continue
		}
		nested, err := r.find(ctx, work.ChildID(x.ID, j.Job))
		if nested != nil && err == nil {
			err = r.catchUp(ctx, nested)
			x.Follow(j.Job, nested)
		}
		if err != nil {
			return err
		}
	}
	heads, err := ledger.Sessions(ctx, r.replica, futago.SessionQuery{Unit: x.Unit, From: x.Since})
	if err != nil {
		return err
	}
	for _, h := range slices.Backward(heads) {
		if h.Work == x.ID || !x.MayCount(&h.SessionStart) {
			continue
		}
		s, err := r.ledger().Session(ctx, h.ID)
		if err != nil {
			return err
		}
		if s != nil && s.Start.Work.ID != x.ID {
			x.Add(s)
		}
	}
	return nil
}

func isActive(x *work.Record) bool {
	return x.Unfinished() || x.Alerts.Priority != "" || x.Alerts.NotStarted != "" || len(x.Alerts.Results) > 0
}

// update changes a record, and makes its alerts and the work around it follow. s is the session
// that was read, if any.
func (r *round) update(ctx context.Context, x *work.Record, s *session, change func() error) error {
	before, _ := json.Marshal(x) // its types cannot fail
	err := change()
	for _, j := range slices.Clone(x.Jobs) {
		if err == nil && j.Nested != "" {
			err = r.follow(ctx, x, j.Job)
		}
	}
	if err == nil {
		err = cmp.Or(r.weigh(ctx, x), r.ledger().HideSecrets(ctx, x))
	}
	if err != nil {
		return err
	}
	r.followStart(x)
	r.followFailure(x)
	err = r.followResults(ctx, x, s)
	after, _ := json.Marshal(x)
	if err != nil || (bytes.Equal(before, after) && isActive(x) == (r.active[x.ID] != nil)) {
		return err
	}
	r.size += len(after)
	return r.publish(ctx, x)
}

// publish saves a record, and makes the work around it follow.
func (r *round) publish(ctx context.Context, x *work.Record) error {
	err := r.save(ctx, x)
	if err != nil || x.Parent == "" {
		return err
	}
	parent, err := r.find(ctx, x.Parent)
	if parent == nil || err != nil {
		return err
	}
	return r.update(ctx, parent, nil, unchanged)
}

func unchanged() error { return nil }

func (r *round) follow(ctx context.Context, x *work.Record, job futago.JobID) error {
	nested, err := r.find(ctx, work.ChildID(x.ID, job))
	if nested != nil && err == nil {
		x.Follow(job, nested)
	}
	return err
}

// save has the round store a record.
func (r *round) save(ctx context.Context, x *work.Record) error {
	r.changed[x.ID] = x
	if !isActive(x) {
		x.Alerts = work.Alerts{}
		delete(r.active, x.ID)
		return nil
	}
	if r.active[x.ID] != nil {
		return nil
	}
	r.active[x.ID] = x
	delete(r.checked, x.Unit)
	if len(r.active) <= work.MaxUnfinished {
		return nil
	}
	others := r.where(func(o *work.Record) bool { return o.Unit == x.Unit && o != x && !o.IsArrival() })
	if len(others) < work.MaxUnfinished {
		return nil
	}
	return r.waive(ctx, others[0], work.Waiver{Why: work.TooMany, At: r.Env.Now().UTC()})
}

// storeRecords adds the changed records to the batch.
func (r *round) storeRecords() (err error) {
	for _, id := range slices.Sorted(maps.Keys(r.changed)) {
		x, class, other := r.changed[id], work.Closed, work.Active
		if r.active[id] != nil {
			class, other = other, class
		}
		overflow := x.Latest == "" && x.Waiver != nil && x.Waiver.Why == work.TooMany
		if overflow { // a storm of events could otherwise leave a record for each
			class.Delete(&r.batch, id)
		} else {
			err = errors.Join(err, class.Put(&r.batch, id, *x))
		}
		other.Delete(&r.batch, id)
		if x.Start != "" {
			work.Missed.Delete(&r.batch, id)
		}
		if x.Start != "" && x.IsArrival() { // it may have been waived while it waited
			work.Waiting.Delete(&r.batch, id)
		}
	}
	return err
}

// credit enters an ended session in the other work that it counts for. It reports false if the round is full first.
func (r *round) credit(ctx context.Context, s *session) (complete bool, _ error) {
	for _, x := range r.where(func(x *work.Record) bool { return x.ID != s.stored.Start.Work.ID && x.Counts(s.stored) }) {
		if r.full() {
			return false, nil
		}
		err := r.update(ctx, x, s, func() error {
			x.Add(s.stored)
			return nil
		})
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// waive gives up a piece of work, and the nested work that has failed within it.
func (r *round) waive(ctx context.Context, x *work.Record, w work.Waiver) error {
	w.Work = x.ID
	jobs := slices.Clone(x.Jobs)
	err := r.update(ctx, x, nil, func() error {
		x.Waive(w)
		r.retireResults(x)
		return nil
	})
	for _, j := range jobs {
		nested := r.active[work.ChildID(x.ID, j.Job)]
		if err == nil && j.Nested != "" && nested != nil && w.Why != work.UnitRemoved && w.Why != work.TooMany {
			err = r.waive(ctx, nested, w)
		}
	}
	return err
}

// takeMissed makes the starts that triggers have missed active.
func (r *round) takeMissed(ctx context.Context) error {
	list, err := work.Missed.Scan(ctx, r.replica.Records(), record.Range{Limit: 2 * work.MaxMissed})
	slices.SortStableFunc(list, func(a, b work.Record) int { return a.Due.Compare(b.Due) }) // the oldest names the alert
	for i := 0; err == nil && i < len(list) && !r.full(); i++ {
		x := cmp.Or(r.changed[list[i].ID], r.active[list[i].ID])
		if x != nil {
			work.Missed.Delete(&r.batch, x.ID)
			continue
		}
		err = r.takeMiss(ctx, &list[i])
	}
	return err
}

// takeMiss raises no alert for a start whose unit has just been removed, because that has given it up.
func (r *round) takeMiss(ctx context.Context, x *work.Record) error {
	def, err := r.unit(ctx, x.Unit)
	if err := cmp.Or(err, r.ledger().OweAll(ctx, x)); err != nil {
		return err
	}
	if def == nil {
		return r.waive(ctx, x, work.Waiver{Why: work.UnitRemoved, At: r.Env.Now().UTC()})
	}
	return r.update(ctx, x, nil, unchanged)
}

// takeWaivers enters the operators' waivers. Each stays until its record is stored.
func (r *round) takeWaivers(ctx context.Context) error {
	list, err := work.Waivers.Scan(ctx, r.replica.Records(), record.Range{Limit: inboxPage})
	r.more = r.more || len(list) == inboxPage
	for i := 0; err == nil && i < len(list) && !r.full(); i++ {
		var x *work.Record
		x, err = r.find(ctx, list[i].Work)
		if x != nil && err == nil {
			err = r.waive(ctx, x, list[i])
		}
		if x != nil || r.Env.Now().Sub(list[i].At).Abs() > missPause {
			work.Waivers.Delete(&r.batch, list[i].Work)
		}
	}
	return err
}

// takeClosings waives the work whose alerts operators have resolved.
func (r *round) takeClosings(ctx context.Context) error {
	list, err := alert.Closings.Scan(ctx, r.replica.Records(), record.Range{Limit: inboxPage})
	for i := 0; err == nil && i < len(list) && !r.full(); i++ {
		err = r.takeClosing(ctx, &list[i])
		if !r.full() {
			alert.Closings.Delete(&r.batch, alert.DocName(list[i].Alert))
		}
	}
	return err
}

func (r *round) takeClosing(ctx context.Context, c *alert.Closing) (err error) {
	for _, x := range r.where(func(x *work.Record) bool { return holds(x, c.Subject) }) {
		switch {
		case err != nil || r.full():
			return err
		case c.Name == jobResult:
			err = r.update(ctx, x, nil, func() error {
				maps.DeleteFunc(x.Alerts.Results, func(job futago.JobID, _ time.Time) bool { return resultSubject(x, job) == c.Subject })
				return nil
			})
		case ledger.GivesUp(c, x):
			err = r.waive(ctx, x, ledger.WaiverOf(c))
		}
	}
	return err
}

// holds reports whether a record keeps an alert open.
func holds(x *work.Record, s alert.Subject) bool {
	if ledger.IsOfWork(s) {
		return ledger.Holds(x, s)
	}
	for job := range x.Alerts.Results {
		if resultSubject(x, job) == s {
			return true
		}
	}
	return false
}

// dropRemoved waives the work of units and jobs that no longer exist.
func (r *round) dropRemoved(ctx context.Context) error {
	byUnit := map[futago.JobID][]*work.Record{}
	for _, x := range r.active {
		byUnit[x.Unit] = append(byUnit[x.Unit], x)
	}
	for unit, list := range byUnit {
		def, err := r.unit(ctx, unit)
		if err != nil {
			return err
		}
		if def != nil && r.checked[unit] == def.Revision {
			continue
		}
		now := r.Env.Now().UTC()
		for _, x := range list {
			switch {
			case err != nil || r.full():
				return err
			case def == nil:
				err = r.waive(ctx, x, work.Waiver{Why: work.UnitRemoved, At: now})
			default:
				err = r.update(ctx, x, nil, func() error {
					x.DropRemoved(func(id futago.JobID) bool { return findJob(&def.Job, id) != nil }, now)
					return nil
				})
			}
		}
		if err != nil {
			return err
		}
		if def != nil {
			r.checked[unit] = def.Revision
		}
	}
	return nil
}

// unit returns a unit's current definition, or nil if it was removed.
func (r *round) unit(ctx context.Context, id futago.JobID) (*futago.JobUnit, error) {
	def, read := r.units[id]
	if read {
		return def, nil
	}
	u, err := r.replica.Store.JobUnit(ctx, id)
	if err == nil {
		def = &u
	} else if futago.CodeOf(err) != futago.CodeNotFound {
		return nil, err
	}
	r.units[id] = def
	return def, nil
}

// pruneClosed deletes the closed records whose sessions have expired, unless a day needs them.
func (r *round) pruneClosed(ctx context.Context) error {
	list, err := work.Closed.Scan(ctx, r.replica.Records(), record.Range{After: r.pruned, Limit: prunePage / 10})
	r.pruned = ""
	for _, x := range list {
		s, err := r.session(ctx, x.Latest)
		if err != nil {
			return err
		}
		r.pruned = x.ID
		needed, err := r.decidesDay(ctx, &x)
		if err != nil {
			return err
		}
		if s == nil && !needed && r.changed[x.ID] == nil {
			work.Closed.Delete(&r.batch, x.ID)
		}
	}
	return err
}

func (w *watch) isHeld(s alert.Subject) bool {
	return w.where(func(x *work.Record) bool { return holds(x, s) }) != nil
}

// retireUnheld ends the alerts of whole units that no record keeps open.
func (w *watch) retireUnheld(ctx context.Context) error {
	recorded, err := record.Migrated(ctx, w.replica.Records(), RecordUnitAlerts.Name)
	for _, s := range slices.Concat(w.alerts.Open(jobFailed), w.alerts.Open(jobResult)) {
		if recorded && s.Work == "" && !w.isHeld(s) {
			unit, _, _ := strings.Cut(s.Key, "/")
			w.alerts.Retire(s, workfact.Unproven.New(unit))
		}
	}
	return err
}
