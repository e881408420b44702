package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

type alertsBody struct {
	Table *table[*alertRow]
	Query alert.Query
	// Show is handled, all, or empty for unhandled. Group is name, node or empty.
	Show, Group        string
	Unhandled, Handled int
	Newest             uint64
	Older              string // the next page of the history
	Problem            *futago.Error
	// From and To are the period of the history, as it was typed.
	From, To string

	groupSizes map[string]int
}

func alertColumns(now time.Time) []column[*alertRow] {
	return []column[*alertRow]{
		{Key: "id", Number: func(a *alertRow) float64 { return float64(a.ID) }},
		{Key: "priority", Title: "Priority", Translated: true, Text: func(a *alertRow) string { return string(a.Priority) }, Number: func(a *alertRow) float64 { return float64(a.Priority.Rank()) }},
		{
			Key: "since", Title: "Age", Class: "n", NotSearched: true,
			Text: func(a *alertRow) string { return a.Since.In(now.Location()).Format(time.RFC3339) }, Number: func(a *alertRow) float64 { return now.Sub(a.Since).Seconds() },
		},
		{Key: "node", Title: "Node", Text: func(a *alertRow) string { return a.Node }},
		{Key: "name", Title: "Alert", Text: func(a *alertRow) string { return a.Name }},
		{Key: "key", Text: func(a *alertRow) string { return a.Key }},
		{Key: "message", Title: "Message", Class: "wide-only", Text: func(a *alertRow) string { return a.Message }, Said: (*alertRow).Said},
		{Key: "state", Title: "State", Translated: true, Text: func(a *alertRow) string { return a.Status }},
		{Key: "handling", Translated: true, Text: func(a *alertRow) string { return a.Handling }, NotExported: true},
		{Key: "owner", Text: func(a *alertRow) string { return a.Ack.Owner }},
		{Key: "comment", Text: func(a *alertRow) string { return a.Comment }},
		{Key: "comment_by", Text: func(a *alertRow) string { return a.CommentBy }, NotExported: true},
		{Key: "node_name", Text: func(a *alertRow) string { return a.NodeName }, NotExported: true},
	}
}

// alertsAt returns the list of an address. After an error its table is empty.
func (c *console) alertsAt(r *http.Request, u *url.URL) (b alertsBody, err error) {
	v := u.Query()
	b.Query = alert.Query{Resolved: v.Has("resolved"), On: typed(v.Get("on")), Name: typed(v.Get("name")), Priority: alert.Priority(typed(v.Get("priority")))}
	b.Query.Cursor, _ = strconv.ParseUint(v.Get("cursor"), 10, 64) // else the first page
	b.From, b.To = typed(v.Get("from")), typed(v.Get("to"))
	b.Query.From, b.Query.To, err = parsePeriod(b.From, b.To, c.localNow(r))
	var list alertList
	switch {
	case err != nil:
	case b.Query == (alert.Query{}):
		list, err = c.allOpenAlerts(r)
	default:
		list, err = c.alertsOfPlaces(r.Context(), b.Query)
	}
	rows := list.unhandled()
	b.Unhandled, b.Handled = len(rows), len(list.rows)-len(rows)
	switch show := v.Get("show"); {
	case show == "all" || b.Query.Resolved:
		b.Show, rows = "all", list.rows
	case show == "handled":
		b.Show, rows = show, list.where((*alertRow).Handled)
	}
	for _, a := range rows {
		b.Newest = max(b.Newest, a.ID)
	}
	b.Table = tableAt(r, u, rows, "", alertColumns(c.localNow(r)))
	if list.next != 0 {
		b.Older = b.Table.With("cursor", fmt.Sprint(list.next))
	}
	if by := v.Get("group"); by == "name" || by == "node" {
		b.groupBy(by)
	}
	return b, err
}

// alertsOfPlaces is readAlerts for a query whose On may list several nodes and scopes.
func (c *console) alertsOfPlaces(ctx context.Context, q alert.Query) (alertList, error) {
	places := placesIn(q.On)
	if len(places) < 2 {
		q.On = strings.Trim(q.On, ", ")
		return c.readAlerts(ctx, q)
	}
	x, err := c.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return alertList{}, err
	}
	nodes, err := nodesIn(x, places)
	if err != nil {
		return alertList{}, err
	}
	q.On = ""
	list, err := c.readAlerts(ctx, q)
	list.rows = list.where(func(a *alertRow) bool { return nodes[futago.FacilityID(a.Node)] })
	return list, err
}

func (b *alertsBody) groupOf(a *alertRow) string {
	if b.Group == "node" {
		return a.Node
	}
	return a.Name
}

// groupBy moves each alert up to the first of its group.
func (b *alertsBody) groupBy(field string) {
	t, first := b.Table, map[string]int{}
	b.Group, b.groupSizes = field, map[string]int{}
	for i, a := range slices.Backward(t.Matching) {
		first[b.groupOf(a)] = i
		b.groupSizes[b.groupOf(a)]++
	}
	t.Matching = slices.SortedStableFunc(slices.Values(t.Matching), func(x, y *alertRow) int { return cmp.Compare(first[b.groupOf(x)], first[b.groupOf(y)]) })
	t.Rows = part(t.Matching, t.pager)
}

type alertGroup struct {
	Name, Link string
	Size       int
}

// GroupAt returns the group that starts at a row of the page, if one does.
func (b *alertsBody) GroupAt(i int) *alertGroup {
	a := b.Table.Rows[i]
	g := &alertGroup{Name: b.groupOf(a), Size: b.groupSizes[b.groupOf(a)]}
	switch {
	case b.Group == "" || i > 0 && b.groupOf(b.Table.Rows[i-1]) == g.Name:
		return nil
	case b.Group == "name":
		g.Link = b.Table.With("name", g.Name)
	case a.Registered:
		g.Name, g.Link = cmp.Or(a.NodeName, g.Name), b.Table.With("on", g.Name)
	}
	return g
}

func (c *console) alertsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	b, err := c.alertsAt(r, r.URL)
	p := page{Title: "Alerts", Nav: "/alerts", Caller: who, Body: &b}
	switch {
	case futago.CodeOf(err) == futago.CodeInvalid && !wantsCSV(r):
		b.Problem, p.Status = asError(err), http.StatusUnprocessableEntity
	case err != nil:
		return err
	case wantsCSV(r):
		return b.Table.writeCSV(w, "alerts")
	}
	b.Table.Rows = c.withLatestValues(r.Context(), b.Table.Rows)
	if b.Query.Resolved {
		p.Nav += "?resolved"
	} else if p.Operates() {
		b.Table.Form = "alert-form"
	}
	return c.show(w, r, "alerts", p)
}

// selectedAlerts returns the ticked alerts or, with all, those of the form's page that are neither unticked nor newer than the selection.
func (c *console) selectedAlerts(r *http.Request, from *url.URL) (ids []uint64, _ error) {
	if r.PostForm.Get("all") == "" {
		for _, text := range r.PostForm["alert"] {
			id, err := alertID(text)
			if err != nil {
				return nil, err
			}
			ids = append(ids, id)
		}
		return ids, nil
	}
	newest, err := alertID(r.PostForm.Get("newest"))
	if err != nil || from.Path != "/alerts" {
		return nil, errNoAction()
	}
	ticked, unticked := map[string]bool{}, map[string]bool{}
	for _, id := range r.PostForm["alert"] {
		ticked[id] = true
	}
	for _, id := range r.PostForm["except"] {
		unticked[id] = true
	}
	b, err := c.alertsAt(r, from)
	for _, a := range b.Table.Matching {
		if id := fmt.Sprint(a.ID); ticked[id] || a.ID <= newest && !unticked[id] {
			ids = append(ids, a.ID)
		}
	}
	return ids, err
}

// operateAlerts splits a large selection into operations, which commit one by one.
func (c *console) operateAlerts(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxForm); err != nil {
		return err
	}
	f := r.PostForm
	if _, err := c.actor(r); err != nil {
		return err
	}
	op := alert.Operation{Action: f.Get("verb"), Comment: f.Get("comment")}
	if op.Action == alert.ActionAck {
		op.Owner = typed(f.Get("owner"))
	}
	if d := f.Get("for"); d != "" {
		if err := op.For.UnmarshalText([]byte(d)); err != nil {
			return err
		}
	}
	from, _ := url.Parse(local(f.Get("next"))) // local has parsed it
	ids, err := c.selectedAlerts(r, from)
	if err != nil {
		return err
	} else if ids == nil && f.Get("all") == "" {
		return futago.Errorf(futago.CodeInvalid, "no alert is selected")
	}
	if op.Action == alert.ActionResolve {
		if err := c.askBeforeResolving(w, r, ids); err != nil {
			return err
		}
	}
	done, changed := 0, 0
	for op.IDs = range slices.Chunk(ids, alert.MaxSignals) {
		if f.Get("all") != "" || done > 0 { // the form's content identifies the change, and is audited
			f.Set("alert", fmt.Sprintf("%d of %d in %s, up to alert %d", done+len(op.IDs), len(ids), from, op.IDs[len(op.IDs)-1]))
		}
		n, err := c.applyToAlerts(r, op)
		if err != nil && done > 0 {
			return futago.Errorf(futago.CodeOf(err), "only %d of %d alerts were updated: %s", changed, len(ids), asError(err).Message)
		} else if err != nil {
			return err
		}
		done, changed = done+len(op.IDs), changed+n
	}
	from.Fragment = fmt.Sprint("updated-", changed)
	http.Redirect(w, r, from.String(), http.StatusSeeOther)
	return nil
}

func (c *console) applyToAlerts(r *http.Request, op alert.Operation) (changed int, _ error) {
	by, err := c.actor(r)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	return c.o.Services.Alerts.OperateAlerts(ctx, by, op)
}
