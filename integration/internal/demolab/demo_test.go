package demolab

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
)

const (
	ready = "Ctrl-C ends everything"
	// patience covers the sample history on a busy host.
	patience = 160 * time.Second
)

// terminal is a shell beside a running demo. Its directory has bin/futago, as a clone does.
type terminal struct {
	t      *testing.T
	dir    string
	exited chan struct{}
	demo   *os.Process
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startDemo(t *testing.T, flags ...string) *terminal {
	t.Helper()
	bin := rig.Binary(t)
	dir, err := os.MkdirTemp("", "demo") //nolint:usetesting // the path of a socket must be short
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	must(t, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
	must(t, os.Symlink(bin, filepath.Join(dir, "bin", "futago")))
	out, err := os.Create(filepath.Join(dir, "out"))
	must(t, err)
	defer out.Close()
	network := fmt.Sprintf("127.%d.%d", 1+rand.IntN(250), rand.IntN(256))
	demo := exec.CommandContext(context.Background(), bin, append([]string{"demo", "--data", dir, "--net", network}, flags...)...)
	demo.Stdout = out
	demo.Stderr = out
	must(t, demo.Start())
	sh := &terminal{t: t, dir: dir, exited: make(chan struct{}), demo: demo.Process}
	go func() {
		_ = demo.Wait()
		close(sh.exited)
	}()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the demo printed:\n%s", sh.printed())
		}
		sh.interrupt()
	})
	return sh
}

// interrupt is Ctrl-C in the demo's terminal.
func (sh *terminal) interrupt() {
	_ = sh.demo.Signal(os.Interrupt)
	<-sh.exited
}

func (sh *terminal) printed() string {
	text, _ := os.ReadFile(filepath.Join(sh.dir, "out"))
	return string(text)
}

func (sh *terminal) try(line string) (string, error) {
	ctx, cancel := context.WithTimeout(sh.t.Context(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Dir = sh.dir
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (sh *terminal) run(line string) string {
	sh.t.Helper()
	out, err := sh.try(line)
	if err != nil {
		sh.t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return out
}

func (sh *terminal) await(what string, done func() bool) {
	sh.t.Helper()
	deadline := time.After(patience)
	for !done() {
		select {
		case <-sh.exited:
			sh.t.Fatalf("the demo exited before %s", what)
		case <-deadline:
			sh.t.Fatalf("timed out waiting for %s", what)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func (sh *terminal) awaitPrinted(text string) {
	sh.t.Helper()
	sh.await(text, func() bool { return strings.Contains(sh.printed(), text) })
}

// awaitSuccess repeats a line until it succeeds.
func (sh *terminal) awaitSuccess(line string) {
	sh.t.Helper()
	sh.await(line, func() bool {
		_, err := sh.try(line)
		return err == nil
	})
}

func (sh *terminal) leader() string {
	sh.t.Helper()
	var status struct{ Leader string }
	sh.await("a leader", func() bool {
		out, _ := sh.try("bin/futago status -o json --dir b 2>/dev/null || bin/futago status -o json --dir a 2>/dev/null")
		return json.Unmarshal([]byte(out), &status) == nil && status.Leader != ""
	})
	return status.Leader
}

// awaitSampleHosts waits until the current leader has results from them.
func (sh *terminal) awaitSampleHosts() {
	sh.t.Helper()
	sh.awaitSuccess(`bin/futago agents -o json --dir b | grep -c '"connected": true' | grep -x 3`) // with web1 and db2
	sh.awaitSuccess(`bin/futago monitor status --on tok-web01 --dir b | grep -E 'server-service +tok-web01 .*ok'`)
	sh.awaitSuccess(`bin/futago alerts --name agent-connection --dir b >alerts && ! grep critical alerts`)
}

// TestLeaderChangesDuringTheStart interrupts the agents' enrolment, the sample history and the discovery.
func TestLeaderChangesDuringTheStart(t *testing.T) {
	sh := startDemo(t, "--restart", "2s")
	kill := func() { sh.run(`kill -9 "$(cat manager-` + sh.leader() + `.pid)"`) }
	sh.awaitSuccess("test -e web1.toml")
	kill()
	sh.awaitSuccess("bin/futago monitor status --on tok-web01 --dir b | grep -E 'server-service .*ok'")
	sh.awaitSuccess("bin/futago switch --dir b")
	sh.awaitSuccess("test -e monitor.yaml")
	kill()
	sh.awaitPrinted(ready)
	sh.awaitSampleHosts()
	sh.awaitSuccess(`bin/futago report availability --from 1440h --to 960h --dir b | grep -E 'mean of all nodes\) +(99\.9|100)'`)
	sh.run("touch fan-broken")
	sh.awaitPrinted("device-sensors")
}
