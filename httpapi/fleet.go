package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/run/fleet"
)

type fleetBackend interface {
	AgentPackages() fleet.Files
	ClusterCA() []byte
	EnrolmentTokens(ctx context.Context) ([]fleet.EnrolmentToken, error)
	RevokeEnrolmentToken(ctx context.Context, a Actor, id string) error
}

// repeatableAgentToken gives a token the ID of its request. If an earlier request has stored that
// token, it returns the stored one, whose signature is the same.
func (a *API) repeatableAgentToken(ctx context.Context, t futago.AgentToken) (futago.AgentToken, error) {
	b, ok := a.o.Backend.(fleetBackend)
	if !ok {
		return t, nil
	}
	proposal := a.actor(ctx).Proposal
	t.ID = fleet.TokenIDOf(proposal[:])
	stored, err := b.EnrolmentTokens(ctx)
	for _, earlier := range stored {
		if earlier.ID == t.ID {
			return earlier.AgentToken, nil
		}
	}
	return t, err
}

// downloadTimeout lets the agent arrive over 100 kbit/s.
const downloadTimeout = 30 * time.Minute

// serveInstall answers hosts that are not enrolled yet. Nothing that it sends is secret.
func (a *API) serveInstall(w http.ResponseWriter, r *http.Request) {
	b, err := optional[fleetBackend](a)
	if err != nil {
		a.reply(w, r, nil, err)
		return
	}
	name := strings.TrimPrefix(r.URL.Path, fleet.InstallPath+"/")
	text, builtIn := map[string][]byte{"ca.pem": b.ClusterCA(), "install.sh": fleet.ShellScript, "install.ps1": fleet.PowerShellScript}[name]
	var content io.ReadSeeker = bytes.NewReader(text)
	if !builtIn {
		f, err := b.AgentPackages().Open(name)
		if err != nil {
			a.reply(w, r, nil, err)
			return
		}
		defer f.Close()
		content = yielding{f}
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(downloadTimeout)) // a recorder of a test has none
	w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeContent(w, r, "", time.Time{}, content)
}

// yielding keeps hundreds of downloads from delaying heartbeats.
type yielding struct{ io.ReadSeeker }

func (y yielding) Read(p []byte) (int, error) {
	cpuqueue.AwaitTurn()
	return y.ReadSeeker.Read(p)
}

func (a *API) fleetOperations(api huma.API) {
	operation := func(id, method, path, summary, description string) huma.Operation {
		return huma.Operation{OperationID: id, Method: method, Path: path, Tags: []string{"agents"}, Summary: summary, Description: description}
	}
	read(a, api, operation("get-agent-setup", http.MethodGet, fleet.SetupPath, "List the agent packages and enrolment tokens", "The packages are those that this manager serves below "+fleet.InstallPath+"."), futago.RoleOperator,
		func(ctx context.Context, in *struct{ Consistent }) (*body[fleet.AgentSetup], error) {
			b, err := optional[fleetBackend](a)
			if err = cmp.Or(a.verify(ctx, in.Consistent), err); err != nil {
				return nil, err
			}
			packages, unread := b.AgentPackages().List()
			tokens, err := b.EnrolmentTokens(ctx)
			return &body[fleet.AgentSetup]{fleet.AgentSetup{Packages: packages, Tokens: tokens}}, cmp.Or(unread, err)
		})
	change(a, api, operation("delete-agent-token", http.MethodDelete, fleet.TokensPath+"/{id}", "Revoke an enrolment token", "The agents that it has enrolled stay."), futago.RoleOperator,
		func(ctx context.Context, who Actor, in *struct {
			ID string `path:"id" maxLength:"64"`
		},
		) (*nothing, error) {
			b, err := optional[fleetBackend](a)
			if err != nil {
				return nil, err
			}
			return nil, b.RevokeEnrolmentToken(ctx, who, in.ID)
		})
}
