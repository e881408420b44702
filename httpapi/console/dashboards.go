package console

import (
	"encoding/json"
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/replica/record"
)

func (c *console) dashboardsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader := c.o.Services.Objects
	objects, err := reader.ListObjects(r.Context(), dashboard.Dashboards, record.Range{})
	list := make([]dashboard.Dashboard, len(objects))
	for i := 0; i < len(objects) && err == nil; i++ {
		err = json.Unmarshal(objects[i].Value, &list[i])
	}
	if err != nil {
		return err
	}
	return c.show(w, r, "dashboards", page{Title: "Dashboards", Nav: "/dashboards", Caller: who, Body: list})
}

func (c *console) dashboardPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	return c.show(w, r, "dashboard", page{Name: typed(chi.URLParam(r, "name")), Nav: "/dashboards", Caller: who})
}
