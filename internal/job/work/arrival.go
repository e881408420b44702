package work

import (
	"maps"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Waiting has the arrivals whose sessions have not started, each by its ID. Apply deletes one in
// the entry that starts a session for it.
const Waiting record.Class[Record] = "waiting arrival"

// MaxWaiting bounds the waiting arrivals of a trigger. Its agents keep further files.
const MaxWaiting = 5000

// Arrival is one file as its trigger has found it.
type Arrival struct {
	Trigger string
	Node    futago.FacilityID
	Path    string
	// Size and Changed are the trigger's values of these names.
	Size, Changed string
}

// ArrivalOf returns the file of a session's cause, which a repair by hand passes on. It is zero for other work.
func ArrivalOf(cause futago.JobTrigger) Arrival {
	v := cause.Values
	if v["node"] == "" || v["path"] == "" || v["changed"] == "" || cause.Kind == "event" {
		return Arrival{}
	}
	return Arrival{v["name"], futago.FacilityID(v["node"]), v["path"], v["size"], v["changed"]}
}

// IsArrival reports whether the work is that of a file.
func (r *Record) IsArrival() bool { return ArrivalOf(r.Cause) != Arrival{} }

// ChangedAt formats a modification time as the value trigger.changed.
func ChangedAt(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// Purpose identifies what an arrival's file is taken for: its unit, part and inputs. It leaves out
// those that depend on when a trigger has found the file.
func (r *Record) Purpose() string {
	values := maps.Clone(r.Inputs)
	for _, name := range []string{DayInput, "trigger.size", "trigger.changed"} {
		delete(values, name)
	}
	return derive(r.Unit, string(r.Part), 0, values)
}
