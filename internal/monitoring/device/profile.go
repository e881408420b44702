// Package device reads CPU, memory, sensors and inventory from SNMP devices by profiles,
// which are data: the shipped ones are in profiles/, and a site adds or replaces them.
// It does no I/O of its own; an [snmpagent.Agent] answers for the device.
package device

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

// The tables of an SNMP check that profiles serve.
const (
	CPU     = "cpu"
	Memory  = "memory"
	Sensors = "sensors"
	System  = "system"
)

// Tables lists them.
var Tables = []string{System, CPU, Memory, Sensors}

// metrics are the values that a source must or may compute, by table.
var metrics = map[string]string{CPU: "used_percent", Memory: "used_percent", Sensors: monitoring.SensorMetrics, System: "model serial firmware"}

// Limits of one profile.
const (
	maxSources = 100 // of each table
	maxColumns = 16  // of a source
	maxEntries = 256 // object IDs; labels of each kind of a state
)

// Profile says where a family of devices keeps its values.
type Profile struct {
	Name        string   `json:"name"`
	Description string   `json:"description,omitempty"`
	Disabled    bool     `json:"disabled,omitempty" doc:"Turns off the shipped profile of this name."`
	Objects     []string `json:"objects,omitempty" doc:"Applies only to devices whose sysObjectID is at or below one of these. Default: any device that answers."`
	Fallback    bool     `json:"fallback,omitempty" doc:"Is tried after the other profiles, as a standard MIB is after a vendor's."`
	System      []Source `json:"system,omitempty" doc:"The first model, serial and firmware that are found count."`
	CPU         []Source `json:"cpu,omitempty" doc:"The first source with values counts; its rows are averaged."`
	Memory      []Source `json:"memory,omitempty" doc:"The first source with values counts; each row is an item."`
	Sensors     []Source `json:"sensors,omitempty" doc:"Each row of each source is an item."`
}

// Source is the columns of one SNMP table, or some single variables, and what they mean.
type Source struct {
	Key     string            `json:"key,omitempty" doc:"Names a row. An expression in braces, such as {index}, stands for its value."`
	Under   string            `json:"under,omitempty" doc:"An OID that numeric columns continue, unless they start with 1.3.6.1. {product} is the device's sysObjectID, and {family} is that without its last number."`
	Columns map[string]string `json:"columns" doc:"OIDs by the names that expressions use."`
	When    string            `json:"when,omitempty" doc:"A condition that selects rows."`
	Values  map[string]string `json:"values,omitempty" doc:"Expressions by metric."`
	State   *State            `json:"state,omitempty"`
	Limits  *Limits           `json:"limits,omitempty" doc:"The device's own limits of the only value."`
	// Further keeps a new shipped source from the monitors of earlier templates.
	Further bool `json:"further,omitzero" doc:"Only monitors with all_states read this sensor."`
	Summary bool `json:"summary,omitzero" doc:"Its state sums up the device, so it raises no alert while another sensor is as bad."`
}

// State gives labels to the values of an expression. A value without one is no data.
type State struct {
	Of       string            `json:"of,omitempty" doc:"An expression. Default: the column named state."`
	OK       map[string]string `json:"ok,omitempty"`
	Warning  map[string]string `json:"warning,omitempty"`
	Critical map[string]string `json:"critical,omitempty"`
	Absent   map[string]string `json:"absent,omitempty" doc:"An empty slot: a failure only if the part was there before."`
	Neutral  map[string]string `json:"neutral,omitzero" doc:"Neither healthy nor a fault: the sensor is not monitored meanwhile."`
	Part     string            `json:"part,omitzero" since:"9" doc:"The OID by which rules name its fault in part. Default: that of the state."`
	// OnBattery joins the alert with those of the rules whose condition is on-battery.
	OnBattery   string            `json:"on_battery,omitzero" doc:"The value that says that a UPS has lost its input power."`
	BatteryTest string            `json:"battery_test,omitzero" doc:"The value that says that a UPS tests its battery. Its events of running on battery then notify nobody."`
	Detail      map[string]string `json:"detail,omitzero" doc:"Expressions by metric, for the message of a fault. They are not stored."`
}

// Limits are expressions. A value beyond one is a problem; a limit that is missing or 0 is ignored.
type Limits struct {
	Warning     string `json:"warning,omitempty"`
	Critical    string `json:"critical,omitempty"`
	LowWarning  string `json:"low_warning,omitempty"`
	LowCritical string `json:"low_critical,omitempty"`
}

func (p *Profile) sources(table string) []Source {
	return map[string][]Source{CPU: p.CPU, Memory: p.Memory, Sensors: p.Sensors, System: p.System}[table]
}

// Covers lists the tables that the profile has sources for.
func (p *Profile) Covers() (tables []string) {
	for _, table := range Tables {
		if len(p.sources(table)) > 0 {
			tables = append(tables, table)
		}
	}
	return tables
}

// Profiles declares a site's own profiles.
var Profiles = resource.Declare(resource.Declaration[Profile]{
	Name: "profile", Plural: "profiles", Class: "device profile", Write: futago.RoleOperator, Limit: 500,
	Doc: "A device profile says which SNMP variables hold a device's CPU, memory, sensors and inventory. It replaces a shipped profile of the same name.",
	Example: `name: acme
sensors:
- key: Fan {index}
  under: 1.3.6.1.4.1.32473.2.1
  columns: {state: 2, speed: 3}
  values: {rpm: speed}
  state: {ok: {1: running}, critical: {2: stopped}}`,
	Validate: func(p *Profile) error {
		_, err := compile(p)
		return err
	},
	Patterns: func(p *Profile) (patterns []string) {
		if c, err := compile(p); err == nil {
			patterns = c.patterns
		}
		return patterns
	},
	Estimate: func(p *Profile) resource.Cost {
		const sourceBytes = 16 << 10 // compiled expressions of the greatest length
		return resource.Cost{Bytes: sourceBytes * int64(len(p.System)+len(p.CPU)+len(p.Memory)+len(p.Sensors))}
	},
	Columns: []string{"tables", "description"},
	Row: func(p *Profile) []string {
		if p.Disabled {
			return []string{"disabled", p.Description}
		}
		return []string{cmp.Or(strings.Join(p.Covers(), ", "), "-"), p.Description}
	},
})

func invalidf(format string, args ...any) error {
	return futago.Errorf(futago.CodeInvalid, "%s", fmt.Sprintf(format, args...))
}
