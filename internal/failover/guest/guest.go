// Package guest has the types of guest probes: kernel probes that a hypervisor host loads
// into a virtual machine, and the records that come back.
//
// The CLI, REST API and console are the interface layer. Packages listener (on the host) and
// loader (in the guest) are the action layer. Package qemu is the communication layer, and
// the only one that knows the hypervisor. Package wire is the protocol on any channel.
package guest

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Limits of a definition.
const (
	MaxProbes = 32 // of one guest
	MaxNames  = 8  // of one process probe
	MaxArgs   = 16
	// MaxObject is the size of a BPF object or module. In base64 it fits one configuration object.
	MaxObject = 700 << 10

	maxComm = 15 // the kernel truncates process names
	maxLine = 512
)

// Guest is the wanted probes of one virtual machine.
type Guest struct {
	Name       string            `json:"name" doc:"The guest's node."`
	Hypervisor futago.FacilityID `json:"hypervisor,omitempty" doc:"The node or scope whose agents may host the guest. The managers' hosts always may."`
	Probes     []Probe           `json:"probes,omitempty"`
}

// Probe is one probe. Exactly one of the fields after Severity is set.
type Probe struct {
	Name     string `json:"name"`
	Severity string `json:"severity,omitempty" doc:"The severity of the records of a kprobe, tracepoint, BPF object or module. Default: info."`

	Process    *Process    `json:"process,omitempty"`
	Memory     *NoOptions  `json:"memory,omitempty" doc:"OOM kills."`
	Disk       *NoOptions  `json:"disk,omitempty" doc:"I/O and file system errors."`
	Network    *Network    `json:"network,omitempty"`
	Kernel     *NoOptions  `json:"kernel,omitempty" doc:"Oopses, hung tasks, lockups and hardware errors."`
	Kprobe     *Kprobe     `json:"kprobe,omitempty"`
	Tracepoint *Tracepoint `json:"tracepoint,omitempty"`
	BPF        *BPF        `json:"bpf,omitempty"`
	Module     *Module     `json:"module,omitempty"`
}

// NoOptions is a probe that needs no settings.
type NoOptions struct{}

// Process reports the exit of processes.
type Process struct {
	Names []string `json:"names,omitempty" doc:"Process names as in ps -o comm. Default: any process that crashes or gets SIGKILL."`
}

// Network reports link changes and TCP retransmissions.
type Network struct {
	Retransmits int `json:"retransmits,omitempty" doc:"One record for this many retransmissions. Default: 100."`
}

// Kprobe reports calls of a kernel function.
type Kprobe struct {
	Symbol string   `json:"symbol"`
	Return bool     `json:"return,omitempty" doc:"Probe the return instead of the entry."`
	Args   []string `json:"args,omitempty" doc:"NAME=FETCHARG[:TYPE], in the syntax of kprobe_events."`
	Filter string   `json:"filter,omitempty" doc:"A trace event filter, evaluated in the kernel."`
}

// Tracepoint reports a trace event with all its fields.
type Tracepoint struct {
	Event  string `json:"event" doc:"SYSTEM:EVENT, such as sched:sched_process_exec."`
	Filter string `json:"filter,omitempty" doc:"A trace event filter, evaluated in the kernel."`
}

// BPF attaches the programs of an object, and reports what they write to the ring buffer "records".
type BPF struct {
	Object string `json:"object" doc:"The ELF file in base64."`
}

// Module loads a kernel module, and reports the kernel messages that begin with its name.
type Module struct {
	Object     string   `json:"object" doc:"The uncompressed .ko file in base64."`
	Parameters []string `json:"parameters,omitempty" doc:"NAME=VALUE."`
}

// Type returns the name of the field that is set.
func (p *Probe) Type() string { return strings.Join(p.types(), "+") }

func (p *Probe) types() (list []string) {
	set := []bool{p.Process != nil, p.Memory != nil, p.Disk != nil, p.Network != nil, p.Kernel != nil, p.Kprobe != nil, p.Tracepoint != nil, p.BPF != nil, p.Module != nil}
	for i, name := range strings.Fields(typeNames) {
		if set[i] {
			list = append(list, name)
		}
	}
	return list
}

const typeNames = "process memory disk network kernel kprobe tracepoint bpf module"

// BuiltIn reports whether the probe is one of the built-in groups.
func (p *Probe) BuiltIn() bool {
	return p.Kprobe == nil && p.Tracepoint == nil && p.BPF == nil && p.Module == nil
}

// Target summarises the settings.
func (p *Probe) Target() string {
	switch {
	case p.Process != nil:
		return strings.Join(p.Process.Names, " ")
	case p.Kprobe != nil:
		return p.Kprobe.Symbol
	case p.Tracepoint != nil:
		return p.Tracepoint.Event
	case p.Module != nil:
		return strings.Join(p.Module.Parameters, " ")
	}
	return ""
}

// Revision identifies the content of a probe. It is valid in the name of a trace event.
func (p *Probe) Revision() string { return digest(p) }

// Plan returns what the guest's host must load.
func (g *Guest) Plan() Plan {
	return Plan{Guest: g.Name, Revision: digest(append([]Probe{}, g.Probes...)), Probes: g.Probes}
}

func digest[T any](v T) string {
	h := sha256.New()
	_ = json.NewEncoder(h).Encode(v) // these types always encode
	return hex.EncodeToString(h.Sum(nil)[:8])
}

// Validate returns the first error in a definition.
func (g *Guest) Validate() error {
	if len(g.Probes) > MaxProbes {
		return invalid("probes: there are %d; the limit is %d", len(g.Probes), MaxProbes)
	}
	for i := range g.Probes {
		p := &g.Probes[i]
		if slices.ContainsFunc(g.Probes[:i], func(o Probe) bool { return o.Name == p.Name }) {
			return invalid("probes[%d]: name: %q is used twice", i, p.Name)
		}
		if err := p.Validate(); err != nil {
			return fmt.Errorf("probes[%d]: %w", i, err)
		}
	}
	return nil
}

// Validate checks all that does not depend on the guest's kernel.
func (p *Probe) Validate() error {
	switch {
	case !futago.FacilityID(p.Name).Valid():
		return invalid("name: %q is not a valid name", p.Name)
	case len(p.types()) != 1:
		return invalid("set exactly one of: %s", typeNames)
	case p.Severity != "" && p.BuiltIn():
		return invalid("severity: built-in probes set their own")
	}
	if _, err := futago.ParseSeverity(cmp.Or(p.Severity, "info")); err != nil {
		return fmt.Errorf("severity: %w", err)
	}
	switch {
	case p.Process != nil:
		return match("process.names", MaxNames, fmt.Sprintf(`[^"\\[:^print:]]{1,%d}`, maxComm),
			"the first 15 characters of the name, as in ps -o comm", p.Process.Names...)
	case p.Network != nil && (p.Network.Retransmits < 0 || p.Network.Retransmits > 1e6):
		return invalid("network.retransmits: must be between 1 and 1000000")
	case p.Kprobe != nil:
		return cmp.Or(
			match("kprobe.symbol", 1, `(\w+:)?[A-Za-z_][\w.]*(\+\w+)?`, "[MODULE:]SYMBOL[+OFFSET]", p.Kprobe.Symbol),
			match("kprobe.args", MaxArgs, `[A-Za-z_]\w*=[\w$%@+():\[\]/.>-]+`, "NAME=FETCHARG[:TYPE], such as fd=$arg1:s32", p.Kprobe.Args...),
			match("kprobe.filter", 1, `[[:print:]]*`, "one line of ASCII", p.Kprobe.Filter))
	case p.Tracepoint != nil:
		return cmp.Or(
			match("tracepoint.event", 1, `[\w-]+:\w+`, "SYSTEM:EVENT, such as sched:sched_process_exec", p.Tracepoint.Event),
			match("tracepoint.filter", 1, `[[:print:]]*`, "one line of ASCII", p.Tracepoint.Filter))
	case p.BPF != nil:
		_, err := p.BPF.Decode()
		return err
	case p.Module != nil:
		_, err := p.Module.Decode()
		return cmp.Or(err, match("module.parameters", MaxArgs, `[\w-]+(=[^"[:^print:]]*)?`, "NAME=VALUE without quotation marks", p.Module.Parameters...))
	}
	return nil
}

func match(field string, limit int, pattern, want string, values ...string) error {
	if len(values) > limit {
		return invalid("%s: there are %d; the limit is %d", field, len(values), limit)
	}
	re := regexp.MustCompile("^" + pattern + "$")
	for _, v := range values {
		if len(v) > maxLine {
			return invalid("%s: exceeds %d bytes", field, maxLine)
		}
		if !re.MatchString(v) {
			return invalid("%s: %q is not valid", field, v).WithAction("write %s", want)
		}
	}
	return nil
}

func invalid(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}
