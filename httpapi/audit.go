package httpapi

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5/middleware"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

// auditDraft is the entry of a request in progress.
type auditDraft struct {
	access.Entry
	// skip marks a dry run, or a request that the leader records.
	skip bool
}

type auditKey struct{}

func draftOf(ctx context.Context) *auditDraft {
	if d, ok := ctx.Value(auditKey{}).(*auditDraft); ok {
		return d
	}
	return &auditDraft{}
}

// audit records the changes, sign-ins and refusals of the API and console.
func (a *API) audit(next http.Handler) http.Handler {
	b := a.o.Services.Accounts
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		d := &auditDraft{}
		defer func() {
			if ww, ok := w.(middleware.WrapResponseWriter); ok {
				d.Status = ww.Status()
			}
			d.Outcome = d.outcome(r)
			if d.Outcome != "" {
				host, _, _ := net.SplitHostPort(r.RemoteAddr)
				d.At, d.From, d.Request = a.o.Now().UTC(), cmp.Or(host, "local"), r.Method+" "+r.URL.Path
				b.Audit(d.Entry)
			}
		}()
		next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), auditKey{}, d)))
	})
}

// outcome is empty for a request that is not recorded.
func (d *auditDraft) outcome(r *http.Request) string {
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead || r.URL.Path == "/config/yaml" || r.URL.Path == "/part/translate"
	download := r.URL.Path == "/api/v1/backup" || r.URL.Path == "/api/v1/diag"
	switch {
	case d.skip || d.Status == http.StatusMisdirectedRequest:
		return ""
	case d.Outcome == access.Refused || d.Status == http.StatusUnauthorized || d.Status == http.StatusForbidden || d.Status == http.StatusTooManyRequests:
		return access.Refused
	case r.URL.Path == tokensPath+"/"+drillProbe: // hundreds of them would crowd out real failures
		return ""
	case d.Who == "" || reads && !download || strings.HasPrefix(r.URL.Path, "/sign-in"):
		return d.Outcome
	case d.Status == 0 || d.Status == http.StatusGatewayTimeout:
		return access.Unknown
	case d.Status >= http.StatusBadRequest:
		return access.Failed
	}
	return access.Done
}

// formDetail returns the fields of a console form that cannot hold a secret.
func formDetail(form url.Values) string {
	kept := url.Values{}
	for name := range strings.FieldsSeq("verb job value alert event for owner host") {
		kept[name] = form[name]
	}
	return kept.Encode()
}

func (a *API) auditOperation(api huma.API) {
	type input struct {
		rest.Consistent
		access.Query
	}
	op := huma.Operation{
		OperationID: "list-audit", Path: access.AuditPath, Tags: []string{"accounts"}, Summary: "List the audit trail",
		Description: "Changes, sign-ins and refused requests, newest first.",
	}
	r := rest.For(routerOf(a, api), func(c rest.Caller) service.Accounts { return c.Accounts })
	rest.Handle(r, op, rest.Only(futago.RoleAdmin), func(ctx context.Context, accounts service.Accounts, in *input) (access.Page, error) {
		page, err := accounts.AuditTrail(ctx, in.Query)
		empty := err == nil && len(page.Entries) == 0
		rest.WarnOfGap(ctx, r, retention.Changes, service.Search{From: in.From, To: in.To, Empty: empty})
		return page, err
	})
}
