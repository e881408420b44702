package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// Lines for familyScript. The environment tells the run's processes from later ones with their IDs.
const (
	anyRuns  = `[ -n "$(marked FUTAGO_RUN)" ]` + "\n"
	noneRuns = `[ -r /proc/self/environ ] && collect "$FUTAGO_PID" && no_member` + "\n"
	// findCommand lets another process of the run stand for a command that has exited.
	findCommand = `grep -qszxF -- "FUTAGO_RUN=$futago_run" "/proc/$FUTAGO_PID/environ" || FUTAGO_PID=$(marked FUTAGO_RUN | cut -d' ' -f1)` + "\n"
)

const orphanInterval = time.Second

// current returns the host that is connected to the command.
func (h *sshHost) current() *sshHost { return cmp.Or(h.orphan.Load(), h) }

// awaitOrphan waits for the processes of a run whose SSH session has ended. Its exit status is lost.
// But while the run stays open, a stop reaches them and no retry starts a second copy.
func (h *sshHost) awaitOrphan(ctx context.Context, out *output, cause string) futago.RunResult {
	unseen := indeterminate(errors.New(cause + "; the command may still be running, and Futago cannot stop it"))
	pid, err := strconv.Atoi(h.session.Command)
	if err != nil {
		return unseen
	}
	announce := sync.OnceFunc(func() {
		fmt.Fprintf(out.stderr(), "futago: %s; waiting until the run's processes exit or are stopped\n", cause)
	})
	for contact := time.Now(); ctx.Err() == nil && time.Since(contact) <= maxOutage; {
		client, err := dialSSH(ctx, &h.node)
		if err != nil && !h.temporary(err) {
			break
		}
		if err != nil {
			task.Sleep(ctx, min(time.Second+time.Since(contact)/2, sshTimeout))
			continue
		}
		orphan := &sshHost{client: client, pid: pid, runName: h.runName, preamble: h.preamble, grace: h.grace, reconnected: true}
		for err = orphan.test(ctx, anyRuns); err == nil; err = orphan.test(ctx, anyRuns) {
			h.orphan.Store(orphan)
			announce()
			contact = time.Now()
			task.Sleep(ctx, orphanInterval)
		}
		_, answered := errors.AsType[*ssh.ExitError](err)
		gone := answered && orphan.test(ctx, noneRuns) == nil
		orphan.close()
		switch {
		case gone:
			return indeterminate(errors.New(cause + "; the command has exited, and its status is lost"))
		case answered:
			return indeterminate(errors.New(cause + "; some of its processes may still be running"))
		}
		task.Sleep(ctx, orphanInterval)
	}
	return unseen
}

func (h *sshHost) test(ctx context.Context, line string) error {
	ctx, cancel := context.WithTimeout(ctx, sshTimeout)
	defer cancel()
	return h.onFamily(ctx, line)
}
