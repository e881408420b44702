package console

import (
	"net/http"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const checklistCookie = "futago-checklist"

// checklistPart shows the first steps until something is monitored and alerts have a route.
func (c *console) checklistPart(w http.ResponseWriter, r *http.Request, who Caller) error {
	if r.URL.Query().Has("hide") {
		http.SetCookie(w, &http.Cookie{Name: checklistCookie, Value: "hidden", Path: "/", MaxAge: 365 * 86400, Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode})
		http.Redirect(w, r, "/", http.StatusSeeOther)
		return nil
	}
	w.Header().Set("Cache-Control", "no-store")
	b := c.o.Services.Objects
	if c.o.Role != nil || !who.Role.Allows(futago.RoleOperator) || len(r.CookiesNamed(checklistCookie)) > 0 {
		return nil
	}
	has := map[string]bool{"admin": who.Role == futago.RoleAdmin}
	for _, plural := range []string{"monitors", "routes", "backup-schedules"} {
		list, err := b.ListObjects(r.Context(), kindOf(plural), record.Range{Limit: 1})
		if err != nil {
			return err
		}
		has[plural] = len(list) > 0
	}
	if !has["monitors"] || !has["routes"] {
		c.write(w, http.StatusOK, templatesOf("add"), "checklist", has)
	}
	return nil
}
