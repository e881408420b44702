package console

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// alertReader and alertOperator are optional parts of Backend and Changes.
type (
	alertReader interface {
		Alerts(ctx context.Context, q alert.Query) (alert.Page, error)
		Alert(ctx context.Context, id uint64) (alert.Alert, error)
	}
	alertOperator interface {
		OperateAlerts(ctx context.Context, op alert.Operation) error
	}
)

var errNoAlerts error = futago.Errorf(futago.CodeNotFound, "this server has no alerts")

// maxTiles bounds the status grid. It is sorted worst first.
const maxTiles = 60

type alertsBody struct {
	alert.Page
	Query    alert.Query
	Activity activity
	More     string // link to the next page
}

func priorityLook(p alert.Priority) string {
	return map[alert.Priority]string{alert.Critical: "bad", alert.Warning: "poor", alert.Unknown: "fair", alert.OK: "good", alert.Removed: "fair", alert.Info: "fair", alert.NotMonitored: "dim"}[p]
}

// home shows the alerts. A query is an event search, and a manager that cannot read its
// alerts shows the event page instead.
func (c *console) home(w http.ResponseWriter, r *http.Request, who Caller) error {
	if r.URL.RawQuery == "" {
		if err := c.alertsPage(w, r, who); err == nil || r.Header.Get(partHeader) != "" {
			return err
		}
	}
	return c.live(w, r, who)
}

func (c *console) alertsPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	reader, ok := c.o.Backend.(alertReader)
	if !ok {
		return errNoAlerts
	}
	form := r.URL.Query()
	b := alertsBody{Query: alert.Query{Resolved: form.Has("resolved"), On: form.Get("on"), Name: form.Get("name"), Priority: alert.Priority(form.Get("priority"))}}
	b.Query.Cursor, _ = strconv.ParseUint(form.Get("cursor"), 10, 64) // else the first page
	if b.Page, err = reader.Alerts(r.Context(), b.Query); err != nil {
		return err
	}
	if b.Next != 0 {
		form.Set("cursor", fmt.Sprint(b.Next))
		b.More = "/alerts?" + form.Encode()
	}
	b.Scopes = b.Scopes[:min(len(b.Scopes), maxTiles)]
	b.Activity, _ = c.recent.get(r.Context()) // alerts are shown without it
	return c.show(w, r, "alerts", page{Title: "Alerts", Nav: "/", Caller: who, Body: b})
}

func alertID(text string) (uint64, error) {
	id, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, futago.Errorf(futago.CodeNotFound, "alert %q does not exist", text)
	}
	return id, nil
}

func (c *console) alertPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader, ok := c.o.Backend.(alertReader)
	if !ok {
		return errNoAlerts
	}
	id, err := alertID(chi.URLParam(r, "id"))
	if err != nil {
		return err
	}
	a, err := reader.Alert(r.Context(), id)
	if err != nil {
		return err
	}
	return c.show(w, r, "alert", page{Title: "Alert", Name: fmt.Sprint(id), Nav: "/", Caller: who, Body: &a})
}

func (c *console) operateAlerts(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxForm); err != nil {
		return err
	}
	by, err := c.o.Changes(r, r.PostForm.Get("key"))
	if err != nil {
		return err
	}
	operator, ok := by.(alertOperator)
	if !ok {
		return errNoAlerts
	}
	op := alert.Operation{Action: r.PostForm.Get("verb"), Comment: r.PostForm.Get("comment")}
	if d := r.PostForm.Get("for"); d != "" {
		if err := op.For.UnmarshalText([]byte(d)); err != nil {
			return err
		}
	}
	for _, text := range r.PostForm["alert"] {
		id, err := alertID(text)
		if err != nil {
			return err
		}
		op.IDs = append(op.IDs, id)
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	if err := operator.OperateAlerts(ctx, op); err != nil {
		return err
	}
	http.Redirect(w, r, local(r.PostForm.Get("next")), http.StatusSeeOther)
	return nil
}
