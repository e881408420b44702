package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/kinds"
)

// declarative is the query parameter of [resource.Request.Declarative].
const declarative = "declarative"

// configures reports whether an operation changes configuration objects.
func configures(op *huma.Operation) bool {
	ofKind := kinds.At(collectionOf(op.Path)) != nil || op.Path == silenceRemovalsPath
	return op.Method != http.MethodGet && (ofKind || strings.HasPrefix(op.Path, repositoryPath) || changesPart(op.Path))
}

// changesPart reports whether a route or path is below a node or scope, or one of the uses of templates.
func changesPart(path string) bool {
	below := func(collection string) bool {
		rest, found := strings.CutPrefix(path, collection+"/")
		return found && strings.Contains(rest, "/")
	}
	return below(nodesPath) || below(scopesPath) || path == templates.UsesPath || path == templates.UpdatesPath
}

type optionsKey struct{}

// requestIn returns the options of an operation's request. The middlewares fill them in, and
// [API.actor] passes them to the service.
func requestIn(ctx context.Context) *resource.Request {
	return ctx.Value(optionsKey{}).(*resource.Request) //nolint:forcetypeassert // [API.wrap] has set it
}

// withWarnings sends the notes of a change as headers.
func withWarnings(f handler) handler {
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		out, err := f(ctx, in)
		for _, w := range warning.Values(requestIn(ctx).Notes) {
			exchangeOf(ctx).AppendHeader(warning.Header, w)
		}
		return out, err
	}
}

// withOptions gives a change of configuration its options, and the limits of its caller.
func withOptions(a *API, op *huma.Operation, f handler) handler {
	if !configures(op) {
		return f
	}
	a.addOptions(op)
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		r, _ := humachi.Unwrap(exchangeOf(ctx))
		request := requestIn(ctx)
		c := callerOf(ctx)
		request.MayWrite, request.Limited = c.mayWrite, c.custom != nil && c.custom.Role.Limited()
		request.MayRead = c.mayRead
		if conditional(r) && singleObject(op.Path) {
			request.Precondition = a.precondition
		} else if changesPart(op.Path) { // an outdated replica could find nothing to change
			request.Precondition = a.o.Services.Cluster.VerifyRead
		}
		return f(ctx, in)
	}
}

// addOptions documents an operation's options, and hides them from the framework, which
// rejects parameters that are not in the handler's input.
func (a *API) addOptions(op *huma.Operation) {
	var names []string
	op.Middlewares = append(op.Middlewares, func(ctx huma.Context, next func(huma.Context)) {
		r, _ := humachi.Unwrap(ctx)
		q := r.URL.Query()
		if err := readOptions(q, requestIn(ctx.Context())); err != nil {
			a.refuse(ctx, err)
			return
		}
		for _, name := range names {
			q.Del(name)
		}
		r.URL.RawQuery = q.Encode()
		next(ctx)
	})
	query := func(name string, schema *huma.Schema, doc string) {
		names = append(names, name)
		op.Parameters = append(op.Parameters, &huma.Param{Name: name, In: "query", Schema: schema, Description: doc})
	}
	query("dry_run", &huma.Schema{Type: huma.TypeBoolean}, "Validate without changing anything.")
	ofKind := kinds.At(collectionOf(op.Path)) != nil
	if ofKind {
		query(declarative, &huma.Schema{Type: huma.TypeBoolean}, "For tools that declare state: a node's removal takes no other object along.")
	}
	if collectionOf(op.Path) == nodesPath && op.Method != http.MethodDelete {
		query("create_scopes", &huma.Schema{Type: huma.TypeBoolean}, "Create the missing scopes that a node lists.")
	}
	if ofKind || op.Method == http.MethodDelete || op.Path == templates.UpdatesPath || strings.HasPrefix(op.Path, repositoryPath) {
		query("force", &huma.Schema{Type: huma.TypeBoolean}, "Remove what is in use. The "+warning.Header+" headers say what that does to its users.")
	}
	ofTemplates := collectionOf(op.Path) == templates.Templates.Path()
	if ofTemplates || op.Method != http.MethodDelete && op.Path != repositoryPath {
		query("assume", &huma.Schema{Type: huma.TypeArray, Items: text("")}, "CLASS:NAME of an object that the body may refer to although it does not exist. In a dry run, *:* stands for any.")
	}
}

// addPreconditions documents the headers of a change of one object.
func addPreconditions(op *huma.Operation) {
	errorsOf(op, http.StatusPreconditionFailed)
	op.Parameters = append(op.Parameters,
		&huma.Param{Name: "If-Match", In: "header", Schema: text(""), Description: "Change only the object with this ETag."},
		&huma.Param{Name: "If-None-Match", In: "header", Schema: text(""), Description: "With *, create but never replace."})
}

// readOptions sets the options that a query has.
func readOptions(q url.Values, r *resource.Request) error {
	for name, option := range map[string]*bool{"dry_run": &r.DryRun, "force": &r.Force, declarative: &r.Declarative, "create_scopes": &r.CreatesScopes} {
		var err error
		if *option, err = strconv.ParseBool(q.Get(name)); err != nil && q.Has(name) {
			return futago.Errorf(futago.CodeInvalid, "query.%s: %.64q is not true or false", name, q.Get(name))
		}
	}
	for _, value := range q["assume"] {
		class, name, ok := strings.Cut(value, ":")
		if !ok {
			return futago.Errorf(futago.CodeInvalid, "query.assume: %.64q is not CLASS:NAME", value)
		}
		r.Assumed = append(r.Assumed, resource.Target{Class: class, Name: name})
	}
	if slices.Contains(r.Assumed, resource.Anything) && !r.DryRun {
		return futago.Errorf(futago.CodeInvalid, "query.assume: *:* needs dry_run")
	}
	return nil
}

// mayWrite refuses a kind that the caller cannot change without limits.
func (c caller) mayWrite(k resource.Info) error {
	if c.custom == nil {
		return allows(c, k.Write)
	}
	kind, _, _ := strings.Cut(k.Plural, "/")
	if role := c.custom.needing(rest.Writes(kind).Permission).Role; role.Limited() || !role.Grants(kind, access.Write) {
		return role.Deny("write all %s", kind)
	}
	return nil
}

// mayRead reports whether the caller can read a kind without limits.
func (c caller) mayRead(kind string) bool {
	if c.custom == nil {
		return true
	}
	role := c.custom.needing(rest.Reads(kind).Permission).Role
	return !role.Limited() && role.Grants(kind, access.Read)
}

func conditional(r *http.Request) bool {
	return r.Header.Get("If-Match") != "" || r.Header.Get("If-None-Match") != ""
}

// singleObject reports whether a route names one object of snapshots.
func singleObject(route string) bool {
	c := collectionOf(route)
	return snapshots[c] != nil && (c != route || slices.Contains([]string{settingsPath, registrationPath, repositoryPath}, c))
}

// withETag adds the ETag to a GET, PUT or PATCH of one object of snapshots. A tag that is newer than
// what the client knows could lose an update, so it is read before a GET, and after a PUT
// before the next change begins. A dry run has the current tag only if it would change nothing.
func withETag(a *API, op *huma.Operation, f handler) handler {
	if !slices.Contains([]string{http.MethodGet, http.MethodPut, http.MethodPatch}, op.Method) || !singleObject(op.Path) {
		return f
	}
	current, reads := snapshots[collectionOf(op.Path)], op.Method == http.MethodGet
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		x, request, revision := exchangeOf(ctx), requestIn(ctx), ""
		note := func(ctx context.Context) {
			o, err := current(ctx, a.o.Services, objectName(x))
			if err == nil {
				revision = o.Revision
			}
		}
		if reads {
			note(ctx)
		} else {
			request.Committed = note
		}
		out, err := f(ctx, in)
		if err != nil {
			return out, err
		}
		if !reads && revision == "" { // a repeated request
			note(ctx)
		}
		revision = cmp.Or(request.Planned, revision)
		if revision != "" {
			x.SetHeader("ETag", strconv.Quote(revision))
		}
		return out, nil
	}
}

// precondition evaluates If-Match and If-None-Match for an object of snapshots.
func (a *API) precondition(ctx context.Context) error {
	if err := a.o.Services.Cluster.VerifyRead(ctx); err != nil {
		return err
	}
	x := exchangeOf(ctx)
	o, err := snapshots[collectionOf(x.Operation().Path)](ctx, a.o.Services, objectName(x))
	if err == nil && !(resource.Change{IfMatch: x.Header("If-Match"), IfNoneMatch: x.Header("If-None-Match")}).Allows(o.Revision) {
		return fmt.Errorf("%s: %w", x.URL().Path, resource.ErrPrecondition)
	}
	return err
}
