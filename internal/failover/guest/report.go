package guest

import (
	"cmp"
	"encoding/json"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Paths at which the leader takes reports, and lists the status.
const (
	AgentPath  = "/agent/v1/guests"
	MemberPath = "/peer/v1/guests"
	StatusPath = "/api/v1/guest-status"
)

// Limits of a report.
const (
	MaxGuests      = 200 // of one host
	MaxEvents      = 400
	MaxReportBytes = 24 << 20
	MaxError       = 300 // bytes of a probe's error
)

// Report is what a hypervisor host sends the leader, once a second and after each record.
type Report struct {
	// Stream and Number identify Events, so that a repeated report adds none.
	Stream string   `json:"stream"`
	Number uint64   `json:"number"`
	Events []Event  `json:"events,omitempty"`
	Guests []Status `json:"guests,omitempty"`
}

// maxValues covers the largest valid report. It bounds the memory that decoding takes, which a
// list of "{}," would multiply.
const maxValues = MaxGuests*MaxProbes*(MaxNames+8) + 10*MaxEvents

// UnmarshalJSON refuses an oversized report before it allocates.
func (r *Report) UnmarshalJSON(doc []byte) error {
	values := 0
	for i, quoted := 0, false; i < len(doc); i++ {
		switch c := doc[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case c == ',' && !quoted:
			values++
		}
	}
	if values > maxValues {
		return invalid("the report has %d values; the limit is %d", values, maxValues)
	}
	type plain Report
	return json.Unmarshal(doc, (*plain)(r))
}

// Event is a record with its origin.
type Event struct {
	Record
	Guest string    `json:"guest"`
	At    time.Time `json:"at"`
}

// Reply answers a report.
type Reply struct {
	// Plans replace those whose revisions in the report are outdated.
	Plans []Plan `json:"plans,omitempty"`
	// Hold says that the events were not stored, because the managers' disks are full or the
	// agent serves no node.
	Hold bool `json:"hold,omitempty"`
}

// Plan is the wanted probes of one guest.
type Plan struct {
	Guest    string  `json:"guest,omitempty"`
	Revision string  `json:"revision"`
	Probes   []Probe `json:"probes,omitempty"`
}

// States of a guest.
const (
	Running  = "running"
	Silent   = "silent" // the machine exists, but futago-guest does not answer
	Panicked = "panicked"
	Paused   = "paused" // silent, because the hypervisor has stopped its processors
	Absent   = "absent" // no permitted host reports it
)

// States of a probe.
const (
	Loaded  = "loaded"
	Pending = "pending"
	Failed  = "failed"
)

// Status is the state of a guest and its probes.
type Status struct {
	Guest   string `json:"guest"`
	State   string `json:"state" enum:"running,silent,panicked,absent,paused"`
	Host    string `json:"host,omitempty" doc:"The manager or agent on its hypervisor."`
	Channel string `json:"channel,omitempty"`
	Kernel  string `json:"kernel,omitempty"`
	Problem string `json:"problem,omitempty" doc:"Why an agent that has the guest may not host it."`
	// KernelPath needs the guest's boot parameters and the host's console connection.
	KernelPath bool          `json:"kernel_path" doc:"Exits reach the host without the guest's user space."`
	Revision   string        `json:"revision,omitempty" doc:"Of the probes that the host wants loaded."`
	Records    uint64        `json:"records" doc:"Received since the host connected."`
	Lost       uint64        `json:"lost" doc:"Records that were dropped or malformed."`
	Probes     []ProbeStatus `json:"probes,omitempty"`
}

// ProbeStatus is the state of one probe.
type ProbeStatus struct {
	Name     string   `json:"name"`
	Type     string   `json:"type,omitempty"`
	Target   string   `json:"target,omitempty"`
	Revision string   `json:"revision"`
	State    string   `json:"state" enum:"loaded,pending,failed"`
	Error    string   `json:"error,omitempty"`
	Missing  []string `json:"missing,omitempty" doc:"The names of a process probe that no process has."`
}

// CleanProbes bounds and sanitises what a guest reports about its probes.
func CleanProbes(list []ProbeStatus) (clean []ProbeStatus) {
	for _, p := range list[:min(len(list), MaxProbes)] {
		if !futago.FacilityID(p.Name).Valid() {
			continue
		}
		c := ProbeStatus{Name: p.Name, Revision: Clean(p.Revision, 16), State: Loaded, Error: Clean(p.Error, MaxError)}
		if c.Error != "" {
			c.State = Failed
		}
		for _, name := range p.Missing[:min(len(p.Missing), MaxNames)] {
			c.Missing = append(c.Missing, Clean(name, maxComm))
		}
		clean = append(clean, c)
	}
	return clean
}

// Details returns what an operator most needs to know about a probe.
func (p ProbeStatus) Details() string {
	if len(p.Missing) > 0 {
		return "no process " + strings.Join(p.Missing, ", ") + " is running"
	}
	return cmp.Or(p.Error, p.Target)
}
