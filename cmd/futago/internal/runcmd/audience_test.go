package runcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"path"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// slowStreams serves ended runs that have printed their names, and whose live output is late.
func slowStreams(t *testing.T) *client.Client {
	t.Helper()
	handler := func(w http.ResponseWriter, r *http.Request) {
		name := path.Base(r.URL.Path)
		if name != "output" {
			output := futago.Output{Size: uint64(len(name) + 1), Tail: []byte(name + "\n")}
			var run futago.Run
			run.Name, run.Result = name, &futago.RunResult{Stdout: output}
			_ = json.NewEncoder(w).Encode(run)
			return
		}
		time.Sleep(50 * time.Millisecond)
		part := futago.OutputPart{Stream: futago.Stdout, Data: []byte(path.Base(path.Dir(r.URL.Path)) + "\n")}
		news, _ := json.Marshal(futago.RunNews{State: futago.RunStateEnded, Part: &part})
		fmt.Fprintf(w, "data: %s\n\n", news)
	}
	socket := filepath.Join(t.TempDir(), "s")
	listener, err := new(net.ListenConfig).Listen(t.Context(), "unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(handler), ReadHeaderTimeout: time.Second}}
	server.Start()
	t.Cleanup(server.Close)
	c, err := client.New(client.Config{Socket: socket})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func TestOutputOrder(t *testing.T) {
	var out, notes bytes.Buffer
	e := &cli.Env{Ctx: t.Context(), Out: &out, Err: &notes}
	a := NewAudience(e, slowStreams(t))
	noPrefix := func(futago.SessionRun) string { return "" }
	ended := func(name string, second int64) futago.SessionRun {
		return futago.SessionRun{Run: name, State: futago.JobEnded, EndedAt: time.Unix(second, 0)}
	}

	a.Attend([]futago.SessionRun{{Run: "first", State: futago.JobRunning}}, noPrefix)
	quiet := a.Attend([]futago.SessionRun{ended("third", 3), ended("second", 2), ended("first", 1)}, noPrefix)

	if !quiet {
		t.Fatal("the first run's output was not awaited")
	}
	if got, want := out.String(), "first\nsecond\nthird\n"; got != want {
		t.Errorf("printed %q, want %q; notes: %s", got, want, &notes)
	}
}
