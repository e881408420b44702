package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var (
	soakLength = flag.Duration("soak", 35*time.Second, "how long the soak test applies its load")
	soakAgents = flag.Int("soakagents", 300, "agents in the soak test")
)

const (
	// soakDisk leaves space for the log, for the WAL during a backup and for the reserves.
	soakDisk = 512 << 20
	// soakRate, in bytes of traps per second, is five times the disk in 30 minutes.
	soakRate = 5 * soakDisk / 1800
)

// soak is a site under every kind of load at once.
type soak struct {
	*site
	began     time.Time
	trapBytes int
	checks    atomic.Int64
	memory    [2][]int64       // by host, each second
	files     map[string]int64 // the peak size of each
	disk      int64            // the most that a host used
}

func TestSoak(t *testing.T) {
	tier.Lab(t)
	s := &soak{files: map[string]int64{}, site: newSite(t, &options{agents: *soakAgents, configure: smallDisk(t)})}
	s.must(s.cli("retention", "set", s.file("policy.yaml", "{name: default, events: {max_mib: 32}, runs: {max_mib: 16}}")))
	s.startMonitor()
	ctx, cancel := context.WithTimeout(t.Context(), *soakLength)
	defer cancel()
	g, ctx := errgroup.WithContext(ctx)
	for range 2 * runtime.NumCPU() {
		burner := exec.CommandContext(ctx, "sh", "-c", "while :; do :; done")
		burner.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		s.must(burner.Start())
		g.Go(func() error { _ = burner.Wait(); return nil })
	}
	repeat := func(name string, pause time.Duration, step func(context.Context) error) {
		g.Go(func() error {
			for ; ctx.Err() == nil; _ = sleep(ctx, pause) {
				if err := step(t.Context()); err != nil { // the last step completes
					return fmt.Errorf("%s, after %s: %w", name, time.Since(s.began), err)
				}
			}
			return nil
		})
	}
	s.began = time.Now()
	repeat("traps", 20*time.Millisecond, s.sendTraps)
	repeat("wide job", 5*time.Second, func(ctx context.Context) error { return s.startWide(ctx, heldScope, len(s.nodes[simagent.Held]), 1) })
	repeat("search", 500*time.Millisecond, func(ctx context.Context) error {
		_, err := s.api.Events(ctx, futago.EventQuery{Text: "upstream"})
		return err
	})
	repeat("backup", 15*time.Second, s.backup)
	repeat("measurement", time.Second, s.measure)
	if err := g.Wait(); err != nil {
		t.Error(err)
	}
	s.checkUndisturbed()
	s.checkIntake()
	s.checkResources()
}

// smallDisk gives a manager a file system of its own, with limits to match.
func smallDisk(t *testing.T) func(*config.Config) {
	t.Helper()
	return func(c *config.Config) {
		dir := c.DataDir
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%d,mode=700", soakDisk)); err != nil {
			t.Fatalf("mount a small disk, which needs root: %v", err)
		}
		t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
		c.MinFree, c.Log.Keep, c.Spool.MaxBytes = soakDisk/16, soakDisk/64, soakDisk/8
	}
}

// startMonitor checks a local server for each node. Some checks fail and raise alerts.
func (s *soak) startMonitor() {
	target := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if s.checks.Add(1)%100 == 0 {
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	s.t.Cleanup(target.Close)
	s.must(s.cli("monitor", "set", s.file("monitor.yaml", fmt.Sprintf("{name: web, on: %s, every: 15s, http: {url: %q}}", futago.ScopeAll, target.URL))))
}

// sendTraps sends the traps that are due. A part of each is random, to limit compression.
func (s *soak) sendTraps(context.Context) error {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return err
	}
	defer conn.Close()
	random, noise := rand.New(rand.NewPCG(uint64(s.trapBytes), 0)), make([]byte, 100)
	for due := int(time.Since(s.began).Seconds() * soakRate); s.trapBytes < due; {
		for i := range noise {
			noise[i] = byte(random.Uint32())
		}
		line := fmt.Appendf(nil, "<14>1 - soak app - - - %s%x", strings.Repeat("request forwarded to upstream server ", 20), noise)
		for _, to := range s.targets() {
			if _, err := conn.WriteToUDPAddrPort(line, to.SyslogUDP); err != nil {
				return err
			}
		}
		s.trapBytes += len(line)
	}
	return nil
}

func (s *soak) backup(ctx context.Context) error {
	archive, err := s.api.Download(ctx, "/api/v1/backup", http.Header{"Futago-Passphrase": {"soak test passphrase"}})
	if err != nil {
		return err
	}
	defer archive.Close()
	_, err = io.Copy(io.Discard, archive)
	return err
}

func (s *soak) measure(context.Context) error {
	for i, n := range s.testCluster.nodes {
		s.memory[i] = append(s.memory[i], treeMemory(n.proc.cmd.Process.Pid).Anonymous)
		var fs syscall.Statfs_t
		if err := syscall.Statfs(n.dir, &fs); err != nil {
			return err
		}
		s.disk = max(s.disk, int64(fs.Blocks-fs.Bfree)*fs.Bsize)
		for _, name := range []string{"raft.db", "state.db", "state.db-wal", "search.db", "search.db-wal"} {
			var st syscall.Stat_t
			if syscall.Stat(filepath.Join(n.dir, name), &st) == nil {
				s.files[name] = max(s.files[name], st.Blocks*512>>20)
			}
		}
	}
	return nil
}

// checkIntake requires that the disk was not bounded by refusing traps.
func (s *soak) checkIntake() {
	s.must(eventually(s.t.Context(), time.Minute, func() error {
		st, err := s.api.Status(s.t.Context())
		for _, m := range st.Members {
			if spool := m.Local.Spool; spool.Depth > 0 || spool.Overflowed > 0 {
				return fmt.Errorf("spool of manager %s: %+v", m.Member, spool)
			}
		}
		return err
	}))
	if p, err := s.api.Events(s.t.Context(), futago.EventQuery{Text: "upstream"}); len(p.Events) == 0 {
		s.t.Errorf("the search finds no traps: %v", err)
	}
}

func (s *soak) checkResources() {
	s.t.Logf("%d MiB of traps, %d runs, %d checks, at most %d MiB of disk", s.trapBytes>>20, s.out.Runs, s.checks.Load(), s.disk>>20)
	s.t.Logf("peak file sizes in MiB: %v", s.files)
	if s.checks.Load() == 0 || s.disk > soakDisk*9/10 {
		s.t.Error("want monitor checks, and a disk under 90% full")
	}
	for i, samples := range s.memory {
		// Peaks of both halves, because each backup hashes its passphrase in 64 MiB.
		early, late := slices.Max(samples[:len(samples)/2+1]), slices.Max(samples[len(samples)/2:])
		s.t.Logf("host %d: %d MiB of memory in the first half, %d MiB in the second", i, early>>20, late>>20)
		if late > early*5/4+64<<20 {
			s.t.Errorf("the memory of host %d grows", i)
		}
	}
}
