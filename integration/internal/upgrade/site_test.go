package upgrade

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
)

const patience = time.Minute

// managerConfig is literal text, because the first release rejects newer keys.
const managerConfig = `data_dir = %q
api_listen = "%[2]s:7700"
cluster_listen = "%[2]s:7701"
min_free = "64MiB"
timing = {heartbeat = "500ms"}
runs = {keep = "87600h"}
controller = {listen = "%[2]s:7704", user = ""}
syslog = {udp = "%[2]s:5514", tcp = "", tls = ""}
snmptrap = {udp = "%[2]s:5162"}
customtrap = {http = "", https = ""}
`

// site is a witness and managers a and b, on loopback addresses of their own.
type site struct {
	t     *testing.T
	dir   string
	hosts map[string]string
	env   []string
	procs map[string]*exec.Cmd
}

func newSite(t *testing.T, bin string) *site {
	t.Helper()
	return newSiteAt(t, bin, fmt.Sprintf("127.%d.%d.", 200+rand.IntN(50), rand.IntN(256)))
}

// newSiteAt returns a site whose addresses begin with net.
func newSiteAt(t *testing.T, bin, net string) *site {
	t.Helper()
	s := &site{t: t, dir: t.TempDir(), hosts: map[string]string{"a": net + "1", "b": net + "2"}, procs: map[string]*exec.Cmd{}}
	t.Cleanup(s.close)
	for m, host := range s.hosts {
		s.write(m+".toml", fmt.Sprintf(managerConfig, s.path(m), host))
	}
	witness := net + "3:7702"
	invitation := s.run(bin, "witness invite --data w --cluster plant --url https://"+witness)
	s.spawn("w", bin, "witness run --data w --listen "+witness)
	s.until("", bin, "init --name plant "+s.place("a")+" --witness "+invitation)
	s.restart("a", bin)
	token := s.until("", bin, "token join --member b --dir a")
	s.run(bin, "join "+s.place("b")+" "+token)
	s.restart("b", bin)
	s.must(s.healthy())
	return s
}

func (s *site) close() {
	for name := range s.procs {
		s.stop(name)
		if s.t.Failed() {
			log := s.read(name + ".log")
			s.t.Logf("log of %s:\n%s", name, log[max(0, len(log)-4000):])
		}
	}
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *site) place(m string) string {
	return "--config " + m + ".toml --cluster " + s.hosts[m] + ":7701"
}

func (s *site) write(name, text string) { s.must(os.WriteFile(s.path(name), []byte(text), 0o600)) }

func (s *site) read(name string) string {
	b, err := os.ReadFile(s.path(name))
	s.must(err)
	return string(b)
}

func (s *site) command(ctx context.Context, bin, args string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, bin, strings.Fields(args)...)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), s.env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	return cmd
}

func (s *site) try(bin, args string) (string, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	var stderr bytes.Buffer
	cmd := s.command(ctx, bin, args)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s%s", args, err, out, &stderr)
	}
	return string(bytes.TrimSpace(out)), nil
}

func (s *site) run(bin, args string) string {
	s.t.Helper()
	out, err := s.try(bin, args)
	s.must(err)
	return out
}

// until repeats a command until it succeeds and prints want.
func (s *site) until(want, bin, args string) (out string) {
	s.t.Helper()
	s.eventually(func() (err error) {
		if out, err = s.try(bin, args); err == nil && !strings.Contains(out, want) {
			err = fmt.Errorf("%s does not print %q:\n%s", args, want, out)
		}
		return err
	})
	return out
}

func (s *site) eventually(check func() error) {
	s.t.Helper()
	deadline := time.Now().Add(patience)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			s.t.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func (s *site) spawn(name, bin, args string) {
	log, err := os.OpenFile(s.path(name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	s.must(err)
	defer log.Close()
	cmd := s.command(context.WithoutCancel(s.t.Context()), bin, args)
	cmd.Stdout, cmd.Stderr = log, log
	s.must(cmd.Start())
	s.procs[name] = cmd
}

func (s *site) stop(name string) {
	cmd := s.procs[name]
	if cmd == nil {
		return
	}
	delete(s.procs, name)
	s.must(cmd.Process.Signal(syscall.SIGTERM))
	defer time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop()
	if err := cmd.Wait(); err != nil {
		s.t.Errorf("stop %s: %v", name, err)
	}
}

func (s *site) restart(m, bin string) {
	s.stop(m)
	s.spawn(m, bin, "controller --config "+m+".toml")
}

func (s *site) client(m string) *client.Client {
	c, err := client.New(client.Config{Socket: s.path(m + "/" + manager.SocketName)})
	s.must(err)
	s.t.Cleanup(c.Close)
	return c
}

// await returns the first status of manager m that satisfies ok.
func (s *site) await(m string, ok func(futago.ClusterStatus) bool) (st futago.ClusterStatus) {
	s.t.Helper()
	c := s.client(m)
	s.eventually(func() (err error) {
		if st, err = c.Status(s.t.Context()); err == nil && !ok(st) {
			err = fmt.Errorf("%s reports %s, databases %s, version %d: %q", m, st.Redundancy, st.Equality.State, st.ClusterVersion, st.Findings)
		}
		return err
	})
	return st
}

// healthy waits for full redundancy and equal hashes. It returns an error for
// faults that waiting cannot fix.
func (s *site) healthy() (fault error) {
	s.t.Helper()
	for m := range s.hosts {
		s.await(m, func(st futago.ClusterStatus) bool {
			for _, ms := range st.Members {
				if ms.Local.State == string(futago.CodeIncompatible) || st.Equality.State == "different" {
					fault = fmt.Errorf("the cluster is broken: %q", st.Findings)
				}
			}
			return fault != nil || st.Redundancy == futago.RedundancyFull && st.Equality.State == "equal"
		})
	}
	return fault
}

// lead makes m the leader.
func (s *site) lead(m, bin string) {
	s.t.Helper()
	s.eventually(func() error {
		st := s.await(m, func(st futago.ClusterStatus) bool { return st.Leader != "" })
		if string(st.Leader) == m {
			return nil
		}
		_, err := s.try(bin, "switch --dir "+string(st.Leader))
		return errors.Join(fmt.Errorf("%s still leads", st.Leader), err)
	})
}
