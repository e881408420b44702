package console

import (
	"context"
	"net/http"
	"net/url"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
)

// shownWork is how many pieces of work the page lists.
const shownWork = 200

type owedBody struct {
	List []work.UnfinishedWork
	More bool
}

func (c *console) owedPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	var b owedBody
	reader := c.o.Services.Jobs
	if reader != nil {
		b.List, err = reader.UnfinishedWork(r.Context(), futago.JobID(typed(r.URL.Query().Get("unit"))))
	}
	if err != nil {
		return err
	}
	b.List, b.More = b.List[:min(len(b.List), shownWork)], len(b.List) > shownWork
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
