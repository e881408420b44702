//go:build linux

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// BenchmarkMemory reports the resident memory of an agent and of its shims. The budget of each is 20 MB.
// Set FUTAGO_AGENT_BIN to measure a built agent instead of the test program.
func BenchmarkMemory(b *testing.B) {
	s := newSite(b)
	h := newHost(b, s, "")
	h.start()

	s.do("waiting", futago.JobTask{File: &futago.JobFile{Path: b.TempDir() + "/never"}})
	for end := time.Now().Add(patience); h.shims()["waiting"] == "" && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	waitingShim := h.shims()["waiting"]
	s.stop("waiting")
	s.result("waiting")

	var busyShim string
	for i := 0; b.Loop(); i++ {
		run := fmt.Sprint("output", i)
		s.order(futago.RunOrder{Run: run, KeepOutput: futago.MaxKeptOutput, Command: "head -c 100000000 /dev/zero; grep VmHWM /proc/$PPID/status"})
		busyShim = string(s.result(run).Stdout.Tail)
	}
	agent, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", h.agent.Process.Pid))
	if err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(mebibytes(b, string(agent), "VmRSS:"), "agent-MiB")
	b.ReportMetric(mebibytes(b, waitingShim, "VmHWM:"), "waiting-shim-MiB")
	b.ReportMetric(mebibytes(b, busyShim, "VmHWM:"), "busy-shim-MiB")
}

// mebibytes returns a field of /proc/PID/status.
func mebibytes(b *testing.B, status, field string) float64 {
	b.Helper()
	_, rest, _ := strings.Cut(status, field)
	var kib float64
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		b.Fatalf("%s: %v", field, err)
	}
	return kib / 1024
}
