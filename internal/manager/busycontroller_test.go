package manager

import (
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
)

func TestBusyControllerIsNotHung(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "echo; while :; do :; done")
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	_, _ = out.Read(make([]byte, 1))
	const hang, pulse = time.Second, 100 * time.Millisecond
	hungAfter := func(silence time.Duration) (hung bool) {
		w := supervise.NewWatch(hang, pulse)
		w.Alive(1)
		for d := pulse; d <= silence; d += pulse {
			hung = controllerHangs(w, hang, controllerlink.Instant(1+d), cmd.Process.Pid)
		}
		return hung
	}
	if hungAfter(2 * hang) {
		t.Error("a busy controller causes a failover")
	}
	if !hungAfter(5 * hang) {
		t.Error("a spinning controller never causes a failover")
	}
	if err := cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	if _, err := syscall.Wait4(cmd.Process.Pid, nil, syscall.WUNTRACED, nil); err != nil {
		t.Fatal(err)
	}
	if hungAfter(hang-pulse) || !hungAfter(hang) {
		t.Error("a frozen controller must cause a failover at the hang timeout")
	}
}
