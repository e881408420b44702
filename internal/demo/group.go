package demo

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
)

// The failover group serves a page. A floating address needs root, so both hosts
// use one loopback address instead, on which only the active host listens.
const (
	groupName = "web"
	groupPath = "groups/" + groupName
	pageHost  = ".14"
	portPage  = "7781"
	// ownPID names the file with the demo's process ID. The page ends with that process, even if it is killed.
	ownPID = "demo.pid"
)

func (d *demo) pageAddress() string { return net.JoinHostPort(d.net+pageHost, portPage) }

func (d *demo) pageURL() string { return "http://" + d.pageAddress() + "/" }

// groupService names the process that runs the groups of a manager's host.
func groupService(member string) string { return "groups " + member }

// runDirOf returns the run directory of the groups on the host that has a data directory.
func runDirOf(dataDir string) string { return dataDir + "-groups" }

// linkRunDir makes a host's run directory a link into memory. It is written at each renewal of a lease,
// so an installation has it below /run.
func (d *demo) linkRunDir(member string) error {
	link, target := runDirOf(d.path(member)), filepath.Join(d.memory, member)
	return errors.Join(os.Mkdir(target, 0o755), os.RemoveAll(link), os.Symlink(target, link))
}

func (d *demo) webGroup() futago.Group {
	const server = "server"
	const restarts = 10
	start := fmt.Sprintf("echo $$ >%s; exec %s demo --serve-page %s --while-alive %s",
		quote(d.path("web.pid")), quote(d.path(programLink)), d.pageAddress(), quote(d.path(ownPID)))
	return futago.Group{
		Name:        groupName,
		Description: "A page that names the host which serves it",
		Resources: []futago.GroupResource{{
			Name:       server,
			Exec:       &futago.GroupExec{Start: start, Async: true},
			MayOverlap: true, // such a group never resets its host, whatever the host's configuration says
		}},
		Monitors: []futago.GroupMonitor{
			{Name: "process", Target: server, Restarts: restarts, Process: &futago.MonitorProcess{Resource: server}},
			{
				Name: "page", Target: server, Restarts: restarts, HTTP: &futago.MonitorHTTP{URL: d.pageURL()},
				Interval: futago.Duration(time.Second), Timeout: futago.Duration(5 * time.Second), Retries: 2,
			},
		},
	}
}

func (d *demo) writeOwnPID() error {
	return os.WriteFile(d.path(ownPID), []byte(strconv.Itoa(os.Getpid())), 0o600)
}

// addGroup defines the failover group, and reports whether it is new. A resumed demo keeps the user's changes.
func (d *demo) addGroup(ctx context.Context) (added bool, _ error) {
	_, err := read[futago.Group](ctx, d, groupPath)
	if futago.CodeOf(err) != futago.CodeNotFound {
		return false, err
	}
	return true, change(ctx, d, http.MethodPut, groupPath, d.webGroup())
}

// awaitGroup returns once the group runs.
func (d *demo) awaitGroup(ctx context.Context) error {
	return d.retry(ctx, func() error {
		groups, err := read[[]futago.GroupStatus](ctx, d, "groups")
		if err != nil {
			return err
		}
		for _, group := range groups {
			if group.Name == groupName && group.Whole() != futago.GroupRunning {
				return futago.Errorf(futago.CodeUnavailable, "group %s is %s: %s", group.Name, group.Whole(), group.Problem)
			}
		}
		return nil
	})
}

// awaitGuards waits until no process of a group is left. Without systemd, groups outlive
// their service: its guard stops them when their lease expires, and then exits.
func (d *demo) awaitGuards() error {
	return errors.Join(d.awaitDescendants(groupService("a")), d.awaitDescendants(groupService("b")))
}
