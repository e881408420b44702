package alertapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/site/subject"
	"github.com/futago/futago/internal/trap/mib"
)

const maxMIBUploadBytes = 16 << 20

func ruleRoutes(r routes) {
	tags := []string{"events"}
	rest.Handle(r, huma.Operation{
		OperationID: "test-rules", Method: http.MethodPost, Path: "/api/v1/rule-tests", Tags: tags, Summary: "Try draft rules on stored events",
		Description: "Nothing is stored and no alert is raised. A custom role must also be able to read events.",
	}, rest.Writes("rules"), func(ctx context.Context, alerts subject.Alerts, in *rest.Body[eventrule.Draft]) (eventrule.Report, error) {
		return alerts.TestRules(ctx, in.Body)
	})
	type uploadInput struct {
		DryRun bool       `query:"dry_run" doc:"Compile without storing anything."`
		Body   []mib.File `minItems:"1" maxItems:"1000"`
	}
	rest.Handle(r, huma.Operation{
		OperationID: "upload-mibs", Method: http.MethodPost, Path: "/api/v1/mib-uploads", Tags: tags, Summary: "Compile and store MIB files",
		Description: "All modules are stored, or none.", MaxBodyBytes: maxMIBUploadBytes, BodyReadTimeout: rest.Timeout,
	}, rest.Writes("mibs"), func(ctx context.Context, alerts subject.Alerts, in *uploadInput) ([]mib.Report, error) {
		return alerts.UploadMIBs(ctx, r.Actor(ctx), in.Body, in.DryRun)
	})
}
