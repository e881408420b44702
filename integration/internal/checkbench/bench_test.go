package checkbench

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const (
	nodes  = 1000
	ports  = 100
	warmUp = time.Minute // until every check has run once
	window = 15 * time.Second
)

// BenchmarkChecks has each product connect to every port of every node once a minute, and
// apply a threshold to the latency. The target counts the checks.
func BenchmarkChecks(b *testing.B) {
	t := listen(b)
	var own, ratio float64
	b.Run("futago", func(b *testing.B) { own = benchFutago(b, t) })
	b.Run("zabbix", func(b *testing.B) {
		ratio = own / benchZabbix(b, t)
		b.ReportMetric(ratio, "futago/zabbix-cpu")
	})
	if ratio > 1 { // here, because a failed sub-benchmark prints no figures
		b.Errorf("a check takes %.2f of Zabbix's CPU time; the target is 1", ratio)
	}
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

type target struct {
	ports    []int
	accepted atomic.Int64
}

func listen(b *testing.B) *target {
	t := &target{}
	for range ports {
		l, err := (&net.ListenConfig{KeepAlive: -1}).Listen(b.Context(), "tcp", "127.0.0.1:0")
		must(b, err)
		b.Cleanup(func() { _ = l.Close() })
		t.ports = append(t.ports, l.Addr().(*net.TCPAddr).Port)
		go func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				t.accepted.Add(1)
				_ = c.Close()
			}
		}()
	}
	return t
}

// measure reports the rate of checks and the CPU time of process trees for each, and returns the sum.
func (t *target) measure(b *testing.B, trees map[string]int) (perCheck float64) {
	time.Sleep(warmUp)
	before := map[string]time.Duration{}
	for name, pid := range trees {
		before[name] = cpuTime(pid)
	}
	t.accepted.Store(0)
	time.Sleep(window)
	checks := float64(t.accepted.Load())
	for name, pid := range trees {
		each := float64((cpuTime(pid) - before[name]).Microseconds()) / checks
		b.ReportMetric(each, name+"-µs/check")
		perCheck += each
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(perCheck, "total-µs/check")
	rate := checks / window.Minutes()
	b.ReportMetric(rate, "checks/min")
	if rate < 0.95*nodes*ports {
		b.Errorf("only %.0f checks a minute arrived", rate)
	}
	return perCheck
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
