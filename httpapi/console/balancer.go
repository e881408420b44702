package console

import (
	"net/http"

	"github.com/futago/futago/internal/failover/lb"
)

func (c *console) balancerPage(w http.ResponseWriter, r *http.Request, who Caller) (err error) {
	var list []lb.Service
	reader := c.o.Services.Groups
	if list, err = reader.VirtualServices(r.Context(), r.URL.Query().Get("service")); err != nil {
		return err
	}
	return c.show(w, r, "lb", page{Title: "Load balancer", Nav: "/lb", Caller: who, Body: list})
}
