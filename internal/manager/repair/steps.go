package repair

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"os/exec"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/failover/server/fencing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/recovery/diagnosis"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// do carries out one step of a plan, by what exists for it.
func (h *host) do(ctx context.Context, a diagnosis.Action) error {
	dir := h.o.Config.DataDir
	switch a {
	case setAddresses:
		return h.onDirectory(h.applyMoves)
	case skipEntry:
		return applyfault.Skip(dir, h.halted.Entry)
	case diagnosis.Rest:
		return local.Rest(ctx, dir)
	case diagnosis.Resume:
		return local.Resume(ctx, dir)
	case diagnosis.Start:
		return h.startService(ctx)
	case diagnosis.SetAside:
		// Nothing moves before somebody has agreed to take this host back.
		if err := h.askToken(ctx); err != nil {
			return err
		}
		if err := h.abandonHistory(ctx); err != nil {
			return err
		}
		_, err := member.SetAside(dir, time.Now(), append([]string{controllerlink.SettingsFile, "diary", alerting.AlarmFile, alerting.AlarmRoutesFile, fencing.VerdictFile}, local.Files...)...)
		return err
	case diagnosis.Join:
		return h.join(ctx)
	case diagnosis.Seize:
		return h.onDirectory(func(d *member.Dir) error {
			another, err := h.register()
			if err == nil {
				_, err = Seize(ctx, d, another, h.o.ConfirmOff, h.led)
			}
			return err
		})
	case diagnosis.GiveUpPeer:
		return takeover.NoteLostPeer(dir)
	case diagnosis.RenewVote:
		return h.moveVote(ctx, httpapi.RegisterRequest{})
	case diagnosis.MoveVote:
		if err := h.moveVote(ctx, httpapi.RegisterRequest{Register: h.o.Register, Password: h.o.Password}); err != nil {
			return err
		}
		h.o.Register = "" // it is the current one now, although the other manager may still be moving
		return nil
	default:
		return futago.Errorf(futago.CodeInternal, "unknown repair step %q", a)
	}
}

func (h *host) onDirectory(f func(*member.Dir) error) error {
	d, err := member.Open(h.o.Config.DataDir)
	if err != nil {
		return err
	}
	defer d.Close()
	return f(d)
}

// join makes this host a member anew, where it was before unless the operator says
// otherwise.
func (h *host) join(ctx context.Context) error {
	if err := h.askToken(ctx); err != nil {
		return err
	}
	_, was, err := member.ReadJoinToken(h.o.Token)
	if err != nil {
		return err
	}
	own := h.node.Members[h.node.Member] // a restored cluster has no address of this host
	a := member.Addresses{
		Cluster: cmp.Or(h.o.Addresses.Cluster, h.was.Cluster, was.Cluster, own.Cluster),
		API:     cmp.Or(h.o.Addresses.API, h.was.API, was.API, own.API),
	}
	if a.Cluster == "" {
		return futago.Errorf(futago.CodeInvalid, "this host's cluster address is unknown").WithAction("name it: --cluster HOST:7701")
	}
	d, err := member.Join(ctx, member.JoinOptions{Dir: h.o.Config.DataDir, Token: h.o.Token, Addresses: a, Now: time.Now()})
	if err != nil {
		return err
	}
	h.o.Token = "" // it is used up
	return d.Close()
}

// askToken gets the token for this member's own place, if there is none yet.
func (h *host) askToken(ctx context.Context) (err error) {
	if h.o.Token == "" {
		h.o.Token, err = manager.AskJoinToken(ctx, h.dialer(), h.other)
	}
	return err
}

// register is the one that the operator has named, as it is kept; "" for none.
func (h *host) register() (string, error) {
	if h.o.Register == "" {
		return "", nil
	}
	c, err := registers.Parse(h.o.Register)
	return c.WithPassword(h.o.Password).Encode(), err
}

func (h *host) moveVote(ctx context.Context, r httpapi.RegisterRequest) error {
	c, err := h.client()
	if err != nil {
		return err
	}
	defer c.Close()
	return c.Do(ctx, http.MethodPut, "/api/v1/third-vote", "", r, nil)
}

// start is the command by which a person starts this host's controller.
func (h *host) start() string {
	if h.o.Service != "" {
		return "systemctl start " + h.o.Service
	}
	return "futago controller --config " + h.o.ConfigFile
}

func (h *host) startService(ctx context.Context) error {
	out, err := exec.CommandContext(ctx, "systemctl", "start", h.o.Service).CombinedOutput()
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "systemd cannot start %s: %s", h.o.Service, bytes.TrimSpace(out)).
			WithAction("see journalctl -u %s", h.o.Service).Wrap(err)
	}
	return nil
}

// HasService reports whether systemd has a service of that name.
func HasService(ctx context.Context, name string) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return exec.CommandContext(ctx, "systemctl", "cat", name).Run() == nil
}
