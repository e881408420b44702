package console

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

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
}

// listedChanges is up to how many changes of an entry the list shows. A larger entry has a page of its own.
const listedChanges = 10

// Listed returns the changes of an entry that the page shows: all, or else the few that were searched for.
func (b auditBody) Listed(e audit.Entry) []audit.Change {
	if b.Single || len(e.Changes) <= listedChanges {
		return e.Changes
	}
	var found []audit.Change
	for _, c := range e.Changes {
		if b.Query.Object != "" && strings.Contains(c.Object, b.Query.Object) && len(found) < listedChanges {
			found = append(found, c)
		}
	}
	return found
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
	if b.Next != 0 && !b.Single {
		form.Set("before", fmt.Sprint(b.Next))
		b.More = "/audit?" + form.Encode()
	}
	return c.show(w, r, "audit", page{Title: "Audit trail", Nav: "/audit", Caller: who, Body: b})
}
