package cli

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/configdir"
)

// Globals are the flags of every command that talks to a manager.
type Globals struct {
	program.Globals

	API      []string `help:"Managers to connect to (host:port); the default is the local one." env:"FUTAGO_API" placeholder:"HOST:PORT"`
	CA       string   `help:"CA certificate of the cluster (pki/ca.crt)." env:"FUTAGO_CA" placeholder:"FILE"`
	APIToken string   `help:"API token." env:"FUTAGO_TOKEN" placeholder:"TOKEN"`
	Dir      string   `help:"Data directory of this host's manager." env:"FUTAGO_DIR" default:"${dir}"`

	yaml bool // print as YAML what Output calls JSON
}

// Settle makes variables of the environment that are set to nothing count as not set.
func (g *Globals) Settle() {
	g.API = slices.DeleteFunc(g.API, func(a string) bool { return a == "" })
	if g.Output == "yaml" {
		g.Output, g.yaml = "json", true
	}
	g.Dir = cmp.Or(g.Dir, config.Default().DataDir)
}

// DefaultConfig is where a host's configuration is.
const DefaultConfig = "/etc/futago/futago.toml"

// Examples lays out the examples of a command's help: indented, so that lines
// stay lines.
func Examples(lines ...string) string { return "Examples:\n\n  " + strings.Join(lines, "\n  ") }

// Logger writes to standard error, for journald.
func (g *Globals) Logger() *slog.Logger { return g.Globals.Logger(os.Stderr) }

// Env is what every command gets.
type Env struct {
	Ctx         context.Context //nolint:containedctx // the life of one command
	Out, Err    io.Writer
	Global      *Globals
	Command     string // such as "futago node set"
	Clients     []*client.Client
	Login       *SavedLogin     // nil unless the command uses it
	Written     effect.Receiver // what the last write did
	Secrets     configdir.Resolver
	printedYAML bool
	Fit         bool          // cut the lines of a table to the width of a terminal
	Timeout     time.Duration // of one request; 0 is the client's default
}
