package controller

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/processlog"
)

// startProcess starts a manager as a process of this program, without rights of its own.
func (c *Controller) startProcess(end *os.File) (Process, error) {
	exe, err := os.Executable()
	if err != nil {
		return nil, err
	}
	// The report is read here and not when the process ends, because a failover must not wait for the disk.
	crash := c.manager.takeCrash(processlog.CrashedAt(c.dir.Path(), "manager"))
	o := supervise.Options{
		Path: exe, Args: c.args, Env: []string{controllerlink.Variable + "=3", controllerlink.CrashVariable + "=" + crash}, Files: []*os.File{end}, NoNewPrivileges: true,
		Cgroup: supervise.DelegatedCgroup("manager"),
	}
	if name := c.cfg.Controller.User; name != "" && os.Geteuid() == 0 {
		if err := giveTo(name, c.dir.Path()); err != nil {
			return nil, err
		}
		o.User = name
	}
	return supervise.Start(o)
}

// giveTo makes the data directory the manager's: init, join and restore run as root, and
// so do copies that an operator puts back.
func giveTo(name, dir string) error {
	u, err := user.Lookup(name)
	if err != nil {
		return futago.Errorf(futago.CodeNotFound, "there is no user %q for the manager process", name).
			WithAction("create one (useradd --system %s), or name another one in controller.user", name).Wrap(err)
	}
	uid, err := strconv.Atoi(u.Uid)
	gid, gerr := strconv.Atoi(u.Gid)
	if err := errors.Join(err, gerr); err != nil {
		return err
	}
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // a file that came and went
		}
		if err != nil {
			return err
		}
		if rel, _ := filepath.Rel(dir, path); slices.Contains(local.Files, rel) {
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		fi, err := d.Info()
		if err != nil {
			return nil //nolint:nilerr // it came and went
		}
		if st, ok := fi.Sys().(*syscall.Stat_t); ok && int(st.Uid) == uid {
			return nil
		}
		if err := os.Lchown(path, uid, gid); err != nil {
			return fmt.Errorf("give %s to user %s: %w", path, name, err)
		}
		return nil
	})
}
