package demo

import (
	"context"
	_ "embed"
	"errors"
	"io/fs"
	"os"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

//go:embed shop.yaml
var shop []byte

// hosts are the monitored ones. Sample traps are from them, too.
var hosts = []struct {
	id      futago.FacilityID
	address string
}{{"web1", fromWeb1}, {"db2", fromDB2}}

// startAgents plays two hosts with an agent each, and leaves a job net to start on them.
func (d *demo) startAgents(ctx context.Context) error {
	unit := d.path("shop.yaml")
	if err := os.WriteFile(unit, shop, 0o600); err != nil {
		return err
	}
	scope := []string{"scope", "set", "SHOP", "--name", "The shop"}
	var starts errgroup.Group
	for _, h := range hosts {
		if err := d.set(ctx, "node", "set", string(h.id), "--platform", "linux", "--host", string(h.id), "--address", d.net+h.address); err != nil {
			return errors.Join(err, starts.Wait())
		}
		starts.Go(func() error { return d.startAgent(ctx, h.id) })
		scope = append(scope, "--add", string(h.id))
	}
	if err := starts.Wait(); err != nil {
		return err
	}
	if err := d.set(ctx, scope...); err != nil {
		return err
	}
	return d.set(ctx, "jobs", "set", unit)
}

// set runs a command that may be repeated.
func (d *demo) set(ctx context.Context, args ...string) error {
	return d.retry(ctx, func() error {
		_, err := d.futago(ctx, append(args, "--dir", d.path("a"))...)
		return err
	})
}

func (d *demo) startAgent(ctx context.Context, id futago.FacilityID) error {
	_, err := d.enrol(ctx, string(id), []futago.FacilityID{id})
	if err == nil {
		d.supervise(ctx, "agent "+string(id), "agent", "run", "--config", d.path(string(id)+".toml"))
	}
	return err
}

func (d *demo) enrolled(name string) bool {
	_, err := os.Stat(d.path(name + ".toml"))
	return !errors.Is(err, fs.ErrNotExist)
}

// enrol creates an agent that serves some nodes, whatever this host is called, unless an earlier run did.
func (d *demo) enrol(ctx context.Context, name string, nodes []futago.FacilityID) (config.Agent, error) {
	c, file := config.DefaultAgent(), d.path(name+".toml")
	c.DataDir, c.HostName, c.Facilities = d.path(name), name, nodes
	c.AwakePort = 0 // all would want the same one
	b, err := toml.Marshal(c)
	if err != nil || d.enrolled(name) {
		return c, err
	}
	if err := os.WriteFile(file, b, 0o600); err != nil {
		return c, err
	}
	args := []string{"token", "agent", "--dir", d.path("a")}
	for _, id := range nodes {
		args = append(args, "--facility", string(id))
	}
	token := "" // the same in all attempts, because another would enrol a second agent
	err = d.retry(ctx, func() (err error) {
		if token == "" {
			token, err = d.futago(ctx, args...)
		}
		if err == nil {
			_, err = d.futago(ctx, "agent", "enrol", "--config", file, strings.TrimSpace(token))
		}
		return err
	})
	if err != nil {
		err = errors.Join(err, os.Remove(file))
	}
	return c, err
}
