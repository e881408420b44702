package agentcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/agent/service"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

type uninstallCmd struct {
	configFlag
	Force bool `help:"Also if a run has not finished or has not reported its result."`
}

// Help says what stays.
func (*uninstallCmd) Help() string {
	return "A program that belongs to a package stays, and so does a data directory in another place than the default.\n" +
		"Afterwards, revoke the agent on a manager with futago agents remove."
}

// Run undoes what the command of futago token agent --install has done.
func (c *uninstallCmd) Run(e *Env) error {
	cfg, err := config.LoadAgent(c.Config)
	isPartlyRemoved := errors.Is(err, fs.ErrNotExist) && c.Config == DefaultConfig()
	if err != nil && !isPartlyRemoved {
		return err
	}
	if err := c.checkRuns(cfg.DataDir); err != nil {
		return err
	}
	if serviceInstalled() {
		if err := service.Remove(e.Ctx); err != nil {
			return err
		}
		fmt.Fprintln(e.Out, "Removed the service.")
	}
	if journal.InUse(cfg.DataDir) {
		return futago.Errorf(futago.CodeConflict, "the agent is still running").WithAction("stop it, and repeat this command")
	}
	paths := []string{c.Config}
	if cfg.DataDir == config.DefaultAgent().DataDir {
		paths = []string{cfg.DataDir, c.Config}
	} else {
		fmt.Fprintf(e.Out, "The data directory %s stays. Delete it, because it has the agent's key and the passwords of its checks.\n", cfg.DataDir)
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if isPastedProgram(self) {
		paths = append(append(paths, linksTo(self)...), self)
	} else {
		fmt.Fprintf(e.Out, "The program %s stays. Remove its package, or delete it.\n", self)
	}
	if err := removePaths(e, paths); err != nil {
		return err
	}
	if dir := filepath.Dir(c.Config); dir == config.AgentDir() {
		_ = os.Remove(dir) // it stays if it has other files
	}
	fmt.Fprintln(e.Out, "Revoke this agent on a manager with futago agents remove.")
	return nil
}

// checkRuns refuses to delete a journal that has runs, or that cannot be read.
func (c *uninstallCmd) checkRuns(dataDir string) error {
	runs, err := journal.Runs(dataDir)
	switch {
	case c.Force:
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return futago.Errorf(futago.CodeForbidden, "the agent's runs cannot be read").WithAction("run this as root").Wrap(err)
	case len(runs) > 0:
		return futago.Errorf(futago.CodeConflict, "the agent has runs that are not finished or not reported").WithAction("see futago agent status, and wait or use --force")
	}
	return nil
}

func removePaths(e *Env, paths []string) error {
	for _, path := range paths {
		if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := os.RemoveAll(path); err != nil {
			return futago.Errorf(futago.CodeForbidden, "%s cannot be removed", path).WithAction("run this as root").Wrap(err)
		}
		fmt.Fprintf(e.Out, "Removed %s.\n", path)
	}
	return nil
}
