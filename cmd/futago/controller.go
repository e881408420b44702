package main

import (
	"errors"

	"github.com/futago/futago/internal/controller"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/host/runstate"
)

type controllerCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// Help shows the whole configuration.
func (*controllerCmd) Help() string {
	return "It starts and supervises the manager. " + configHelp()
}

// Run serves until a signal ends it.
func (c *controllerCmd) Run(e *env) error {
	cfg, err := loadConfig(e, c.Config)
	if err != nil {
		return err
	}
	args := []string{"manager", "--config", c.Config, "--log-level", e.global.LogLevel}
	if e.global.LogJSON {
		args = append(args, "--log-json")
	}
	memlimit.Set(memlimit.Controller)
	runstate.Prioritize()
	for {
		s, err := controller.New(e.ctx, controller.Options{Config: cfg, Logger: e.global.logger(), Args: args})
		if err != nil {
			return err
		}
		if err := errors.Join(s.Run(e.ctx), s.Close()); !errors.Is(err, controller.ErrReplaced) {
			return err
		}
	}
}
