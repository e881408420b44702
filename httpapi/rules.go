package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/trap/mib"
)

const maxMIBUploadBytes = 16 << 20

type ruleBackend interface {
	TestRules(ctx context.Context, d eventrule.Draft) (eventrule.Report, error)
	UploadMIBs(ctx context.Context, a Actor, files []mib.File, dryRun bool) ([]mib.Report, error)
}

func (a *API) ruleOperations(api huma.API) {
	tags := []string{"events"}
	change(a, api, huma.Operation{
		OperationID: "test-rules", Method: http.MethodPost, Path: "/api/v1/rule-tests", Tags: tags, Summary: "Try draft rules on stored events",
		Description: "Nothing is stored and no alert is raised. A custom role must also be able to read events.",
	}, futago.RoleOperator, func(ctx context.Context, _ Actor, in *body[eventrule.Draft]) (*body[eventrule.Report], error) {
		if v := callerOf(ctx).custom; v != nil && !v.reads("events") { // findings quote events
			return nil, v.role.Deny("read events")
		}
		b, err := optional[ruleBackend](a)
		if err != nil {
			return nil, err
		}
		report, err := b.TestRules(ctx, in.Body)
		return &body[eventrule.Report]{report}, err
	})
	type uploadInput struct {
		DryRun bool       `query:"dry_run" doc:"Compile without storing anything."`
		Body   []mib.File `minItems:"1" maxItems:"1000"`
	}
	change(a, api, huma.Operation{
		OperationID: "upload-mibs", Method: http.MethodPost, Path: "/api/v1/mib-uploads", Tags: tags, Summary: "Compile and store MIB files",
		Description: "All modules are stored, or none.", MaxBodyBytes: maxMIBUploadBytes, BodyReadTimeout: requestTimeout,
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *uploadInput) (*body[[]mib.Report], error) {
		b, err := optional[ruleBackend](a)
		if err != nil {
			return nil, err
		}
		reports, err := b.UploadMIBs(ctx, who, in.Body, in.DryRun)
		return &body[[]mib.Report]{reports}, err
	})
}
