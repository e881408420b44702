package hostchecks

import (
	"context"
	"errors"
	"os/exec"
	"os/user"
	"strconv"
	"strings"
	"syscall"

	"github.com/shirou/gopsutil/v4/process"

	"github.com/futago/futago/internal/monitoring"
)

var errNotWindows = errors.New("this check needs Windows, and the node's agent runs on Linux")

func needsWindows(context.Context) (monitoring.Result, error) { return nil, errNotWindows }

func services(*monitoring.WindowsService) measurement { return needsWindows }
func counter(string) measurement                      { return needsWindows }

// Wevtutil fails.
func Wevtutil(context.Context, string) ([]byte, error) { return nil, errNotWindows }

func sameProgram(actual, wanted string) bool { return actual == wanted }
func fixedDrive(string) bool                 { return true }
func fromConsole(data []byte) []byte         { return data }
func withInterpreter(run []string) []string  { return run }

// askServer needs the server's answer on NFS and CIFS, whatever the client has cached.
func askServer(point string) error { return syscall.Statfs(point, new(syscall.Statfs_t)) }

// ownerTest returns a function that reports whether a process is a user's.
func ownerTest(ctx context.Context, name string) (func(*process.Process) bool, error) {
	uid, err := userID(ctx, name)
	return func(p *process.Process) bool {
		ids, _ := p.UidsWithContext(ctx) // it may have exited
		return len(ids) > 0 && strconv.FormatUint(uint64(ids[0]), 10) == uid
	}, err
}

// userID also finds the users of a directory, such as SSSD's, which are not in /etc/passwd.
func userID(ctx context.Context, name string) (string, error) {
	local, err := user.Lookup(name)
	if err == nil {
		return local.Uid, nil
	}
	const uid = 2
	line, _ := exec.CommandContext(ctx, "getent", "passwd", "--", name).Output() // err says that there is no such user
	if fields := strings.Split(string(line), ":"); len(fields) > uid {
		return fields[uid], nil
	}
	return "", err
}
