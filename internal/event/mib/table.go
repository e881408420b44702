// Package mib compiles MIB files into tables of names, and names SNMP traps with them.
package mib

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"strconv"
	"strings"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/lazy"
)

// Module is a compiled MIB module. It does not depend on the modules that it imported.
type Module struct {
	Name    string            `json:"name"`
	Objects []Object          `json:"objects,omitempty"`
	Types   map[string]Labels `json:"types,omitempty" doc:"Enumerated types, for modules that import them."`
}

// Labels names the values of an enumeration. Keys are decimal numbers.
type Labels map[string]string

// Object is a named OID.
type Object struct {
	Name   string `json:"name"`
	OID    string `json:"oid"`
	Trap   bool   `json:"trap,omitempty"`
	Labels Labels `json:"labels,omitempty"`
	Format string `json:"format,omitzero" enum:"mac,date" doc:"What the octets of its values are."`
	// NoReading is absent from the modules that an earlier release has compiled.
	NoReading bool `json:"no_reading,omitzero" doc:"It has labels, and is not read-only: a setting, an index, or only part of traps."`
}

// Traps counts the module's notifications.
func (m *Module) Traps() (n int) {
	for _, o := range m.Objects {
		if o.Trap {
			n++
		}
	}
	return n
}

// indexBytes is the memory of one object in a Table.
const indexBytes = 320

var numericOID = lazy.MustCompile(`^\d+(\.\d+){0,127}$`)

// Modules declares compiled modules.
var Modules = resource.Declare(resource.Declaration[Module]{
	Name: "mib", Plural: "mibs", Class: "mib", Write: futago.RoleOperator, Limit: 1000,
	Doc:     "A compiled MIB module names SNMP traps and their bindings.",
	Example: "name: ACME-MIB\nobjects:\n  - {name: acmeFanFailed, oid: 1.3.6.1.4.1.32473.0.1, trap: true}",
	Validate: func(m *Module) error {
		for i, o := range m.Objects {
			if o.Name == "" || !numericOID.MatchString(o.OID) {
				return fmt.Errorf("objects[%d]: needs a name and a numeric OID without a leading dot", i)
			}
		}
		return nil
	},
	// The API, the rules and the monitors each have a table.
	Estimate: func(m *Module) resource.Cost {
		return resource.Cost{Bytes: 2*resource.Size(m) + 3*int64(len(m.Objects))*(indexBytes+int64(len(m.Name)))}
	},
	Columns: []string{"names", "traps"},
	Row:     func(m *Module) []string { return []string{strconv.Itoa(len(m.Objects)), strconv.Itoa(m.Traps())} },
})

// Table translates between names and OIDs. It is safe for concurrent use.
type Table struct {
	byOID  map[string]*Object
	byName map[string][]string // also by MODULE::name
	// Vocabulary is computed on first use.
	Vocabulary func() *Vocabulary
}

// NewTable indexes the built-in names and modules. The first name of an OID is displayed.
func NewTable(modules []Module) *Table {
	t := &Table{byOID: map[string]*Object{}, byName: map[string][]string{}}
	t.Vocabulary = sync.OnceValue(func() *Vocabulary { return vocabularyOf(modules) })
	listed := map[[2]string]bool{} // only for names with several OIDs
	for _, m := range append(builtin(), modules...) {
		for i, o := range m.Objects {
			if old := t.byOID[o.OID]; old == nil || old.Name == o.Name && (len(o.Labels) > len(old.Labels) || o.Format != "") {
				t.byOID[o.OID] = &m.Objects[i]
			}
			for _, name := range []string{o.Name, m.Name + "::" + o.Name} {
				switch oids, key := t.byName[name], [2]string{name, o.OID}; {
				case oids == nil:
					t.byName[name] = []string{o.OID}
				case oids[0] != o.OID && !listed[key]:
					t.byName[name], listed[key] = append(oids, o.OID), true
				}
			}
		}
	}
	return t
}

// DropNarrowed removes the names that have fewer OIDs than in another table. Call it before sharing t.
func (t *Table) DropNarrowed(before *Table) {
	maps.DeleteFunc(t.byName, func(name string, oids []string) bool { return len(oids) < len(before.byName[name]) })
}

// Load indexes the stored modules.
func Load(ctx context.Context, r record.Reader) (*Table, error) {
	modules, err := Modules.All(ctx, r)
	return NewTable(modules), err
}

// OIDs resolves a name, MODULE::name or numeric OID. Vendors may use the same name.
func (t *Table) OIDs(name string) []string {
	if oids := t.byName[name]; oids != nil {
		return oids
	}
	if oid := strings.TrimPrefix(name, "."); strings.Contains(oid, ".") && numericOID.MatchString(oid) {
		return []string{oid}
	}
	return nil
}

// Resolve turns a name with an optional index, such as sysUpTime.0, into a numeric OID. It
// returns any other text unchanged.
func (t *Table) Resolve(oid string) (string, error) {
	name, _, _ := strings.Cut(oid, ".")
	switch oids := t.byName[name]; {
	case name == "" || numericOID.MatchString(name):
		return oid, nil
	case len(oids) == 0:
		return "", fmt.Errorf("no MIB defines %q; upload its MIB or use the numeric OID", name)
	case len(oids) > 1:
		return "", fmt.Errorf("several MIBs define %q; write MODULE::%[1]s", name)
	default:
		return oids[0] + oid[len(name):], nil
	}
}

// find returns the object with the longest prefix of an OID, and the rest of the OID.
func (t *Table) find(oid string) (Object, string) {
	for end := len(oid); end > 0; end = strings.LastIndexByte(oid[:end], '.') {
		if o := t.byOID[oid[:end]]; o != nil {
			return *o, oid[end:]
		}
	}
	return Object{}, oid
}

// Object returns the named OID at or above a variable.
func (t *Table) Object(oid string) Object {
	o, _ := t.find(strings.TrimPrefix(oid, "."))
	return o
}

// Objects yields every named OID once, in no order.
func (t *Table) Objects() iter.Seq[*Object] { return maps.Values(t.byOID) }

// DropAccess removes what a cluster below version 8 cannot store.
func (m *Module) DropAccess() {
	for i := range m.Objects {
		m.Objects[i].NoReading = false
	}
}

// Line describes a trap with names, as in "linkDown ifIndex.3=3, ifOperStatus.3=down(2)".
func (t *Table) Line(f *futago.SNMPFields) string {
	line := make([]byte, 0, 512)
	add := func(parts ...string) {
		for _, p := range parts {
			line = append(line, p...)
		}
	}
	o, rest := t.find(f.TrapOID)
	add(o.Name, rest)
	separator := " "
	for _, v := range f.Varbinds {
		o, rest = t.find(v.OID)
		add(separator, o.Name, rest, "=")
		if label := o.Labels[v.Value]; label != "" {
			add(label, "(", v.Value, ")")
		} else {
			add(o.formatted(v.Value))
		}
		separator = ", "
	}
	return string(line)
}

// Binding returns the value of a trap's first binding at or below a name or OID.
func (t *Table) Binding(f *futago.SNMPFields, name string) string {
	_, value := t.binding(f, name)
	return value
}

// Label is Binding, but returns the value's label or format if its MIB has one.
func (t *Table) Label(f *futago.SNMPFields, name string) string {
	oid, value := t.binding(f, name)
	o, _ := t.find(oid)
	return cmp.Or(o.Labels[value], o.formatted(value))
}

func (t *Table) binding(f *futago.SNMPFields, name string) (oid, value string) {
	for _, oid := range t.OIDs(name) {
		for _, v := range f.Varbinds {
			if rest, ok := strings.CutPrefix(v.OID, oid); ok && (rest == "" || rest[0] == '.') {
				return v.OID, v.Value
			}
		}
	}
	return "", ""
}
