// Package containers checks the containers of Docker or Podman, through the API on their socket.
package containers

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago"
	"github.com/futago/futago/atomicfile"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

const (
	maxContainers = 1000 // that run
	parallel      = 8
	// eventLag is how long after an exit the runtime may take to have its stop event.
	eventLag = 5 * time.Second
	// remembered is how old an exit may be when a check first sees it. After that, a missing event proves nothing.
	remembered = 24 * time.Hour
)

// Watch has the histories of a host's containers. All checks and tests of one agent share it.
type Watch struct {
	path string
	now  func() time.Time

	mu        sync.Mutex
	histories map[string]map[string]*history // by socket and ID; nil until they are loaded
	stored    []byte
}

// New returns the watch of an agent's data directory.
func New(dir string) *Watch {
	return &Watch{path: filepath.Join(dir, "containers.json"), now: time.Now}
}

// Checker returns the check of one runtime.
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
	w.mu.Lock()
	defer w.mu.Unlock()
	runtime := newAPI(socket)
	defer runtime.close()
	all, err := runtime.list(ctx)
	if errors.Is(err, fs.ErrPermission) {
		return monitoring.Unknown("the agent's user may not open " + socket)
	} else if err != nil {
		return monitoring.Failure(fmt.Errorf("the container runtime at %s does not answer: %w", socket, err))
	}
	w.load()
	r, histories, err := round{runtime, w.now()}.judgeAll(ctx, all, w.histories[socket])
	if err != nil {
		return monitoring.Unknown(fmt.Sprintf("the containers at %s cannot be read: %v", socket, err))
	}
	w.histories[socket] = histories
	w.save()
	return r
}

func (w *Watch) load() {
	if w.histories != nil {
		return
	}
	w.stored, _ = os.ReadFile(w.path) // there is none at first
	if json.Unmarshal(w.stored, &w.histories) != nil || w.histories == nil {
		w.histories = map[string]map[string]*history{}
	}
}

// save tries again with the next check if it fails. A full disk must not stop the checks.
func (w *Watch) save() {
	doc, _ := json.Marshal(w.histories) // plain fields
	if !bytes.Equal(doc, w.stored) && atomicfile.Write(w.path, doc, 0o600) == nil {
		w.stored = doc
	}
}

// round is one check of a runtime.
type round struct {
	api
	now time.Time
}

func active(state string) bool { return state == "running" || state == "restarting" }

// judgeAll returns an item for the runtime, and one for each container that runs or has failed. It also returns their histories.
func (r round) judgeAll(ctx context.Context, all []listed, before map[string]*history) (monitoring.Result, map[string]*history, error) {
	all = slices.DeleteFunc(all, func(c listed) bool { return !active(c.State) && before[c.ID] == nil })
	if len(all) > maxContainers {
		return nil, nil, fmt.Errorf("there are %d; the limit is %d", len(all), maxContainers)
	}
	var mu sync.Mutex
	items, histories, running := map[string]monitoring.Item{}, map[string]*history{}, 0
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for _, c := range all {
		group.Go(func() error {
			item, h, err := r.judge(ctx, c.ID, before[c.ID])
			if errors.Is(err, errGone) || err == nil && h == nil {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			items[item.Key], histories[c.ID] = item, h
			if c.State == "running" {
				running++
			}
			return err
		})
	}
	err := group.Wait()
	result := monitoring.Result{monitoring.Item{}.With("containers", float64(running))}
	for _, name := range slices.Sorted(maps.Keys(items)) {
		result = append(result, items[name])
	}
	return result, histories, err
}

// judge returns no history for a container that is no longer of interest.
func (r round) judge(ctx context.Context, id string, h *history) (item monitoring.Item, _ *history, _ error) {
	c, err := r.inspect(ctx, id)
	if err != nil {
		return item, nil, err
	}
	h = cmp.Or(h, &history{RestartCount: c.RestartCount})
	h.countRestarts(c.RestartCount, r.now)
	item.Key = strings.TrimPrefix(c.Name, "/")
	if c.State.Status == "paused" {
		return item, nil, nil
	}
	if !active(c.State.Status) {
		return r.judgeExit(ctx, id, &c, h, item)
	}
	h.Crashed = time.Time{}
	item = r.measured(ctx, id, h, item)
	switch {
	case h.Looping:
		return failing(item, alertfact.ContainerRestarting.New(item.Key)), h, nil
	case c.State.Status == "restarting", c.State.Health.Status == "starting": // it has not shown that it works
		item.Outcome = monitoring.Pending
	case c.State.Health.Status == "unhealthy":
		return failing(item, alertfact.ContainerUnhealthy.New(item.Key)), h, nil
	}
	return item.Saying(alertfact.ContainerRuns.New(item.Key)), h, nil
}

func failing(item monitoring.Item, said *futago.Fact) monitoring.Item {
	item.Outcome = monitoring.Failed
	return item.Saying(said)
}

// measured adds only the figures that the runtime has. A host may lack control groups, or their memory controller.
func (r round) measured(ctx context.Context, id string, h *history, item monitoring.Item) monitoring.Item {
	s, err := r.stats(ctx, id)
	if err != nil {
		return item
	}
	if percent, known := h.cpuPercent(time.Duration(s.CPU.Usage.Nanoseconds), r.now); known && s.CPU.Usage.Nanoseconds > 0 {
		item = item.With("cpu_percent", percent)
	}
	if s.Memory.Usage == 0 {
		return item
	}
	return item.With("memory_bytes", float64(s.memoryBytes()))
}

// judgeExit judges a container that an earlier check has seen running.
func (r round) judgeExit(ctx context.Context, id string, c *container, h *history, item monitoring.Item) (monitoring.Item, *history, error) {
	state := &c.State
	how := alertfact.ExitedWith.New(state.ExitCode)
	if state.OOMKilled {
		how = alertfact.KilledForMemory.New()
	}
	crashed := failing(item, alertfact.ContainerExited.New(item.Key, how))
	age := r.now.Sub(state.FinishedAt)
	changing := state.Status == "stopping" || age.Abs() < eventLag // Podman also restarts a container in this time
	// A container that has crashed or looped is a service, however short its last run was.
	isService := h.Looping || !h.Crashed.IsZero() || state.FinishedAt.Sub(state.StartedAt) >= lasting
	switch {
	case !h.Crashed.IsZero() && h.Crashed.Equal(state.FinishedAt):
		return crashed, h, nil
	case changing && h.Looping:
		return failing(item, alertfact.ContainerRestarting.New(item.Key)), h, nil
	case changing:
		item.Outcome = monitoring.Pending
		return item, h, nil
	case state.ExitCode == 0 || !isService || age > remembered:
		return item, nil, nil
	}
	since := state.FinishedAt.Add(-min(lasting, state.FinishedAt.Sub(state.StartedAt)))
	stopped, err := r.wasStopped(ctx, id, since, state.FinishedAt, r.now.Add(-time.Second))
	if err != nil || stopped {
		return item, nil, err
	}
	h.Crashed = state.FinishedAt
	return crashed, h, nil
}
