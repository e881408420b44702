package manager_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/run/winrm/winrmtest"
	"github.com/futago/futago/internal/test/tier"
)

var winrmHosts = flag.Int("winrmhosts", 0, "simulated hosts of make bench-winrm")

// simulateHosts runs them in a child process, so that their CPU time does not count.
func simulateHosts(t *testing.T) (nodes []futago.Node) {
	const child = "FUTAGO_TEST_WINRM_HOSTS"
	if os.Getenv(child) != "" {
		for range *winrmHosts {
			nodes = append(nodes, new(winrmtest.Server).Start(t))
		}
		_ = json.NewEncoder(os.Stdout).Encode(nodes)
		_, _ = io.Copy(io.Discard, os.Stdin)
		t.SkipNow()
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run="+t.Name(), fmt.Sprint("-winrmhosts=", *winrmHosts))
	cmd.Env = append(os.Environ(), child+"=yes")
	out, _ := cmd.StdoutPipe()
	_, _ = cmd.StdinPipe()
	if err := cmd.Start(); err != nil || json.NewDecoder(out).Decode(&nodes) != nil {
		t.Fatal("the hosts did not start: ", err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	return nodes
}

func cpuSeconds(f func()) float64 {
	var before, after syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
	f()
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()).Seconds()
}

// TestWinRMCost runs one command on each host with encrypted NTLM.
func TestWinRMCost(t *testing.T) {
	if *winrmHosts == 0 {
		tier.Elsewhere(t, "make bench-winrm")
	}
	nodes, order := simulateHosts(t), httpapi.NewRuns{Command: "hostname"}
	var urls []string
	for i := range nodes {
		n := &nodes[i]
		n.ID, n.WinRM.Password = futago.FacilityID(fmt.Sprint("win", i)), winrmtest.Password
		urls, order.Nodes = append(urls, fmt.Sprintf("http://127.0.0.1:%d/wsman", n.WinRM.Port)), append(order.Nodes, n.ID)
	}
	peer, err := strconv.ParseFloat(strings.TrimSpace(winrmtest.Pywinrm(t, `
start = time.process_time()
for url in sys.argv[1:]:
    assert session(url, "ntlm").run_cmd("hostname").std_out == b"hostname\r\n"
print(time.process_time() - start)`, urls...)), 64)
	var all errgroup.Group
	alone := cpuSeconds(func() {
		for i := range nodes {
			c, _ := winrm.New(&nodes[i], nil)
			all.Go(func() error {
				defer c.Close()
				return c.WithShell(t.Context(), func(s winrm.Shell) error {
					_, err := s.Output(t.Context(), order.Command, nil)
					return err
				})
			})
		}
		_ = all.Wait()
	})
	s := newPair(t)
	s.must(err)
	s.must(all.Wait())
	at, batch := s.leader(futago.MemberA), ""
	for _, n := range nodes {
		s.putWithSecrets(at, n)
	}
	cluster := cpuSeconds(func() {
		batch = s.order(at, order)
		s.awaitReply(at, "/runs?limit=1&state=ordered", `"runs":\[\]`)
		s.leavesNothing(at, &winrmtest.Server{})
	})
	for _, n := range nodes {
		s.ends(at, batch+":"+string(n.ID), futago.RunStateEnded, "0|hostname\r\n|")
	}
	t.Logf("CPU for %d hosts: pywinrm %.2f s; client %.2f s (%.0f%%); futago run with both managers %.2f s (%.0f%%)",
		len(nodes), peer, alone, 100*alone/peer, cluster, 100*cluster/peer)
	if cluster > peer/4 {
		t.Error("the target is a quarter of pywinrm's CPU time")
	}
}
