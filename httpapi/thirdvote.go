package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// RegisterRequest names the register that takes the place of the present one.
type RegisterRequest struct {
	Register string `json:"register,omitempty" maxLength:"8192" doc:"The invitation that futago witness invite printed, or smb://user@host/share/directory; fence:, for two hosts with fence devices; or isolation:, which is not safe when the network between the managers is cut. If omitted, the current register's record is recreated, for one that was lost or rolled back."`
	Password string `json:"password,omitempty" maxLength:"256" doc:"Password of the share's user."`
}

func (a *API) thirdVoteOperations(api huma.API) {
	type input struct {
		Body RegisterRequest
	}
	change(a, api, huma.Operation{
		OperationID: "put-third-vote", Method: http.MethodPut, Path: "/api/v1/third-vote", Tags: []string{"cluster"}, Summary: "Move the third vote to another register",
		Description: "Requires both managers, but not the old register. The response is sent when the new one is in use. After a 504 the managers continue the move, and the request may be repeated, also with another register.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who service.Actor, in *input) (*nothing, error) {
		return nil, a.o.Services.Cluster.MoveRegister(ctx, who, in.Body.Register, in.Body.Password)
	})
}
