// Package containers checks the services that run in containers of Docker or Podman, through the API on their socket.
//
// A service is a name, and its newest container decides. Each check reads what runs. Between checks, the runtime's
// events say why a container has exited, which its state does not.
package containers

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/monitoring"
)

// Watch has the histories of a host's services. All checks and tests of one agent share it.
type Watch struct {
	dir string
	now func() time.Time

	checking sync.Mutex // one check at a time

	mu      sync.Mutex
	engines map[string]*engine // by socket; nil until they are loaded
	stored  []byte
	saving  *time.Timer // set while events await their write
}

// New returns the watch of an agent's data directory.
func New(dir string) *Watch { return &Watch{dir: dir, now: time.Now} }

// Checker returns the check of one runtime. It can tell a stop from a crash only beside [Watch.Follow].
func (w *Watch) Checker(c *monitoring.Containers) monitoring.Checker {
	return func(ctx context.Context) monitoring.Result {
		socket := cmp.Or(c.Socket, defaultSocket())
		if socket == "" {
			return monitoring.Result{monitoring.Item{Outcome: monitoring.Failed}.Saying(alertfact.NoContainerRuntime.New())}
		}
		idle, err := startsDocker(ctx, socket)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		if idle {
			return monitoring.Result{monitoring.Item{Outcome: monitoring.Failed}.Saying(alertfact.UnitStopped.New(dockerUnit))}
		}
		return w.check(ctx, socket)
	}
}

func (w *Watch) check(ctx context.Context, socket string) monitoring.Result {
	w.checking.Lock()
	defer w.checking.Unlock()
	runtime := newAPI(socket)
	defer runtime.close()

	w.mu.Lock()
	e := w.engine(socket)
	known := e.beginCheck()
	w.mu.Unlock()

	all, p, err := runtime.list(ctx)
	if errors.Is(err, fs.ErrPermission) {
		return monitoring.Unknown("the agent's user may not open " + socket)
	} else if err != nil {
		return monitoring.Failure(fmt.Errorf("the container runtime at %s does not answer: %w", socket, err))
	}
	found, err := runtime.survey(ctx, p, all, known)
	if err != nil {
		return monitoring.Unknown(fmt.Sprintf("the containers at %s cannot be read: %v", socket, err))
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.save()
	return e.judge(found, w.now())
}

func (w *Watch) path() string { return filepath.Join(w.dir, "container-services.json") }

// engine returns the history of one runtime. The caller holds mu.
func (w *Watch) engine(socket string) *engine {
	if w.engines == nil {
		w.stored, _ = os.ReadFile(w.path()) // there is none at first
		if json.Unmarshal(w.stored, &w.engines) != nil || w.engines == nil {
			w.engines = readContainerHistories(w.dir)
		}
	}
	e := cmp.Or(w.engines[socket], &engine{})
	if e.Services == nil {
		e.Services = map[string]*service{}
	}
	w.engines[socket] = e
	return e
}

// save tries again with the next check if it fails. A full disk must not stop the checks. The caller holds mu.
func (w *Watch) save() {
	if w.saving != nil {
		w.saving.Stop()
		w.saving = nil
	}
	doc, _ := json.Marshal(w.engines) // plain fields
	if !bytes.Equal(doc, w.stored) && atomicfile.Write(w.path(), doc, 0o600) == nil {
		w.stored = doc
	}
}

// saveSoon lets a burst of events share one write. The caller holds mu.
func (w *Watch) saveSoon() {
	if w.saving != nil {
		return
	}
	w.saving = time.AfterFunc(time.Second, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.save()
	})
}
