package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/encoding"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/resource"
)

// roleExtension tells the role that an operation needs, in the document.
const roleExtension = "x-futago-role"

// document is the OpenAPI description, made once.
type document struct{ json, yaml, gzipJSON, gzipYAML []byte }

func (d document) serveJSON(w http.ResponseWriter, r *http.Request) {
	sendDocument(w, r, "application/openapi+json", d.json, d.gzipJSON)
}

func (d document) serveYAML(w http.ResponseWriter, r *http.Request) {
	sendDocument(w, r, "application/openapi+yaml", d.yaml, d.gzipYAML)
}

func sendDocument(w http.ResponseWriter, r *http.Request, contentType string, plain, packed []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Vary", "Accept-Encoding")
	content := plain
	if encoding.AcceptsGzip(r) {
		w.Header().Set("Content-Encoding", "gzip")
		content = packed
	}
	_, _ = w.Write(content) // the client is gone if this fails
}

// lazyDocument builds the document on first use, so that it does not delay a restart.
type lazyDocument func() (document, error)

func (l lazyDocument) serve(as func(document, http.ResponseWriter, *http.Request)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if d, err := l(); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		} else {
			as(d, w, r)
		}
	}
}

// describe makes the document from the operations that a registers.
func describe(a *API) (d document, err error) {
	api := humachi.New(chi.NewRouter(), humaConfig())
	a.operations(api)
	doc := api.OpenAPI()
	// The framework documents its own error type, which never leaves (fromHuma).
	delete(doc.Components.Schemas.Map(), "ErrorModel")
	delete(doc.Components.Schemas.Map(), "ErrorDetail")
	complete(doc)
	open(doc)
	markAlwaysReturned(doc.Components.Schemas)
	describeKinds(doc)
	describeSituations(doc.Components.Schemas)
	if d.json, err = json.MarshalIndent(doc, "", "  "); err != nil {
		return d, fmt.Errorf("describe the API: %w", err)
	}
	if d.yaml, err = doc.YAML(); err != nil {
		return d, fmt.Errorf("describe the API: %w", err)
	}
	// The framework's own keyword is only valid as an extension.
	d.json = bytes.ReplaceAll(d.json, []byte(`"patternDescription":`), []byte(`"x-pattern-description":`))
	d.yaml = bytes.ReplaceAll(d.yaml, []byte(" patternDescription:"), []byte(" x-pattern-description:"))
	d.gzipJSON, d.gzipYAML = encoding.Gzip(d.json), encoding.Gzip(d.yaml)
	return d, nil
}

// open lets answers grow: only what a request may hold is closed against unknown
// members.
func open(doc *huma.OpenAPI) {
	schemas := doc.Components.Schemas
	requested := map[string]bool{}
	var visit func(*huma.Schema)
	visit = func(s *huma.Schema) {
		if s == nil {
			return
		}
		if s.Ref != "" {
			if requested[s.Ref] {
				return
			}
			requested[s.Ref] = true
			visit(schemas.SchemaFromRef(s.Ref))
			return
		}
		visit(s.Items)
		for _, p := range s.Properties {
			visit(p)
		}
		if more, ok := s.AdditionalProperties.(*huma.Schema); ok {
			visit(more)
		}
	}
	for _, item := range doc.Paths {
		for _, op := range []*huma.Operation{item.Post, item.Put} {
			if op == nil || op.RequestBody == nil {
				continue
			}
			for _, m := range op.RequestBody.Content {
				visit(m.Schema)
			}
		}
	}
	for name, s := range schemas.Map() {
		if closed, ok := s.AdditionalProperties.(bool); ok && !closed && !requested["#/components/schemas/"+name] {
			s.AdditionalProperties = nil
		}
	}
}

// humaConfig is the framework's set-up, without its routes for documents (they
// load scripts from other hosts) and its links in each answer.
func humaConfig() huma.Config {
	cfg := huma.DefaultConfig("Futago", "1")
	cfg.Info.Description = "Two managers that lose no trap. A standby serves reads and forwards changes to the leader; with Futago-Forward: false it returns 421 and the leader's address. " +
		"Repeat a change whose outcome is unknown (504) with the same Idempotency-Key. Errors are problem documents (RFC 9457)."
	cfg.Info.License = nil
	cfg.OpenAPIPath, cfg.DocsPath, cfg.SchemasPath = "", "", ""
	cfg.CreateHooks = nil
	cfg.Formats = map[string]huma.Format{formJSON: listsInParts, "json": listsInParts}
	cfg.Transformers = []huma.Transformer{fromHuma, translateProblem}
	cfg.RejectUnknownQueryParameters = true
	cfg.Servers = []*huma.Server{{URL: "/"}}
	cfg.Tags = documentTags
	cfg.Components.SecuritySchemes = map[string]*huma.SecurityScheme{
		"token":    {Type: "http", Scheme: "bearer", Description: "API token (futago token create)."},
		"password": {Type: "http", Scheme: "basic", Description: "User and password."},
		"session":  {Type: "apiKey", In: "cookie", Name: cookieName, Description: "Session of the console."},
	}
	cfg.Security = []map[string][]string{{"token": {}}, {"password": {}}, {"session": {}}}
	reg := huma.NewMapRegistry("#/components/schemas/", schemaName)
	cfg.Components.Schemas = reg
	for t, alias := range aliases {
		reg.RegisterTypeAlias(t, alias)
	}
	admitNodesInRequests(reg)
	cfg.Components.Responses = map[string]*huma.Response{
		"Problem": {
			Description: "What went wrong, and what to do.",
			Content:     map[string]*huma.MediaType{problemType: {Schema: reg.Schema(reflect.TypeFor[Problem](), true, "Problem")}},
		},
	}
	return cfg
}

// errorsOf names the statuses of problems that an operation may answer with.
var errorsOf = rest.Errors

// body wraps a value as the framework's output.
type body[T any] struct {
	Body T
}

// nothing is the output of operations that answer 204.
type nothing struct{}

// read registers an operation that changes nothing.
func read[I, O any](a *API, api huma.API, op huma.Operation, need rest.Need, f func(context.Context, *I) (*O, error)) {
	rest.Register(routerOf(a, api), rest.Read, op, need, f)
}

type handler = rest.Handler

type exchangeKey struct{}

// exchangeOf returns the request and response of a handler's context.
func exchangeOf(ctx context.Context) huma.Context {
	x, _ := ctx.Value(exchangeKey{}).(huma.Context)
	return x
}

// register adds an operation that the manager which is asked answers itself.
func register[I, O any](a *API, api huma.API, op huma.Operation, need rest.Need, f func(context.Context, *I) (*O, error)) {
	rest.Register(routerOf(a, api), rest.Local, op, need, f)
}

// wrap adds what all operations have in common to one and its handler.
func (a *API) wrap(op *huma.Operation, route rest.Route, f handler) handler {
	need := route.Need
	op.Description = strings.TrimSpace(op.Description + " Requires the role " + string(need.Role) + ".")
	op.Extensions = map[string]any{roleExtension: string(need.Role)}
	if access.Grantable(need.Kind) {
		op.Extensions["x-futago-permission"] = need.Kind + ":" + string(need.Level)
	}
	errorsOf(op, http.StatusUnauthorized, http.StatusForbidden, http.StatusUnprocessableEntity,
		http.StatusTooManyRequests, http.StatusInternalServerError, http.StatusServiceUnavailable)
	allow := func(ctx huma.Context, next func(huma.Context)) {
		c, err := callerOf(ctx.Context()).meet(op.OperationID, need)
		if err != nil {
			a.refuse(ctx, err)
			return
		}
		if c.custom != nil {
			ctx = huma.WithValue(ctx, callerKey{}, c)
		}
		ctx = huma.WithValue(ctx, optionsKey{}, new(resource.Request))
		next(huma.WithValue(ctx, exchangeKey{}, ctx))
	}
	f = withPaging(op, route.Output, withNextPage(op, withETag(a, op, withWarnings(withOptions(a, op, withAudit(a, op, f))))))
	if reportsEffect(op) {
		op.Middlewares = append(op.Middlewares, reportEffect)
	}
	op.Middlewares = slices.Concat(huma.Middlewares{allow, a.useWholeRequest, a.admitOperation(op.OperationID, route.Schemas)}, op.Middlewares, huma.Middlewares{a.limitMistakes(route.Schemas)})
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		ctx, cancel := bounded(ctx, op.Path)
		defer cancel()
		out, err := f(ctx, in)
		if err != nil {
			return out, a.problem(ctx, err)
		}
		return out, nil
	}
}

// bounded limits the work for one request. A stream bounds its own looks.
func bounded(ctx context.Context, path string) (context.Context, context.CancelFunc) {
	if live(path) {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, requestTimeout)
}

// refuse answers from a middleware of the framework.
func (a *API) refuse(ctx huma.Context, err error) {
	r, w := humachi.Unwrap(ctx)
	writeProblem(w, r, a.problem(ctx.Context(), err))
}
