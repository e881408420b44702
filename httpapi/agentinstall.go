package httpapi

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/run/fleet"
)

// repeatableAgentToken gives a token the ID of its request. If an earlier request has stored that
// token, it returns the stored one, whose signature is the same.
func (a *API) repeatableAgentToken(ctx context.Context, t futago.AgentToken) (futago.AgentToken, error) {
	b := a.services(ctx).Agents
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
	b := a.o.Services.Agents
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
