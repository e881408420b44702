package console

import (
	"context"
	"net/http"

	"github.com/futago/futago/internal/failover/lb"
)

// balancerReader is an optional part of Backend.
type balancerReader interface {
	VirtualServices(ctx context.Context, pattern string) ([]lb.Service, error)
}

func (c *console) balancerPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	var list []lb.Service
	if reader, ok := c.o.Backend.(balancerReader); ok {
		if list, err = reader.VirtualServices(r.Context(), r.URL.Query().Get("service")); err != nil {
			return err
		}
	}
	return c.show(w, r, "lb", page{Title: "Load balancer", Nav: "/lb", Caller: who, Body: list})
}
