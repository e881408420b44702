package checks

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/text/compiled"
)

// wmiCheck is a query and what its instances mean.
type wmiCheck struct {
	namespace, query string
	evaluate         func([]winrm.Object) monitoring.Result
}

func (c wmiCheck) on(n *futago.Node, keys resource.Keys) monitoring.Checker {
	client, err := winrm.New(n, keys.Open)
	if err != nil {
		return monitoring.Constant(err)
	}
	return func(ctx context.Context) monitoring.Result {
		defer client.Close()
		objects, err := client.Query(ctx, c.namespace, c.query)
		if err != nil {
			return monitoring.Failure(err)
		}
		return c.evaluate(objects)
	}
}

func property(o winrm.Object, name string) string {
	v, _ := o.Get(name)
	return v
}

func windowsService(c *monitoring.WindowsService) wmiCheck {
	where := "StartMode = 'Auto'"
	if c.Name != "" {
		where = "Name = '" + winrm.EscapeWQL(c.Name) + "'"
	}
	// Older hosts refuse a query that names DelayedAutoStart.
	return wmiCheck{query: "SELECT * FROM Win32_Service WHERE " + where, evaluate: func(objects []winrm.Object) monitoring.Result {
		services := make([]monitoring.Service, len(objects))
		for i, o := range objects {
			code, _ := strconv.Atoi(property(o, "ExitCode"))
			services[i] = monitoring.Service{Name: property(o, "Name"), State: property(o, "State"), ExitCode: code, OnDemand: property(o, "DelayedAutoStart") == "true"}
		}
		return c.Result(services)
	}}
}

func windowsResource(kind string) wmiCheck {
	switch kind {
	case "memory":
		return wmiCheck{
			query:    "SELECT TotalVisibleMemorySize, FreePhysicalMemory FROM Win32_OperatingSystem",
			evaluate: capacity("TotalVisibleMemorySize", "FreePhysicalMemory", "available_bytes", 1024),
		}
	case "disk":
		return wmiCheck{query: "SELECT DeviceID, Size, FreeSpace FROM Win32_LogicalDisk WHERE DriveType = 3", evaluate: capacity("Size", "FreeSpace", "free_bytes", 1)}
	}
	// The raw counter is idle time. Its difference covers the whole interval between checks.
	var lastIdle, lastTime float64
	return wmiCheck{
		query: "SELECT PercentProcessorTime, Timestamp_Sys100NS FROM Win32_PerfRawData_PerfOS_Processor WHERE Name = '_Total'",
		evaluate: func(objects []winrm.Object) monitoring.Result {
			total := append(objects, nil)[0]
			idle, hasIdle := monitoring.ParseNumber(property(total, "PercentProcessorTime"))
			now, hasTime := monitoring.ParseNumber(property(total, "Timestamp_Sys100NS"))
			defer func() { lastIdle, lastTime = idle, now }()
			switch {
			case !hasIdle || !hasTime:
				return monitoring.Unknown("the host has no processor counters; run lodctr /r there")
			case lastTime == 0 || now <= lastTime || idle < lastIdle:
				return monitoring.Result{{Outcome: monitoring.Pending, Message: "waiting for a second sample"}}
			}
			return monitoring.Result{monitoring.Item{}.With("used_percent", max(0, 100-100*(idle-lastIdle)/(now-lastTime)))}
		},
	}
}

func capacity(sizeName, freeName, metric string, unit float64) func([]winrm.Object) monitoring.Result {
	return func(objects []winrm.Object) (r monitoring.Result) {
		for _, o := range objects {
			size, _ := monitoring.ParseNumber(property(o, sizeName))
			free, hasFree := monitoring.ParseNumber(property(o, freeName))
			switch {
			case size <= 0: // an unformatted volume
			case !hasFree:
				r = append(r, monitoring.Item{Key: property(o, "DeviceID"), Outcome: monitoring.NoData, Message: "the host reports no " + freeName})
			default:
				r = append(r, monitoring.Item{Key: property(o, "DeviceID"), SizeBytes: uint64(size * unit)}.With("used_percent", 100-100*free/size).With(metric, free*unit))
			}
		}
		if len(r) == 0 {
			return monitoring.Unknown("the host reports no " + sizeName)
		}
		return r
	}
}

func newWQL(c *monitoring.WQL, n *futago.Node, keys resource.Keys) monitoring.Checker {
	escaped := *n
	escaped.Name, escaped.Variables = winrm.EscapeWQL(n.Name), maps.Clone(n.Variables)
	for name, value := range n.Variables {
		escaped.Variables[name] = winrm.EscapeWQL(value)
	}
	query, err := monitoring.Variables{Node: &escaped}.Expand(c.Query)
	if err != nil {
		return monitoring.Constant(err)
	}
	expect := map[string]*compiled.Pattern{}
	for name, p := range c.Expect {
		expect[name] = p.Regexp()
	}
	var search *compiled.Search // of the current call
	check := wmiCheck{c.Namespace, query, func(objects []winrm.Object) monitoring.Result { return wqlResult(search, c, expect, objects) }}.on(n, keys)
	return func(ctx context.Context) monitoring.Result {
		search = compiled.NewSearch(ctx)
		return check(ctx).Searched(search)
	}
}

func wqlResult(search *compiled.Search, c *monitoring.WQL, expect map[string]*compiled.Pattern, objects []winrm.Object) monitoring.Result {
	if c.Key == "" && len(objects) != 1 {
		return monitoring.Unknown(fmt.Sprintf("the query returned %d instances; without key it must return one", len(objects)))
	}
	r, booleans := make(monitoring.Result, len(objects)), map[string]string{"true": "1", "false": "0"}
	for i, o := range objects {
		r[i].Key = property(o, c.Key)
		if c.Key != "" && r[i].Key == "" {
			return monitoring.Unknown(fmt.Sprintf("an instance has no property %q", c.Key))
		}
		for _, p := range o { // an array repeats its name
			if v, numeric := monitoring.ParseNumber(cmp.Or(booleans[p.Value], p.Value)); numeric {
				r[i] = r[i].With(p.Name, v)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Expect)) {
		for i, o := range objects {
			if item := textItem(search, property(o, name), expect[name]); item.Outcome != "" {
				r[i].Outcome, r[i].Message = item.Outcome, name+": "+item.Message
			}
		}
	}
	return r
}
