package device

import (
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/monitoring/device/snmpagent"
)

// recording is an [snmpagent.Agent] that answers from variables by OID.
type recording struct {
	variables map[string]string
	order     []string
}

// newRecording keeps the map.
func newRecording(variables map[string]string) *recording {
	return &recording{variables, slices.SortedFunc(maps.Keys(variables), CompareOIDs)}
}

// Get implements [snmpagent.Agent].
func (r *recording) Get(oid string) (string, error) { return r.variables[oid], nil }

func (r *recording) after(oid string) []string {
	i, found := slices.BinarySearchFunc(r.order, oid, CompareOIDs)
	if found {
		i++
	}
	return r.order[i:]
}

// After implements [snmpagent.Agent].
func (r *recording) After(oid string, count int) (list []snmpagent.Variable, _ error) {
	rest := r.after(oid)
	for _, name := range rest[:min(count, len(rest))] {
		list = append(list, snmpagent.Variable{OID: name, Value: r.variables[name]})
	}
	return list, nil
}

// Walk implements [snmpagent.Agent].
func (r *recording) Walk(oid string) (map[string]string, error) {
	rows := map[string]string{}
	for _, name := range r.after(oid) {
		index, below := strings.CutPrefix(name, oid+".")
		if !below {
			break
		}
		rows[index] = r.variables[name]
	}
	return rows, nil
}
