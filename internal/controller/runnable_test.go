package controller

import (
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/host/controllerlink"
)

func TestChild_SlowIsNotDead(t *testing.T) {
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
	pid, timers := cmd.Process.Pid, config.Timing{Profile: config.VM}.Timers()
	killedAfter := func(silence time.Duration, other peerRole) bool {
		var m child
		m.began(pid, &controllerlink.Conn{}, time.Now(), timers, time.Hour)
		m.beat(controllerlink.Pulse{Elected: 1})
		for at := m.beaten; at.Sub(m.beaten) < silence; {
			at += controllerlink.Instant(timers.Pulse())
			m.watch.Hung(at)
		}
		return m.hangs(timers.Hang, other)
	}
	if killedAfter(2*timers.Hang, peerIdle) {
		t.Error("a busy leader was killed")
	}
	alone := new(Controller).roleOfPeer()
	if killedAfter(2*timers.Hang, alone) {
		t.Error("a busy leader was killed, although it is the only manager")
	}
	if !killedAfter(timers.Hang, peerLeader) {
		t.Error("a silent leader outlives its successor's election")
	}
	if !killedAfter(5*timers.Hang, peerIdle) || !killedAfter(5*timers.Hang, alone) {
		t.Error("a spinning leader is never killed")
	}
	if err := cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	if _, err := syscall.Wait4(pid, nil, syscall.WUNTRACED, nil); err != nil {
		t.Fatal(err)
	}
	if !killedAfter(timers.Hang, peerIdle) || !killedAfter(timers.Hang, alone) {
		t.Error("a frozen leader outlives the hang timeout")
	}
}
