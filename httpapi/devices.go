package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
)

type deviceBackend interface {
	WalkSNMP(ctx context.Context, q device.WalkRequest) (device.WalkPage, error)
}

func (a *API) deviceOperations(api huma.API) {
	op := huma.Operation{
		OperationID: "walk-snmp", Method: http.MethodPost, Path: device.WalkPath, Tags: []string{"monitoring"}, Summary: "Read a node's SNMP variables",
		Description: "The leader reads them with the node's SNMP settings. A device that does not answer gives 409.",
	}
	errorsOf(&op, http.StatusNotFound)
	change(a, api, op, monitoring.Monitors.Write, func(ctx context.Context, _ Actor, in *body[device.WalkRequest]) (*body[device.WalkPage], error) {
		b, err := optional[deviceBackend](a)
		if err != nil {
			return nil, err
		}
		page, err := b.WalkSNMP(ctx, in.Body)
		return &body[device.WalkPage]{page}, err
	})
}
