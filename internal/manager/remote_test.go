package manager_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/winrm/winrmtest"
	"github.com/futago/futago/internal/test/tier"
)

// windowsSite has the simulated host as node web1.
func windowsSite(t *testing.T, host *winrmtest.Server) (*site, futago.MemberID, futago.Node) {
	t.Parallel()
	n, s := host.Start(t), newPair(t)
	at := s.leader(futago.MemberA)
	n.ID = "web1"
	s.putWithSecrets(at, n)
	return s, at, n
}

// putWithSecrets restores the secrets that JSON encoding masks.
func (s *site) putWithSecrets(at futago.MemberID, n futago.Node) {
	s.t.Helper()
	doc, err := json.Marshal(n)
	s.must(err)
	_, _ = n.WithSecrets(func(_ string, secret futago.Secret) (futago.Secret, error) {
		doc = bytes.Replace(doc, fmt.Appendf(nil, "%q", futago.Masked), fmt.Appendf(nil, "%q", secret.Reveal()), 1)
		return secret, nil
	})
	s.rest(at, 200, "PUT", "/nodes/"+string(n.ID), string(doc))
}

func (s *site) remoteRun(at futago.MemberID, n httpapi.NewRuns) string {
	s.t.Helper()
	n.Nodes = []futago.FacilityID{"web1"}
	return s.order(at, n) + ":web1"
}

// remoteJob starts a unit whose job j runs on web1, and returns that run's name.
func (s *site) remoteJob(at futago.MemberID, variables, job string) string {
	s.t.Helper()
	id := "u" + newKey()[:8]
	s.set(at, fmt.Sprintf("{id: %s, variables: [%s], jobs: [{id: j, on: web1, %s}]}", id, variables, job))
	return s.startSession(at, httpapi.NewSession{Unit: futago.JobID(id)}) + "~j~1:web1"
}

// ends waits for a result whose summary contains want.
func (s *site) ends(at futago.MemberID, run string, state futago.RunState, want string) {
	s.t.Helper()
	r := s.became(at, run, state).Result
	if r == nil {
		s.t.FailNow()
	}
	if got := fmt.Sprintf("%d%s|%s|%s|%s", r.ExitCode, r.Signal, r.Stdout.Tail, r.Stderr.Tail, r.Detail); !strings.Contains(got, want) {
		s.t.Errorf("%s: got %q, want %q", run, got, want)
	}
}

// prints waits for live output that starts at an offset.
func (s *site) prints(at futago.MemberID, run string, offset uint64, want string) {
	s.t.Helper()
	seen := errors.New("seen")
	s.require("live output "+want, func() error {
		return s.client(at, func(c *client.Client) error {
			ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Second)
			defer cancel()
			got := ""
			err := c.FollowRun(ctx, run, futago.OutputPlace{Stdout: offset}, func(n futago.RunNews) error {
				if n.Part != nil {
					got += string(n.Part.Data)
				}
				if got == want {
					return seen
				}
				return nil
			})
			if got != want {
				return fmt.Errorf("got %q: %w", got, err)
			}
			return nil
		})
	})
}

func (s *site) leavesNothing(at futago.MemberID, host *winrmtest.Server) {
	s.t.Helper()
	s.require("cleanup", func() error {
		if names, err := s.manager(at).RecordNames(s.t.Context(), "remote run"); err != nil || len(names)+host.Shells()+len(host.Files()) > 0 {
			return fmt.Errorf("records %v, %d shells, %d files: %w", names, host.Shells(), len(host.Files()), err)
		}
		return nil
	})
}

func TestWinRM_Runs(t *testing.T) {
	var drop atomic.Bool
	stop := make(chan struct{})
	host := &winrmtest.Server{Drop: func(action string) bool { return action == "Command" && drop.Swap(false) }}
	host.Run = func(p *winrmtest.Process) uint32 {
		switch program, name, script := strings.Cut(p.Line, `"%TEMP%\`); {
		case script:
			fmt.Fprintf(p.Stdout, "%s%s", program, host.Files()[strings.TrimSuffix(name, `"`)])
		case program == "crash":
			fmt.Fprint(p.Stdout, p.CodePage, p.Directory, p.Env["A"], "\x95")
			fmt.Fprint(p.Stdout, "\x5c")
			fmt.Fprint(p.Stderr, "#< CLIXML\r\n<Objs Version=\"1\"><S S=\"Error\">bad_x000A_</S></Objs>")
			return 0xC0000005
		case program == "polite":
			<-p.Interrupted
			return 0xC000013A
		case program == "stubborn":
			<-p.Killed
		case program == "service":
			<-stop
		case program == "halt":
			close(stop)
		default:
			fmt.Fprint(p.Stdout, p.Line, " ", p.Env["FUTAGO_ARG_1"])
		}
		return 0
	}
	s, at, n := windowsSite(t, host)
	n.WinRM.CodePage = 932
	s.putWithSecrets(at, n)
	const ended, refused = futago.RunStateEnded, futago.RunStateRefused

	drop.Store(true)
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "crash", Directory: `C:\a b`, Env: map[string]string{"A": "<&>"}}), ended, "3221225477|932C:\\a b<&>表|bad\n|")
	if n := host.Count("Command"); n != 1 {
		t.Errorf("a lost reply led to %d starts", n)
	}
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "powershell", Script: "'表'"}), ended, "powershell -File \ufeff'表'|")
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Script: "echo 表\n"}), ended, "0|@echo 表\r\n|")
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: strings.Repeat("x", 8200)}), refused, "use a script")
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "x", User: "guest"}), refused, "not as guest")
	s.ends(at, s.remoteJob(at, `{name: V, value: 'a & b'}`, `run: {command: "x {{V}}"}`), ended, `0|x "%FUTAGO_ARG_1%" a & b|`)
	s.ends(at, s.remoteJob(at, `{name: V, type: secret, value: 'p"w'}`, `run: {command: "x {{V}}"}`), ended, `0|x "%FUTAGO_ARG_1%" ********|`)
	s.ends(at, s.remoteJob(at, "", `http: {url: "http://127.0.0.1:1/"}`), refused, "needs an agent")
	for run, want := range map[string]string{"command: polite": "3221225786|", "command: stubborn, grace: 1ms": "SIGKILL|", "command: service, stop_command: halt": "0|"} {
		name := s.remoteJob(at, "", "run: {"+run+"}")
		s.became(at, name, futago.RunStateGranted)
		s.rest(at, 204, "POST", "/runs/"+name+"/stop", "{}")
		s.ends(at, name, ended, want+"||it was stopped")
	}
	n.WinRM.Password = "wrong"
	s.putWithSecrets(at, n)
	s.ends(at, s.remoteRun(at, httpapi.NewRuns{Command: "x"}), refused, "rejected user admin")
	s.leavesNothing(at, host)
}

func TestWinRM_Failover(t *testing.T) {
	lines := make(chan string, 1)
	host := &winrmtest.Server{OwnIDs: true, Run: func(p *winrmtest.Process) uint32 {
		fmt.Fprint(p.Stdout, "one\n")
		if p.Line == "hang" {
			<-p.Killed
		}
		for line := range lines {
			fmt.Fprint(p.Stdout, line)
		}
		return 7
	}}
	s, at, _ := windowsSite(t, host)
	run, lost := s.remoteRun(at, httpapi.NewRuns{Command: "work"}), s.remoteRun(at, httpapi.NewRuns{Command: "hang"})
	s.prints(at.Peer(), run, 0, "one\n")
	s.prints(at, lost, 0, "one\n")
	s.mustStop(at)
	at = at.Peer()
	polls := host.Count("Receive")
	s.require("the new leader's requests", func() error {
		if host.Count("Receive") < polls+6 {
			return errors.New("too few")
		}
		return nil
	})
	lines <- "two\n"
	s.prints(at, run, 4, "two\n")
	close(lines)
	s.ends(at, run, futago.RunStateEnded, "7|one\ntwo\n||output from the time of the failover")
	host.Reboot()
	s.ends(at, lost, futago.RunStateIndeterminate, "not found")
	s.leavesNothing(at, host)
	if host.Count("Command") != 2 {
		t.Errorf("two runs started %d commands", host.Count("Command"))
	}
}

func TestWinRM_TransferAndEnrolledAgent(t *testing.T) {
	host := &winrmtest.Server{}
	s, at, n := windowsSite(t, host)
	s.must(s.putNode(at, futago.Node{ID: "db1", Platform: futago.PlatformLinux}))
	c, content := s.carrier(at), bytes.Repeat([]byte("\x00\xffabc"), 100_000)
	s.set(at, fmt.Sprintf(`{id: copy, jobs: [{id: bring, on: web1, transfer: {from: db1, path: %s, directory: 'C:\in'}}]}`, c.from))
	c.start(at, content)
	s.must(c.step(at, "db1", nil))
	s.awaitReply(at, "/sessions", `"status":"normal"`)
	if got := host.Files()[`C:\in\dump`]; !bytes.Equal(got, content) {
		t.Errorf("%d of %d bytes arrived", len(got), len(content))
	}

	// An enrolled agent keeps its node while it is offline.
	n.HostNames = []string{"Carrier.example.com"}
	s.putWithSecrets(at, n)
	s.became(at, s.remoteRun(at, httpapi.NewRuns{Command: "x", StartWithin: futago.Duration(time.Second)}), futago.RunStateExpired)
	unsafe := s.remoteJob(at, `{name: V, value: '100%'}`, `run: {command: "echo {{V}} | more"}`)
	if topics, err := s.orders(at).Topics(t.Context(), []futago.FacilityID{"web1"}); err != nil || len(topics) > 0 {
		t.Errorf("the agent got %v, %v", topics, err)
	}
	s.ends(at, unsafe, futago.RunStateRefused, "variable V cannot be inserted safely")
	waiting := s.remoteRun(at, httpapi.NewRuns{Command: "x"})
	s.rest(at, 204, "DELETE", "/agents/"+c.ID, "")
	s.ends(at, waiting, futago.RunStateEnded, "0|x\r\n")
}

func TestWinRM_InvokesOnce(t *testing.T) {
	host := &winrmtest.Server{}
	s, at, _ := windowsSite(t, host)
	key := newKey()
	for _, status := range []int{200, 409} {
		s.rest(at, status, "POST", "/winrm-operations", `{"node":"web1","action":"invoke","resource":"Win32_OperatingSystem","method":"Reboot"}`, "Idempotency-Key", key)
	}
	s.awaitReply(at, "/events", `requested \\"Reboot`)
	if host.Count("Reboot") != 1 {
		t.Errorf("%d calls", host.Count("Reboot"))
	}
}

func TestWinRM_RunOutlastsRejections(t *testing.T) {
	tier.Lab(t) // a rejected password rests for a minute
	finish := make(chan struct{})
	host := &winrmtest.Server{Run: func(p *winrmtest.Process) uint32 {
		fmt.Fprint(p.Stdout, "one\n")
		<-finish
		return 7
	}}
	s, at, _ := windowsSite(t, host)
	run := s.remoteRun(at, httpapi.NewRuns{Command: "work"})
	s.prints(at, run, 0, "one\n")
	host.Rejects.Store(true)
	host.HTTP.CloseClientConnections()
	time.Sleep(6 * time.Second)
	host.Rejects.Store(false)
	close(finish)
	time.Sleep(time.Minute)
	s.ends(at, run, futago.RunStateEnded, "7|one\n|")
	if n := host.Count("Rejection"); n < 1 || n > 2 {
		t.Errorf("the password was rejected %d times", n)
	}
}
