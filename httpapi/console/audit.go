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
}

func (c *console) auditPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	reader := c.o.Services.Accounts
	if who.Role != futago.RoleAdmin {
		return futago.Errorf(futago.CodeForbidden, "only admins may read the audit trail")
	}
	form := r.URL.Query()
	b := auditBody{Query: audit.Query{Who: form.Get("who"), Object: form.Get("object")}}
	b.Query.Before, _ = strconv.ParseUint(form.Get("before"), 10, 64) // else the first page
	b.From, b.To = typed(form.Get("from")), typed(form.Get("to"))
	b.Query.From, b.Query.To, err = parsePeriod(b.From, b.To, c.localNow(r))
	if err != nil {
		return err
	}
	if b.Page, err = reader.AuditTrail(r.Context(), b.Query); err != nil {
		return err
	}
	if b.Next != 0 {
		form.Set("before", fmt.Sprint(b.Next))
		b.More = "/audit?" + form.Encode()
	}
	return c.show(w, r, "audit", page{Title: "Audit trail", Nav: "/audit", Caller: who, Body: b})
}
