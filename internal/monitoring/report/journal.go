package report

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// replaced is what one change of the configuration has overwritten. With it, a later change
// does not alter the report of an earlier period.
type replaced struct {
	At time.Time `json:"at"`
	// Silences has nil for one that did not exist or was no maintenance window.
	Silences map[string]*alert.Silence `json:"silences,omitempty"`
	Monitors map[string]pace           `json:"monitors,omitempty"`
	// Uses has what some nodes had, for each monitor of which nothing else has changed. Below cluster version 9, Monitors has those too.
	Uses map[string]map[futago.FacilityID]ownPace `json:"uses,omitzero"`
	// Nodes were removed.
	Nodes []futago.FacilityID `json:"nodes,omitempty"`
	Moves []Move              `json:"moves,omitempty"`
}

// pace is how often a monitor checks, and how long a check may take.
type pace struct {
	Every   futago.Duration `json:"every"`
	Timeout futago.Duration `json:"timeout"`
	// Nodes have intervals of their own.
	Nodes  map[futago.FacilityID]futago.Duration `json:"nodes,omitempty"`
	Paused []futago.FacilityID                   `json:"paused,omitempty"`
}

func paceOf(m *monitoring.Monitor) pace {
	every := m.Interval()
	if m.Log != nil { // an agent repeats an unchanged result only at its heartbeat
		every = (monitoring.LogHeartbeat + every - 1).Truncate(every)
	}
	return pace{futago.Duration(every), futago.Duration(m.TimeLimit()), ownIntervals(m), pausedNodes(m)}
}

// journal is named by the steps of the configuration, whose order no clock can disturb.
const journal record.Class[replaced] = "report journal"

// Journal adds to a batch of the configuration what it replaces and the nodes that it moves or removes, unless the batch is full.
func Journal(ctx context.Context, r record.Reader, b *record.Batch, version clusterversion.Version, now time.Time, moves []Move, removed ...futago.FacilityID) error {
	entry := replaced{At: now.UTC(), Silences: map[string]*alert.Silence{}, Monitors: map[string]pace{}, Nodes: removed, Moves: moves}
	for _, w := range b.Writes {
		switch w.Class {
		case alert.Silences.Class:
			old, next, err := versions[alert.Silence](ctx, r, w)
			if err != nil {
				return err
			}
			old = old.Maintenance()
			if !reflect.DeepEqual(old, next.Maintenance()) {
				entry.Silences[w.Name] = old
			}
		case monitoring.Monitors.Class:
			old, next, err := versions[monitoring.Monitor](ctx, r, w)
			if err != nil {
				return err
			}
			if old != nil {
				entry.addMonitor(old, next, version)
			}
		}
	}
	if len(entry.Silences)+len(entry.Monitors)+len(entry.Uses)+len(entry.Nodes)+len(moves) == 0 {
		return nil
	}
	extended := *b
	if entry.Uses != nil {
		extended.Require(clusterversion.V9)
	}
	err := journal.Put(&extended, alert.DocName(b.Step), entry)
	if extended.Check() == nil {
		*b = extended
	}
	return err
}

// addMonitor notes what a change replaces of a monitor's pace. A removed monitor has no next version.
func (e *replaced) addMonitor(old, next *monitoring.Monitor, version clusterversion.Version) {
	before := paceOf(old)
	if next == nil {
		e.Monitors[old.Name] = before
		return
	}
	after := paceOf(next)
	own, isShared := before.differingFrom(after), before.Every != after.Every || before.Timeout != after.Timeout
	switch {
	case isShared, len(own) > 0 && version < clusterversion.V9:
		e.Monitors[old.Name] = before
	case len(own) > 0:
		if e.Uses == nil {
			e.Uses = map[string]map[futago.FacilityID]ownPace{}
		}
		e.Uses[old.Name] = own
	}
}

// versions returns an object before and after a write. An unreadable one counts as missing,
// so that it can still be replaced.
func versions[T any](ctx context.Context, r record.Reader, w record.Doc) (old, next *T, _ error) {
	decode := func(doc json.RawMessage) (v *T) {
		if json.Unmarshal(doc, &v) != nil {
			return nil
		}
		return v
	}
	stored, err := r.Get(ctx, w.Class, w.Name)
	return decode(stored), decode(w.Value), err
}

// ExpireJournal adds the deletion of some entries from before a time to a batch.
func ExpireJournal(ctx context.Context, r record.Reader, b *record.Batch, before time.Time) error {
	docs, err := r.Scan(ctx, string(journal), record.Range{Limit: journalPage})
	for _, d := range docs {
		var entry replaced
		if err := json.Unmarshal(d.Value, &entry); err != nil || !entry.At.Before(before) {
			return err
		}
		journal.Delete(b, d.Name)
	}
	return err
}

const journalPage = 50

// interest says which paces a report reads from the journal. The zero value has all.
type interest struct {
	// monitors, if set, are the only ones, sorted.
	monitors []string
	// node, if set, is the only one whose own interval and pause are read.
	node futago.FacilityID
}

// decode reads an entry. That of a template's monitor has the interval of each of its nodes, which few reports need.
func (in interest) decode(doc []byte) (entry replaced, err error) {
	if in.monitors == nil {
		err = json.Unmarshal(doc, &entry)
		return entry, err
	}
	entry.Monitors = map[string]pace{}
	fields := map[string]any{"at": &entry.At, "silences": &entry.Silences, "uses": &entry.Uses, "nodes": &entry.Nodes, "moves": &entry.Moves}
	for key, value := range gjson.ParseBytes(doc).ForEach {
		if key.Str != "monitors" {
			if field := fields[key.Str]; field != nil {
				err = errors.Join(err, json.Unmarshal([]byte(value.Raw), field))
			}
			continue
		}
		for name, old := range value.ForEach {
			if _, wanted := slices.BinarySearch(in.monitors, name.Str); wanted {
				p, failure := in.decodePace(old)
				entry.Monitors[strings.Clone(name.Str)], err = p, errors.Join(err, failure)
			}
		}
	}
	return entry, err
}

func (in interest) decodePace(stored gjson.Result) (p pace, err error) {
	if in.node == "" {
		err = json.Unmarshal([]byte(stored.Raw), &p)
		return p, err
	}
	for key, value := range stored.ForEach {
		switch key.Str {
		case "every":
			err = errors.Join(err, json.Unmarshal([]byte(value.Raw), &p.Every))
		case "timeout":
			err = errors.Join(err, json.Unmarshal([]byte(value.Raw), &p.Timeout))
		case "nodes":
			if own := value.Get(gjson.Escape(string(in.node))); own.Exists() {
				var every futago.Duration
				err = errors.Join(err, json.Unmarshal([]byte(own.Raw), &every))
				p.Nodes = map[futago.FacilityID]futago.Duration{in.node: every}
			}
		case "paused":
			for _, id := range value.ForEach {
				if id.Str == string(in.node) {
					p.Paused = []futago.FacilityID{in.node}
				}
			}
		}
	}
	return p, err
}

// walkJournal visits the entries from the newest to the oldest, until visit returns false.
func walkJournal(ctx context.Context, r record.Reader, in interest, visit func(replaced) bool) error {
	for within := (record.Range{Descending: true, Limit: journalPage}); ; {
		docs, err := r.Scan(ctx, string(journal), within)
		if err != nil || len(docs) == 0 {
			return err
		}
		for _, d := range docs {
			entry, err := in.decode(d.Value)
			if err := cmp.Or(ctx.Err(), err); err != nil || !visit(entry) {
				return err
			}
			within.Before = d.Name
		}
	}
}
