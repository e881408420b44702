// Package rest registers the routes of the API. A route states who may call it, and receives its
// service already limited to the caller.
package rest

import (
	"context"
	"net/http"
	"reflect"
	"strconv"

	"github.com/danielgtaylor/huma/v2"
)

// Router registers operations.
type Router struct {
	Server
	API huma.API
}

// Mode says how an operation relates to the log.
type Mode int

const (
	// Local is answered by the manager that is asked.
	Local Mode = iota
	// Read changes nothing. A strong one may be forwarded.
	Read
	// Change goes to the leader, and takes an idempotency key.
	Change
)

// Route is what the server must know of an operation besides its description.
type Route struct {
	Need
	Mode          Mode
	Input, Output reflect.Type
	// Schemas has those that its body refers to.
	Schemas huma.Registry
}

// Handler serves one operation, with pointers to its input and output. It is not generic, so that
// what wraps it is compiled once.
type Handler = func(ctx context.Context, in reflect.Value) (reflect.Value, error)

// Register adds an operation. Its need is checked before the request is read.
func Register[I, O any](r Router, mode Mode, op huma.Operation, need Need, f func(context.Context, *I) (*O, error)) {
	route := Route{need, mode, reflect.TypeFor[I](), reflect.TypeFor[O](), r.API.OpenAPI().Components.Schemas}
	serve := r.Wrap(&op, route, func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		input, _ := reflect.TypeAssert[*I](in)
		out, err := f(ctx, input)
		return reflect.ValueOf(out), err
	})
	huma.Register(r.API, op, func(ctx context.Context, in *I) (*O, error) {
		out, err := serve(ctx, reflect.ValueOf(in))
		if err != nil {
			return nil, err
		}
		output, _ := reflect.TypeAssert[*O](out)
		return output, nil
	})
}

// Routes registers the operations that receive an S. One without a method is a read, and all
// others are changes.
type Routes[S any] struct {
	Router
	service func(Caller) S
}

// For returns the routes that receive one of the caller's services.
func For[S any](r Router, service func(Caller) S) Routes[S] { return Routes[S]{r, service} }

// ForCaller returns the routes that receive the caller with all its services.
func ForCaller(r Router) Routes[Caller] { return For(r, func(c Caller) Caller { return c }) }

// Handle adds an operation that answers with JSON.
func Handle[S, I, O any](r Routes[S], op huma.Operation, need Need, f func(context.Context, S, *I) (O, error)) {
	serve(r, op, need, func(ctx context.Context, service S, in *I) (*Body[O], error) {
		out, err := f(ctx, service, in)
		return &Body[O]{out}, err
	})
}

// Do adds an operation that answers without a body.
func Do[S, I any](r Routes[S], op huma.Operation, need Need, f func(context.Context, S, *I) error) {
	serve(r, op, need, func(ctx context.Context, service S, in *I) (*struct{}, error) {
		return nil, f(ctx, service, in)
	})
}

type file struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// CSV adds an operation that answers with a table, which rows describes.
func CSV[S, I any](r Routes[S], op huma.Operation, rows string, need Need, f func(context.Context, S, *I) ([]byte, error)) {
	const mediaType = "text/csv"
	Errors(&op)
	op.Responses["200"] = &huma.Response{Description: rows, Content: map[string]*huma.MediaType{mediaType: {Schema: &huma.Schema{Type: huma.TypeString}}}}
	serve(r, op, need, func(ctx context.Context, service S, in *I) (*file, error) {
		table, err := f(ctx, service, in)
		return &file{mediaType + "; charset=utf-8; header=present", table}, err
	})
}

func serve[S, I, O any](r Routes[S], op huma.Operation, need Need, f func(context.Context, S, *I) (*O, error)) {
	mode := Change
	if op.Method == "" || op.Method == http.MethodGet {
		mode = Read
	}
	Register(r.Router, mode, op, need, func(ctx context.Context, in *I) (*O, error) {
		service := r.service(r.Caller(ctx))
		if err := r.prepare(ctx, reflect.ValueOf(in)); err != nil {
			return nil, err
		}
		return f(ctx, service, in)
	})
}

// prepare verifies a strong read.
func (r Router) prepare(ctx context.Context, in reflect.Value) error {
	consistency := in.Elem().FieldByName("Consistency")
	if consistency.IsValid() && consistency.String() == "strong" {
		if err := r.VerifyRead(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Body is an input or output that has only a body.
type Body[T any] struct{ Body T }

// Consistent is the choice of a read.
type Consistent struct {
	Consistency string `query:"consistency" enum:"local,strong" default:"local" doc:"local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it."`
}

// Named is the path of something that has a name, such as a calendar, a trigger or a queue.
type Named struct {
	Name string `path:"name" maxLength:"64" pattern:"^[A-Za-z0-9][A-Za-z0-9._@-]*$" patternDescription:"letters, digits and . _ @ -, a letter or digit first"`
}

// Errors names the statuses of problems that an operation may answer with.
func Errors(op *huma.Operation, codes ...int) {
	if op.Responses == nil {
		op.Responses = map[string]*huma.Response{}
	}
	for _, c := range codes {
		op.Responses[strconv.Itoa(c)] = &huma.Response{Ref: "#/components/responses/Problem"}
	}
}
