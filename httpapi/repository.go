package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"mime"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/service"
)

const (
	repositoryPath   = "/api/v1/repository"
	registrationPath = "/api/v1/settings/registration"
	// maxRepositoryBytes has room for some 20,000 nodes with all their fields.
	maxRepositoryBytes = 8 << 20
)

// Forms of a repository as a file.
const (
	formJSON = "application/json"
	formYAML = "application/yaml" // RFC 9512
	formCSV  = "text/csv"
)

// Imported is what an import did, or would do.
type Imported struct {
	DryRun      bool              `json:"dry_run,omitempty" doc:"Nothing was changed."`
	Differences []node.Difference `json:"differences"`
}

// file is an answer that is no JSON of the framework's making.
type file struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

func (a *API) repositoryOperations(api huma.API) {
	tags := []string{"repository"}
	read(a, api, huma.Operation{
		OperationID: "get-repository", Path: repositoryPath, Tags: tags, Summary: "Export nodes and scopes",
		Description: "All nodes and scopes as JSON or YAML, or the nodes as a table. Secrets are shown as " + futago.Masked + ".",
		Responses: map[string]*huma.Response{"200": {Description: "The repository", Content: map[string]*huma.MediaType{
			formJSON: {Schema: &huma.Schema{Type: huma.TypeObject}}, formYAML: {Schema: &huma.Schema{Type: huma.TypeString}}, formCSV: {Schema: &huma.Schema{Type: huma.TypeString}},
		}}},
	}, rest.Reads("nodes"), a.export)
	type input struct {
		ContentType  string `header:"Content-Type" doc:"application/json, application/yaml or text/csv."`
		Prune        bool   `query:"prune" doc:"Remove nodes and scopes that are not in the body. Not for CSV."`
		CreateScopes bool   `query:"create_scopes" doc:"For CSV: create the scopes that it names and that do not exist."`
		RawBody      []byte `contentType:"application/yaml"`
	}
	put := huma.Operation{
		OperationID: "put-repository", Method: http.MethodPut, Path: repositoryPath, Tags: tags, Summary: "Import nodes and scopes",
		Description: "Entries replace those with the same ID; the rest are kept, unless prune is set. The import is atomic. " +
			"If the body has a revision that is not the current one, the response is 409. Secrets that are sent back masked stay unchanged.",
		MaxBodyBytes: maxRepositoryBytes, BodyReadTimeout: requestTimeout,
	}
	addPreconditions(&put)
	change(a, api, put, rest.Writes("nodes"), func(ctx context.Context, who service.Actor, in *input) (*body[Imported], error) {
		edit, err := importer(in.ContentType, in.RawBody, in.Prune)
		if err != nil {
			return nil, err
		}
		return a.edit(ctx, who, func(e *node.Edit) error {
			if in.CreateScopes {
				e.CreateScopes()
			}
			return edit(e)
		})
	})
	a.nodeAdditionOperation(api)
	type removals struct {
		Body []futago.FacilityID `minItems:"1" maxItems:"10000"`
	}
	change(a, api, huma.Operation{
		OperationID: "remove-facilities", Method: http.MethodPost, Path: repositoryPath + "/removals", Tags: tags, Summary: "Remove several nodes and scopes",
		Description: "Removes all of them or none.",
	}, rest.Writes("nodes"), func(ctx context.Context, who service.Actor, in *removals) (*body[Imported], error) {
		return a.edit(ctx, who, func(e *node.Edit) (err error) {
			for i := 0; err == nil && i < len(in.Body); i++ {
				err = e.Remove(in.Body[i])
			}
			return err
		})
	})
}

func (a *API) export(ctx context.Context, in *struct {
	Format string `query:"format" enum:"json,yaml,csv" default:"json" doc:"csv contains only the nodes."`
	Consistent
},
) (*file, error) {
	x, err := a.repository(ctx, in.Consistent)
	if err != nil {
		return nil, err
	}
	out, b := &file{ContentType: formJSON}, &bytes.Buffer{}
	switch in.Format {
	case "yaml":
		out.ContentType, err = formYAML, node.WriteYAML(b, x.Based(x.Repository()))
	case "csv":
		out.ContentType, err = formCSV+"; charset=utf-8; header=present", x.WriteCSV(b)
	default:
		err = json.NewEncoder(b).Encode(node.Masked(x.Based(x.Repository())))
	}
	out.Body = b.Bytes()
	return out, err
}

// importer reads a document, and returns the change that it is.
func importer(contentType string, doc []byte, prune bool) (func(*node.Edit) error, error) {
	switch form, _, _ := mime.ParseMediaType(contentType); {
	case form == formCSV && prune:
		return nil, futago.Errorf(futago.CodeInvalid, "query.prune: a table has no scopes, and would remove all of them").WithAction("import YAML, or remove nodes one by one")
	case form == formCSV:
		return func(e *node.Edit) error { return e.ImportCSV(bytes.NewReader(doc)) }, nil
	case form != formJSON && form != formYAML:
		return nil, futago.Errorf(futago.CodeInvalid, "header.Content-Type: %q is not a supported repository format", contentType).
			WithAction("send %s, %s or %s", formJSON, formYAML, formCSV)
	}
	r, err := node.ReadYAML(bytes.NewReader(doc)) // JSON is YAML
	if err != nil {
		return nil, err
	}
	return func(e *node.Edit) error { return e.Import(r, prune) }, nil
}
