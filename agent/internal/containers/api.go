package containers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// maxReply bounds one reply. The largest is the list of all containers.
const maxReply = 32 << 20

// errGone is the reply about a container that has just been removed.
var errGone = errors.New("the container no longer exists")

// api reads Docker's Engine API, which Podman serves too. It sends only GET requests.
type api struct{ transport *http.Transport }

func newAPI(socket string) api {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", socket)
	}
	return api{&http.Transport{DialContext: dial, MaxIdleConnsPerHost: parallel}}
}

// close lets Podman's service exit, which it does when it is idle.
func (a api) close() { a.transport.CloseIdleConnections() }

func (a api) get(ctx context.Context, path string, read func(http.Header, *json.Decoder) error) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://runtime"+path, http.NoBody)
	if err != nil {
		return err
	}
	response, err := a.transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return read(response.Header, json.NewDecoder(io.LimitReader(response.Body, maxReply)))
	case http.StatusNotFound:
		return errGone
	}
	return fmt.Errorf("it answers %s", response.Status)
}

func fetch[T any](ctx context.Context, a api, path string) (v T, _ error) {
	err := a.get(ctx, path, func(_ http.Header, d *json.Decoder) error { return d.Decode(&v) })
	return v, err
}

// listed is a container in the list.
type listed struct {
	ID    string `json:"Id"`
	State string
}

func (a api) list(ctx context.Context) ([]listed, error) {
	return fetch[[]listed](ctx, a, "/containers/json?all=true")
}

// container has the fields that are needed, and so neither the command nor the environment.
type container struct {
	Name         string
	RestartCount int
	State        struct {
		Status                string
		OOMKilled             bool
		ExitCode              int
		StartedAt, FinishedAt time.Time
		Health                struct{ Status string }
	}
}

func (a api) inspect(ctx context.Context, id string) (container, error) {
	return fetch[container](ctx, a, "/containers/"+url.PathEscape(id)+"/json")
}

type stats struct {
	CPU struct {
		Usage struct {
			Nanoseconds uint64 `json:"total_usage"`
		} `json:"cpu_usage"`
	} `json:"cpu_stats"`
	Memory struct {
		Usage uint64
		Stats struct {
			InactiveFile      uint64 `json:"inactive_file"`
			TotalInactiveFile uint64 `json:"total_inactive_file"` // of cgroup v1
		}
	} `json:"memory_stats"`
}

// memoryBytes leaves out the cache that the kernel can drop, as docker stats does.
func (s *stats) memoryBytes() uint64 {
	m := &s.Memory
	return m.Usage - min(m.Usage, max(m.Stats.InactiveFile, m.Stats.TotalInactiveFile))
}

func (a api) stats(ctx context.Context, id string) (stats, error) {
	return fetch[stats](ctx, a, "/containers/"+url.PathEscape(id)+"/stats?stream=false&one-shot=true")
}

// wasStopped reports whether the runtime's events within a past period show that someone has stopped a container.
// Podman 4.3 mostly omits the stop event. There, the stop command cleans up after the container a second time.
func (a api) wasStopped(ctx context.Context, id string, since, exited, until time.Time) (stopped bool, _ error) {
	filters, _ := json.Marshal(map[string][]string{"container": {id}, "event": {"stop", "cleanup"}}) // strings always encode
	q := url.Values{"since": {strconv.FormatInt(since.Unix(), 10)}, "until": {strconv.FormatInt(until.Unix(), 10)}, "filters": {string(filters)}}
	err := a.get(ctx, "/events?"+q.Encode(), func(header http.Header, d *json.Decoder) error {
		omitsStop, cleanups := strings.HasPrefix(header.Get("Server"), "Libpod/4."), 0
		for !stopped {
			var event struct {
				Action   string
				TimeNano int64
			}
			if err := d.Decode(&event); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				return err
			}
			if event.Action == "cleanup" && event.TimeNano >= exited.UnixNano() {
				cleanups++
			}
			stopped = event.Action == "stop" || omitsStop && cleanups > 1
		}
		return nil
	})
	return stopped, err
}
