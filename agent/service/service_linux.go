package service

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/packaging"
)

const unitDir = "/etc/systemd/system"

// Run runs the service's work.
func Run(ctx context.Context, work func(context.Context) error) error { return work(ctx) }

// Log is where a service writes its log.
func Log() io.Writer { return os.Stderr }

// Unit returns the unit for systemd.
func Unit(o Options) string {
	const config = "/etc/futago/agent.toml"
	return strings.NewReplacer(
		"ConditionPathExists="+config, "ConditionPathExists="+strings.ReplaceAll(o.Config, "%", "%%"),
		"ExecStart=futago agent run --config "+config, "ExecStart="+quote(o.Program)+" agent run --config "+quote(o.Config),
	).Replace(packaging.AgentUnit)
}

// quote writes a word for a unit (systemd.service(5), systemd.unit(5)).
func quote(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "%", "%%", "$", "$$").Replace(s) + `"`
}

// Install writes the unit, and starts the service now and with the host. One that runs is
// started again, which its jobs do not notice.
func Install(ctx context.Context, o Options) error {
	if err := systemd(); err != nil {
		return err
	}
	if err := atomicfile.Write(filepath.Join(unitDir, Name+".service"), []byte(Unit(o)), 0o644); err != nil {
		return futago.Errorf(futago.CodeForbidden, "the unit cannot be written").WithAction("run this as root").Wrap(err)
	}
	return errors.Join(systemctl(ctx, "daemon-reload"), systemctl(ctx, "enable", Name), systemctl(ctx, "restart", Name))
}

// Remove stops the service and removes the unit. Configuration and data stay.
func Remove(ctx context.Context) error {
	if err := systemd(); err != nil {
		return err
	}
	err := systemctl(ctx, "disable", "--now", Name)
	if rerr := os.Remove(filepath.Join(unitDir, Name+".service")); rerr != nil && !errors.Is(rerr, fs.ErrNotExist) {
		return errors.Join(err, rerr)
	}
	return errors.Join(err, systemctl(ctx, "daemon-reload"))
}

func systemd() error {
	if _, err := os.Stat("/run/systemd/system"); err != nil {
		return futago.Errorf(futago.CodeInvalid, "systemd is not running on this host").WithAction("have this host's own service manager run: futago agent run")
	}
	return nil
}

func systemctl(ctx context.Context, args ...string) error {
	out, err := exec.CommandContext(ctx, "systemctl", args...).CombinedOutput()
	if err != nil {
		return futago.Errorf(futago.CodeInternal, "systemctl %s: %s", strings.Join(args, " "), bytes.TrimSpace(out)).WithAction("see journalctl -u %s", Name).Wrap(err)
	}
	return nil
}
