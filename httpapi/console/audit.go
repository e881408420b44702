package console

import (
	"fmt"
	"net/http"
	"strconv"

	audit "github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

type auditBody struct {
	audit.Page
	Query audit.Query
	More  string
	// From and To are the period, as it was typed.
	From, To string
	// Single says that the page has one entry, with all its changes.
	Single bool
	// Opened is the change of that entry whose diff the list has asked for.
	Opened *audit.Change
}

// listedChange is a change with its position in its entry.
type listedChange struct {
	audit.Change
	Position int
}

// listedChanges is up to how many changes of an entry the list shows. A larger entry has a page of its own.
const listedChanges = 10

// Listed returns the changes of an entry that the page shows: all, or else the few that were searched for.
func (b auditBody) Listed(e audit.Entry) (listed []listedChange) {
	showsAll := b.Single || len(e.Changes) <= listedChanges
	for i, c := range e.Changes {
		isSought := b.Query.Object != "" && len(listed) < listedChanges && c.Matches(b.Query.Object)
		if showsAll || isSought {
			listed = append(listed, listedChange{c, i})
		}
	}
	return listed
}

// changeAt returns a change of the page's single entry, unless that has expired.
func (b auditBody) changeAt(position string) (*audit.Change, error) {
	i, err := strconv.Atoi(position)
	hasEntry := b.Single && len(b.Entries) == 1 && b.Entries[0].ID+1 == b.Query.Before
	if err != nil || !hasEntry || i < 0 || i >= len(b.Entries[0].Changes) {
		return nil, futago.Errorf(futago.CodeNotFound, "the audit trail has no such change")
	}
	return &b.Entries[0].Changes[i], nil
}

func (c *console) auditPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	reader := c.o.Services.Accounts
	if who.Role != futago.RoleAdmin {
		return futago.Errorf(futago.CodeForbidden, "only admins may read the audit trail")
	}
	form := r.URL.Query()
	b := auditBody{Query: audit.Query{Who: form.Get("who"), Object: form.Get("object")}}
	b.Query.Before, _ = strconv.ParseUint(form.Get("before"), 10, 64) // else the first page
	if id, err := strconv.ParseUint(form.Get("entry"), 10, 64); err == nil {
		b.Single, b.Query = true, audit.Query{Before: id + 1, Limit: 1}
	}
	b.From, b.To = typed(form.Get("from")), typed(form.Get("to"))
	b.Query.From, b.Query.To, err = parsePeriod(b.From, b.To, c.localNow(r))
	if err != nil {
		return err
	}
	if b.Page, err = reader.AuditTrail(r.Context(), b.Query); err != nil {
		return err
	}
	if form.Has("change") {
		if b.Opened, err = b.changeAt(form.Get("change")); err != nil {
			return err
		}
	}
	if b.Next != 0 && !b.Single {
		form.Set("before", fmt.Sprint(b.Next))
		b.More = "/audit?" + form.Encode()
	}
	return c.show(w, r, "audit", page{Title: "Audit trail", Nav: "/audit", Caller: who, Body: b})
}
