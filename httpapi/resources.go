package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"reflect"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// objectBackend serves all declared kinds. The manager's Backend implements it.
type objectBackend interface {
	ListObjects(ctx context.Context, k resource.Kind, r record.Range) ([]resource.Object, error)
	GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error)
	ChangeObjects(ctx context.Context, a Actor, k resource.Kind, c resource.Change) ([]resource.Object, error)
}

// errUnsupported is the reply of a Backend that lacks an optional interface.
var errUnsupported error = futago.Errorf(futago.CodeNotFound, "this server does not support the operation")

// optional returns the Backend as an optional interface. Backend itself is released and
// gets no new methods.
func optional[T any](a *API) (T, error) {
	b, ok := a.o.Backend.(T)
	if !ok {
		return b, errUnsupported
	}
	return b, nil
}

func (a *API) objects(ctx context.Context) objectBackend {
	if b, err := limited[objectBackend](ctx, a); err == nil {
		return b
	}
	return calendarBackend{a.o.Backend}
}

// schemaName prefixes the types of internal packages with their package's name, because
// all schemas share one name space.
func schemaName(t reflect.Type, hint string) string {
	name := huma.DefaultSchemaNamer(t, hint)
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if !strings.Contains(t.PkgPath(), "/internal/") && !strings.Contains(t.PkgPath(), "/probes/") {
		return name
	}
	pkg := path.Base(t.PkgPath())
	return strings.ToUpper(pkg[:1]) + pkg[1:] + name
}

type pageInput struct {
	Consistent
	After string `query:"after" maxLength:"64" doc:"Start after this name."`
	Limit int    `query:"limit" minimum:"1" maximum:"10000" doc:"Page size. The default is all objects."`
}

type pageOutput[T any] struct {
	Link string `header:"Link" doc:"The next page (rel=next), if there is one."`
	Body []T
}

// pageOf cuts a page out of a list that is sorted by name.
func pageOf[T, V any](path string, in *pageInput, list []T, split func(T) (string, V)) *pageOutput[V] {
	out, last := &pageOutput[V]{Body: []V{}}, ""
	for _, item := range list {
		if in.Limit > 0 && len(out.Body) == in.Limit {
			out.Link = fmt.Sprintf(`<%s?after=%s&limit=%d>; rel="next"`, path, url.QueryEscape(last), in.Limit)
			break
		}
		if name, v := split(item); name > in.After {
			out.Body, last = append(out.Body, v), name
		}
	}
	return out
}

type objectOutput struct {
	ETag string `header:"ETag" doc:"The revision, for If-Match."`
	Body json.RawMessage
}

func (a *API) resourceOperations(api huma.API) {
	for _, k := range kinds.Generic {
		r := kindRoutes{a, api, k, k.Describe()}
		if k != kinds.Calendars { // listed with their current state
			r.list()
		}
		r.get()
		r.put()
		r.putMany()
		r.remove()
	}
}

// kindRoutes registers the operations of one kind.
type kindRoutes struct {
	a    *API
	api  huma.API
	kind resource.Kind
	resource.Info
}

// operation documents raw JSON bodies with the schemas of in and out, which may be nil.
func (r kindRoutes) operation(id, method, suffix, summary, description string, in, out reflect.Type) huma.Operation {
	op := huma.Operation{OperationID: id, Method: method, Path: r.Path() + suffix, Tags: []string{"settings"}, Summary: summary, Description: description}
	content := func(t reflect.Type) map[string]*huma.MediaType {
		return map[string]*huma.MediaType{"application/json": {Schema: r.api.OpenAPI().Components.Schemas.Schema(t, true, "")}}
	}
	errorsOf(&op, http.StatusNotFound)
	if in != nil {
		op.RequestBody = &huma.RequestBody{Content: content(in)}
	}
	if out != nil {
		op.Responses["200"] = &huma.Response{Content: content(out)}
	}
	if method == http.MethodPut || method == http.MethodDelete {
		errorsOf(&op, http.StatusPreconditionFailed)
	}
	return op
}

func (r kindRoutes) apply(ctx context.Context, who Actor, c resource.Change) ([]resource.Object, error) {
	if err := allows(callerOf(ctx), r.RoleFor(c.Set...)); err != nil {
		return nil, fmt.Errorf("%s: %w", r.AdminField, err)
	}
	return r.a.objects(ctx).ChangeObjects(ctx, who, r.kind, c)
}

func (r kindRoutes) list() {
	op := r.operation("list-"+r.Plural, http.MethodGet, "", "List "+r.Plural, "Sorted by name.", nil, reflect.SliceOf(r.kind.Type()))
	read(r.a, r.api, op, futago.RoleViewer, func(ctx context.Context, in *pageInput) (*pageOutput[json.RawMessage], error) {
		if err := r.a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		within := record.Range{After: in.After}
		if in.Limit > 0 {
			within.Limit = in.Limit + 1
		}
		list, err := r.a.objects(ctx).ListObjects(ctx, r.kind, within)
		return pageOf(r.Path(), in, list, func(o resource.Object) (string, json.RawMessage) { return o.Name, o.Value }), err
	})
}

func (r kindRoutes) get() {
	type input struct {
		Named
		Consistent
	}
	op := r.operation("get-"+r.Name, http.MethodGet, "/{name}", "Get one "+r.Name, "As it was set, with secrets masked.", nil, r.kind.Type())
	read(r.a, r.api, op, futago.RoleViewer, func(ctx context.Context, in *input) (*objectOutput, error) {
		if err := r.a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		o, err := r.a.objects(ctx).GetObject(ctx, r.kind, in.Name)
		return &objectOutput{strconv.Quote(o.Revision), o.Value}, err
	})
}

func (r kindRoutes) put() {
	type input struct {
		Named
		IfMatch     string `header:"If-Match" doc:"Replace only this revision."`
		IfNoneMatch string `header:"If-None-Match" doc:"With *, create but never replace."`
		Body        json.RawMessage
	}
	op := r.operation("put-"+r.Name, http.MethodPut, "/{name}", "Create or replace one "+r.Name, r.Doc, r.kind.Type(), r.kind.Type())
	change(r.a, r.api, op, r.Write, func(ctx context.Context, who Actor, in *input) (*objectOutput, error) {
		if name, err := resource.NameOf(in.Body); err != nil {
			return nil, err
		} else if name != in.Name {
			return nil, futago.Errorf(futago.CodeInvalid, "body.name: %q differs from %q in the path", name, in.Name).WithAction("send the same name in both")
		}
		set, err := r.apply(ctx, who,
			resource.Change{Set: []json.RawMessage{in.Body}, IfMatch: in.IfMatch, IfNoneMatch: in.IfNoneMatch})
		if err != nil {
			return nil, err
		}
		return &objectOutput{strconv.Quote(set[0].Revision), set[0].Value}, nil
	})
}

func (r kindRoutes) putMany() {
	type input struct {
		Body []json.RawMessage
	}
	op := r.operation("set-"+r.Plural, http.MethodPost, "", "Create or replace several "+r.Plural, "Sets all of them or none.", reflect.SliceOf(r.kind.Type()), nil)
	op.MaxBodyBytes = record.MaxBytes
	change(r.a, r.api, op, r.Write, func(ctx context.Context, who Actor, in *input) (*body[[]resource.Object], error) {
		if len(in.Body) == 0 || len(in.Body) > record.MaxWrites {
			return nil, futago.Errorf(futago.CodeInvalid, "body: has %d %s; send 1 to %d", len(in.Body), r.Plural, record.MaxWrites)
		}
		set, err := r.apply(ctx, who, resource.Change{Set: in.Body})
		return &body[[]resource.Object]{set}, err
	})
}

func (r kindRoutes) remove() {
	type input struct {
		Named
		IfMatch string `header:"If-Match" doc:"Remove only this revision."`
	}
	op := r.operation("delete-"+r.Name, http.MethodDelete, "/{name}", "Remove one "+r.Name, "Refused while another object refers to it, unless it is forced.", nil, nil)
	change(r.a, r.api, op, r.Write, func(ctx context.Context, who Actor, in *input) (*nothing, error) {
		_, err := r.apply(ctx, who, resource.Change{Remove: in.Name, IfMatch: in.IfMatch})
		return nil, err
	})
}
