package containers

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
)

const (
	dockerSocket = "/run/docker.sock"
	podmanSocket = "/run/podman/podman.sock"
	dockerUnit   = "docker.service"
)

// resolved returns the real path of a socket, or "" if there is none. With podman-docker, Docker's is a link to Podman's.
func resolved(socket string) string {
	path, _ := filepath.EvalSymlinks(socket)
	return path
}

// isDockers reports whether the real path of Docker's socket exists, and is not Podman's.
func isDockers(path string) bool {
	return path != "" && filepath.Base(path) != filepath.Base(podmanSocket)
}

// leadsToDocker reports whether a socket is the one at Docker's usual path. Either may be a link.
func leadsToDocker(socket, usual string) bool {
	path := resolved(usual)
	return isDockers(path) && resolved(socket) == path
}

// Runtimes returns the host's container runtimes. It connects to none.
func Runtimes() (found []monitoring.FoundService) {
	if isDockers(resolved(dockerSocket)) {
		found = append(found, monitoring.FoundService{Program: "docker", Unit: dockerUnit, Sockets: []string{dockerSocket}, Runtime: true})
	}
	podman := monitoring.FoundService{Program: "podman", Runtime: true}
	if _, err := os.Stat(podmanSocket); err == nil {
		podman.Sockets = []string{podmanSocket}
	} else if _, err := exec.LookPath("podman"); err != nil {
		return found
	}
	return append(found, podman)
}

func defaultSocket() string {
	for _, r := range Runtimes() {
		if len(r.Sockets) > 0 {
			return r.Sockets[0]
		}
	}
	return ""
}

// startsDocker reports whether a connection would have systemd start Docker.
// Podman has no daemon, so a connection to its socket starts only its API.
func startsDocker(ctx context.Context, socket string) (bool, error) {
	if !leadsToDocker(socket, dockerSocket) || !unitgraph.Booted() {
		return false, nil
	}
	return awaitsActivation(ctx, unitgraph.Systemctl)
}

func awaitsActivation(ctx context.Context, show func(context.Context, ...string) ([]unitgraph.Unit, error)) (bool, error) {
	units, err := show(ctx, "docker.socket", dockerUnit)
	active := func(name string) bool {
		return slices.ContainsFunc(units, func(u unitgraph.Unit) bool { return u.Name() == name && u.Active() })
	}
	return active("docker.socket") && !active(dockerUnit), err
}

// shuttingDown reports whether Docker no longer takes requests. Its listener closes before it stops the containers,
// unless systemd holds the socket.
func shuttingDown(ctx context.Context, socket string) bool {
	if idle, err := startsDocker(ctx, socket); idle || err != nil {
		return idle
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED)
	}
	_ = conn.Close() // nothing was sent
	return false
}
