package console

import (
	"context"
	"html/template"
	"net/http"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/guest"
	"github.com/futago/futago/internal/private"
)

// guestReader is an optional part of Backend.
type guestReader interface {
	GuestStatus(ctx context.Context, name string) ([]guest.Status, error)
}

func init() { private.Provide(guestsHandler) }

// guestsHandler serves the page of guests and their probes.
func guestsHandler(o Options) http.Handler {
	c := &console{o: o, log: o.Logger.With("component", "console"), pages: map[string]*template.Template{}}
	for _, name := range []string{"guests", "problem"} {
		c.pages[name] = template.New("").Funcs(funcs)
		for _, file := range []string{"layout", "parts", "work", name} {
			template.Must(c.pages[name].New(file + ".html").Parse(source(file)))
		}
	}
	return c.member(c.guestsPage)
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
	c.render(w, http.StatusOK, "guests", page{Title: "Guests", Nav: "/guests", Caller: who, Body: list})
	return nil
}
