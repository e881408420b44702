package httpapi

import (
	"log/slog"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/site/service"
)

// Options are what New needs. All fields are needed but Join, Now, Memory, ReplyDir, SpareDisk and Floating.
type Options struct {
	Services service.Services
	// Gatherer gives the manager's own metrics to /metrics.
	Gatherer prometheus.Gatherer
	// Join answers member.JoinPath; it has its own authentication. Nil serves
	// no joins.
	Join http.Handler
	// SessionKey signs the console's session cookies; it is the same on both
	// managers, so that a session outlives a switch. Tokens that are made under
	// an idempotency key are derived from it too.
	SessionKey [32]byte
	Version    string
	Logger     *slog.Logger
	// Now is the manager's clock; [time.Now] when nil.
	Now func() time.Time
	// Memory is the manager's, in bytes; that of this process when 0.
	Memory int64
	// ReplyDir is where long replies wait for their clients, while SpareDisk reports bytes that nothing else needs.
	ReplyDir  string
	SpareDisk func() int64
	// Floating are the addresses that move with the leadership.
	Floating []netip.Prefix
}
