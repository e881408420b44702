package httpapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/rest"
)

// NewMaintenance is the body that begins or changes a maintenance.
type NewMaintenance struct {
	Until  time.Time `json:"until" doc:"When it ends automatically; within 30 days."`
	Reason string    `json:"reason,omitempty" maxLength:"200" pattern:"^\\P{C}*$" patternDescription:"one line"`
	Force  bool      `json:"force,omitempty" doc:"Proceed even if the service would stop without that manager."`
}

func (a *API) maintenanceOperations(api huma.API) {
	const path = "/api/v1/maintenance/{member}"
	tags := []string{"cluster"}
	type putInput struct {
		Member string `path:"member" maxLength:"64" pattern:"^([^w]|..+)$" patternDescription:"a, b or a node of a pair" doc:"a, b or a node of a pair."`
		Body   NewMaintenance
	}
	change(a, api, huma.Operation{
		OperationID: "put-maintenance", Method: http.MethodPut, Path: path, Tags: tags, Summary: "Start or change a manager's maintenance",
		Description: "That manager transfers leadership and leads only if the other one cannot; its absence is expected. " +
			"The response is sent once the other manager leads, or after 5 s. The status shows the current maintenance. " +
			"It is refused while the other manager is in maintenance. For a node of a pair, it moves the failover groups, and withholds the node's own alerts.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who Actor, in *putInput) (*body[futago.Maintenance], error) {
		warn := a.noteInterruptions(ctx, futago.MemberID(in.Member))
		m, err := a.o.Backend.PutMaintenance(ctx, who, futago.Maintenance{
			Member: futago.MemberID(in.Member), Until: in.Body.Until, Reason: in.Body.Reason,
		}, in.Body.Force)
		warn(err)
		return &body[futago.Maintenance]{m}, err
	})
	change(a, api, huma.Operation{
		OperationID: "end-maintenance", Method: http.MethodDelete, Path: path, Tags: tags, Summary: "End a manager's maintenance",
		Description: "Its absence is reported again. It does not take leadership back.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who Actor, in *struct {
		Member string `path:"member" maxLength:"64" pattern:"^([^w]|..+)$" patternDescription:"a, b or a node of a pair" doc:"a, b or a node of a pair."`
	},
	) (*nothing, error) {
		return nil, a.o.Backend.EndMaintenance(ctx, who, futago.MemberID(in.Member))
	})
}
