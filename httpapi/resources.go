package httpapi

import (
	"context"
	"path"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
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

func (a *API) objects(ctx context.Context) objectBackend { return objectsOf(a.backend(ctx)) }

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
