package console

import (
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
)

func (c *console) mountJobs(r chi.Router) {
	r.Get("/sessions/{id}/failures", c.member(c.failuresPart))
	r.Get("/editor", c.member(c.editorPage))
	r.Post("/editor/preview", c.member(c.previewUnit))
	r.Get("/schedule/edit", c.member(c.triggerPage))
	r.Get("/schedule/preview", c.member(c.previewSchedule))
}

// requireOperator refuses viewers. A custom role is an operator on the pages of kinds that it may write.
func requireOperator(who Caller) error {
	if who.Role.Allows(futago.RoleOperator) {
		return nil
	}
	return futago.Errorf(futago.CodeForbidden, "this page needs the role operator")
}
