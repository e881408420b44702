package remote

import (
	"context"
	_ "embed"
	"fmt"
	"strings"
	"time"
)

//go:embed family.sh
var familyScript string

// familyHost is a host where the processes of a stopped run may outlive its command.
type familyHost interface {
	// endFamily waits for them for some time, and then kills them. Call it only right after a signal has
	// reached the command, because its process ID may be used again.
	endFamily(ctx context.Context, grace time.Duration) error
}

// familyOf returns the start of a script that uses the functions of familyScript. The script sets FUTAGO_PID.
func familyOf(run string) string { return "futago_run=" + quote(run) + "\n" + familyScript }

func signalLine(kill bool) string {
	if kill {
		return "signal_family KILL\n"
	}
	return "signal_family TERM\n"
}

func endLine(grace time.Duration) string { return fmt.Sprintf("end_family %d\n", grace/time.Second) }

// onFamily runs a line of familyScript for the command of the open session.
func (h *sshHost) onFamily(ctx context.Context, line string) error {
	script := fmt.Sprintf("FUTAGO_PID=%d\n%s%s", h.pid, familyOf(h.runName), line)
	return h.run(ctx, "sh", strings.NewReader(script))
}

func (h *sshHost) endFamily(ctx context.Context, grace time.Duration) error {
	client, err := dialSSH(ctx, &h.node) // wait closes a connection whose output stays open
	if err != nil {
		return err
	}
	defer client.Close()
	return (&sshHost{client: client, pid: h.current().pid, runName: h.runName}).onFamily(ctx, endLine(grace))
}

func (h *detachingHost) endFamily(ctx context.Context, grace time.Duration) error {
	if !h.session.detached() {
		return h.sshHost.endFamily(ctx, grace)
	}
	const findProcess = `read -r FUTAGO_PID <"$futago_dir/pid" || exit` + "\n"
	return h.script(ctx, findProcess+familyOf(h.order.Run)+endLine(grace))
}
