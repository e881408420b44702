package console

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
)

// shownWork is how many pieces of work the page lists.
const shownWork = 200

type owedBody struct {
	List  []owedRow
	Units []owedUnit
	More  bool
}

type owedRow struct {
	*work.UnfinishedWork
	// Added are the jobs that its unit has gained since it ran, and removed those that the unit has lost.
	Added, removed []futago.JobID
}

// Changed reports whether its file has changed in place, which a retry must be told to use.
func (w owedRow) Changed() bool { return fact.Is(w.Obstacle, workfact.Changed) }

// Gone reports whether its file has left its path, which a retry may have to be told to accept.
func (w owedRow) Gone() bool { return fact.Is(w.Obstacle, workfact.Gone) }

// Retriable reports whether it has a failure that a plain retry takes up.
func (w owedRow) Retriable() bool {
	return slices.Contains([]string{"failed", "missed", "running"}, w.State) && !fact.Is(w.Obstacle, workfact.Replaced)
}

// HasUnknown reports whether a retry would leave out a job because it may have run.
func (w owedRow) HasUnknown() bool {
	ofJob := slices.ContainsFunc(w.Jobs, func(j work.JobRecord) bool { return j.State == work.Unknown })
	return w.State == "unknown" || w.State == "failed" && ofJob
}

// Beginnings are the jobs from which it can run again.
func (w owedRow) Beginnings() []futago.JobID {
	finished := w.Finished() // with those that have warned
	failed := slices.DeleteFunc(w.Troubles(), func(id futago.JobID) bool { return slices.Contains(finished, id) })
	return slices.Concat(w.remaining(finished), w.remaining(failed), w.Added)
}

// Acceptable are the jobs that can be counted as done.
func (w owedRow) Acceptable() []futago.JobID { return append(w.remaining(w.Troubles()), w.Added...) }

// IsAdded reports whether a job is new to the work.
func (w owedRow) IsAdded(id futago.JobID) bool { return slices.Contains(w.Added, id) }

// remaining filters a list for the jobs that the unit still has.
func (w owedRow) remaining(ids []futago.JobID) []futago.JobID {
	return slices.DeleteFunc(ids, func(id futago.JobID) bool { return slices.Contains(w.removed, id) })
}

// owedRows returns the rows of some work, whose repairs use the units as they are now.
func (c *console) owedRows(ctx context.Context, list []work.UnfinishedWork) ([]owedRow, error) {
	var rows []owedRow
	units := map[futago.JobID]*futago.Job{}
	for i := range list {
		w := owedRow{UnfinishedWork: &list[i]}
		if _, read := units[w.Unit]; !read {
			unit, err := c.o.Services.Jobs.JobUnit(ctx, w.Unit)
			switch code := futago.CodeOf(err); {
			case err == nil:
				units[w.Unit] = &unit.Job
			case code == futago.CodeNotFound, code == futago.CodeForbidden:
				units[w.Unit] = nil
			default:
				return nil, err
			}
		}
		// An open session keeps the definition that it began with.
		if unit := units[w.Unit]; unit != nil && w.Session != "" && w.State != "running" {
			if err := c.compareJobs(ctx, &w, unit); err != nil {
				return nil, err
			}
		}
		rows = append(rows, w)
	}
	return rows, nil
}

// compareJobs notes how the jobs of a unit differ from those that its work has a record of.
func (c *console) compareJobs(ctx context.Context, w *owedRow, unit *futago.Job) error {
	leaves, recorded := work.Leaves(unit), map[futago.JobID]bool{}
	current := map[futago.JobID]bool{}
	for _, id := range leaves {
		current[id] = true
	}
	for i := range w.Jobs {
		id := w.Jobs[i].Job
		recorded[id] = true
		if !current[id] && batch.Find(unit, id) == nil {
			w.removed = append(w.removed, id)
		}
	}
	w.Added = slices.DeleteFunc(leaves, func(id futago.JobID) bool { return recorded[id] })
	if len(w.Added) == 0 {
		return nil
	}
	former, err := c.o.Services.Jobs.SessionUnit(ctx, w.Session)
	if code := futago.CodeOf(err); code == futago.CodeNotFound || code == futago.CodeForbidden {
		return nil
	}
	// The work of a part has no record of the rest of its unit.
	w.Added = slices.DeleteFunc(w.Added, func(id futago.JobID) bool { return batch.Find(&former.Job, id) != nil })
	return err
}

// remainder is one statement about the jobs that are left. With a Label, that and Jobs replace its fact.
type remainder struct {
	Label, Jobs string
	Fact        *futago.Fact
}

// Remaining says which jobs are left, and calls those that are owed failed.
func (w owedRow) Remaining() (list []remainder) {
	left := w.Left()
	statements := []*futago.Fact{left}
	if left == nil {
		return nil
	} else if items := left.Parts["items"]; items != nil {
		statements = items
	}
	for _, f := range statements {
		r := remainder{Fact: f}
		if fact.Is(f, workfact.Owed) {
			r.Label, r.Jobs = "failed:", fact.Arg(f, "jobs")
		}
		list = append(list, r)
	}
	return list
}

// owedUnit is a unit with several pieces of work, and those that each action on all of them takes.
type owedUnit struct {
	ID         futago.JobID
	Owed       []work.UnfinishedWork
	Waivable   []string
	HasUnknown bool
	// Series is its retry of all work, while that is active or the work at which it has stopped is unfinished.
	Series *work.Series
}

func (c *console) owedUnits(ctx context.Context, list []work.UnfinishedWork) (units []owedUnit, _ error) {
	byUnit := map[futago.JobID][]work.UnfinishedWork{}
	for _, w := range list {
		byUnit[w.Unit] = append(byUnit[w.Unit], w)
	}
	for _, id := range slices.Sorted(maps.Keys(byUnit)) {
		own := byUnit[id]
		u := owedUnit{ID: id, Owed: work.ToRetry(own)}
		u.HasUnknown = slices.ContainsFunc(u.Owed, func(w work.UnfinishedWork) bool { return owedRow{UnfinishedWork: &w}.HasUnknown() })
		for _, w := range work.Repairable(own) {
			open := slices.ContainsFunc(w.Jobs, func(j work.JobRecord) bool { return j.Pending })
			if w.ID != "" && !open {
				u.Waivable = append(u.Waivable, w.ID)
			}
		}
		series, err := c.o.Services.Jobs.RetrySeries(ctx, id)
		if err != nil {
			return nil, err
		}
		if series.IsActive() || series.Stopped != nil && slices.Contains(u.Waivable, series.Left[0]) {
			u.Series = &series
		}
		if len(u.Waivable) > 1 || u.Series != nil {
			units = append(units, u)
		}
		if len(units) == shownWork {
			break
		}
	}
	return units, nil
}

func (c *console) owedPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	var list []work.UnfinishedWork
	reader := c.o.Services.Jobs
	list, err = reader.UnfinishedWork(r.Context(), futago.JobID(typed(r.URL.Query().Get("unit"))))
	if err != nil {
		return err
	}
	b := owedBody{More: len(list) > shownWork}
	if b.Units, err = c.owedUnits(r.Context(), list); err != nil {
		return err
	}
	if b.List, err = c.owedRows(r.Context(), list[:min(len(list), shownWork)]); err != nil {
		return err
	}
	return c.show(w, r, "owed", page{Title: "Unfinished work", Nav: "/work", Caller: who, Body: b})
}

// operateWork retries, accepts or waives a piece of work, for a browser without scripts. See work.js.
func (c *console) operateWork(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxForm); err != nil {
		return err
	}
	by, err := c.actor(r)
	if err != nil {
		return err
	}
	op, known := map[string]work.WorkOperation{
		"retry":   {Verb: work.VerbRetry},
		"unknown": {Verb: work.VerbRetry, Unknown: true},
		"as-is":   {Verb: work.VerbRetry, AsIs: true},
		"from":    {Verb: work.VerbRetry, From: futago.JobID(r.PostForm.Get("from"))},
		"accept":  {Verb: work.VerbAccept, Jobs: []futago.JobID{futago.JobID(r.PostForm.Get("job"))}},
		"waive":   {Verb: work.VerbWaive},
	}[r.PostForm.Get("verb")]
	op.Comment = typed(r.PostForm.Get("comment"))
	operator := c.o.Services.Jobs
	if !known || len(op.Comment) > maxComment {
		return errNoAction()
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	out, err := operator.OperateWork(ctx, by, chi.URLParam(r, "id"), op)
	if err != nil {
		return err
	}
	next := "/work"
	if out.Session != "" {
		next = "/sessions/" + url.PathEscape(out.Session)
	}
	http.Redirect(w, r, next, http.StatusSeeOther)
	return nil
}

// shownBriefWork is how many pieces of work the page of an alert or a unit lists.
const shownBriefWork = 20

// workOfAlert returns the unfinished work that an open job alert is about, the oldest first.
func (c *console) workOfAlert(ctx context.Context, a *alert.Alert) (rows []owedRow, _ error) {
	reader := c.o.Services.Jobs
	if a.Unit == "" || !a.Open() || !c.reads("jobs") {
		return nil, nil
	}
	list, err := reader.AlertWork(ctx, []uint64{a.ID})
	if err == nil && len(list) == 0 && a.Session != "" {
		list, err = reader.UnfinishedWork(ctx, futago.JobID(a.Unit))
		list = slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return w.Session != a.Session })
	}
	if err != nil {
		return nil, err
	}
	return c.owedRows(ctx, list[:min(len(list), shownBriefWork)])
}

// sessionWork is what has become of the work of a session.
type sessionWork struct {
	// Owed is what the session has left unfinished, if it is that work's latest.
	Owed []owedRow
	// RepairedBy is the session that has finished the work, and ContinuedBy a later one that has not.
	RepairedBy, ContinuedBy string
}

// workOfSession also takes the choices from the jobs of a session that a later one has overtaken.
func (c *console) workOfSession(ctx context.Context, s *futago.SessionDetail, jobs []*jobRow) (w sessionWork, _ error) {
	ended := s.Whole.State == futago.JobEnded
	if !ended && len(failuresOf(jobs)) == 0 {
		return w, nil
	}
	list, errList := c.o.Services.Jobs.UnfinishedWork(ctx, s.Unit)
	heads, err := c.o.Services.Jobs.Sessions(ctx, futago.SessionQuery{Unit: s.Unit, Before: s.Number + 1, Limit: 1})
	if err := cmp.Or(errList, err); err != nil {
		return w, err
	}
	if len(heads.Sessions) > 0 && heads.Sessions[0].ID == s.ID {
		w.RepairedBy = heads.Sessions[0].MadeUpBy
	}
	var own []work.UnfinishedWork
	for i := range list {
		switch {
		case list[i].Session == s.ID:
			own = append(own, list[i])
		case ended && s.Work != "" && list[i].ID == s.Work:
			w.ContinuedBy = list[i].Session
		}
	}
	for _, j := range jobs {
		j.overtaken = w.RepairedBy != "" || w.ContinuedBy != ""
	}
	w.Owed, err = c.owedRows(ctx, own)
	return w, err
}

// workOfUnit returns the oldest of a unit's unfinished work.
func (c *console) workOfUnit(ctx context.Context, unit futago.JobID) ([]owedRow, error) {
	list, err := c.o.Services.Jobs.UnfinishedWork(ctx, unit)
	if err != nil {
		return nil, err
	}
	return c.owedRows(ctx, list[:min(len(list), shownBriefWork)])
}

// confirmHeader marks a refusal that the form may repeat with the field "confirmed", once the reader has agreed.
const confirmHeader = "Futago-Confirm"

// askBeforeResolving refuses to resolve alerts that give work up, unless the form confirms that.
func (c *console) askBeforeResolving(w http.ResponseWriter, r *http.Request, ids []uint64) error {
	reader := c.o.Services.Jobs
	if r.PostForm.Has("confirmed") {
		return nil
	}
	list, err := reader.AlertWork(r.Context(), ids)
	list = slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return w.EveryRun }) // their alerts stay open
	if len(list) == 0 || err != nil {
		return err
	}
	w.Header().Set(confirmHeader, "required")
	said := work.GivenUp(list)
	return &futago.Error{Code: futago.CodeConflict, Message: fact.Text(said), Fact: said}
}
