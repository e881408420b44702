package monitorapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/site/service"
)

func deviceRoutes(r routes) {
	op := huma.Operation{
		OperationID: "walk-snmp", Method: http.MethodPost, Path: device.WalkPath, Tags: []string{"monitoring"}, Summary: "Read a node's SNMP variables",
		Description: "The leader reads them with the node's SNMP settings. A device that does not answer gives 409.",
	}
	rest.Errors(&op, http.StatusNotFound)
	rest.Handle(r, op, rest.Writes("monitors"), func(ctx context.Context, monitors service.Monitors, in *rest.Body[device.WalkRequest]) (device.WalkPage, error) {
		return monitors.WalkSNMP(ctx, in.Body)
	})
}
