package remote

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/manager/internal/task"
)

// Tests for familyScript. The environment tells the command from a later process with its ID.
const (
	commandRuns = `grep -qszxF -- "FUTAGO_RUN=$futago_run" "/proc/$FUTAGO_PID/environ"` + "\n"
	noneRuns    = `[ -r /proc/self/environ ] && collect "$FUTAGO_PID" && no_member` + "\n"
)

const orphanInterval = time.Second

// current returns the host that is connected to the command.
func (h *sshHost) current() *sshHost { return cmp.Or(h.orphan.Load(), h) }

// awaitOrphan waits for a command whose SSH session has ended with an earlier leader. Its exit
// status is lost. But while its run stays open, a stop reaches it and no retry starts a second copy.
func (h *sshHost) awaitOrphan(ctx context.Context) futago.RunResult {
	const closed = "the leader changed, which closed the SSH session; "
	unseen := indeterminate(errors.New(closed + "the command may still be running, and Futago cannot stop it"))
	pid, err := strconv.Atoi(h.session.Command)
	if err != nil {
		return unseen
	}
	client, err := dialSSH(ctx, &h.node)
	if err != nil {
		return unseen
	}
	defer client.Close()
	orphan := &sshHost{client: client, pid: pid, runName: h.runName, preamble: h.preamble, grace: h.grace}
	for orphan.passes(ctx, commandRuns) {
		h.orphan.Store(orphan)
		task.Sleep(ctx, orphanInterval)
	}
	switch {
	case orphan.passes(ctx, noneRuns):
		return indeterminate(errors.New(closed + "the command has exited, and its status is lost"))
	case h.orphan.Load() != nil: // a stop that is in progress still ends them
		return indeterminate(errors.New(closed + "some of its processes may still be running"))
	}
	return unseen
}

func (h *sshHost) passes(ctx context.Context, test string) bool {
	ctx, cancel := context.WithTimeout(ctx, sshTimeout)
	defer cancel()
	return h.onFamily(ctx, test) == nil
}
