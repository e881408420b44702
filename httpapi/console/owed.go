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
	"github.com/futago/futago/internal/job/work"
)

// shownWork is how many pieces of work the page lists.
const shownWork = 200

type owedBody struct {
	List  []owedRow
	Units []owedUnit
	More  bool
}

type owedRow struct{ *work.UnfinishedWork }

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
	return append(finished, slices.DeleteFunc(w.Troubles(), func(id futago.JobID) bool { return slices.Contains(finished, id) })...)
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
}

func owedUnits(list []work.UnfinishedWork) (units []owedUnit) {
	byUnit := map[futago.JobID][]work.UnfinishedWork{}
	for _, w := range list {
		byUnit[w.Unit] = append(byUnit[w.Unit], w)
	}
	for _, id := range slices.Sorted(maps.Keys(byUnit)) {
		own := byUnit[id]
		u := owedUnit{ID: id, Owed: work.ToRetry(own)}
		u.HasUnknown = slices.ContainsFunc(u.Owed, func(w work.UnfinishedWork) bool { return owedRow{&w}.HasUnknown() })
		for _, w := range work.Repairable(own) {
			open := slices.ContainsFunc(w.Jobs, func(j work.JobRecord) bool { return j.Pending })
			if w.ID != "" && !open {
				u.Waivable = append(u.Waivable, w.ID)
			}
		}
		if len(u.Waivable) > 1 && len(units) < shownWork {
			units = append(units, u)
		}
	}
	return units
}

func (c *console) owedPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	var list []work.UnfinishedWork
	reader := c.o.Services.Jobs
	list, err = reader.UnfinishedWork(r.Context(), futago.JobID(typed(r.URL.Query().Get("unit"))))
	if err != nil {
		return err
	}
	b := owedBody{Units: owedUnits(list), More: len(list) > shownWork}
	for i := range min(len(list), shownWork) {
		b.List = append(b.List, owedRow{&list[i]})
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
	return briefWork(list), err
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
	for i := range list {
		switch {
		case list[i].Session == s.ID:
			w.Owed = append(w.Owed, owedRow{&list[i]})
		case ended && s.Work != "" && list[i].ID == s.Work:
			w.ContinuedBy = list[i].Session
		}
	}
	for _, j := range jobs {
		j.overtaken = w.RepairedBy != "" || w.ContinuedBy != ""
	}
	return w, nil
}

// workOfUnit returns the oldest of a unit's unfinished work.
func (c *console) workOfUnit(ctx context.Context, unit futago.JobID) ([]owedRow, error) {
	list, err := c.o.Services.Jobs.UnfinishedWork(ctx, unit)
	return briefWork(list), err
}

// briefWork returns the rows of a page that is about something else.
func briefWork(list []work.UnfinishedWork) (rows []owedRow) {
	for i := range min(len(list), shownBriefWork) {
		rows = append(rows, owedRow{&list[i]})
	}
	return rows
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
