package catalog_test

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// connect returns a client of the routes that futago apply uses. They call the replica's own editor.
func (o *owners) connect() *client.Client {
	socket := filepath.Join(replicatest.MemoryDir(o.TB), "api")
	listener, err := new(net.ListenConfig).Listen(o.Context(), "unix", socket)
	o.Must(err)
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(o.serve)}} //nolint:gosec // only the test connects
	server.Start()
	o.Cleanup(server.Close)
	c, err := client.New(client.Config{Socket: socket})
	o.Must(err)
	return c
}

func (o *owners) serve(w http.ResponseWriter, r *http.Request) {
	request := &resource.Request{DryRun: r.URL.Query().Has("dry_run"), Force: r.URL.Query().Has("force")}
	for _, value := range r.URL.Query()["assume"] {
		class, name, _ := strings.Cut(value, ":")
		request.Assumed = append(request.Assumed, resource.Target{Class: class, Name: name})
	}
	var recorder effect.Recorder
	request.Effect = &recorder
	reply, err := o.answer(r.Context(), editorFor(o.Editor(), request), r)
	if err == nil && r.Method != http.MethodGet && strings.Contains(r.Header.Get("Accept"), effect.MediaType) {
		w.Header().Set("Content-Type", effect.MediaType)
		recorder.Report.Result = reply
		reply, err = json.Marshal(recorder.Report)
	}
	for _, note := range request.Notes {
		w.Header().Add(warning.Header, note)
	}
	if err != nil {
		w.Header().Set("Content-Type", "application/problem+json")
		status := http.StatusConflict
		if futago.CodeOf(err) == futago.CodeNotFound {
			status = http.StatusNotFound
		}
		w.WriteHeader(status)
		reply, _ = json.Marshal(client.Problem{Status: status, Code: futago.CodeOf(err), Detail: err.Error(), Fact: fact.Of(err)})
	}
	_, _ = w.Write(reply)
}

func replyWith[T any](v T, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

func (o *owners) answer(ctx context.Context, editor catalog.Editor, r *http.Request) ([]byte, error) {
	body, _ := io.ReadAll(r.Body)
	switch r.Method + " " + r.URL.Path {
	case "GET /api/v1/repository":
		return json.Marshal(o.Replica().Machine.Index().Repository())
	case "PUT /api/v1/repository":
		return replyWith(editor.ChangeRepository(ctx, importing(string(body), false)))
	case "POST /api/v1/repository/removals":
		var ids []futago.FacilityID
		_ = json.Unmarshal(body, &ids)
		return replyWith(editor.ChangeRepository(ctx, func(e *node.Edit) (err error) {
			for i := 0; err == nil && i < len(ids); i++ {
				err = e.Remove(ids[i])
			}
			return err
		}))
	case "GET " + templates.AvailablePath:
		survey, err := catalog.Survey(ctx, o.Replica())
		return replyWith(survey.Available(), err)
	case "GET " + resource.ReferencesPath:
		if !r.URL.Query().Has("to") {
			return replyWith(catalog.Broken(ctx, o.Replica()))
		}
		plural, name, _ := strings.Cut(r.URL.Query().Get("to"), "/")
		return replyWith(catalog.Of(o.Replica(), replicatest.Keys{}).Users(ctx, kinds.At("/api/v1/"+plural), name))
	}
	var change resource.Change
	path := r.URL.Path
	switch r.Method {
	case http.MethodGet:
		return o.list(ctx, kinds.At(path))
	case http.MethodDelete:
		path, change.Remove = filepath.Dir(path), filepath.Base(path)
	default:
		_ = json.Unmarshal(body, &change.Set)
	}
	out, err := editor.Change(ctx, kinds.At(path), func(context.Context) (resource.Change, error) { return change, nil })
	return replyWith(out.Objects, err)
}

// list leaves out the kinds that have routes of their own.
func (o *owners) list(ctx context.Context, k resource.Kind) ([]byte, error) {
	if k.Describe().Only != "" {
		return []byte("{}"), nil
	}
	docs := []json.RawMessage{}
	if k.Describe().OwnRoutes {
		return json.Marshal(docs)
	}
	objects, err := catalog.Of(o.Replica(), replicatest.Keys{}).List(ctx, k, record.Range{})
	for _, object := range objects {
		docs = append(docs, object.Value)
	}
	return replyWith(docs, err)
}
