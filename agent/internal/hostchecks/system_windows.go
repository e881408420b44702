package hostchecks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/shirou/gopsutil/v4/process"
	"golang.org/x/sys/windows"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/text/wincmd"
)

// sameProgram also accepts the name as Get-Process shows it.
func sameProgram(actual, wanted string) bool {
	return strings.EqualFold(actual, wanted) || strings.EqualFold(actual, wanted+".exe")
}

// ownerTest returns a function that reports whether a process is a user's.
func ownerTest(ctx context.Context, name string) (func(*process.Process) bool, error) {
	return func(p *process.Process) bool {
		owner, _ := p.UsernameWithContext(ctx) // it may have exited
		return sameUser(owner, name)
	}, nil
}

func sameUser(actual, wanted string) bool {
	_, short, _ := strings.Cut(actual, `\`)
	return strings.EqualFold(actual, wanted) || strings.EqualFold(short, wanted)
}

// fixedDrive leaves out mapped shares, which call themselves NTFS too, and removable media.
func fixedDrive(path string) bool {
	root, err := windows.UTF16PtrFromString(strings.TrimSuffix(path, `\`) + `\`)
	return err == nil && windows.GetDriveType(root) == windows.DRIVE_FIXED
}

// fromConsole converts the lines that are not UTF-8 from the code page of a new console.
func fromConsole(data []byte) []byte {
	page, _, _ := windows.NewLazySystemDLL("kernel32.dll").NewProc("GetOEMCP").Call() // cannot fail
	return wincmd.NewDecoder(int(page), false).Next(data, true)
}

func withInterpreter(run []string) []string {
	if strings.EqualFold(filepath.Ext(run[0]), ".ps1") {
		return append(strings.Fields(wincmd.PowerShell+" -File"), run...)
	}
	return run
}

// Wevtutil is the [winrm.EventLogs] of this host.
func Wevtutil(ctx context.Context, line string) ([]byte, error) {
	system, err := windows.GetSystemDirectory()
	if err != nil {
		return nil, err
	}
	var stderr limitedBuffer
	cmd := exec.CommandContext(ctx, filepath.Join(system, "wevtutil.exe"))
	cmd.SysProcAttr, cmd.Stderr = &syscall.SysProcAttr{CmdLine: line}, &stderr
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, err
	}
	out, err := io.ReadAll(io.LimitReader(stdout, winrm.MaxOutput+1))
	if len(out) > winrm.MaxOutput {
		err = errors.Join(winrm.ErrTooMuchOutput, cmd.Process.Kill())
	}
	if err = cmp.Or(err, cmd.Wait()); err != nil {
		return nil, fmt.Errorf("%w: %s", cmp.Or(ctx.Err(), err), monitoring.OneLine(strings.ReplaceAll(stderr.text(""), "\x00", ""), 500))
	}
	return out, nil
}

func askServer(string) error { return errors.ErrUnsupported }
