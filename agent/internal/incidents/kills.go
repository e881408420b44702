package incidents

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
)

// maxPrograms bounds the alerts of one check.
const maxPrograms = 5

// countKills returns how many processes the kernel has killed for lack of memory since the boot.
// Only a container has memory.events at the top of its control groups. There vmstat would count its neighbours too,
// and since the boot of their host, so a container without that file counts nothing.
func countKills(root fs.FS) int {
	text, err := fs.ReadFile(root, "sys/fs/cgroup/memory.events")
	if err != nil && !inContainer(root) {
		text, _ = fs.ReadFile(root, "proc/vmstat") // without it, nothing is counted
	}
	_, after, _ := strings.Cut(string(text), "\noom_kill ")
	count, _, _ := strings.Cut(after, "\n")
	n, _ := strconv.Atoi(count)
	return n
}

// inContainer reports whether systemd has found that it runs in a container.
func inContainer(root fs.FS) bool {
	_, err := fs.Stat(root, "run/systemd/container")
	return err == nil
}

// kill is what the kernel has logged about one.
type kill struct{ program, group string }

// parseKills reads the lines of dump_oom_victim and __oom_kill_process in mm/oom_kill.c. Kernels before 4.19 have only the second.
func parseKills(messages []string) (kills []kill) {
	group := ""
	for _, message := range messages {
		if _, after, found := strings.Cut(message, ",task_memcg="); found && strings.HasPrefix(message, "oom-kill:") {
			group, _, _ = strings.Cut(after, ",task=")
			continue
		}
		_, after, killed := strings.Cut(message, "Killed process ")
		_, after, _ = strings.Cut(after, " (")
		if program, _, named := strings.Cut(after, ") total-vm:"); killed && named {
			kills, group = append(kills, kill{program, group}), ""
		}
	}
	return kills
}

func victims(ctx context.Context, n int) (list []monitoring.Incident) {
	kills := parseKills(kernelMessages())
	kills = slices.Compact(kills[max(0, len(kills)-n):])
	for _, k := range kills[max(0, len(kills)-monitoring.MaxIncidents):] {
		incident := monitoring.Incident{Program: k.program}
		unit := failedUnit(ctx, k.group)
		if unit != nil {
			incident.UnitFailed, incident.Unit, incident.Owners = true, unit.Name(), unit.Owners()
		}
		list = append(list, incident)
	}
	return list
}

// failedUnit returns the lasting service of a control group if systemd has left it failed after a kill, and otherwise nil.
func failedUnit(ctx context.Context, group string) unitgraph.Unit {
	if !strings.HasPrefix(group, "/system.slice/") || !strings.HasSuffix(group, ".service") {
		return nil
	}
	shown, err := unitgraph.Systemctl(ctx, path.Base(group))
	if err != nil {
		return nil
	}
	unit := shown[0]
	if !unit.Failed() || unit["Result"] != "oom-kill" || unit["Transient"] == "yes" {
		return nil
	}
	return unit
}
