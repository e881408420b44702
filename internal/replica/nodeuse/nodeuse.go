// Package nodeuse is the stored form of a monitor's uses, which are the values and pauses of single nodes.
// From cluster version 9, each use is a document of its own. Readers get the monitor with its uses, byte for
// byte as it was written, so its revision does not depend on the form.
package nodeuse

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/futago/futago/internal/replica/record"
)

const (
	// Monitors is the class of the documents that have uses.
	Monitors = "monitor"
	// Class is that of the uses. Their names are MONITOR/NODE.
	Class = "monitor use"
)

const (
	usesKey   = `,"uses":`
	originKey = `,"from":`
)

// Name returns the name of one node's use of a monitor.
func Name(monitor, node string) string { return monitor + "/" + node }

// Cut is the inverse of [Name]. It returns the name of a monitor as it is.
func Cut(name string) (monitor, node string, isUse bool) { return strings.Cut(name, "/") }

// Of selects the uses of a monitor.
func Of(monitor string) record.Range { return record.Prefix(Name(monitor, "")) }

// Monitor is the documents of one monitor. It is immutable.
type Monitor struct {
	// Shared is the monitor without those uses.
	Shared json.RawMessage
	// Uses are sorted by name.
	Uses []record.Doc
}

// Split takes the uses out of a monitor. One that [Monitor.Join] would not restore stays whole, such
// as one whose author has listed the nodes in another order.
func Split(monitor record.Doc) Monitor {
	doc, whole := monitor.Value, Monitor{Shared: monitor.Value}
	list := gjson.GetBytes(doc, "uses")
	if !list.IsArray() || !bytes.HasSuffix(doc[:list.Index], []byte(usesKey)) {
		return whole
	}
	m := Monitor{Shared: slices.Concat(doc[:list.Index-len(usesKey)], doc[list.Index+len(list.Raw):])}
	previous := ""
	for _, use := range list.ForEach {
		name := Name(monitor.Name, use.Get("node").Str)
		if name <= previous {
			return whole
		}
		m.Uses = append(m.Uses, record.Doc{Class: Class, Name: name, Value: json.RawMessage(use.Raw)})
		previous = name
	}
	if !bytes.Equal(m.Join(), doc) {
		return whole
	}
	return m
}

// Join returns the monitor with its uses, which precede its origin.
func (m Monitor) Join() json.RawMessage {
	if len(m.Uses) == 0 || len(m.Shared) == 0 {
		return m.Shared
	}
	at := len(m.Shared) - len("}")
	if origin := gjson.GetBytes(m.Shared, "from"); origin.Index > len(originKey) {
		at = origin.Index - len(originKey)
	}
	size := len(m.Shared) + len(usesKey) + len("]")
	for _, use := range m.Uses {
		size += len(",") + len(use.Value)
	}
	doc := append(make([]byte, 0, size), m.Shared[:at]...)
	doc = append(doc, usesKey+"["...)
	for _, use := range m.Uses {
		doc = append(doc, use.Value...)
		doc = append(doc, ',')
	}
	doc[len(doc)-1] = ']'
	return append(doc, m.Shared[at:]...)
}

func (m Monitor) find(name string) (int, bool) {
	return slices.BinarySearchFunc(m.Uses, name, func(d record.Doc, name string) int { return strings.Compare(d.Name, name) })
}

// Use returns the use with a name. It has no value if there is none.
func (m Monitor) Use(name string) record.Doc {
	if i, found := m.find(name); found {
		return m.Uses[i]
	}
	return record.Doc{Class: Class, Name: name}
}

// With returns the monitor after the write of one use, which may be a deletion.
func (m Monitor) With(use record.Doc) Monitor {
	i, found := m.find(use.Name)
	before, after := m.Uses[:i], m.Uses[i:]
	if found {
		after = after[1:]
	}
	var written []record.Doc
	if len(use.Value) > 0 {
		written = []record.Doc{use}
	}
	return Monitor{m.Shared, slices.Concat(before, written, after)}
}
