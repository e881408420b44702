package setupcmd

import (
	"fmt"
	"os"
	"reflect"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/text/textfile"
)

// chosen says which of the settings that members share an operator has set on this host.
type chosen struct{ timing, floating bool }

// chosenIn inspects a configuration file. One that cannot be read sets nothing, and loading it reports why.
func chosenIn(path string) chosen {
	var file struct {
		Timing   config.Timing
		Floating struct{ Addresses *[]string }
	}
	raw, _ := os.ReadFile(path)
	text, _ := textfile.Decode(raw)
	_ = toml.Unmarshal([]byte(text), &file)
	return chosen{timing: file.Timing != config.Timing{}, floating: file.Floating.Addresses != nil}
}

// inherit fills the other settings from a join token.
func (own chosen) inherit(cfg config.Config, token string) (config.Config, error) {
	next, err := member.Inherit(token, cfg)
	if own.timing {
		next.Timing = cfg.Timing
	}
	if own.floating {
		next.Floating = cfg.Floating
	}
	return next, err
}

// inheritedConfig returns the new member's configuration, and saves what it inherits.
func (c *JoinCmd) inheritedConfig(e *cli.Env) (config.Config, error) {
	if _, _, err := member.ReadJoinToken(c.Token); err != nil { // before defaults are written, which would count as chosen
		return config.Config{}, err
	}
	own := chosenIn(c.Config)
	cfg, err := c.LoadOrCreate(e)
	if err != nil || member.Exists(cfg.DataDir) {
		return cfg, err
	}
	next, err := own.inherit(cfg, c.Token)
	unchanged := next.Timing == cfg.Timing && reflect.DeepEqual(next.Floating, cfg.Floating)
	if err != nil || unchanged {
		return cfg, err
	}
	fmt.Fprintf(e.Out, "Inherited from the cluster: timing profile %s, floating addresses %v.\n", next.Timing.Profile, next.Floating.Addresses)
	return next, hostconfig.SaveConfig(c.Config, next)
}

// withDefaults fills what no flag or answer has set: from the cluster, or for a new one from the kind of host.
func (c *SetupCmd) withDefaults(e *cli.Env, cfg config.Config) (config.Config, error) {
	if c.Mode == modeJoin {
		return chosen{timing: c.Profile != "", floating: c.Floating != nil}.inherit(cfg, c.Token)
	}
	if c.Profile == "" && !chosenIn(cli.DefaultConfig).timing && hostconfig.OnVirtualMachine(e.Ctx) {
		cfg.Timing.Profile = config.VM
		fmt.Fprintln(e.Err, "This is a virtual machine, so Futago waits longer before it treats a host as failed (--profile vm).")
	}
	return cfg, nil
}
