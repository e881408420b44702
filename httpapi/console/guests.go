package console

import (
	"net/http"
)

func (c *console) guestsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader := c.o.Services.Groups
	list, err := reader.GuestStatus(r.Context(), r.URL.Query().Get("guest"))
	if err != nil {
		return err
	}
	return c.show(w, r, "guests", page{Title: "Guests", Nav: "/guests", Caller: who, Body: list})
}
