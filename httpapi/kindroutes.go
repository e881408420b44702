package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

const maxNameLength = 64

// kindRoutes registers the operations of one kind.
type kindRoutes struct {
	resource.Info
	collection
	kind resource.Kind
	a    *API
	api  huma.API
}

func collectionFor(k resource.Kind) collection {
	c, isReleased := ownCollections[k]
	if !isReleased {
		return declared(k)
	}
	return c
}

func (a *API) resourceOperations(api huma.API) {
	for _, k := range kinds.All {
		r := kindRoutes{k.Describe(), collectionFor(k), k, a, api}
		r.noun = cmp.Or(r.noun, r.Name)
		key := *cmp.Or(r.key, huma.SchemaFromField(api.OpenAPI().Components.Schemas, reflect.TypeFor[Named]().Field(0), ""))
		key.PrecomputeMessages() // of a copy, because all routers share the collection
		r.key = &key
		r.registerGet()
		if r.list.read != nil {
			r.registerList()
		}
		if r.put.write != nil {
			r.registerPut()
			r.registerPatch()
		}
		if r.putMany.write != nil {
			r.registerPutMany()
		}
		if r.patch.many.write != nil {
			r.registerPatchMany()
		}
		if r.create != nil {
			r.create.register(r)
		}
		if r.remove.write != nil {
			r.registerRemove()
		}
	}
	a.memberOperations(api)
	a.silenceRemovalOperation(api)
}

// operation documents raw JSON bodies with the schemas of in and out, which may be nil.
func (r kindRoutes) operation(id, method, summary, description string, in, out reflect.Type) huma.Operation {
	op := huma.Operation{OperationID: id, Method: method, Path: r.Path(), Tags: []string{tagOf(r.Info)}, Summary: summary, Description: strings.TrimSpace(description)}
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
	return op
}

// onOne is operation for one object. The name in the path is checked by nameOf.
func (r kindRoutes) onOne(id, method, verb, description string, in, out reflect.Type) huma.Operation {
	op := r.operation(id, method, verb+" one "+r.Name, description, in, out)
	if method != http.MethodGet {
		addPreconditions(&op)
	}
	if r.Only != "" {
		op.Summary = verb + " the " + r.Only + " settings"
		return op
	}
	op.Path += "/{" + r.keyField() + "}"
	op.Parameters = append(op.Parameters, &huma.Param{Name: r.keyField(), In: "path", Required: true, Schema: r.key})
	return op
}

func (r kindRoutes) keyField() string { return cmp.Or(r.Key, "name") }

// nameOf returns the name in the request's path.
func (r kindRoutes) nameOf(ctx context.Context) (string, error) {
	if r.Only != "" {
		return "", nil
	}
	name := objectName(exchangeOf(ctx))
	return name, r.checkText("path."+r.keyField(), r.key, name)
}

// checkText validates a parameter whose schema is that of a string or a boolean.
func (r kindRoutes) checkText(field string, schema *huma.Schema, value string) error {
	if schema.Type == huma.TypeBoolean {
		_, err := strconv.ParseBool(value)
		if err != nil {
			return fieldProblem(field, "invalid boolean")
		}
		return nil
	}
	var result huma.ValidateResult
	huma.Validate(r.api.OpenAPI().Components.Schemas, schema, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, value, &result)
	for _, failure := range result.Errors {
		detail, ok := errors.AsType[*huma.ErrorDetail](failure)
		if ok {
			return fieldProblem(field, detail.Message)
		}
	}
	return nil
}

type optionKey string

// optionOf returns the value of one of an operation's own query parameters, or "".
func optionOf(ctx context.Context, name string) string {
	value, _ := ctx.Value(optionKey(name)).(string)
	return value
}

// flagOf is [optionOf] for a boolean.
func flagOf(ctx context.Context, name string) bool {
	set, _ := strconv.ParseBool(optionOf(ctx, name)) // false without the option
	return set
}

// addOption documents and validates a query parameter, which may be nil. It hides it from the
// framework, which rejects parameters that are not in the handler's input.
func (r kindRoutes) addOption(op *huma.Operation, option *huma.Param) {
	if option == nil {
		return
	}
	schema := *option.Schema
	schema.PrecomputeMessages()
	op.Parameters = append(op.Parameters, &huma.Param{Name: option.Name, In: "query", Schema: &schema, Description: option.Description})
	op.Middlewares = append(op.Middlewares, func(ctx huma.Context, next func(huma.Context)) {
		request, _ := humachi.Unwrap(ctx)
		query := request.URL.Query()
		value := query.Get(option.Name)
		err := r.checkText("query."+option.Name, &schema, value)
		if value != "" && err != nil {
			r.a.refuse(ctx, err)
			return
		}
		query.Del(option.Name)
		request.URL.RawQuery = query.Encode()
		next(huma.WithValue(ctx, optionKey(option.Name), value))
	})
}

type pageInput struct {
	Consistent
	After string `query:"after" doc:"Start after this name or ID."`
	Limit int    `query:"limit" minimum:"1" maximum:"10000" doc:"Page size. The default is all objects."`
}

type pageOutput struct {
	Link string `header:"Link" doc:"The next page (rel=next), if there is one."`
	Body []any
}

func (r kindRoutes) registerList() {
	op := r.operation("list-"+r.Plural, http.MethodGet, "List "+r.Plural, r.list.doc, nil, reflect.SliceOf(r.list.item))
	r.addOption(&op, r.list.option)
	r.addOption(&op, r.definitionsOption())
	r.addOption(&op, r.situationOption())
	read(r.a, r.api, op, r.readers, func(ctx context.Context, in *pageInput) (*pageOutput, error) {
		if err := r.a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		within := record.Range{After: in.After}
		if in.Limit > 0 {
			within.Limit = in.Limit + 1
		}
		list, err := r.list.read(ctx, r.a.services(ctx), within)
		if in.After != "" || in.Limit > 0 {
			list = slices.DeleteFunc(list, func(s shown) bool { return s.name <= in.After })
			slices.SortFunc(list, func(x, y shown) int { return strings.Compare(x.name, y.name) })
		}
		out := &pageOutput{Body: []any{}}
		if in.Limit > 0 && len(list) > in.Limit {
			list = list[:in.Limit]
			next := exchangeOf(ctx).URL()
			query := next.Query()
			if r.list.option != nil && optionOf(ctx, r.list.option.Name) != "" {
				query.Set(r.list.option.Name, optionOf(ctx, r.list.option.Name))
			}
			for _, flag := range []string{situationField, definitions} {
				if flagOf(ctx, flag) {
					query.Set(flag, "true")
				}
			}
			query.Set("after", list[in.Limit-1].name)
			out.Link = fmt.Sprintf(`<%s?%s>; rel="next"`, r.Path(), query.Encode())
		}
		if err == nil && flagOf(ctx, definitions) {
			list, err = r.definitionsOf(ctx, list)
		}
		if err == nil {
			err = r.addSituations(ctx, list)
		}
		for _, s := range list {
			out.Body = append(out.Body, s.value)
		}
		return out, err
	})
}

// objectOutput has no ETag for the kinds of snapshots, which get theirs from [withETag].
type objectOutput struct {
	ETag string `header:"ETag" doc:"The revision, for If-Match."`
	Body any
}

func (s shown) output() *objectOutput {
	if s.revision == "" {
		return &objectOutput{Body: s.value}
	}
	return &objectOutput{strconv.Quote(s.revision), s.value}
}

func (r kindRoutes) registerGet() {
	op := r.onOne("get-"+r.noun, http.MethodGet, "Get", cmp.Or(r.get.doc, "As it was set, with secrets masked."), nil, r.get.object)
	r.addOption(&op, &huma.Param{
		Name: declarative, Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: "Leave out the scopes and variables that a node has only because of its templates.",
	})
	r.addOption(&op, r.situationOption())
	read(r.a, r.api, op, r.readers, func(ctx context.Context, in *Consistent) (*objectOutput, error) {
		name, err := r.nameOf(ctx)
		if err != nil {
			return nil, err
		}
		if err := r.a.verify(ctx, *in); err != nil {
			return nil, err
		}
		o, err := r.get.read(ctx, r.a.services(ctx), name)
		if err != nil {
			return nil, err
		}
		o.name = name
		one := []shown{o}
		err = r.addSituations(ctx, one)
		return one[0].output(), err
	})
}

// checkName refuses a body that names another object than the path.
func (r kindRoutes) checkName(name string, doc json.RawMessage) error {
	var keys struct{ ID, Name *string }
	_ = json.Unmarshal(doc, &keys) // it has passed its schema
	sent := keys.Name
	if r.Key == "id" {
		sent = keys.ID
	}
	if sent == nil || *sent == name {
		return nil
	}
	return futago.Errorf(futago.CodeInvalid, "body.%s: %q differs from %q in the path", r.keyField(), *sent, name).WithAction("send the same name in both")
}

func (r kindRoutes) registerPut() {
	op := r.onOne(cmp.Or(r.put.id, "put-"+r.noun), http.MethodPut, "Set", r.put.doc, r.put.request, r.put.reply)
	op.MaxBodyBytes = r.put.maxBytes
	r.registerSetter(op, r.put.write)
}

// registerSetter registers an operation that sets the object in its path, and replies as the kind's PUT.
func (r kindRoutes) registerSetter(op huma.Operation, set func(context.Context, write, json.RawMessage) (shown, error)) {
	for _, option := range r.put.choices {
		r.addOption(&op, option)
	}
	op.Middlewares = append(op.Middlewares, ignoreReadOnly(r.put.request))
	r.addLenience(&op, r.put.request)
	put := func(ctx context.Context, who service.Actor, in *body[json.RawMessage]) (*objectOutput, error) {
		name, err := r.nameOf(ctx)
		if err != nil {
			return nil, err
		}
		if err := r.checkName(name, in.Body); err != nil {
			return nil, err
		}
		reply, err := set(ctx, write{r.a, r.a.services(ctx), who, name}, in.Body)
		return reply.output(), err
	}
	if r.put.reply != nil {
		change(r.a, r.api, op, r.writers, put)
		return
	}
	change(r.a, r.api, op, r.writers, func(ctx context.Context, who service.Actor, in *body[json.RawMessage]) (*nothing, error) {
		_, err := put(ctx, who, in)
		return nil, err
	})
}

func (r kindRoutes) registerPutMany() {
	s := r.putMany
	op := r.operation(cmp.Or(s.id, "set-"+r.Plural), http.MethodPost, "Set several "+r.Plural, "Sets all of them or none.", s.request, s.reply)
	op.MaxBodyBytes = s.maxBytes
	op.Middlewares = append(op.Middlewares, ignoreReadOnly(r.put.request))
	r.addOption(&op, s.option)
	schema := op.RequestBody.Content["application/json"].Schema
	schema.MinItems, schema.MaxItems = new(1), new(record.MaxWrites)
	schema.PrecomputeMessages()
	change(r.a, r.api, op, r.writers, func(ctx context.Context, who service.Actor, in *body[json.RawMessage]) (*body[any], error) {
		if !bytes.HasPrefix(in.Body, []byte("[")) { // the schema of a list allows null
			return nil, fieldProblem("body", "expected array")
		}
		reply, err := s.write(ctx, write{API: r.a, to: r.a.services(ctx), who: who}, in.Body)
		return &body[any]{reply.value}, err
	})
}

type createdOutput[R any] struct {
	Status   int
	Location string `header:"Location" doc:"The path of the new object."`
	Body     R
}

// creation is a creator that takes a T, and returns the new name and the reply.
type creation[T, R any] struct {
	doc   string
	write func(context.Context, write, T) (string, R, error)
	// option is as in [lister].
	option *huma.Param
}

func createWith[T, R any](doc string, create func(context.Context, write, T) (string, R, error), option *huma.Param) creator {
	return creation[T, R]{doc, create, option}
}

func (c creation[T, R]) register(r kindRoutes) {
	op := r.operation("create-"+r.noun, http.MethodPost, "Create one "+r.Name, c.doc, nil, nil)
	op.DefaultStatus = http.StatusCreated
	r.addOption(&op, c.option)
	r.addLenience(&op, reflect.TypeFor[T]())
	change(r.a, r.api, op, r.writers, func(ctx context.Context, who service.Actor, in *body[T]) (*createdOutput[R], error) {
		name, reply, err := c.write(ctx, write{API: r.a, to: r.a.services(ctx), who: who}, in.Body)
		recorder := who.Request.Effect
		if recorder.Report.Effect == effect.Unchanged {
			return &createdOutput[R]{Status: http.StatusOK, Body: reply}, err
		}
		if err == nil && recorder.Report.Effect != effect.Created { // a token need not pass the editor
			recorder.Record([]effect.Change{{Kind: r.Plural, Name: name, Effect: effect.Created}}, who.Request.DryRun)
		}
		out := &createdOutput[R]{Status: http.StatusCreated, Body: reply}
		if name != "" { // a dry run may have none
			out.Location = r.Path() + "/" + url.PathEscape(name)
		}
		return out, err
	})
}

func (r kindRoutes) registerRemove() {
	op := r.onOne("delete-"+r.noun, http.MethodDelete, "Remove", r.remove.doc, nil, nil)
	for _, option := range r.remove.options {
		r.addOption(&op, option)
	}
	change(r.a, r.api, op, r.writers, func(ctx context.Context, who service.Actor, _ *struct{}) (*nothing, error) {
		name, err := r.nameOf(ctx)
		if err != nil {
			return nil, err
		}
		return nil, r.remove.write(ctx, write{r.a, r.a.services(ctx), who, name})
	})
}
