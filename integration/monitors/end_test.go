package monitors

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// latency is how soon the ends of processes were heard of.
type latency struct {
	Name  string       `json:"name"`
	Kills int          `json:"kills"`
	Times report.Times `json:"times"`
	Load  float64      `json:"load_average_before"`
}

// TestEnd kills processes that Futago and monit watch by the same pid files.
func TestEnd(t *testing.T) {
	tier.Lab(t)
	if _, err := exec.LookPath("monit"); err != nil {
		t.Skipf("%v: run integration/deps.sh", err)
	}
	dir := t.TempDir()
	g := futago.Group{Name: "bench"}
	daemons := make([]*exec.Cmd, *kills)
	for i := range daemons {
		daemons[i] = exec.CommandContext(t.Context(), "/bin/sleep", "600")
		if err := daemons[i].Start(); err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, strconv.Itoa(i)+".pid")
		if err := os.WriteFile(file, []byte(strconv.Itoa(daemons[i].Process.Pid)), 0o644); err != nil { //nolint:gosec // no secret in it
			t.Fatal(err)
		}
		g.Monitors = append(g.Monitors, futago.GroupMonitor{Name: strconv.Itoa(i), Process: &futago.MonitorProcess{PIDFile: file}})
	}
	average := loadAverage()

	heard := make([]time.Time, *kills)
	var all sync.WaitGroup // a count for each process that is not heard of yet
	all.Add(*kills)
	well := make(chan struct{}, *kills)
	m, err := monitor.New(monitor.Options{Group: g, Changed: func(s futago.CheckStatus) {
		now := time.Now()
		if s.State == futago.CheckOK {
			well <- struct{}{}
			return
		}
		i, _ := strconv.Atoi(s.Name)
		heard[i] = now
		all.Done()
	}})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); m.Run(ctx) }()
	defer func() { cancel(); <-done }()
	for range daemons {
		<-well
	}
	told := startMonit(t, dir)

	killed := make([]time.Time, *kills)
	for i, d := range daemons {
		time.Sleep(time.Duration(rand.IntN(150)) * time.Millisecond)
		killed[i] = time.Now()
		if err := d.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = d.Wait() // it was killed
	}
	all.Wait()
	own, peer := make([]time.Duration, *kills), make([]time.Duration, *kills)
	for i := range daemons {
		own[i], peer[i] = heard[i].Sub(killed[i]), told(i).Sub(killed[i])
	}
	results := []latency{
		{"Futago", *kills, report.Summarise(own), average},
		{"monit, a cycle of 1 s", *kills, report.Summarise(peer), average},
	}
	t.Logf("%+v", results)
	if p := results[0].Times.P50; p > 100 {
		t.Errorf("half of the ends are heard of after %.0f ms or more", p)
	}
	save(t, "monitors-end", results)
}

// startMonit has monit watch the pid files. told waits until it has said that a process is
// missing, and returns when it did.
func startMonit(t *testing.T, dir string) (told func(i int) time.Time) {
	t.Helper()
	var conf strings.Builder
	fmt.Fprintf(&conf, "set daemon 1\nset pidfile %[1]s/monit.pid\nset idfile %[1]s/monit.id\nset statefile %[1]s/monit.state\nset logfile %[1]s/monit.log\n", dir)
	said := func(i int) string { return filepath.Join(dir, strconv.Itoa(i)+".told") }
	for i := range *kills {
		fmt.Fprintf(&conf, "check process p%d with pidfile %s/%d.pid\n  if does not exist then exec \"/bin/sh -c 'date +%%s%%N >%s.new && mv %s.new %s'\"\n", i, dir, i, said(i), said(i), said(i))
	}
	path := filepath.Join(dir, "monitrc")
	if err := os.WriteFile(path, []byte(conf.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "monit", "-I", "-c", path)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(unix.SIGTERM) // it may have ended
		_ = cmd.Wait()
	})
	const patience = 30 * time.Second
	read := func(path string) string {
		for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
			if b, err := os.ReadFile(path); err == nil {
				return strings.TrimSpace(string(b))
			}
		}
		log, _ := os.ReadFile(filepath.Join(dir, "monit.log"))
		tier.Missedf(t, "monit does not write %s:\n%s", path, log)
		return ""
	}
	read(filepath.Join(dir, "monit.state"))
	time.Sleep(3 * time.Second) // it says to nobody when it has looked at all
	return func(i int) time.Time {
		n, err := strconv.ParseInt(read(said(i)), 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		return time.Unix(0, n)
	}
}
