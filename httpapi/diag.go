package httpapi

import (
	"context"
	"io"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
)

// sinceInput is how far back to look.
type sinceInput struct {
	Since time.Time `query:"since" doc:"Start time (RFC 3339), by the clock of the manager that is asked; the default is an hour ago." example:"2026-11-22T03:00:00Z"`
}

func (a *API) since(in *sinceInput) time.Time {
	if in.Since.IsZero() {
		return a.o.Now().Add(-time.Hour)
	}
	return in.Since
}

func (a *API) diagOperations(api huma.API) {
	read(a, api, huma.Operation{
		OperationID: "diary", Path: "/api/v1/diary", Tags: []string{"status"}, Summary: "Get the process logs",
		Description: "The process log of this manager's host, and those of the other members. Each uses its own host's clock; " +
			"subtract clock_offset to merge them in order.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, in *sinceInput) (*body[processlog.Report], error) {
		r, err := a.o.Services.Cluster.Diary(ctx, a.since(in))
		return &body[processlog.Report]{r}, err
	})
	read(a, api, huma.Operation{
		OperationID: "diag", Path: "/api/v1/diag", Tags: []string{"status"}, Summary: "Download a support bundle",
		Description: "A gzip-compressed tar archive: status, merged timeline, and for each member's host the configuration, metrics, " +
			"goroutines and kernel, disk and network details. It contains no secrets.",
		Responses: gzipAnswer("The archive"),
	}, rest.Only(futago.RoleAdmin), func(_ context.Context, in *sinceInput) (*streamOutput, error) {
		//nolint:contextcheck // it gets the request's own, which is not bounded in time
		return a.download(func(ctx context.Context, begin func(context.Context, string) io.Writer) error {
			return a.o.Services.Cluster.Diag(ctx, a.since(in), begin)
		}), nil
	})
}
