package costliest

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

var (
	trouble    = regexp.MustCompile(`.*level=(WARN|ERROR).*`)
	crash      = regexp.MustCompile(`(?m)^(runtime: |runtime/cgo: |fatal error|panic:|SIG[A-Z]+: ).*(\n.*){0,30}`)
	memoryLine = regexp.MustCompile(`Vm(HWM|Data):.*`)
	oomLine    = regexp.MustCompile(`(?m)^oom\w* \d+`)
)

// oomCounters returns how often the kernel has run out of memory, on the host and in this cgroup.
func oomCounters() string {
	own, _ := os.ReadFile("/proc/self/cgroup")
	_, cgroup, _ := strings.Cut(string(own), "0::")
	var counters []string
	for _, name := range []string{"/proc/vmstat", filepath.Join("/sys/fs/cgroup", strings.TrimSpace(cgroup), "memory.events")} {
		text, _ := os.ReadFile(name) // a host may lack it
		counters = append(counters, name+": "+strings.Join(oomLine.FindAllString(string(text), -1), ", "))
	}
	return strings.Join(counters, "; ")
}

// explain logs what is known about managers that have exited. oomBefore is from the start of the test.
func (c *cluster) explain(tb testing.TB, oomBefore string) {
	tb.Helper()
	tb.Logf("OOM counters before: %s\nand now: %s", oomBefore, oomCounters())
	if c.Client != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		st, err := c.Status(ctx)
		tb.Logf("the leader is %q; error: %v", st.Leader, err)
		for _, m := range st.Members {
			tb.Logf("manager %s: %+v; %s", m.Member, m.Local.Host.Process, c.peak(m.Member))
		}
	}
	for _, name := range []string{"manager-a.log", "manager-b.log"} {
		text, _ := os.ReadFile(filepath.Join(c.dir, name))
		lines := trouble.FindAll(text, -1)
		tb.Logf("%s: %s\n%s", name, bytes.Join(lines[max(0, len(lines)-20):], []byte("\n")), crash.Find(text))
	}
}

// peak describes the memory of a host's manager.
func (c *cluster) peak(member futago.MemberID) string {
	pid, _ := os.ReadFile(filepath.Join(c.dir, "manager-"+string(member)+".pid"))
	threads, _ := filepath.Glob("/proc/" + strings.TrimSpace(string(pid)) + "/task/*/children")
	var sizes []string
	for _, thread := range threads {
		children, _ := os.ReadFile(thread)
		for child := range strings.FieldsSeq(string(children)) {
			status, _ := os.ReadFile("/proc/" + child + "/status")
			sizes = append(sizes, memoryLine.FindAllString(string(status), -1)...)
		}
	}
	return strings.Join(strings.Fields(strings.Join(sizes, " ")), " ")
}
