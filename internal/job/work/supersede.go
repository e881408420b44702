package work

import (
	"regexp"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// date matches a date within a value. Apply uses it, so changing it needs a new cluster version.
var date = regexp.MustCompile(`(?:^|\D)(20\d\d)[-/]?(0[1-9]|1[0-2])[-/]?([0-3]\d)`)

// Dated reports whether some inputs name a day: the business day, a trigger's date, or a variable with one.
func Dated(inputs map[string]string) bool {
	for name, value := range inputs {
		if name != "trigger.message" && date.MatchString(value) {
			return true
		}
	}
	return false
}

// ByHand reports whether an operator started a session, or one around it.
func ByHand(s *futago.JobSession) bool { return s.Trigger.Kind == "manual" || s.Work.ByHand }

// CountsItself reports whether every run like this one counts, and not only the latest. Starts by
// hand for one day are attempts at the same thing.
func (r *Record) CountsItself(u *futago.JobUnit, byHand bool) bool {
	byDefault := r.OfFile() || (Dated(r.Inputs) && !byHand)
	return u.EveryRun || r.LostFiles() || (byDefault && !u.LatestOnly)
}

// Counting is [Record.CountsItself] as far as a definition shows it. why completes "because it".
func Counting(u *futago.JobUnit) (everyRun bool, why string) {
	switch {
	case u.EveryRun:
		return true, "has every_run"
	case u.LatestOnly:
		return false, "has latest_only"
	}
	ofDayOrFile := []string{DayInput, "trigger.date", "trigger.due", "trigger.at", "trigger.path", "trigger.file", "trigger.size", "trigger.changed"}
	for _, name := range Uses(u) {
		if slices.Contains(ofDayOrFile, name) {
			return true, "uses " + name
		}
	}
	for _, v := range u.Variables {
		if v.Type == futago.JobTypeDate && v.Ask != "" {
			return true, "asks for the date " + v.Name
		}
	}
	return false, "uses neither its day nor a file, unless through a variable or a nested unit"
}

// Superseded reports whether a later success has closed the work without doing it.
func (r *Record) Superseded() bool { return r.Waiver != nil && r.Waiver.Why == Superseded }

// doneBy reports whether a session of other work with equal inputs does the record's jobs. A run by
// hand does, unless the day has changed and no input says which one is meant.
func (r *Record) doneBy(s *futago.JobSession) bool {
	switch {
	case r.Start != "":
		return false
	case s.ClusterVersion < clusterversion.V5, s.Work.Helps == r.ID:
		return true
	}
	return ByHand(s) && (s.Day == r.Day || Dated(r.Inputs))
}

// Credited returns the record as it would be if a session that may supersede it had done its jobs.
func (r *Record) Credited(s *batch.Session) *Record {
	if s.Start.Work.ID == r.ID || !r.Counts(s) {
		return r
	}
	trial := r.Within(func(futago.JobID) bool { return true })
	trial.Waiver = nil
	for i := range trial.Jobs {
		if trial.Jobs[i].Why == Superseded {
			trial.Jobs[i].Nested = ""
		}
	}
	trial.addOther(newAttempt(s))
	trial.settle()
	return trial
}

// supersede closes the record if a session has succeeded in all that it has left. Its jobs stay owed.
func (r *Record) supersede(s *batch.Session) {
	trial := r.Credited(s)
	if !trial.Troubled {
		recovery := s.Start.Day == r.Day && trial.Complete()
		r.Waive(Waiver{Work: r.ID, Why: Superseded, At: trial.Last().At, Session: s.Start.ID, Recovery: recovery})
	}
}
