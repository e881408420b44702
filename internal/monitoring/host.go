package monitoring

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// Limits of what an agent says about its host.
const (
	MaxPrograms  = 3
	MaxIncidents = 20 // of one entry
	maxOwners    = 32
	maxHostText  = 100
)

// HostFacts describe the host of an agent.
type HostFacts struct {
	OS          string    `json:"os,omitempty"`
	Kernel      string    `json:"kernel,omitempty"`
	CPUs        int       `json:"cpus,omitempty"`
	MemoryBytes uint64    `json:"memory_bytes,omitempty"`
	BootedAt    time.Time `json:"booted_at,omitzero"`
}

// Program is what all processes of one name use of a resource.
type Program struct {
	Name string `json:"name"`
	// Amount is a percentage of all CPUs, or bytes of memory.
	Amount float64 `json:"amount"`
}

// IncidentKind is what has happened on a host.
type IncidentKind string

// The kinds.
const (
	// Crashed is a restart without a shutdown, and Rebooted any other.
	Crashed  IncidentKind = "crashed"
	Rebooted IncidentKind = "rebooted"
	// OutOfMemory is a process that the kernel has killed.
	OutOfMemory IncidentKind = "out-of-memory"
)

// Incident is something that has happened once on a host, and that no later check can find.
type Incident struct {
	Kind IncidentKind `json:"kind"`
	At   time.Time    `json:"at"`
	// Program is the one that was killed, if it is known.
	Program string `json:"program,omitempty"`
	// UnitFailed says that its service has failed with it.
	UnitFailed bool `json:"unit_failed,omitempty"`
	// Unit is that service, and Owners are as in [Item]. An older agent omits both.
	Unit   string   `json:"unit,omitempty"`
	Owners []string `json:"owners,omitempty"`
}

// FailurePriority is that of a failed check or item.
func (m *Monitor) FailurePriority() alert.Priority {
	return cmp.Or(m.Failure, m.declared().failure, alert.Critical)
}

// NothingToCheck is the result of a check on a host that lacks its subject.
func NothingToCheck() Result {
	return Result{Item{Inapplicable: true, Absent: true}.Saying(alertfact.NothingToCheck.New())}
}

// OrNothingToCheck replaces an empty result with that.
func (r Result) OrNothingToCheck() Result {
	if len(r) == 0 {
		return NothingToCheck()
	}
	return r
}

// unitTypes are the endings of unit names. systemd takes a name without one for that of a service.
var unitTypes = []string{".service", ".socket", ".timer", ".path", ".mount", ".automount", ".target", ".swap", ".device", ".slice", ".scope"}

// OwnedBy reports whether the item is a unit that belongs to the one which a monitor or a group names.
func (i Item) OwnedBy(unit string) bool {
	if !slices.ContainsFunc(unitTypes, func(ending string) bool { return strings.HasSuffix(unit, ending) }) {
		unit += ".service"
	}
	return slices.Contains(i.Owners, unit)
}

// Reached reports whether one of an item's values is beyond a limit, or has yet to recover from that.
func (all Thresholds) Reached(item Item) bool {
	for metric, t := range all {
		if priority, _ := t.judgeAll(item.Values, metric, true); priority != alert.OK {
			return true
		}
	}
	return false
}

// withBusiest adds the busiest programs to the last value that is beyond its threshold.
// They are a part of that fact, so that its code and arguments stay where scripts read them.
func (p *Policy) withBusiest(reasons []*futago.Fact, item Item) []*futago.Fact {
	for i, reason := range slices.Backward(reasons) {
		if len(item.Busiest) > 0 && fact.Is(reason, alertfact.Beyond) {
			reasons[i] = fact.With(reason, "busiest", p.describeBusiest(item))
			break
		}
	}
	return reasons
}

// describeBusiest names the programs that use most of a host's CPUs or memory.
func (p *Policy) describeBusiest(item Item) *futago.Fact {
	metric := "used_percent"
	if p.Kind.shows == memoryUsage {
		metric = "used_bytes"
	}
	var programs []*futago.Fact
	for _, program := range item.Busiest {
		programs = append(programs, alertfact.ProgramUses.New(program.Name, rounded(metric, program.Amount)))
	}
	return alertfact.Busiest.New(programs)
}

// boundHost enforces the limits of what an item says about a host.
func (i *Item) boundHost() {
	i.Owners = i.Owners[:min(len(i.Owners), maxOwners)]
	i.Busiest = slices.DeleteFunc(i.Busiest[:min(len(i.Busiest), MaxPrograms)], func(p Program) bool { return math.IsNaN(p.Amount) })
	for n := range i.Busiest {
		i.Busiest[n].Name = OneLine(i.Busiest[n].Name, maxHostText)
	}
	if i.Host != nil {
		i.Host.OS = OneLine(i.Host.OS, maxHostText)
		i.Host.Kernel = OneLine(i.Host.Kernel, maxHostText)
	}
}
