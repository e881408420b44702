package hostchecks

import (
	"context"
	"errors"
	"syscall"

	"github.com/futago/futago/internal/monitoring"
)

var errNotWindows = errors.New("this check needs Windows, and the node's agent runs on Linux")

func needsWindows(context.Context) (monitoring.Result, error) { return nil, errNotWindows }

func services(*monitoring.WindowsService) measurement { return needsWindows }
func counter(string) measurement                      { return needsWindows }

// Wevtutil fails.
func Wevtutil(context.Context, string) ([]byte, error) { return nil, errNotWindows }

func sameProgram(actual, wanted string) bool { return actual == wanted }
func sameUser(actual, wanted string) bool    { return actual == wanted }
func fixedDrive(string) bool                 { return true }
func fromConsole(data []byte) []byte         { return data }
func withInterpreter(run []string) []string  { return run }

// askServer needs the server's answer on NFS and CIFS, whatever the client has cached.
func askServer(point string) error { return syscall.Statfs(point, new(syscall.Statfs_t)) }
