package manager_test

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
)

// hostProcess is a controller of the real binary, with its manager as a child process.
type hostProcess struct {
	s   *site
	cmd *exec.Cmd
}

// spawn runs a member on the default timing profile until the test ends.
func (s *site) spawn(id futago.MemberID) hostProcess {
	s.t.Helper()
	c, file, log := s.config(id), s.dir(id)+".toml", &logBuffer{}
	c.Timing.Heartbeat, c.Controller.User = 0, ""
	text, err := toml.Marshal(c)
	s.must(err)
	s.must(os.WriteFile(file, text, 0o600))
	cmd := exec.CommandContext(s.t.Context(), rig.Binary(s.t), "controller", "--config", file)
	cmd.Stderr, cmd.WaitDelay = log, 20*time.Second
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	s.must(cmd.Start())
	s.t.Cleanup(func() {
		_ = cmd.Wait()
		if s.t.Failed() { // it ends by a signal
			s.t.Logf("log of %s:\n%s", id, log)
		}
	})
	return hostProcess{s, cmd}
}

// spawnPair runs both managers of a new site as processes.
func (s *site) spawnPair() map[futago.MemberID]hostProcess {
	s.t.Helper()
	hosts := map[futago.MemberID]hostProcess{futago.MemberA: s.spawn(futago.MemberA)}
	s.join(futago.MemberA, futago.MemberB)
	hosts[futago.MemberB] = s.spawn(futago.MemberB)
	s.awaitWord(futago.MemberA, futago.RedundancyFull)
	return hosts
}

// kill sends SIGKILL to both processes. It stops them first, so that neither can
// report the other's exit or transfer leadership.
func (h hostProcess) kill() {
	h.s.t.Helper()
	managers := lab.Children(h.cmd.Process.Pid)
	if len(managers) != 1 {
		h.s.t.Fatalf("the controller's children are %v, want its manager", managers)
	}
	h.s.must(errors.Join(lab.Freeze(h.cmd.Process.Pid), lab.Freeze(managers[0])))
	h.s.must(errors.Join(syscall.Kill(managers[0], syscall.SIGKILL), h.cmd.Process.Kill()))
	_ = h.cmd.Wait() // reports the signal
}
