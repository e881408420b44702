package agentcmd

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/agent/service"
)

// installation is how the running agent was started.
type installation struct {
	program string
	image   string // the running program, even if its file was replaced
	unit    string // empty if systemd does not run it
	plainProcess
}

func procList(dir, name string) []string {
	b, _ := os.ReadFile(filepath.Join(dir, name)) // empty if the process has exited
	return strings.Split(strings.TrimSuffix(string(b), "\x00"), "\x00")
}

func programOf(proc string) (string, error) {
	path, err := os.Readlink(proc + "/exe")
	return strings.TrimSuffix(path, " (deleted)"), err
}

func findInstallation(ctx context.Context, id process.ID) (_ *installation, err error) {
	proc := fmt.Sprint("/proc/", id.PID)
	i := &installation{image: proc + "/exe", args: procList(proc, "cmdline"), env: procList(proc, "environ")}
	if i.program, err = programOf(proc); err != nil {
		return nil, err
	}
	const writable = 2
	switch {
	case id.PID == 1:
		return nil, declinedError("it is the first process of a container; upgrade the image")
	case isFullPackage(i.program):
		return nil, declinedError(i.program + " belongs to the full package futago; upgrade that package on the host")
	case sharedWithServer(i.program):
		return nil, declinedError(i.program + " is also the program of a manager or witness; upgrade that")
	case syscall.Access(filepath.Dir(i.program), writable) != nil:
		return nil, declinedError("the agent's user may not replace " + i.program)
	}
	for line := range strings.Lines(procList(proc, "cgroup")[0]) {
		if unit := filepath.Base(strings.TrimSpace(line)); strings.HasSuffix(unit, ".service") {
			out, _ := exec.CommandContext(ctx, "systemctl", "show", "--property=MainPID,KillMode", unit).Output() // it may be a container's
			if properties := strings.Fields(string(out)); slices.Contains(properties, fmt.Sprint("MainPID=", id.PID)) {
				i.unit = unit
				if !slices.Contains(properties, "KillMode=process") || os.Geteuid() != 0 {
					return nil, declinedError("to restart " + unit + " and keep its jobs, it needs root and KillMode=process")
				}
				return i, nil
			}
		}
	}
	i.log, _ = os.OpenFile(proc+"/fd/2", os.O_WRONLY|os.O_APPEND|syscall.O_NOCTTY|syscall.O_NONBLOCK, 0) // a socket cannot be opened
	i.directory, err = os.Readlink(proc + "/cwd")
	return i, err
}

// isFullPackage reports whether a program belongs to a full installation, as on a manager's host or a pair's node.
func isFullPackage(program string) bool {
	_, err := os.Lstat(filepath.Join(filepath.Dir(program), "clp_sambamon"))
	return err == nil
}

// sharedWithServer reports whether a program runs a part of a cluster.
func sharedWithServer(program string) bool {
	all, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	return slices.ContainsFunc(all, func(proc string) bool {
		other, _ := programOf(proc)
		return other == program && slices.ContainsFunc(procList(proc, "cmdline"), func(arg string) bool { return arg == "controller" || arg == "witness" })
	})
}

func (i *installation) swap(with string) error { return os.Rename(with, i.program) }

func (i *installation) restart(ctx context.Context, dir string, running process.ID) error {
	if i.unit != "" {
		if out, err := exec.CommandContext(ctx, "systemctl", "restart", i.unit).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, bytes.TrimSpace(out))
		}
		return nil
	}
	return i.respawn(i.program, dir, running)
}

func terminate(id process.ID) {
	for _, signal := range []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL} {
		if id.Alive() && syscall.Kill(id.PID, signal) == nil {
			awaitExit(id, exitTimeout)
		}
	}
}

// removeReplaced has nothing to do, because Linux replaces a running program in place.
func removeReplaced(string) {}

// isPastedProgram reports whether a program is where the pasted command installs it, and serves only the agent.
func isPastedProgram(program string) bool {
	_, err := os.Stat("/etc/futago/futago.toml")
	return program == "/usr/local/bin/futago" && err != nil && !isFullPackage(program) && !sharedWithServer(program)
}

// serviceInstalled reports whether systemd runs this host, and has a unit of the agent.
func serviceInstalled() bool {
	_, err := os.Stat("/run/systemd/system")
	return err == nil && slices.ContainsFunc([]string{"/etc", "/usr/local/lib", "/usr/lib", "/lib"}, func(dir string) bool {
		_, err := os.Stat(filepath.Join(dir, "systemd/system", service.Name+".service"))
		return err == nil
	})
}
