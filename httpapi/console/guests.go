package console

import (
	"context"
	"net/http"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/guest"
)

// guestReader is an optional part of Backend.
type guestReader interface {
	GuestStatus(ctx context.Context, name string) ([]guest.Status, error)
}

func (c *console) guestsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader, ok := c.o.Backend.(guestReader)
	if !ok {
		return futago.Errorf(futago.CodeNotFound, "guest probes are not available here")
	}
	list, err := reader.GuestStatus(r.Context(), r.URL.Query().Get("guest"))
	if err != nil {
		return err
	}
	return c.show(w, r, "guests", page{Title: "Guests", Nav: "/guests", Caller: who, Body: list})
}
