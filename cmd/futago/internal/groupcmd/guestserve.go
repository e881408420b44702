package groupcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/failover/guest"
	guesthost "github.com/futago/futago/internal/failover/guest/listener"
	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/futago"
)

// reportGuests sends the leader a report of this host's guests.
type reportGuests func(context.Context, guest.Report) (guest.Reply, error)

// listenToGuests serves the guests of this host until stop is called, because groups
// are still monitored while the service stops them. The context leads monitors to the listener.
func listenToGuests(ctx context.Context, runDir string, report reportGuests, log *slog.Logger) (_ context.Context, stop func()) {
	dir := filepath.Join(runDir, qemu.Subdirectory)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		log.Warn("cannot create the directory for guests' sockets", "err", err)
	}
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	l := guesthost.Start(life, guesthost.Options{Hypervisor: qemu.Dir(dir), Report: report, Logger: log})
	return l.Attach(ctx), func() {
		cancel()
		l.Wait()
	}
}

// guestReporter tries the manager that answered last, and then the other.
type guestReporter struct {
	members func() *link.Dialer // changes when this host rejoins
	dialer  *link.Dialer        // of clients
	clients [2]*http.Client
}

func (g *guestReporter) report(ctx context.Context, r guest.Report) (guest.Reply, error) {
	body, err := json.Marshal(r)
	if err != nil {
		return guest.Reply{}, err
	}
	if d := g.members(); d != g.dialer {
		g.dialer, g.clients = d, [2]*http.Client{d.Client(futago.MemberA), d.Client(futago.MemberB)}
	}
	var errs []error
	for len(errs) < len(g.clients) && ctx.Err() == nil {
		reply, err := postGuestReport(ctx, g.clients[0], body)
		if err == nil {
			return reply, nil
		}
		errs = append(errs, err)
		g.clients[0], g.clients[1] = g.clients[1], g.clients[0]
	}
	return guest.Reply{}, errors.Join(append(errs, ctx.Err())...)
}

func postGuestReport(ctx context.Context, c *http.Client, body []byte) (guest.Reply, error) {
	var out struct {
		guest.Reply
		Error *link.Error `json:"error"`
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://member"+guest.MemberPath, bytes.NewReader(body))
	if err != nil {
		return out.Reply, err
	}
	res, err := c.Do(req)
	if err != nil {
		return out.Reply, err
	}
	defer res.Body.Close()
	doc, err := io.ReadAll(io.LimitReader(res.Body, guest.MaxReportBytes))
	if err != nil || json.Unmarshal(doc, &out) != nil {
		return out.Reply, futago.Errorf(futago.CodeUnavailable, "the manager's reply (%s) cannot be read", res.Status)
	}
	return out.Reply, out.Error.Err()
}
