package httpapi

import (
	"context"
	"io"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
)

func (a *API) backupOperation(api huma.API) {
	op := huma.Operation{
		OperationID: "backup", Path: "/api/v1/backup", Tags: []string{"cluster"}, Summary: "A backup of the replicated state",
		Description: "A gzip-compressed tar archive of a consistent snapshot of this manager's database; intake continues meanwhile. " +
			"It is complete only if it ends with SHA256SUMS (futago backup --verify). If the backup is aborted, the connection is closed, " +
			"or, for clients that send TE: trailers, the trailer " + ProblemTrailer + " gives the reason.",
		Responses: gzipAnswer("The backup"),
	}
	errorsOf(&op, http.StatusConflict, http.StatusInsufficientStorage)
	read(a, api, op, rest.Only(futago.RoleAdmin), func(ctx context.Context, in *struct {
		Consistent
		Passphrase string `header:"Futago-Passphrase" doc:"Encrypts the cluster's keys, which are omitted without it: 12 characters or more, in UTF-8."`
	},
	) (*streamOutput, error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		//nolint:contextcheck // it gets the request's own, which is not bounded in time
		return a.download(func(ctx context.Context, begin func(context.Context, string) io.Writer) error {
			return a.o.Services.Cluster.Backup(ctx, in.Passphrase, begin)
		}), nil
	})
}
