package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/run/winrm"
)

type winrmBackend interface {
	CallWinRM(ctx context.Context, a Actor, call winrm.Call) (winrm.CallResult, error)
}

func (a *API) winrmOperations(api huma.API) {
	change(a, api, huma.Operation{
		OperationID: "call-winrm", Method: http.MethodPost, Path: winrm.Path, Tags: []string{"runs"}, Summary: "Query or change a node through WinRM",
		Description: "The manager uses the node's credentials. A repeated set or invoke is refused (409), because results are not stored.",
	}, futago.RoleOperator, func(ctx context.Context, actor Actor, in *body[winrm.Call]) (*body[winrm.CallResult], error) {
		b, err := optional[winrmBackend](a)
		if err != nil {
			return nil, err
		}
		result, err := b.CallWinRM(ctx, actor, in.Body)
		return &body[winrm.CallResult]{result}, err
	})
}
