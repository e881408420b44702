package manager_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/winrm/winrmtest"
	"github.com/futago/futago/internal/test/tier"
)

// A restore leaves the commands of an agent and of WinRM running, until their session is stopped.
func TestRestore_StopReachesSurvivors(t *testing.T) {
	tier.Lab(t)
	host := &winrmtest.Server{Run: func(p *winrmtest.Process) uint32 {
		fmt.Fprint(p.Stdout, "started\n")
		select {
		case <-p.Interrupted:
		case <-p.Killed:
		}
		return 1
	}}
	s, at, _ := windowsSite(t, host)
	_, startAgent := s.enrolMonitored(t, at)
	startAgent()
	mark := filepath.Join(t.TempDir(), "runs")
	agentRuns := func() error {
		_, err := os.Stat(mark)
		return err
	}
	command := fmt.Sprintf("trap 'rm %s' TERM; touch %[1]s; sleep 120 & wait", mark)
	s.set(at, fmt.Sprintf("{id: load, jobs: [{id: x, on: web1, run: {command: x}}, {id: y, on: n1, run: {command: %q}}]}", command))
	session := s.startSession(at, httpapi.NewSession{Unit: "load"})
	s.prints(at, session+"~x~1:web1", 0, "started\n")
	s.eventually("the agent's command", agentRuns)

	file := s.backup(at, passphrase)
	s.mustStop(at.Peer())
	s.mustStop(at)
	at = futago.MemberA
	s.must(os.RemoveAll(s.dir(at)))
	s.must(s.restore(file, nil))
	polls := host.Count("Receive")
	s.start(at)
	s.require("the restored manager to follow the command", func() error {
		if host.Count("Receive") < polls+3 {
			return errors.New("too few requests")
		}
		return nil
	})
	if host.Count("Signal") > 0 || agentRuns() != nil {
		t.Fatal("a command was terminated unasked")
	}

	s.rest(at, 204, "POST", "/sessions/"+session+"/operate", `{"verb":"stop","job":"load"}`)
	s.leavesNothing(at, host)
	s.require("the exit of the agent's command", func() error {
		if agentRuns() == nil {
			return errors.New("it still runs")
		}
		return nil
	})
}
