package hostchecks

import (
	"context"
	"maps"
	"math"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v4/cpu"
	"github.com/shirou/gopsutil/v4/disk"
	"github.com/shirou/gopsutil/v4/load"
	"github.com/shirou/gopsutil/v4/mem"
	"github.com/shirou/gopsutil/v4/net"
	"github.com/shirou/gopsutil/v4/process"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/compiled"
)

// percent is not finite, and therefore dropped, if the total is zero.
func percent[T uint64 | float64](part, total T) float64 { return 100 * float64(part) / float64(total) }

func processors() measurement {
	var rates monitoring.Rates[float64]
	return func(ctx context.Context) (monitoring.Result, error) {
		times, err := cpu.TimesWithContext(ctx, false)
		if len(times) == 0 {
			return monitoring.Unknown("the host reports no CPU times"), err
		}
		t := times[0]
		busy := t.User + t.Nice + t.System + t.Irq + t.Softirq + t.Steal
		rates.Sample(time.Now())
		total := rates.Rate("total", busy+t.Idle+t.Iowait, 64)
		share := func(name string, v float64) float64 { return math.Min(100, percent(rates.Rate(name, v, 64), total)) }
		item := monitoring.Item{}.WithRate("used_percent", share("busy", busy)).With("iowait_percent", share("iowait", t.Iowait)).With("steal_percent", share("steal", t.Steal))
		if average, err := load.AvgWithContext(ctx); err == nil {
			count, _ := cpu.CountsWithContext(ctx, true)
			item = item.With("load_per_cpu", average.Load5/float64(count))
		}
		return monitoring.Result{item}, nil
	}
}

func memory(ctx context.Context) (monitoring.Result, error) {
	m, err := mem.VirtualMemoryWithContext(ctx)
	if err != nil {
		return nil, err
	}
	available := min(m.Available+reclaimableCache(hostFiles), m.Total)
	item := monitoring.Item{}.With("used_percent", 100-percent(available, m.Total)).With("available_bytes", float64(available))
	return monitoring.Result{item.With("swap_percent", percent(m.SwapTotal-m.SwapFree, m.SwapTotal))}, nil
}

// windowsResource reports the same metrics as the check does over WinRM.
func windowsResource(c *monitoring.Check) measurement {
	measure := map[string]measurement{"cpu": processors(), "memory": memory, "disk": fileSystems(&monitoring.Disk{})}[c.WindowsResource.Type]
	metrics := c.Type().Metrics
	return func(ctx context.Context) (monitoring.Result, error) {
		r, err := measure(ctx)
		for i := range r {
			r[i].Values = slices.DeleteFunc(r[i].Values, func(v monitoring.Value) bool { return !slices.Contains(metrics, v.Metric) })
		}
		return r, err
	}
}

func blockDevices() measurement {
	var rates monitoring.Rates[uint64]
	return func(ctx context.Context) (r monitoring.Result, _ error) {
		devices, err := disk.IOCountersWithContext(ctx)
		rates.Sample(time.Now())
		for _, name := range slices.Sorted(maps.Keys(devices)) {
			if strings.HasPrefix(name, "loop") || strings.HasPrefix(name, "ram") {
				continue
			}
			d, item := devices[name], monitoring.Item{Key: name}
			add := func(metric string, v uint64) { item = item.WithRate(metric, rates.Rate(metric+" "+name, v, 64)) }
			add("reads_per_second", d.ReadCount)
			add("writes_per_second", d.WriteCount)
			add("read_bytes_per_second", d.ReadBytes)
			add("write_bytes_per_second", d.WriteBytes)
			if runtime.GOOS == "linux" { // IoTime is in milliseconds
				item = item.WithRate("busy_percent", math.Min(100, rates.Rate("busy "+name, d.IoTime, 32)/10))
			}
			r = append(r, item)
		}
		return r.OrUnknown("the host reports no block device"), err
	}
}

func interfaces() measurement {
	var rates monitoring.Rates[uint64]
	return func(ctx context.Context) (r monitoring.Result, _ error) {
		list, err := net.IOCountersWithContext(ctx, true)
		rates.Sample(time.Now())
		for _, n := range list {
			rate := func(name string, v uint64) float64 { return rates.Rate(name+" "+n.Name, v, 64) }
			item := monitoring.Item{Key: n.Name}.WithRate("in_bps", 8*rate("in", n.BytesRecv)).WithRate("out_bps", 8*rate("out", n.BytesSent))
			r = append(r, item.WithRate("errors_per_second", rate("errors", n.Errin+n.Errout)))
		}
		return r, err
	}
}

func processes(c *monitoring.Process) measurement {
	pattern := c.Pattern.Regexp()
	return func(ctx context.Context) (monitoring.Result, error) {
		// A process that exits meanwhile has empty properties, and does not match.
		get := func(property func(context.Context) (string, error)) string {
			v, _ := property(ctx)
			return v
		}
		owns := func(*process.Process) bool { return true }
		if c.User != "" {
			var err error
			if owns, err = ownerTest(ctx, c.User); err != nil {
				return nil, err
			}
		}
		pids, err := process.PidsWithContext(ctx)
		count, search := 0, compiled.NewSearch(ctx)
		for _, pid := range pids {
			p := &process.Process{Pid: pid}
			if c.Name != "" && !sameProgram(get(p.NameWithContext), c.Name) || pattern != nil && !search.Match(pattern, get(p.CmdlineWithContext)) ||
				!owns(p) {
				continue
			}
			if status, _ := p.StatusWithContext(ctx); !slices.Contains(status, process.Zombie) {
				count++
			}
		}
		return monitoring.ProcessCount(count).Searched(search), err
	}
}
