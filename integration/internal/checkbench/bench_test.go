package checkbench

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

const window = 20 * time.Second

// Smaller values are for trying a benchmark out. With few nodes, the cost of an idle cluster dominates.
var (
	nodes   = flag.Int("nodes", 1000, "how many nodes are checked")
	rounds  = flag.Int("rounds", 3, "how often each contender of BenchmarkChecks has its turn")
	longest = flag.Duration("longest", 30*time.Second, "the first interval of BenchmarkCapacity")
)

// BenchmarkChecks has each product run each kind of check on every node, and apply a threshold
// to its result. The target counts the checks. The contenders take turns.
func BenchmarkChecks(b *testing.B) {
	for _, kind := range []func(*testing.B) *load{tcpLoad, pingLoad, httpLoad, httpsLoad, snmpLoad} {
		l := kind(b)
		var single, replicated []float64
		for range *rounds {
			var own float64
			b.Run(l.name+"/futago", func(b *testing.B) { own = benchFutago(b, l) })
			b.Run(l.name+"/zabbix", func(b *testing.B) { single = append(single, own/benchZabbix(b, l, false)) })
			b.Run(l.name+"/replicated-zabbix", func(b *testing.B) { replicated = append(replicated, own/benchZabbix(b, l, true)) })
		}
		if len(single)+len(replicated) > 0 {
			fmt.Fprintf(os.Stdout, "%s: Futago takes %.2f of Zabbix's CPU time, and %.2f of the replicated one's\n", l.name, single, replicated)
		}
		if len(single) > 0 && slices.Min(single) > 1 && l.name == "tcp" { // here, because a failed sub-benchmark prints no figures
			b.Errorf("a TCP check takes %.2f of Zabbix's CPU time; the target is 1", single)
		}
	}
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// measure reports the rate of checks and the CPU time of process trees for each. It returns the
// sum, and the share of the due checks that arrived.
func (l *load) measure(b *testing.B, trees map[string]int) (perCheck, arrived float64) {
	time.Sleep(max(l.every, 10*time.Second)) // until every check has run once
	before := map[string]time.Duration{}
	for name, pid := range trees {
		before[name] = cpuTime(pid)
	}
	checks, start := l.count(), time.Now()
	time.Sleep(window)
	checks = l.count() - checks
	elapsed := time.Since(start) // a busy machine wakes up late
	for name, pid := range trees {
		each := float64((cpuTime(pid) - before[name]).Microseconds()) / checks
		b.ReportMetric(each, name+"-µs/check")
		perCheck += each
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(perCheck, "total-µs/check")
	b.ReportMetric(checks/elapsed.Minutes(), "checks/min")
	return perCheck, checks / l.dueIn(elapsed)
}

// cpuTime includes all descendants, also those that have exited.
func cpuTime(root int) time.Duration {
	const tick = 10 * time.Millisecond
	own, children := map[string]time.Duration{}, map[string][]string{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		stat, _ := os.ReadFile(file)
		if f := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:])); len(f) > 15 {
			pid := filepath.Base(filepath.Dir(file))
			children[f[1]] = append(children[f[1]], pid)
			for _, field := range f[11:15] { // utime, stime, cutime, cstime
				n, _ := strconv.Atoi(field)
				own[pid] += time.Duration(n) * tick
			}
		}
	}
	var total time.Duration
	for queue := []string{fmt.Sprint(root)}; len(queue) > 0; queue = append(queue[1:], children[queue[0]]...) {
		total += own[queue[0]]
	}
	return total
}
