package work

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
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

// Readers returns the jobs of a session that get a file's path, and that are done on any node.
func (r *Record) Readers(s *futago.JobSession, path string) []futago.JobID {
	isPath := func(name string) bool { return name == "trigger.path" || s.Given[name] == path }
	return r.jobsWhere(func(j JobRecord) bool {
		done := j.State == Done || slices.ContainsFunc(j.Nodes, func(n NodeResult) bool { return n.State == Done })
		def := batch.Find(&s.Unit.Job, j.Job)
		return done && def != nil && keepsRead(def) && UsesVariable(def, isPath)
	})
}

// keepsRead reports whether a job's result can rest on a file's content. Of a transfer, only what was received is kept.
func keepsRead(def *futago.Job) bool {
	sends := def.Transfer != nil && def.Transfer.Step == futago.JobSend
	return !sends && def.File == nil && def.Approval == nil
}

// FileVariables returns the variables that name a file, by its path or its name, given these values.
func FileVariables(given map[string]string, file string) []string {
	names := []string{"trigger.path", "trigger.file"}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if strings.Contains(given[name], file) {
			names = append(names, name)
		}
	}
	return names
}

// GetsFile reports whether a job can read or move the file that some variables name.
func GetsFile(def *futago.Job, variables []string) bool {
	return def != nil && acts(def) && UsesVariable(withoutLogName(def), func(name string) bool { return slices.Contains(variables, name) })
}

func acts(def *futago.Job) bool {
	return def.Run != nil || def.HTTP != nil || def.Transfer != nil || def.Start != nil
}

// Origin returns the job from which a retry repeats all of some jobs: one of them, or else the whole.
func Origin(s *futago.JobSession, jobs []futago.JobID) futago.JobID {
	for _, first := range jobs {
		later := followers(&s.Unit, []futago.JobID{first})
		switch {
		case slices.ContainsFunc(jobs, func(id futago.JobID) bool { return id != first && !later[id] }):
		case batch.Find(&s.Unit.Job, first).Transfer != nil:
			return futago.JobID(strings.TrimSuffix(string(first), "."+futago.JobReceive))
		default:
			return first
		}
	}
	return whole(s)
}
