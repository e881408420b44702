package console

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// unitBody is a unit: what it asks, what it would do, and what it is made of.
type unitBody struct {
	futago.JobUnit
	Questions []question
	Part      futago.JobID // which job is to be started, "" for all
	Defs      []definition
	At        string // when the plan begins, as it was typed
	Plan      []futago.JobStep
	NoPlan    *futago.Error // why there is none
	Planned   bool          // the reader asked for the plan
	Recent    recentSessions
	Grid      runGrid
	Maps      []jobMap
	Triggers  []futago.TriggerStatus
	Zone      *time.Location // of the reader
	// Refused is why a session was not started.
	Refused *futago.Error
	// Day is the business day to start, or "" for the present.
	Day string
	// On has the nodes and scopes that the start is narrowed to, as they were typed. HasScopes says that it can be.
	On        string
	HasScopes bool
	Owed      []owedRow
}

// question is a variable that whoever starts a session is asked for.
type question struct {
	futago.JobVariable
	Answer string
	// Kept says that no field can show the default, which holds when nothing is filled in.
	Kept bool
}

// Field names of answers begin so. All but those to the first sort may be left out, and those
// to the last are in no address.
const (
	answerPrefix = "var."
	optionPrefix = "opt."
	secretPrefix = "secret."
)

// Secret reports whether the answer is one. A plan needs none.
func (q question) Secret() bool { return q.Type == futago.JobTypeSecret }

// Field is the name of the form's field. No text is an answer, no date is none.
func (q question) Field() string {
	if q.Secret() {
		return secretPrefix + q.Name
	}
	if q.Kept || q.Input() != "text" {
		return optionPrefix + q.Name
	}
	return answerPrefix + q.Name
}

// Input is the kind of the form's field.
func (q question) Input() string {
	switch q.Type {
	case futago.JobTypeNumber, futago.JobTypeDate:
		return string(q.Type)
	case futago.JobTypeSecret:
		return "password"
	default:
		return "text"
	}
}

func questionsOf(u *futago.JobUnit, given url.Values) (list []question) {
	for _, v := range u.Variables {
		if v.Ask == "" {
			continue
		}
		q := question{JobVariable: v, Kept: v.Value != nil && clean(*v.Value) != *v.Value}
		q.Choices = slices.DeleteFunc(slices.Clone(v.Choices), func(s string) bool { return clean(s) != s }) // nobody could tell them apart
		switch {
		case q.Secret(): // it does not come back
		case given.Has(q.Field()):
			q.Answer = clean(given.Get(q.Field()))
		case v.Value != nil && !q.Kept:
			q.Answer = *v.Value
		}
		list = append(list, q)
	}
	return list
}

// startOf reads what a form wants to be started.
func startOf(unit futago.JobID, v url.Values) futago.JobStart {
	s := futago.JobStart{Unit: unit, Job: futago.JobID(typed(v.Get("part"))), Variables: map[string]string{}}
	for k := range v {
		prefix, name, _ := strings.Cut(k, ".")
		switch prefix += "."; {
		case prefix == answerPrefix, (prefix == optionPrefix || prefix == secretPrefix) && v.Get(k) != "":
			s.Variables[name] = v.Get(k)
		}
	}
	return s
}

// narrowing reads the nodes of a start. Only an empty field means all of them.
func narrowing(text string) ([]futago.FacilityID, error) {
	on := placesIn(text)
	if on == nil && text != "" {
		return nil, futago.Errorf(futago.CodeInvalid, "there is no node or scope %q", text)
	}
	return on, nil
}

// hasScopes reports whether a job may run on a scope: that is, on anything but one known node.
func (c *console) hasScopes(ctx context.Context, top *futago.Job) bool {
	x, err := c.o.Services.Nodes.Repository(ctx)
	return err != nil || batch.First(top, func(j *futago.Job) bool {
		_, isNode := x.Node(futago.FacilityID(j.On))
		return j.Start != nil || j.On != "" && !isNode
	}) != nil
}

func (c *console) unitPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	v := r.URL.Query()
	b, err := c.unit(r.Context(), r, formatterOf(w), futago.JobID(chi.URLParam(r, "id")), v)
	if err != nil {
		return err
	}
	b.At, b.Planned = typed(v.Get("at")), v.Has("at")
	at, err := parseTime(b.At, c.localNow(r))
	if err == nil && r.Header.Get(partHeader) == "" {
		if at.IsZero() {
			at = c.o.Now()
		}
		b.Plan, err = c.plan(r.Context(), who, &b, startOf(b.ID, v), at)
	}
	if err != nil {
		b.NoPlan = asError(err)
	}
	return c.show(w, r, "unit", page{Name: string(b.ID), Nav: "/jobs", Caller: who, Body: b, unitTriggers: b.Triggers})
}

// plan returns what a start would do at a time. That of a business day or of some nodes is its dry run.
func (c *console) plan(ctx context.Context, who Caller, b *unitBody, start futago.JobStart, at time.Time) ([]futago.JobStep, error) {
	on, err := narrowing(b.On)
	if err != nil {
		return nil, err
	}
	if b.Day == "" && on == nil {
		return c.o.Services.Jobs.PlanJobs(ctx, start, at)
	}
	for _, q := range b.Questions {
		if q.Secret() && q.Value == nil {
			start.Variables[q.Name] = "{{" + q.Name + "}}" // no address has the answer
		}
	}
	out, err := c.o.Services.Jobs.StartDays(ctx, service.Actor{Name: who.Name, Request: new(resource.Request)}, batch.BusinessDays{JobStart: start, Day: b.Day, On: on, DryRun: true})
	if err != nil {
		return nil, err
	}
	return out.Days[0].Steps, nil
}

func (c *console) unit(ctx context.Context, r *http.Request, f formatter, id futago.JobID, given url.Values) (b unitBody, err error) {
	if b.JobUnit, err = c.o.Services.Jobs.JobUnit(ctx, id); err != nil {
		return b, err
	}
	b.Questions, b.Part, b.Defs = questionsOf(&b.JobUnit, given), futago.JobID(typed(given.Get("part"))), f.define(&b.Job, 0)
	b.Day, b.On = typed(given.Get("day")), typed(given.Get("on"))
	if r.Header.Get(partHeader) == "situation" {
		return b, nil
	}
	if b.Owed, err = c.workOfUnit(ctx, id); err != nil || r.Header.Get(partHeader) == "unfinished" {
		return b, err
	}
	triggers, err := c.triggersByUnit(ctx, resource.Referring(resource.ClassJobUnit, id))
	if err != nil {
		return b, err
	}
	b.Triggers, b.Zone = triggers[id], c.localNow(r).Location()
	if r.Header.Get(partHeader) == "" {
		b.Maps = jobMaps(&b.Job, func(job futago.JobID) boxLook { return boxLook{Link: "#job-" + string(job)} })
		b.HasScopes = c.hasScopes(ctx, &b.Job)
	}
	if b.Recent, err = c.recentSessions(ctx, id, shownSessions); err == nil && r.Header.Get(partHeader) != "of-unit" {
		b.Grid, err = c.runGrid(ctx, b.Recent, b.Defs[1:])
	}
	return b, err
}

// startSession starts a session. It asks before it repeats the work of a business day that is done.
func (c *console) startSession(ctx context.Context, w http.ResponseWriter, r *http.Request, by service.Actor, req batch.BusinessDays) (session string, _ error) {
	if req.Day != "" && !r.PostForm.Has("confirmed") {
		preview := req
		preview.DryRun = true
		out, err := c.o.Services.Jobs.StartDays(ctx, by, preview)
		if err != nil {
			return "", err
		}
		if out.Days[0].Repeats {
			w.Header().Set(confirmHeader, "required")
			return "", workfact.RepeatsDay.Error(futago.CodeConflict, req.Day)
		}
	}
	req.Again = req.Again || r.PostForm.Has("confirmed")
	out, err := c.o.Services.Jobs.StartDays(ctx, by, req)
	return out.ID, err
}

// toPlan leads from a form to the page with its plan.
func toPlan(w http.ResponseWriter, r *http.Request) {
	v := maps.Clone(r.PostForm)
	maps.DeleteFunc(v, func(k string, _ []string) bool {
		return k == "plan" || k == "key" || k == "next" || strings.HasPrefix(k, secretPrefix)
	})
	http.Redirect(w, r, link("/jobs/"+url.PathEscape(chi.URLParam(r, "id")), v), http.StatusSeeOther)
}

// start begins a session, for a browser without scripts. What was filled in comes back with a refusal.
func (c *console) start(w http.ResponseWriter, r *http.Request, who Caller) error {
	if err := readForm(w, r, maxAnswers); err != nil {
		return err
	}
	if r.PostForm.Has("plan") {
		toPlan(w, r)
		return nil
	}
	by, err := c.actor(r)
	if err != nil {
		return err
	}
	id := futago.JobID(chi.URLParam(r, "id"))
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	req := batch.BusinessDays{JobStart: startOf(id, r.PostForm), Day: typed(r.PostForm.Get("day"))}
	if req.On, err = narrowing(typed(r.PostForm.Get("on"))); err != nil {
		return err
	}
	session, err := c.startSession(ctx, w, r, by, req)
	if futago.CodeOf(err) == futago.CodeInvalid {
		b, e := c.unit(ctx, r, formatterOf(w), id, r.PostForm)
		if e != nil {
			return e
		}
		b.Refused = asError(err)
		return c.show(w, r, "unit", page{Name: string(id), Nav: "/jobs", Caller: who, Status: http.StatusUnprocessableEntity, Body: b, unitTriggers: b.Triggers})
	}
	if err != nil {
		return err
	}
	http.Redirect(w, r, "/sessions/"+url.PathEscape(session), http.StatusSeeOther)
	return nil
}
