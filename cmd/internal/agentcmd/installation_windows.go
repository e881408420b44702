package agentcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unsafe"

	inspect "github.com/shirou/gopsutil/v4/process"
	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
	"golang.org/x/sys/windows/svc/mgr"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/agent/service"
)

// installation is how the running agent was started.
type installation struct {
	program, image string
	service        *mgr.Service // nil if it is a plain process
	plainProcess
}

func findInstallation(ctx context.Context, id process.ID) (*installation, error) {
	m, err := mgr.Connect()
	if err != nil {
		return nil, declinedError("the agent's user is not an administrator")
	}
	if s, err := m.OpenService(service.Name); err == nil {
		if status, err := s.Query(); err == nil && int(status.ProcessId) == id.PID {
			return serviceInstallation(s)
		}
	}
	p := &inspect.Process{Pid: int32(id.PID)}
	program, errProgram := p.ExeWithContext(ctx)
	line, errLine := p.CmdlineWithContext(ctx)
	args, errArgs := windows.DecomposeCommandLine(line)
	directory, err := p.CwdWithContext(ctx)
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FUTAGO_") }) // those are this run's
	return &installation{program, program, nil, plainProcess{args: args, env: env, directory: directory}}, errors.Join(errProgram, errLine, errArgs, err)
}

func terminate(id process.ID) {
	process.KillGroup(id)
	awaitExit(id, exitTimeout)
}

func serviceInstallation(s *mgr.Service) (*installation, error) {
	const size = 8 << 10 // the documented maximum
	config := (*windows.QUERY_SERVICE_CONFIG)(unsafe.Pointer(new([size / 8]uint64)))
	if err := windows.QueryServiceConfig(s.Handle, config, size, new(uint32)); err != nil {
		return nil, err
	}
	args, err := windows.DecomposeCommandLine(windows.UTF16PtrToString(config.BinaryPathName))
	if len(args) == 0 {
		return nil, cmp.Or(err, errors.New("the service has no program"))
	}
	return &installation{program: args[0], image: args[0], service: s}, nil
}

// swap moves the program aside, because shims keep it from being deleted. A later swap deletes it.
func (i *installation) swap(with string) error {
	removeReplaced(i.program)
	aside := fmt.Sprint(i.program, ".", time.Now().UnixNano(), ".old")
	if err := rename(i.program, aside); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := rename(with, i.program); err != nil {
		return errors.Join(err, rename(aside, i.program))
	}
	return nil
}

// removeReplaced deletes the programs that swap has moved aside, unless they still run.
func removeReplaced(program string) {
	unused, _ := filepath.Glob(program + ".*.old")
	for _, path := range unused {
		_ = os.Remove(path)
	}
}

// rename waits for a virus scanner that has the file open.
func rename(from, to string) (err error) {
	for range 100 {
		if err = os.Rename(from, to); err == nil || errors.Is(err, fs.ErrNotExist) {
			break
		}
		time.Sleep(statusGap)
	}
	return err
}

func (i *installation) restart(_ context.Context, dir string, running process.ID) error {
	if i.service == nil {
		return i.respawn(i.program, dir, running)
	}
	status, err := i.service.Query()
	if err != nil {
		return err
	}
	if id, err := process.Find(int(status.ProcessId)); err == nil {
		if _, err := i.service.Control(svc.Stop); err != nil || !awaitExit(id, exitTimeout) {
			terminate(id)
		}
	}
	for range 30 { // the service manager notices the exit a moment later, and may restart it by itself
		if err = i.service.Start(); !errors.Is(err, windows.ERROR_SERVICE_ALREADY_RUNNING) {
			return err
		}
		time.Sleep(statusGap)
	}
	return nil
}

// isPastedProgram is false, because a running program cannot delete itself.
func isPastedProgram(string) bool { return false }

// serviceInstalled leaves a missing service to its removal.
func serviceInstalled() bool { return true }
