package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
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
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/test/storedsite"
	"github.com/futago/futago/internal/test/tier"
)

// TestStoredSites starts the site of each release with this build, and then restores its backup.
func TestStoredSites(t *testing.T) {
	if testing.Short() {
		t.Skip("runs whole clusters")
	}
	for v := clusterversion.V1; v < clusterversion.Supported; v++ {
		t.Run(fmt.Sprint("format ", v), func(t *testing.T) {
			t.Parallel()
			storedsite.Reserve(t, v)
			s := &oldSite{t: t, Site: storedsite.Unpack(t, "../..", v), network: storedsite.Network(v)}
			s.start("w", "witness run --data w --listen "+s.network+"3:7702")
			s.open()
			s.restore()
		})
	}
}

// oldSite is a copy of a stored site.
type oldSite struct {
	storedsite.Site
	t       *testing.T
	network string
}

func (s *oldSite) open() {
	stops := []func(){
		s.start("a", "controller --config a.toml"),
		s.start("b", "controller --config b.toml"),
		s.start("agent", "agent run --config agent.toml"),
	}
	for _, member := range []string{"a", "b"} {
		c := s.client(member)
		// The release has applied most of a's log, and this build nearly all of b's.
		s.awaitStatus(c, func(st futago.ClusterStatus) bool {
			// Each of these needs the witness. No service runs the site's groups, which may cost it FULL.
			survivesFault := st.Redundancy == futago.RedundancyFull || st.Redundancy == futago.RedundancySurvivesOne
			return survivesFault && st.Equality.State == "equal"
		})
		s.await(func() error { return errors.Join(s.hasSpooledLines(c), s.hasUnreportedResult(c)) })
		s.await(func() error { return s.showsAll(c, storedsite.Started) })
	}
	for _, stop := range stops {
		stop()
	}
	s.run("verify --dir a")
}

func (s *oldSite) restore() {
	s.must(os.RemoveAll(filepath.Join(s.Dir, "a")))
	s.run("restore " + storedsite.Backup + " --yes --passphrase-file " + storedsite.Passphrase + " --config a.toml --cluster " + s.network + "1:7701")
	s.start("restored", "controller --config a.toml")
	c := s.client("a")
	s.awaitStatus(c, func(st futago.ClusterStatus) bool { return st.Leader != "" })
	s.await(func() error { return s.showsAll(c, storedsite.Restored) })
}

// showsAll reports what the release showed, and a manager now does not.
func (s *oldSite) showsAll(c *client.Client, changes storedsite.Changes) error {
	var missing []error
	for request, then := range s.Shown {
		u, err := url.Parse(request)
		s.must(err)
		var now json.RawMessage
		if err := c.Get(s.t.Context(), u.Path, u.Query(), &now); err != nil {
			return fmt.Errorf("%s: %w", request, err)
		}
		missing = append(missing, changes.Compare(request, then, now))
	}
	return errors.Join(missing...)
}

func (s *oldSite) hasSpooledLines(c *client.Client) error {
	for _, member := range []string{"a", "b"} {
		page, err := c.Events(s.t.Context(), futago.EventQuery{Text: `"` + storedsite.SpooledLine + member + `"`})
		if err != nil {
			return err
		}
		if len(page.Events) != 1 || page.Events[0].Count != 1 {
			return fmt.Errorf("the line in %s's spool has become %+v", member, page.Events)
		}
	}
	return nil
}

func (s *oldSite) hasUnreportedResult(c *client.Client) error {
	var run futago.Run
	if err := c.Get(s.t.Context(), "/api/v1/runs/"+s.UnreportedRun, nil, &run); err != nil {
		return err
	}
	r := run.Result
	if r == nil || r.End != futago.RunExited || r.ExitCode != 0 || string(r.Stdout.Tail) != storedsite.UnreportedOutput {
		return fmt.Errorf("the agent's result has become %+v", run)
	}
	return nil
}

// awaitStatus waits for the newest cluster version, and for a status that is wanted.
func (s *oldSite) awaitStatus(c *client.Client, isWanted func(futago.ClusterStatus) bool) {
	s.t.Helper()
	s.await(func() error {
		st, err := c.Status(s.t.Context())
		if err == nil && (st.ClusterVersion != clusterversion.Supported || !isWanted(st)) {
			err = fmt.Errorf("%s at version %d, databases %s: %q", st.Redundancy, st.ClusterVersion, st.Equality.State, st.Findings)
		}
		return err
	})
}

func (s *oldSite) await(check func() error) {
	s.t.Helper()
	end := time.Now().Add(patience)
	for err := check(); err != nil; err = check() {
		if time.Now().After(end) {
			tier.Missedf(s.t, "%v", err)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func (s *oldSite) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *oldSite) client(member string) *client.Client {
	c, err := client.New(client.Config{Socket: filepath.Join(s.Dir, member, manager.SocketName)})
	s.must(err)
	s.t.Cleanup(c.Close)
	return c
}

func (s *oldSite) command(ctx context.Context, args string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "futago", strings.Fields(args)...) // TestMain has put it on the PATH
	cmd.Dir = s.Dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = patience
	return cmd
}

func (s *oldSite) run(args string) {
	s.t.Helper()
	if out, err := s.command(s.t.Context(), args).CombinedOutput(); err != nil {
		s.t.Fatalf("%s: %v\n%s", args, err, out)
	}
}

// start runs a service until stop is called or the test ends.
func (s *oldSite) start(name, args string) (stop func()) {
	log, err := os.Create(filepath.Join(s.Dir, name+".log"))
	s.must(err)
	defer log.Close()
	ctx, cancel := context.WithCancel(s.t.Context())
	cmd := s.command(ctx, args)
	cmd.Stdout, cmd.Stderr = log, log
	s.must(cmd.Start())
	stop = func() {
		cancel()
		_ = cmd.Wait() // reports the signal, or an earlier stop
	}
	s.t.Cleanup(func() {
		stop()
		if text, err := os.ReadFile(log.Name()); err == nil && s.t.Failed() {
			s.t.Logf("log of %s:\n%s", name, text[max(0, len(text)-2000):])
		}
	})
	return stop
}
