package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"path"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// withAudit adds a change's objects and arguments to its audit entry. Objects are read back
// with masked secrets, and only listed types of request bodies are copied.
func withAudit(a *API, op *huma.Operation, f handler) handler {
	if op.Method == http.MethodGet {
		return f
	}
	return func(ctx context.Context, in reflect.Value) (reflect.Value, error) {
		d, input, request := draftOf(ctx), in.Elem(), requestIn(ctx)
		if request.DryRun || saysDryRun(input) || saysDryRun(input.FieldByName("Body")) {
			out, err := f(ctx, in)
			d.skip = futago.CodeOf(err) != futago.CodeForbidden
			return out, err
		}
		if b := input.FieldByName("Body"); b.IsValid() {
			d.Detail = arguments(b)
		}
		watchObjects(ctx, a, request, d)
		return f(ctx, in)
	}
}

// saysDryRun reports whether the parameters or the body of an operation ask for a dry run.
func saysDryRun(v reflect.Value) bool {
	v = reflect.Indirect(v)
	if v.Kind() != reflect.Struct {
		return false
	}
	dry := v.FieldByName("DryRun")
	return dry.IsValid() && dry.Bool()
}

// auditDifferences adds a change of nodes and scopes to the request's audit entry. A request
// for one object has that object instead.
func auditDifferences(ctx context.Context, differences []node.Difference) {
	if subjectOf(exchangeOf(ctx)).kind != nil {
		return
	}
	d := draftOf(ctx)
	for _, difference := range differences {
		d.Changes = append(d.Changes, access.ImportChange(difference))
	}
}

// watchObjects adds the objects that a request changes to its audit entry. They are read while no
// other change is in progress, so that an entry shows only its own.
func watchObjects(ctx context.Context, a *API, request *resource.Request, d *auditDraft) {
	before := map[objectKey]resource.Object{}
	var written []objectKey
	request.Writing = func(ctx context.Context, k resource.Kind, name string) {
		key := objectKey{k, name}
		_, again := before[key]
		if !again {
			written = append(written, key)
		}
		before[key], _ = a.snapshotOf(ctx, key) // the change meets the same failure
	}
	subject := subjectOf(exchangeOf(ctx))
	request.Planning = func(ctx context.Context) {
		clear(before)
		written = nil
		if subject.kind == kinds.Nodes || subject.kind == kinds.Scopes {
			request.Writing(ctx, subject.kind, subject.name)
		}
	}
	noteETag := request.Committed
	request.Committed = func(ctx context.Context) {
		if noteETag != nil {
			noteETag(ctx)
		}
		for _, key := range written {
			// A client that disconnects must not blank its entry.
			after, err := a.snapshotOf(context.WithoutCancel(ctx), key)
			if err != nil || after.Revision == before[key].Revision {
				continue
			}
			c := access.Change{Object: key.String(), Before: before[key].Value, After: after.Value}
			if key.kind == monitoring.Monitors {
				c.Before, c.After = withChangedUses(c.Before, c.After)
			}
			d.Changes = append(d.Changes, c)
		}
	}
}

type objectKey struct {
	kind resource.Kind
	name string
}

func (k objectKey) String() string {
	if info := k.kind.Describe(); info.Only != "" {
		return info.Plural
	}
	return path.Join(k.kind.Describe().Plural, k.name)
}

// snapshotOf reads an object without its secrets. A missing object is the zero value.
func (a *API) snapshotOf(ctx context.Context, key objectKey) (resource.Object, error) {
	if read := snapshots[key.kind.Describe().Path()]; read != nil {
		return read(ctx, a.o.Services, key.name)
	}
	o, err := a.o.Services.Objects.GetObject(ctx, key.kind, key.name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		err = nil
	}
	return o, err
}

func arguments(body reflect.Value) string {
	var doc []byte // it was decoded from JSON, so it encodes
	switch v := body.Interface().(type) {
	case NewRuns:
		shown := NewRuns{Nodes: v.Nodes, Command: v.Command, Package: v.Package, User: v.User}
		resource.Mask(&shown) // a refused command may have a password
		doc, _ = json.Marshal(shown)
	case NewSession:
		doc, _ = json.Marshal(NewSession{Unit: v.Unit, Job: v.Job})
	case work.WorkOperation:
		v.Variables = nil // a refused one may be a secret
		doc, _ = json.Marshal(v)
	case Operation, StopRuns, NewToken, NewJoinToken, NewAgentToken, alert.Operation, eventnote.Operation, futago.GroupWord, futago.GroupHostWord:
		doc, _ = json.Marshal(v)
	}
	return string(doc)
}
