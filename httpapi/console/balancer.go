package console

import (
	"html/template"
	"net/http"

	"github.com/futago/futago/httpapi/internal/lbpage"
	"github.com/futago/futago/internal/private"
)

func init() {
	private.Provide(func(o Options) lbpage.New {
		return func(services lbpage.Source) http.HandlerFunc { return balancerHandler(o, services) }
	})
}

func balancerHandler(o Options, services lbpage.Source) http.HandlerFunc {
	c := &console{
		o: o, log: o.Logger.With("component", "console"), pages: map[string]*template.Template{},
		open: &shared[openSessions]{ask: lookAtOpen(o.Backend), now: o.Now, version: o.Backend.RunChanges},
	}
	for _, name := range []string{"lb", "problem"} {
		c.pages[name] = template.New("").Funcs(funcs)
		for _, file := range []string{"layout", "parts", "work", name} {
			template.Must(c.pages[name].New(file + ".html").Parse(source(file)))
		}
	}
	return c.member(func(w http.ResponseWriter, r *http.Request, who Caller) error {
		list, err := services(r.Context(), r.URL.Query().Get("service"))
		if err != nil {
			return err
		}
		return c.show(w, r, "lb", page{Title: "Load balancer", Nav: "/lb", Caller: who, Body: list})
	})
}
