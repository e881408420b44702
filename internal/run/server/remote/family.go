package remote

import (
	"context"
	_ "embed"
	"fmt"
	"strconv"
	"strings"
	"time"
)

//go:embed family.sh
var familyScript string

// familyHost is a host where the processes of a stopped run may outlive its command.
type familyHost interface {
	// endFamily waits until they have exited, also if an earlier leader began the stop. It kills them after grace.
	endFamily(ctx context.Context, grace time.Duration) error
	// familyGone reports whether the host confirms that none of them runs.
	familyGone(ctx context.Context) bool
}

// familyOf returns the start of a script that uses the functions of familyScript.
func familyOf(run string) string { return "futago_run=" + quote(run) + "\n" + familyScript }

// stopLine returns the line that stops the command in FUTAGO_PID. Any leader finds that stop by its FUTAGO_STOP.
func (h *sshHost) stopLine(kill bool) string {
	call := fmt.Sprintf("stop_family TERM %d", (h.grace+time.Second-1)/time.Second)
	if kill {
		call = "stop_family KILL 0"
	}
	return fmt.Sprintf("FUTAGO_PID=$FUTAGO_PID FUTAGO_STOP=%s sh -c %s\n", quote(h.runName), quote(familyOf(h.runName)+call))
}

func endLine(grace time.Duration) string { return fmt.Sprintf("end_family %d\n", grace/time.Second) }

// onFamily runs a line of familyScript for the command of the open session.
func (h *sshHost) onFamily(ctx context.Context, line string) error {
	script := fmt.Sprintf("FUTAGO_PID=%d\n%s%s", h.pid, familyOf(h.runName), line)
	return h.run(ctx, "sh", strings.NewReader(script))
}

func (h *sshHost) endFamily(ctx context.Context, grace time.Duration) error {
	if h.bare {
		return nil
	}
	client, err := dialSSH(ctx, &h.node) // wait closes a connection whose output stays open
	if err != nil {
		return err
	}
	defer client.Close()
	return (&sshHost{client: client, runName: h.runName}).onFamily(ctx, endLine(grace))
}

func (h *sshHost) familyGone(ctx context.Context) bool {
	if h.bare {
		return false
	}
	client, err := dialSSH(ctx, &h.node)
	if err != nil {
		return false
	}
	defer client.Close()
	pid, _ := strconv.Atoi(h.session.Command) // a detached run has none
	return (&sshHost{client: client, pid: pid, runName: h.runName}).test(ctx, noneRuns) == nil
}
