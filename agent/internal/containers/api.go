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
	return a.open(ctx, path, func(r *http.Response) error {
		return read(r.Header, json.NewDecoder(io.LimitReader(r.Body, maxReply)))
	})
}

func (a api) open(ctx context.Context, path string, read func(*http.Response) error) error {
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
		return read(response)
	case http.StatusNotFound:
		return errGone
	}
	return fmt.Errorf("it answers %s", response.Status)
}

func fetch[T any](ctx context.Context, a api, path string) (v T, _ error) {
	err := a.get(ctx, path, func(_ http.Header, d *json.Decoder) error { return d.Decode(&v) })
	return v, err
}

// product is the Server header of a runtime's replies.
type product string

func (p product) isPodman() bool { return strings.HasPrefix(string(p), "Libpod/") }

// cleansUpTwice reports whether a stop shows as a second cleanup event. Podman 4 mostly omits the stop event.
func (p product) cleansUpTwice() bool { return strings.HasPrefix(string(p), "Libpod/4.") }

// serviceName returns the service of a container. A task of Swarm is named SERVICE.SLOT.TASK.
func serviceName(container, task string) string {
	name := strings.TrimPrefix(container, "/")
	if task == "" {
		return name
	}
	return strings.TrimSuffix(name, "."+task)
}

// listed is a container in the list.
type listed struct {
	ID      string `json:"Id"`
	Names   []string
	State   string
	Created int64
	Labels  struct {
		Task string `json:"com.docker.swarm.task.id"`
	}
}

// service skips the names that links have given the container, such as /web/db.
func (c *listed) service() string {
	for _, name := range c.Names {
		if strings.LastIndexByte(name, '/') <= 0 {
			return serviceName(name, c.Labels.Task)
		}
	}
	return c.ID
}

// alive reports whether a container in some state has a process.
func alive(state string) bool { return state == "running" || state == "paused" || state == "stopping" }

// active also covers a container that its restart policy is about to start.
func active(state string) bool { return alive(state) || state == "restarting" }

func (a api) list(ctx context.Context) (all []listed, p product, _ error) {
	err := a.get(ctx, "/containers/json?all=true", func(h http.Header, d *json.Decoder) error {
		p = product(h.Get("Server"))
		return d.Decode(&all)
	})
	return all, p, err
}

// container has the fields that are needed, and so neither the command nor the environment.
type container struct {
	RestartCount int
	HostConfig   struct {
		AutoRemove    bool
		RestartPolicy struct{ Name string }
	}
	State struct {
		Status                string
		OOMKilled             bool
		ExitCode              int
		Error                 string
		StartedAt, FinishedAt time.Time
		Health                struct{ Status string }
		StoppedByUser         bool // only in Podman's own API, from 4.9
	}
}

// hasRestartPolicy reports whether its owner has declared that it should keep running.
func (c *container) hasRestartPolicy() bool {
	name := c.HostConfig.RestartPolicy.Name
	return name != "" && name != "no"
}

func (a api) inspect(ctx context.Context, id string) (container, error) {
	return fetch[container](ctx, a, "/containers/"+url.PathEscape(id)+"/json")
}

// exitRecord is what Podman has stored about why a container has exited. Its events say neither.
type exitRecord struct{ StoppedByUser, OOMKilled bool }

// exitRecord is empty if the container is gone.
func (a api) exitRecord(ctx context.Context, id string) exitRecord {
	c, err := fetch[struct{ State exitRecord }](ctx, a, "/v4.0.0/libpod/containers/"+url.PathEscape(id)+"/json")
	if err != nil {
		return exitRecord{}
	}
	return c.State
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
