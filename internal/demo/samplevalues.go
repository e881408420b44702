package demo

import (
	"crypto/sha256"
	"math"
	"strings"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// sampleProblems are the percentages that some items reach in the hour before the demo starts.
var sampleProblems = map[string]float64{
	"tok-db01 /data": 94, "osa-db02 /data": 92, "tok-web07 /": 86, "osa-app03 /": 83, "tok-db03 /data": 82,
	"tok-app04 cpu": 92, "tok-db01 cpu": 91, "osa-app05 memory": 98, "tok-app09 memory": 93,
}

// sampleResult invents the result of a check. The same arguments give the same result.
func sampleResult(a *monitoring.Assignment, at, started time.Time) monitoring.Result {
	// level varies by host, with the time of day, and from minute to minute.
	level := func(item string, mean, swing float64) float64 {
		name := string(a.Node) + " " + item
		seed, minute := float64(sha256.Sum256([]byte(name))[0]), float64(at.Unix())/60
		noise := (math.Sin(minute/7+seed) + math.Sin(minute/1.3+2*seed) + math.Sin(minute*2.1+3*seed)) / 3
		v := mean*(0.6+seed/320) + swing*math.Sin(2*math.Pi*minute/1440)
		if peak, ok := sampleProblems[name]; ok {
			v += (peak - v) / (1 + math.Exp((started.Sub(at).Minutes()-30)/5))
		}
		return math.Round(10*(v+swing*noise/2)) / 10
	}
	usage := func(key, rest string, percent, size float64) monitoring.Item {
		return monitoring.Item{Key: key, SizeBytes: uint64(size)}.With("used_percent", percent).With(rest, math.Round(size*(1-percent/100)))
	}
	switch {
	case a.Check.CPU != nil:
		used := level("cpu", 34, 9)
		return monitoring.Result{monitoring.Item{}.With("used_percent", used).With("load_per_cpu", used/70)}
	case a.Check.Memory != nil:
		return monitoring.Result{usage("", "available_bytes", level("memory", 54, 1.5), 32<<30)}
	case a.Check.Disk != nil:
		r := monitoring.Result{usage("/", "free_bytes", level("/", 45, 0.4), 100<<30)}
		if strings.Contains(string(a.Node), "-db") {
			r = append(r, usage("/data", "free_bytes", level("/data", 54, 0.4), 500<<30))
		}
		return r
	case a.Monitor != sampleService:
		return monitoring.Unknown("this host is simulated, and has only CPU, memory and disk values")
	}
	if hours := int(started.Sub(at).Hours()); hours > 24 && hours/2 == 7*int(sha256.Sum256([]byte(a.Node))[0]) {
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "sample outage"}}
	}
	return monitoring.Result{monitoring.Item{}.With("latency_ms", level(sampleService, 180, 50))}
}
