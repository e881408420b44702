package containers

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

const (
	// The pause before the next connection doubles between these.
	minPause, maxPause = 250 * time.Millisecond, 15 * time.Second
	// maxEvent bounds one event, which has all labels of its container.
	maxEvent = 1 << 20
	// askTimeout limits a question about an event.
	askTimeout = 5 * time.Second
	// eventFilter leaves out the three events of each health check. It has Podman's names too.
	eventFilter = `{"type":["container"],"event":["start","restart","kill","oom","die","died","stop","cleanup","destroy","remove","health_status"]}`
)

// event is a change to a container.
type event struct {
	Action   string
	TimeNano int64
	Actor    struct {
		ID         string
		Attributes struct {
			Name, Signal, ExitCode string
			ContainerExitCode      string // Podman's
			Task                   string `json:"com.docker.swarm.task.id"`
		}
	}

	// live says that it has happened while the agent listened.
	live bool
	// byShutdown says that Docker has sent a signal because it is exiting.
	byShutdown bool
	// record is Podman's, at an exit.
	record exitRecord
}

func (v *event) at() time.Time { return time.Unix(0, v.TimeNano) }

func (v *event) exitCode() int {
	code, _ := strconv.Atoi(cmp.Or(v.Actor.Attributes.ExitCode, v.Actor.Attributes.ContainerExitCode)) // an old Podman omits 0
	return code
}

// Follow records a runtime's events until ctx is done. It never starts a stopped Docker.
// Of several calls for one runtime, one listens, and another takes over when that ends.
func (w *Watch) Follow(ctx context.Context, c *monitoring.Containers) {
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		began := time.Now()
		if socket := cmp.Or(c.Socket, defaultSocket()); socket != "" {
			w.follow(ctx, socket)
		}
		if time.Since(began) > maxPause {
			pause = minPause
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// follow reads the events of one connection, beginning with those that the runtime has kept since the previous one.
func (w *Watch) follow(ctx context.Context, socket string) {
	w.mu.Lock()
	e := w.engine(socket)
	since, mine := e.beginFollowing(w.now())
	w.mu.Unlock()
	if !mine {
		return
	}
	engineExited := false
	defer func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		e.endFollowing(engineExited)
		w.save()
	}()
	if idle, err := startsDocker(ctx, socket); idle || err != nil {
		return
	}
	runtime := newAPI(socket)
	defer runtime.close()
	query := url.Values{"since": {strconv.FormatInt(since.Unix(), 10)}, "filters": {eventFilter}}
	_ = runtime.open(ctx, "/events?"+query.Encode(), func(r *http.Response) error { // the check reports a runtime that does not answer
		s := stream{api: runtime, socket: socket, product: product(r.Header.Get("Server")), opened: w.now(), now: w.now}
		lines := bufio.NewScanner(r.Body)
		lines.Buffer(nil, maxEvent)
		for lines.Scan() {
			var v event
			if json.Unmarshal(lines.Bytes(), &v) != nil || !v.at().After(since) {
				continue
			}
			s.explain(ctx, &v)
			w.mu.Lock()
			if e.apply(&v, s.product, w.now()) {
				w.saveSoon()
			}
			w.mu.Unlock()
		}
		engineExited = ctx.Err() == nil && !s.product.isPodman() // Podman's containers do not depend on its API
		return nil
	})
}

// stream is one connection for events.
type stream struct {
	api
	socket  string
	product product
	now     func() time.Time
	opened  time.Time
	// served is when Docker last took requests, and exiting says that it has ceased to.
	served  time.Time
	exiting bool
}

// explain adds to an event what can only be found out at that moment.
func (s *stream) explain(ctx context.Context, v *event) {
	v.live = !v.at().Before(s.opened)
	if !v.live {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	switch podman := s.product.isPodman(); {
	case podman && (v.Action == "die" || v.Action == "died"):
		v.record = s.exitRecord(ctx, v.Actor.ID)
	case !podman && v.Action == "kill" && v.at().After(s.served):
		// An exiting Docker stops its containers with the same events as docker stop.
		asked := s.now()
		s.exiting = s.exiting || shuttingDown(ctx, s.socket)
		if !s.exiting {
			s.served = asked
		}
		v.byShutdown = s.exiting
	}
}
