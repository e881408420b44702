package setupcmd

import (
	"errors"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/controller"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/host/runstate"
)

type ControllerCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// Help shows the whole configuration.
func (*ControllerCmd) Help() string {
	return "It starts and supervises the manager. " + configHelp()
}

// Run serves until a signal ends it.
func (c *ControllerCmd) Run(e *cli.Env) error {
	cfg, err := hostconfig.LoadConfig(e, c.Config)
	if err != nil {
		return err
	}
	args := []string{"manager", "--config", c.Config, "--log-level", e.Global.LogLevel}
	if e.Global.LogJSON {
		args = append(args, "--log-json")
	}
	memlimit.Set(memlimit.Controller)
	runstate.Prioritize()
	for {
		s, err := controller.New(e.Ctx, controller.Options{Config: cfg, Logger: e.Global.Logger(), Args: args})
		if err != nil {
			return err
		}
		if err := errors.Join(s.Run(e.Ctx), s.Close()); !errors.Is(err, controller.ErrReplaced) {
			return err
		}
	}
}
