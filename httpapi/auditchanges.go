package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"path"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/eventnote"
	"github.com/futago/futago/internal/kinds"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/resource"
)

// withAudit adds a change's objects and arguments to its audit entry. Objects are read back
// with masked secrets, and only listed types of request bodies are copied.
func withAudit[I, O any](a *API, op *huma.Operation, f handler[I, O]) handler[I, O] {
	if _, ok := a.o.Backend.(auditBackend); !ok || op.Method == http.MethodGet {
		return f
	}
	collection := collectionOf(op.Path)
	current := a.snapshotOf(collection)
	return func(ctx context.Context, in *I) (*O, error) {
		d, input := draftOf(ctx), reflect.ValueOf(in).Elem()
		if dry := input.FieldByName("DryRun"); dry.IsValid() && dry.Bool() {
			out, err := f(ctx, in)
			d.skip = futago.CodeOf(err) != futago.CodeForbidden
			return out, err
		}
		names := []string{objectName(exchangeOf(ctx))}
		if b := input.FieldByName("Body"); b.IsValid() {
			if d.Detail = arguments(b); current != nil && op.Method == http.MethodPost {
				names = namesIn(b)
			}
		}
		if current == nil {
			return f(ctx, in)
		}
		before := make([]resource.Object, len(names))
		for i, name := range names {
			before[i], _ = current(ctx, a.o.Backend, name) // the handler meets the same failure
		}
		out, err := f(ctx, in)
		if imported, ok := any(out).(*body[Imported]); ok && err == nil && collection == repositoryPath {
			for _, difference := range imported.Body.Differences {
				d.Changes = append(d.Changes, access.ImportChange(difference))
			}
			return out, nil
		}
		for i := 0; err == nil && i < len(names); i++ {
			// A client that disconnects must not blank its entry.
			if after, err := current(context.WithoutCancel(ctx), a.o.Backend, names[i]); err == nil && after.Revision != before[i].Revision {
				d.Changes = append(d.Changes, access.Change{
					Object: path.Join(strings.TrimPrefix(collection, "/api/v1/"), names[i]), Before: before[i].Value, After: after.Value,
				})
			}
		}
		return out, err
	}
}

func (a *API) snapshotOf(collection string) snapshotFunc {
	for _, k := range kinds.All {
		if k.Describe().Path() == collection {
			return func(ctx context.Context, _ Backend, name string) (resource.Object, error) {
				o, err := a.objects(ctx).GetObject(ctx, k, name)
				if futago.CodeOf(err) == futago.CodeNotFound {
					err = nil
				}
				return o, err
			}
		}
	}
	return snapshots[collection]
}

func namesIn(body reflect.Value) (names []string) {
	switch v := body.Interface().(type) {
	case NewUser:
		return []string{v.Name}
	case futago.JobUnit:
		return []string{string(v.ID)}
	case futago.Trigger:
		return []string{v.Name}
	case futago.Group:
		return []string{v.Name}
	case json.RawMessage:
		name, _ := resource.NameOf(v) // an invalid name is refused later
		return []string{name}
	}
	for i := 0; body.Kind() == reflect.Slice && i < min(body.Len(), record.MaxWrites); i++ {
		names = append(names, namesIn(body.Index(i))...)
	}
	return names
}

func arguments(body reflect.Value) string {
	var doc []byte // it was decoded from JSON, so it encodes
	switch v := body.Interface().(type) {
	case NewRuns:
		doc, _ = json.Marshal(NewRuns{Nodes: v.Nodes, Command: v.Command, User: v.User})
	case NewSession:
		doc, _ = json.Marshal(NewSession{Unit: v.Unit, Job: v.Job})
	case Operation, StopRuns, NewToken, NewJoinToken, NewAgentToken, alert.Operation, eventnote.Operation, futago.GroupWord, futago.GroupHostWord:
		doc, _ = json.Marshal(v)
	}
	return string(doc)
}
