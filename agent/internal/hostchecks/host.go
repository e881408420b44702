package hostchecks

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v4/cpu"
	"github.com/shirou/gopsutil/v4/mem"

	"github.com/futago/futago/agent/internal/incidents"
	"github.com/futago/futago/internal/monitoring"
)

// hostFiles has /proc, /sys and /etc.
var hostFiles = os.DirFS("/")

// describeHost reports the uptime, and the facts that the host's page begins with.
func describeHost(ctx context.Context) (monitoring.Result, error) {
	uptime, known := incidents.Uptime(hostFiles)
	if !known {
		return monitoring.NothingToCheck(), nil
	}
	facts := &monitoring.HostFacts{
		OS: systemName(hostFiles), Kernel: attribute(hostFiles, "proc/sys/kernel/osrelease"),
		CPUs: onlineCPUs(ctx), BootedAt: time.Now().Add(-uptime).UTC().Truncate(time.Second),
	}
	if m, err := mem.VirtualMemoryWithContext(ctx); err == nil {
		facts.MemoryBytes = m.Total
	}
	return monitoring.Result{monitoring.Item{Host: facts}.With("uptime_seconds", uptime.Round(time.Second).Seconds())}, nil
}

// systemName reads os-release(5).
func systemName(root fs.FS) string {
	for line := range strings.Lines(cmp.Or(attribute(root, "etc/os-release"), attribute(root, "usr/lib/os-release"))) {
		if name, found := strings.CutPrefix(line, "PRETTY_NAME="); found {
			return strings.Trim(name, "\"'\r\n")
		}
	}
	return "Linux"
}

func onlineCPUs(ctx context.Context) int {
	count, _ := cpu.CountsWithContext(ctx, true)
	return cmp.Or(count, runtime.NumCPU())
}
