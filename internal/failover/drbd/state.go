// Package drbd drives one DRBD 8.4 resource through drbd-utils. Package mirror has the rules.
package drbd

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

const (
	commandTimeout = time.Minute
	// procFile exists while the kernel module is loaded.
	procFile = "/proc/drbd"
)

// run returns a program's standard output. A timeout wraps the context's error.
func run(ctx context.Context, program string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stderr = &stderr
	cmd.WaitDelay = time.Second
	out, err := cmd.Output()
	line := strings.Join(cmd.Args, " ")
	switch {
	case err == nil:
		return string(out), nil
	case ctx.Err() != nil:
		err = ctx.Err()
	case stderr.Len() > 0:
		return "", fmt.Errorf("%s: %s", line, strings.Join(strings.Fields(stderr.String()), " "))
	}
	return "", fmt.Errorf("%s: %w", line, err)
}

// State is the kernel's state of a resource. Role is empty while the resource is down.
type State struct {
	futago.MirrorCopy
	// Minor is the number of its device.
	Minor string
	// Written and Completed grow when the backing device completes a write, and any request.
	// Pending counts the requests that it has not completed.
	Written, Completed, Pending uint64
}

// Read returns the current state of a resource.
func Read(ctx context.Context, resource string) (State, error) {
	if _, err := os.Stat(procFile); os.IsNotExist(err) {
		return parseState(resource, ""), nil
	}
	out, err := run(ctx, "drbdsetup", "events2", "--now", "--statistics", resource)
	return parseState(resource, out), err
}

// parseState reads lines such as "exists device name:data volume:0 minor:0 disk:UpToDate".
func parseState(resource, events string) State {
	values := map[string]string{}
	for line := range strings.Lines(events) {
		words := strings.Fields(line)
		if len(words) < 3 || words[0] != "exists" || words[2] != "name:"+resource {
			continue
		}
		for _, word := range words[3:] {
			key, value, _ := strings.Cut(word, ":")
			values[words[1]+" "+key] = value
		}
	}
	s := State{Resource: resource, Minor: values["device minor"]}
	if s.Minor == "" {
		return s
	}
	s.Role = values["resource role"]
	s.Suspended = strings.Contains(values["resource suspended"], "fencing")
	s.Disk = values["device disk"]
	s.Connection = cmp.Or(values["connection connection"], mirror.StandAlone)
	s.PeerDisk = cmp.Or(values["peer-device peer-disk"], mirror.Unknown)
	s.Replication = values["peer-device replication"]
	// The lines are not read atomically, so the one with the peer's disk decides.
	switch replicates := s.Replication != "" && s.Replication != "Off"; {
	case replicates:
		s.Connection = mirror.Connected
	case s.Connection == mirror.Connected:
		s.Connection = "Connecting"
	}
	number := func(key string) uint64 {
		n, _ := strconv.ParseUint(values[key], 10, 56) // without a disk there is none
		return n
	}
	s.Written = number("device written")
	s.Completed = s.Written + number("device read") + number("device al-writes") + number("device bm-writes")
	s.Pending = number("device lower-pending")
	size, missing := number("device size"), number("peer-device out-of-sync")
	if mirror.InSync(s.MirrorCopy) && !mirror.Resynchronises(s.MirrorCopy) {
		s.DiffersKiB = missing
	}
	if mirror.Resynchronises(s.MirrorCopy) && missing < size {
		s.Percent = int((size - missing) * 100 / size) //nolint:gosec // at most 100
	}
	return s
}

// signal is a channel with room for one wake-up. Each write to it is one.
type signal chan struct{}

func (s signal) send() {
	select {
	case s <- struct{}{}:
	default:
	}
}

func (s signal) Write(b []byte) (int, error) {
	s.send()
	return len(b), nil
}

// followEvents signals each change of a resource until ctx is done.
func followEvents(ctx context.Context, resource string, changed signal) {
	runtime.LockOSThread() // Pdeathsig refers to the thread
	defer runtime.UnlockOSThread()
	for ctx.Err() == nil {
		cmd := exec.CommandContext(ctx, "drbdsetup", "events2", resource)
		cmd.Stdout = changed
		cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		_ = cmd.Run() // polling continues, and reports what is wrong
		sleep(ctx, pollInterval, nil)
	}
}

func sleep(ctx context.Context, d time.Duration, wake signal) {
	select {
	case <-ctx.Done():
	case <-wake:
	case <-time.After(d):
	}
}
