package monitoring

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// Summary condenses the latest results of all monitors, for pages that compare many nodes.
// The standby fetches it from the leader, so its JSON is compact.
type Summary struct {
	Monitors []string      `json:"monitors"`
	Nodes    []NodeSummary `json:"nodes"`

	positions map[futago.FacilityID]int
}

// NodeSummary has a node's highest usage of each resource that is measured.
type NodeSummary struct {
	Node   futago.FacilityID `json:"n"`
	CPU    *Usage            `json:"c,omitempty"`
	Memory *Usage            `json:"m,omitempty"`
	Disk   *Usage            `json:"d,omitempty"`
	// Response is the longest latency_ms of its HTTP, TCP and ping checks.
	Response *float64 `json:"t,omitempty"`
	// Results each combine an index of Monitors with one of summaryStates.
	Results []int `json:"r"`
}

// Usage is the used_percent of one item.
type Usage struct {
	Percent float64 `json:"v"`
	Key     string  `json:"k,omitempty"`
	// Problem is the item's priority, unless that is ok.
	Problem alert.Priority `json:"p,omitempty"`
}

// figure is what a type of check contributes to a [NodeSummary].
type figure uint8

const (
	noFigure figure = iota
	responseTime
	cpuUsage
	memoryUsage
	diskUsage
	storageUsage // the disks of an SNMP agent
)

var summaryStates = [...]alert.Priority{alert.Unknown, alert.OK, alert.Warning, alert.Critical, alert.NotMonitored}

// Add takes the status of one check. Calls must be grouped by monitor.
func (s *Summary) Add(c *Check, status *Status) {
	if len(s.Monitors) == 0 || s.Monitors[len(s.Monitors)-1] != status.Monitor {
		s.Monitors = append(s.Monitors, status.Monitor)
	}
	if s.positions == nil {
		s.positions = map[futago.FacilityID]int{}
	}
	at, known := s.positions[status.Node]
	if !known {
		at, s.Nodes = len(s.Nodes), append(s.Nodes, NodeSummary{Node: status.Node})
		s.positions[status.Node] = at
	}
	n := &s.Nodes[at]
	n.Results = append(n.Results, (len(s.Monitors)-1)*len(summaryStates)+max(0, slices.Index(summaryStates[:], status.Worst())))
	switch c.Type().shows {
	case noFigure:
	case responseTime:
		n.Response = longestResponse(n.Response, status.Items)
	case cpuUsage:
		n.CPU = highestUsage(n.CPU, status.Items)
	case memoryUsage:
		n.Memory = highestUsage(n.Memory, status.Items)
	case diskUsage:
		n.Disk = highestUsage(n.Disk, status.Items)
	case storageUsage: // it also lists memory and swap, whose names are neither paths nor drives
		n.Disk = highestUsage(n.Disk, slices.DeleteFunc(slices.Clone(status.Items), func(v Verdict) bool { return !strings.ContainsAny(v.Key, "/:") }))
	}
}

func longestResponse(longest *float64, items []Verdict) *float64 {
	for i := range items {
		for _, v := range items[i].Values {
			if v.Metric == "latency_ms" && (longest == nil || v.Value > *longest) {
				longest = new(v.Value)
			}
		}
	}
	return longest
}

func highestUsage(highest *Usage, items []Verdict) *Usage {
	for _, item := range items {
		for _, v := range item.Values {
			if v.Metric == "used_percent" && (highest == nil || v.Value > highest.Percent) {
				highest = (&Usage{Percent: v.Value, Key: item.Key})
				if item.Priority != alert.OK {
					highest.Problem = item.Priority
				}
			}
		}
	}
	return highest
}

// Counts returns how many of the Nodes each monitor has in each state.
func (s *Summary) Counts() map[string]map[alert.Priority]int {
	totals := make([]int, len(s.Monitors)*len(summaryStates))
	for i := range s.Nodes {
		for _, result := range s.Nodes[i].Results {
			totals[result]++
		}
	}
	counts := map[string]map[alert.Priority]int{}
	for result, n := range totals {
		if monitor := s.Monitors[result/len(summaryStates)]; n > 0 {
			if counts[monitor] == nil {
				counts[monitor] = map[alert.Priority]int{}
			}
			counts[monitor][summaryStates[result%len(summaryStates)]] = n
		}
	}
	return counts
}
