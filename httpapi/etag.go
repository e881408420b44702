package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/repository"
)

// maxWriters is the weight of API.writers. A conditional change takes all of it, so that
// no other request changes the object between the comparison and the commit.
const maxWriters = 1 << 20

func conditional(r *http.Request) bool {
	return r.Header.Get("If-Match") != "" || r.Header.Get("If-None-Match") != ""
}

// singleObject reports whether a route names one object of snapshots.
func singleObject(route string) bool {
	c := collectionOf(route)
	return snapshots[c] != nil && (c != route || c == settingsPath || c == registrationPath || c == repositoryPath)
}

// withETag adds ETag and preconditions. Declared kinds have their own, in resource.Catalog.
func withETag[I, O any](a *API, op *huma.Operation, f handler[I, O]) handler[I, O] {
	current, single := snapshots[collectionOf(op.Path)], singleObject(op.Path)
	tag := func(ctx context.Context) string {
		if o, err := current(ctx, a.o.Backend, objectName(exchangeOf(ctx))); err == nil && o.Value != nil {
			return strconv.Quote(o.Revision)
		}
		return ""
	}
	if op.Method == http.MethodGet && single {
		return func(ctx context.Context, in *I) (*O, error) {
			etag := tag(ctx) // first, because a tag newer than the body could lose an update
			out, err := f(ctx, in)
			if err == nil && etag != "" {
				exchangeOf(ctx).SetHeader("ETag", etag)
			}
			return out, err
		}
	}
	if op.Method == http.MethodGet || current == nil {
		return f
	}
	if single {
		errorsOf(op, http.StatusPreconditionFailed)
		op.Parameters = append(op.Parameters,
			&huma.Param{Name: "If-Match", In: "header", Schema: text(""), Description: "Change only the object with this ETag."},
			&huma.Param{Name: "If-None-Match", In: "header", Schema: text(""), Description: "With *, create but never replace."})
	}
	return func(ctx context.Context, in *I) (*O, error) {
		weight := int64(1)
		if r, _ := humachi.Unwrap(exchangeOf(ctx)); single && conditional(r) {
			weight = maxWriters
		}
		if err := a.writers.Acquire(ctx, weight); err != nil {
			return nil, err
		}
		defer a.writers.Release(weight)
		if err := a.precondition(ctx); err != nil {
			return nil, err
		}
		return f(ctx, in)
	}
}

// precondition evaluates If-Match and If-None-Match (RFC 9110, section 13.1).
func (a *API) precondition(ctx context.Context) error {
	x := exchangeOf(ctx)
	r, _ := humachi.Unwrap(x)
	if !conditional(r) || !singleObject(x.Operation().Path) {
		return nil
	}
	if err := a.o.Backend.VerifyRead(ctx); err != nil {
		return err
	}
	if b, ok := a.o.Backend.(proposalBackend); ok && b.Applied(ctx, a.actor(ctx).Proposal) {
		return nil // a retry, which gets the first reply
	}
	o, err := snapshots[collectionOf(x.Operation().Path)](ctx, a.o.Backend, objectName(x))
	if err != nil {
		return err
	}
	matches := func(header string) bool {
		return o.Value != nil && slices.ContainsFunc(strings.Split(header, ","), func(tag string) bool {
			tag = strings.Trim(tag, ` "`)
			return tag == "*" || tag == o.Revision
		})
	}
	if want := x.Header("If-Match"); want != "" && !matches(want) || matches(strings.ReplaceAll(x.Header("If-None-Match"), "W/", "")) {
		return fmt.Errorf("%s: %w", r.URL.Path, resource.ErrPrecondition)
	}
	return nil
}

// conditionalEdit repeats the precondition for each attempt, because agents that register
// change the repository without a request.
func (a *API) conditionalEdit(ctx context.Context, edit func(*repository.Edit) error) func(*repository.Edit) error {
	return func(e *repository.Edit) error {
		if err := a.precondition(ctx); err != nil {
			return err
		}
		return edit(e)
	}
}
