package console

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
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

// HasUnknown reports whether continuing would leave out a job because it may have run.
func (w owedRow) HasUnknown() bool {
	ofJob := slices.ContainsFunc(w.Jobs, func(j work.JobRecord) bool { return j.State == work.Unknown })
	return w.State == "unknown" || w.State == "failed" && ofJob
}

// owedUnit is a unit with several pieces of work, and those that each action on all of them takes.
type owedUnit struct {
	ID                futago.JobID
	Owed, WithUnknown []work.UnfinishedWork
	Waivable          []string
	HasUnknown        bool
}

func owedUnits(list []work.UnfinishedWork) (units []owedUnit) {
	byUnit := map[futago.JobID][]work.UnfinishedWork{}
	for _, w := range list {
		byUnit[w.Unit] = append(byUnit[w.Unit], w)
	}
	for _, id := range slices.Sorted(maps.Keys(byUnit)) {
		own := byUnit[id]
		u := owedUnit{ID: id, Owed: work.ToContinue(own, false), WithUnknown: work.ToContinue(own, true)}
		u.HasUnknown = slices.ContainsFunc(u.WithUnknown, func(w work.UnfinishedWork) bool { return owedRow{&w}.HasUnknown() })
		for _, w := range own {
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
	if reader != nil {
		list, err = reader.UnfinishedWork(r.Context(), futago.JobID(typed(r.URL.Query().Get("unit"))))
	}
	if err != nil {
		return err
	}
	b := owedBody{Units: owedUnits(list), More: len(list) > shownWork}
	for i := range min(len(list), shownWork) {
		b.List = append(b.List, owedRow{&list[i]})
	}
	return c.show(w, r, "owed", page{Title: "Unfinished work", Nav: "/work", Caller: who, Body: b})
}

// operateWork continues or waives a piece of work.
func (c *console) operateWork(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxForm); err != nil {
		return err
	}
	by, err := c.actor(r)
	if err != nil {
		return err
	}
	op, known := map[string]work.WorkOperation{
		"continue": {Verb: work.VerbContinue},
		"current":  {Verb: work.VerbContinue, Current: true},
		"unknown":  {Verb: work.VerbContinue, Unknown: true},
		"waive":    {Verb: work.VerbWaive},
	}[r.PostForm.Get("verb")]
	op.Comment = typed(r.PostForm.Get("comment"))
	operator := c.o.Services.Jobs
	if !known || operator == nil || len(op.Comment) > maxComment {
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
