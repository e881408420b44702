package hostchecks

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

const (
	// busySample is how long the processes are watched to find the busiest.
	busySample = time.Second
	// ticksPerSecond is USER_HZ, which Linux fixes on every architecture.
	ticksPerSecond = 100
)

// explained adds the busiest programs to a result that has reached a limit. Finding them costs more than the check.
func explained(measure measurement, limits monitoring.Thresholds, busiest func(context.Context, fs.FS) []monitoring.Program) measurement {
	return func(ctx context.Context) (monitoring.Result, error) {
		r, err := measure(ctx)
		if len(r) == 1 && limits.Reached(r[0]) {
			ctx, cancel := withShare(ctx, 0.5) // on an overloaded host, the measurement matters more
			defer cancel()
			r[0].Busiest = busiest(ctx, hostFiles)
		}
		return r, err
	}
}

// processUse is from /proc/PID/stat. The arguments of a process are never read, because they may have secrets.
type processUse struct {
	name string
	// ticks include the children that have ended, so that a script's short commands count for it.
	ticks float64
}

// readProcesses returns none if its time runs out.
func readProcesses(ctx context.Context, root fs.FS) map[string]processUse {
	entries, _ := fs.ReadDir(root, "proc") // there is none outside Linux
	all := map[string]processUse{}
	for _, entry := range entries {
		if ctx.Err() != nil {
			return nil
		}
		pid := entry.Name()
		if pid[0] < '0' || pid[0] > '9' {
			continue
		}
		if p, ok := parseStat(attribute(root, "proc", pid, "stat")); ok {
			all[pid] = p
		}
	}
	return all
}

// parseStat reads what proc_pid_stat(5) describes. The name may contain any character.
func parseStat(stat string) (p processUse, ok bool) {
	const firstTime, times = 11, 4 // after the name
	open, end := strings.IndexByte(stat, '('), strings.LastIndexByte(stat, ')')
	if open < 0 || end < open {
		return p, false
	}
	fields := strings.Fields(stat[end+1:])
	if len(fields) < firstTime+times {
		return p, false
	}
	p.name = stat[open+1 : end]
	for _, text := range fields[firstTime : firstTime+times] {
		ticks, _ := strconv.ParseFloat(text, 64) // the kernel prints numbers
		p.ticks += ticks
	}
	return p, true
}

func busiestOnCPU(ctx context.Context, root fs.FS) []monitoring.Program {
	before, began := readProcesses(ctx, root), time.Now()
	if len(before) == 0 {
		return nil
	}
	pause, cancel := withShare(ctx, 0.5)
	defer cancel()
	select {
	case <-pause.Done():
	case <-time.After(busySample):
	}
	capacity := time.Since(began).Seconds() * ticksPerSecond * float64(onlineCPUs(ctx))
	shares := map[string]float64{}
	for pid, p := range readProcesses(ctx, root) {
		used := p.ticks - before[pid].ticks
		if used <= capacity { // more is the whole life of a child that has just ended
			shares[p.name] = min(100, shares[p.name]+100*used/capacity)
		}
	}
	return largest(shares, 1)
}

// largestInMemory counts only private memory, because what processes share would count once for each.
func largestInMemory(ctx context.Context, root fs.FS) []monitoring.Program {
	const resident, shared = 1, 2
	sizes := map[string]float64{}
	for pid, p := range readProcesses(ctx, root) {
		if ctx.Err() != nil {
			return nil
		}
		pages := strings.Fields(attribute(root, "proc", pid, "statm"))
		if len(pages) <= shared {
			continue
		}
		all, _ := strconv.ParseFloat(pages[resident], 64) // the kernel prints numbers
		others, _ := strconv.ParseFloat(pages[shared], 64)
		sizes[p.name] += (all - others) * float64(os.Getpagesize())
	}
	return largest(sizes, 1<<20)
}

// largest returns the first few programs that use least or more.
func largest(amounts map[string]float64, least float64) (programs []monitoring.Program) {
	for name, amount := range amounts {
		if amount >= least {
			programs = append(programs, monitoring.Program{Name: name, Amount: amount})
		}
	}
	slices.SortFunc(programs, func(a, b monitoring.Program) int {
		return cmp.Or(cmp.Compare(b.Amount, a.Amount), cmp.Compare(a.Name, b.Name))
	})
	return programs[:min(len(programs), monitoring.MaxPrograms)]
}
