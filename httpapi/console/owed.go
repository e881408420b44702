package console

import (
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

// operateWork retries, accepts or waives a piece of work.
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

// shownWorkOfAlert is how many pieces of work the page of an alert lists.
const shownWorkOfAlert = 20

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
	for i := range min(len(list), shownWorkOfAlert) {
		rows = append(rows, owedRow{&list[i]})
	}
	return rows, err
}

// workOfSession returns the work that a session has left unfinished, if it has ended and is that work's latest.
func (c *console) workOfSession(ctx context.Context, s *futago.SessionDetail) (rows []owedRow, _ error) {
	reader := c.o.Services.Jobs
	if s.Whole.State != futago.JobEnded {
		return nil, nil
	}
	list, err := reader.UnfinishedWork(ctx, s.Unit)
	for i := range list {
		if list[i].Session == s.ID {
			rows = append(rows, owedRow{&list[i]})
		}
	}
	return rows, err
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
