package alertapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/site/service"
)

const maxMIBUploadBytes = 16 << 20

func ruleRoutes(r routes) {
	tags := []string{"events"}
	rest.Handle(r, huma.Operation{
		OperationID: "test-rules", Method: http.MethodPost, Path: "/api/v1/rule-tests", Tags: tags, Summary: "Try draft rules on stored events",
		Description: "Nothing is stored and no alert is raised. A custom role must also be able to read events.",
	}, rest.Writes("rules"), func(ctx context.Context, alerts service.Alerts, in *rest.Body[eventrule.Draft]) (eventrule.Report, error) {
		return alerts.TestRules(ctx, in.Body)
	})
	rest.Handle(r, huma.Operation{
		OperationID: "list-rule-discards", Path: eventrule.DiscardsPath, Tags: tags, Summary: "Count the messages that rules have discarded",
	}, rest.Reads("rules"), func(ctx context.Context, alerts service.Alerts, _ *struct{ rest.Consistent }) ([]eventrule.DiscardCount, error) {
		return alerts.DiscardCounts(ctx)
	})
	type sendersInput struct {
		rest.Consistent
		Limit int `query:"limit" minimum:"1" maximum:"1000" default:"20" doc:"How many senders to return for each period."`
	}
	rest.Handle(r, huma.Operation{
		OperationID: "list-event-senders", Path: volume.Path, Tags: tags, Summary: "List the largest senders of the last hour and day",
	}, rest.Reads("events"), func(ctx context.Context, alerts service.Alerts, in *sendersInput) (volume.LargestSenders, error) {
		return alerts.LargestSenders(ctx, volume.Query{Limit: in.Limit})
	})
	type uploadInput struct {
		DryRun bool       `query:"dry_run" doc:"Compile without storing anything."`
		Body   []mib.File `minItems:"1" maxItems:"1000"`
	}
	rest.Handle(r, huma.Operation{
		OperationID: "upload-mibs", Method: http.MethodPost, Path: "/api/v1/mib-uploads", Tags: tags, Summary: "Compile and store MIB files",
		Description: "All modules are stored, or none.", MaxBodyBytes: maxMIBUploadBytes, BodyReadTimeout: rest.Timeout,
	}, rest.Writes("mibs"), func(ctx context.Context, alerts service.Alerts, in *uploadInput) ([]mib.Report, error) {
		return alerts.UploadMIBs(ctx, r.Actor(ctx), in.Body, in.DryRun)
	})
}
