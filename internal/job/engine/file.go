package engine

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/run/consumed"
)

// addFileCheck has the session's file checked before an order of a job starts. The first jobs of
// each attempt are checked. Later ones are only kept from getting a path that holds another
// arrival, because an earlier job may have moved or changed the file.
func (s *session) addFileCheck(i int, node *futago.Node, o *futago.RunOrder) {
	if !s.hasFile() || !s.jobs[i].acts() {
		return
	}
	file, retried := s.Work.File, s.jobs[0].Retried
	repair := retried || s.Work.Continues || s.Trigger.Kind == "manual"
	first := retried || (!file.Begun && !s.hasActed())
	getsPath := work.UsesVariable(s.jobs[i].def, func(name string) bool {
		value, err := s.value(i, node, name)
		return err == nil && value == file.Path
	})
	if (!first && !getsPath) || (file.EachChange && !repair) {
		return
	}
	c := consumed.Check{SessionFile: *file}
	if first && (getsPath || repair) && !file.AsIs {
		c.Unchanged = true
		c.Present = getsPath || !s.mayHaveMovedFile()
	}
	c.AddTo(o)
}

func (s *session) hasFile() bool { return s.Work != nil && s.Work.File != nil }

// acts reports whether a job is of a kind that can read or move a file. The others only wait, ask or receive.
func (j *job) acts() bool {
	sends := j.def.Transfer != nil && j.def.Transfer.Step == futago.JobSend
	return sends || j.def.Run != nil || j.def.HTTP != nil || j.def.Start != nil
}

// setRetried notes whether the next jobs are the first of a retry.
func (s *session) setRetried(retried bool) {
	if s.hasFile() && s.jobs[0].Retried != retried {
		s.jobs[0].Retried = retried
		s.changed(0)
	}
}

// mayHaveMovedFile reports whether a part of the work is done, or may be done by a session around this one.
func (s *session) mayHaveMovedFile() bool {
	for i := range s.jobs {
		j := &s.jobs[i]
		if j.acts() && (j.overruled() || slices.ContainsFunc(j.runs, func(r run) bool { return r.succeeded() })) {
			return true
		}
	}
	return s.Work.Parent != ""
}

// hasActed reports whether a job that acts has had its turn in this session.
func (s *session) hasActed() bool {
	for i := range s.jobs {
		j := &s.jobs[i]
		if j.acts() && j.State == futago.JobEnded && slices.ContainsFunc(j.runs, isOwnOrder) {
			return true
		}
	}
	return false
}

// isOwnOrder reports whether a run is not the kept result of an earlier session.
func isOwnOrder(r run) bool { return r.Run != "" && r.From == "" }
