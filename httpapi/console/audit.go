package console

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/futago/futago"
	audit "github.com/futago/futago/internal/access"
)

// auditReader and customRole are optional parts of Backend.
type (
	auditReader interface {
		AuditTrail(ctx context.Context, q audit.Query) (audit.Page, error)
	}
	customRole interface {
		RoleName() futago.Role
		Shows(path string) bool
	}
)

// framedPage is a page with its header. Caller has only a custom role's rights on that page.
type framedPage struct {
	page
	Role  futago.Role
	Links []navItem
}

// ClusterLine reports whether the caller may see the cluster's status.
func (p framedPage) ClusterLine() bool {
	return slices.ContainsFunc(p.Links, func(n navItem) bool { return n.Path == "/cluster" })
}

// header returns the name of the caller's role and the pages that it may open.
func (c *console) header(who Caller) (futago.Role, []navItem) {
	if role, ok := c.o.Backend.(customRole); ok {
		return role.RoleName(), audit.Filter(nav, func(n navItem) bool { return role.Shows(n.Path) })
	}
	if _, ok := c.o.Backend.(auditReader); ok && who.Role == futago.RoleAdmin {
		return who.Role, append(slices.Clone(nav), navItem{"/audit", "Audit"})
	}
	return who.Role, nav
}

type auditBody struct {
	audit.Page
	Query audit.Query
	More  string
}

func (c *console) auditPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	reader, ok := c.o.Backend.(auditReader)
	if !ok || who.Role != futago.RoleAdmin {
		return futago.Errorf(futago.CodeForbidden, "only admins may read the audit trail")
	}
	form := r.URL.Query()
	b := auditBody{Query: audit.Query{Who: form.Get("who"), Object: form.Get("object")}}
	b.Query.Before, _ = strconv.ParseUint(form.Get("before"), 10, 64) // else the first page
	if b.Page, err = reader.AuditTrail(r.Context(), b.Query); err != nil {
		return err
	}
	if b.Next != 0 {
		form.Set("before", fmt.Sprint(b.Next))
		b.More = "/audit?" + form.Encode()
	}
	return c.show(w, r, "audit", page{Title: "Audit trail", Nav: "/audit", Caller: who, Body: b})
}
