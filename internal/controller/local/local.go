// Package local asks the controller of this host, which answers its operator also when
// there is no manager.
package local

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// SocketName is the controller's unix socket in the data directory.
const SocketName = "controller.sock"

// Files are the parts of the data directory that the controller writes. They are the
// host's, whoever its manager is.
var Files = []string{"spool", "snmp-engine.json", SocketName}

// The requests that it answers.
const (
	StatusPath = "/status"
	ResumePath = "/resume"
	RestPath   = "/rest"
	ReportPath = "/report"
)

// How long a request on the socket may take, and one that waits for a manager to end.
const (
	localPatience = 5 * time.Second
	restPatience  = 40 * time.Second
)

// Status asks the controller of a data directory for the status of its host.
func Status(ctx context.Context, dir string) (a controllerlink.Answer, err error) {
	return a, request(ctx, localPatience, dir, http.MethodGet, StatusPath, nil, &a)
}

// Resume tells the controller of a data directory that a person has looked at its host: a
// manager process that was given up or rests starts again, and failing checks may lead to
// switches again. A host that has joined anew meanwhile goes on as the new member.
func Resume(ctx context.Context, dir string) error {
	return request(ctx, localPatience, dir, http.MethodPost, ResumePath, nil, nil)
}

// Rest ends the manager process in order until [Resume], so that an operator can work
// on the data directory. Its files are free on return. Traps are received meanwhile.
func Rest(ctx context.Context, dir string) error {
	return request(ctx, restPatience, dir, http.MethodPost, RestPath, nil, nil)
}

// Report brings an event of this host into the history, as soon as there is a manager. Its
// time is that of the call.
func Report(ctx context.Context, dir string, r controllerlink.Report) error {
	return request(ctx, localPatience, dir, http.MethodPost, ReportPath, r, nil)
}

func request(ctx context.Context, patience time.Duration, dir, method, path string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	t := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "unix", filepath.Join(dir, SocketName))
	}}
	req, err := http.NewRequestWithContext(ctx, method, "http://controller"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	res, err := (&http.Client{Transport: t}).Do(req)
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "no controller is running on this host with data in %s", dir).
			WithAction("start it (systemctl start futago, or futago controller)").Wrap(err)
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("the controller answered %s", res.Status)
	}
	if out == nil {
		return nil
	}
	return json.NewDecoder(res.Body).Decode(out)
}
