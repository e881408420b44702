package checkbench

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

var agentBinary = flag.String("agent", "", "the program of BenchmarkJobChain's agent; the default is FUTAGO_BIN")

// BenchmarkJobChain runs jobs that each wait for the one before and run true, on one manager and
// one agent, and then the same chain with make. It counts all their processes, less the idle cost.
func BenchmarkJobChain(b *testing.B) {
	const jobs, idleTime = 200, 3 * time.Second
	p := monitoringtest.NewPeer(b)
	manager := startHosts(b, p, os.Getenv("FUTAGO_BIN"), false)["leader"]
	agent := startAgent(b, p)
	var unit, rules strings.Builder
	unit.WriteString("id: chain\njobs:\n- {id: j0, on: h1, run: {command: 'true'}}\n")
	fmt.Fprintf(&rules, "all: j%d\nj0:\n\t@true\n", jobs-1)
	for i := 1; i < jobs; i++ {
		fmt.Fprintf(&unit, "- {id: j%d, on: h1, when: {job: j%d}, run: {command: 'true'}}\n", i, i-1)
		fmt.Fprintf(&rules, "j%d: j%d\n\t@true\n", i, i-1)
	}
	write(b, p, "chain.yaml", unit.String())
	write(b, p, "Makefile", rules.String())
	p.Run("./futago job set chain.yaml --dir a")

	spent := func(work func()) (ofManager, ofAgent, took time.Duration) {
		ofManager, ofAgent, start := cpuTime(manager), cpuTime(agent), time.Now()
		work()
		return cpuTime(manager) - ofManager, cpuTime(agent) - ofAgent, time.Since(start)
	}
	idleManager, idleAgent, idle := spent(func() { time.Sleep(idleTime) })
	busyManager, busyAgent, busy := spent(func() { p.Run("./futago job run chain --wait --dir a") })
	each := func(used, whenIdle time.Duration) float64 {
		return 1000 * (used.Seconds() - whenIdle.Seconds()*busy.Seconds()/idle.Seconds()) / jobs
	}
	peer := exec.CommandContext(b.Context(), "make", "-s", "-C", p.Dir)
	must(b, peer.Run())
	ofMake := each(peer.ProcessState.UserTime()+peer.ProcessState.SystemTime(), 0)
	ofManager, ofAgent := each(busyManager, idleManager), each(busyAgent, idleAgent)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(ofManager, "manager-ms/job")
	b.ReportMetric(ofAgent, "agent-ms/job")
	b.ReportMetric(ofMake, "make-ms/job")
	b.ReportMetric((ofManager+ofAgent)/ofMake, "ratio")
}

// startAgent returns the process of an agent that serves the node h1.
func startAgent(b *testing.B, p *monitoringtest.Peer) (pid int) {
	program := "./futago"
	if *agentBinary != "" {
		content, err := os.ReadFile(*agentBinary)
		must(b, err)
		write(b, p, "futago-agent", string(content))
		program = "./futago-agent"
	}
	write(b, p, "h1.toml", "data_dir = \"h1\"\nfacilities = [\"h1\"]\nawake_port = 0\n")
	p.Run("./futago node set h1 --platform linux --dir a")
	p.Run(program + " agent enrol --config h1.toml $(./futago token agent --facility h1 --dir a 2>/dev/null)")
	pid = p.Serve("", program+" agent run --config h1.toml")
	monitoringtest.Await(b, "ready", func() string { return p.Run("./futago run h1 --dir a -- echo ready || true") })
	return pid
}
