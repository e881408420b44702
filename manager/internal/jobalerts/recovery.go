package jobalerts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// failedNodes returns the nodes on which a job failed, unless a success on any node is enough.
func (j *job) failedNodes() (list []futago.FacilityID) {
	if j.def.Nodes != "" && j.def.Nodes != futago.JobOnAll {
		return nil
	}
	for _, run := range j.failedRuns() {
		if run.Node != "" {
			list = append(list, run.Node)
		}
	}
	return list
}

// unproven records that a failure ends without a success, so the alert cannot end as a recovery.
func (u *unitFailures) unproven(reason string) {
	if len(u.Unproven) < maxNamed && !slices.Contains(u.Unproven, reason) {
		u.Unproven = append(u.Unproven, strings.ToValidUTF8(reason[:min(len(reason), alert.MaxText)], ""))
	}
}

// noteUntried records the nodes on which a job failed, and on which a later session no longer runs it.
func (r *round) noteUntried(ctx context.Context, s *session, u *unitFailures, f failure) error {
	j, where := s.job(f.Job), f.Where
	if j == nil || f.Session == s.id {
		return nil
	}
	if f.NoNode {
		u.unproven(s.title(j) + " had no node to run on in session " + f.Session)
	}
	if f.More {
		earlier, err := r.session(ctx, f.Session)
		if err != nil {
			return err
		}
		if earlier == nil || earlier.job(f.Job) == nil {
			u.unproven("the record of where " + string(f.Job) + " failed has expired")
			return nil
		}
		where = earlier.job(f.Job).failedNodes()
	}
	tried := map[futago.FacilityID]bool{}
	for _, run := range j.runs {
		tried[run.Node] = true
	}
	var left []string
	for _, node := range where {
		if !tried[node] {
			left = append(left, string(node))
		}
	}
	if left != nil {
		u.unproven("unit " + string(s.unit) + " no longer runs " + string(f.Job) + " on " + few(left, ", "))
	}
	return nil
}

// repairs reports whether an ended session ends a failure.
func (r *round) repairs(ctx context.Context, s *session, u *unitFailures, f failure) (_ bool, err error) {
	j := s.job(f.Job)
	if j == nil || s.day < f.Day || f.Session != s.id && j.EndedAt.Before(f.At) {
		return false, nil
	}
	if other, err := r.otherInput(ctx, s, f); other || err != nil {
		return false, err
	}
	if set := j.overruled(); set != nil && f.Session == s.id && !j.succeeded() {
		u.unproven(s.title(set) + " was set to normal " + set.Detail)
		return true, nil
	}
	if s.needless(f) {
		older, err := r.precedes(ctx, s, j, f)
		if !older {
			u.unproven("the error handler " + string(f.Job) + " is no longer needed, but has not succeeded since it failed")
		}
		return !older, err
	}
	var set string
	if f.Session == s.id && j.Status == futago.JobNormal {
		if set, err = r.setWithin(ctx, s, j); err != nil {
			return false, err
		}
	}
	there := func(run futago.SessionRun) bool { return run.Node == f.Node && run.Status == futago.JobNormal }
	if !j.succeeded() && set == "" || f.Node != "" && f.Session != s.id && !slices.ContainsFunc(j.runs, there) {
		return false, nil
	}
	if older, err := r.precedes(ctx, s, j, f); older || err != nil {
		return false, err
	}
	if left, err := r.leavesWork(ctx, s, u, f); left || err != nil {
		return false, err
	}
	for _, run := range j.runs {
		if failing, err := r.stillFailing(ctx, run.Child); failing || err != nil {
			return false, err
		}
	}
	if set != "" {
		u.unproven(set)
	}
	return true, r.noteUntried(ctx, s, u, f)
}

// origin names the job or schedule that started a session with variables, if any.
func (s *session) origin() string {
	switch run := strings.Split(s.work.Trigger.Run, "~"); {
	case len(s.work.Given) == 0:
	case len(run) > 1:
		return "job " + run[1]
	case s.work.Trigger.Kind == "schedule":
		return "schedule " + s.work.Trigger.By
	}
	return ""
}

// otherInput reports whether a session has neither the origin nor the variables of a failure, as
// when two jobs start one unit for two regions. One origin's variables may change with the day.
func (r *round) otherInput(ctx context.Context, s *session, f failure) (bool, error) {
	if f.Origin == "" || f.Origin == s.origin() || s.work.ForDay() && f.Origin == "schedule "+s.work.Trigger.Values["name"] {
		return false, nil
	}
	failed, err := r.session(ctx, f.Session)
	return failed == nil || !maps.Equal(failed.work.Given, s.work.Given), err
}

// setWithin describes the first job in j or its nested sessions that an operator ended as normal, if any.
func (r *round) setWithin(ctx context.Context, s *session, j *job) (string, error) {
	if j.overruled() == j {
		return s.title(j) + " was set to normal " + j.Detail, nil
	}
	for _, k := range j.inner {
		if text, err := r.setWithin(ctx, s, k); text != "" || err != nil {
			return text, err
		}
	}
	if len(j.runs) == 0 || j.runs[0].Child == "" {
		return "", nil
	}
	child, err := r.session(ctx, j.runs[0].Child)
	if child == nil || child.whole == nil {
		return "", err
	}
	return r.setWithin(ctx, child, child.whole)
}

// precedes reports whether a session began before that of a failure and for another run, so that its success says nothing about it.
func (r *round) precedes(ctx context.Context, s *session, j *job, f failure) (bool, error) {
	if f.Session == s.id {
		return false, nil
	}
	failed, err := r.session(ctx, f.Session)
	if failed == nil { // it has expired
		return j.StartedAt.Before(f.At), err
	}
	return s.number < failed.number && !s.work.Overlaps(failed.work), nil
}

// stillFailing reports whether a nested session ended with a job that has not succeeded since it failed.
func (r *round) stillFailing(ctx context.Context, id string) (bool, error) {
	if id == "" {
		return false, nil
	}
	child, err := r.session(ctx, id)
	if err != nil || child == nil {
		return false, err
	}
	u, err := r.unitFailures(ctx, child.unit)
	if err != nil {
		return false, err
	}
	left, err := r.unrepaired(ctx, child, u) // a parent may be reviewed before its child
	for _, f := range left.Failures {
		j := child.job(f.Job)
		if j == nil || err != nil || f.Origin != "" && f.Origin != child.origin() {
			continue
		}
		if !j.succeeded() {
			return true, nil
		}
		// The failure of a later run belongs to that run's parent.
		var older bool
		older, err = r.precedes(ctx, child, j, f)
		if !older && f.Day <= child.day && f.At.Before(j.EndedAt) {
			return true, err
		}
	}
	return false, err
}

// resolve drops the failures that an ended session has repaired, and ends the alert with the last.
func (r *round) resolve(ctx context.Context, s *session) error {
	u, err := r.unitFailures(ctx, s.unit)
	if err != nil {
		return err
	}
	if len(u.Failures) == 0 { // an earlier release may have raised the alert
		if r.alerts.IsOpen(failedSubject(s.unit)) && s.event != 0 && s.whole.Job == s.unit && s.whole.succeeded() {
			r.alerts.Send(about(s.id, jobSignal(jobFailed, string(s.unit), s.unit, alert.OK, s.title(s.whole)+" succeeded")))
		}
		return nil
	}
	names, before, last := u.jobs(""), u.priority(), s
	dropped := r.drop(s.unit, u, func(f failure) bool {
		var by *session
		if err == nil {
			by, err = r.repairer(ctx, s, u, f)
		}
		last = cmp.Or(by, last)
		return by != nil
	})
	if err != nil || !dropped {
		return err
	}
	failing := u.jobs("")
	for _, name := range names {
		if !slices.Contains(failing, name) && !slices.Contains(u.Repaired, name) && len(u.Repaired) < maxFailures {
			u.Repaired = append(u.Repaired, name)
		}
	}
	if len(u.Failures) > 0 && u.priority() != before {
		open, err := r.isOpen(ctx, failedSubject(s.unit))
		if open {
			r.alerts.Send(about(s.id, jobSignal(jobFailed, string(s.unit), s.unit, u.priority(), "only warnings remain: "+few(u.jobs(""), ", "))))
		}
		return err
	} else if len(u.Failures) > 0 {
		return r.refreshEarlier(ctx, s.unit, u)
	}
	r.end(s.unit, u, few(u.Repaired, ", ")+" succeeded", last.id)
	return nil
}

// unrepaired returns a unit's failures without those that a session has repaired so far.
func (r *round) unrepaired(ctx context.Context, s *session, u *unitFailures) (left unitFailures, _ error) {
	for _, f := range u.Failures {
		repaired, err := r.repairs(ctx, s, &unitFailures{}, f)
		if err != nil {
			return left, err
		}
		if !repaired {
			left.Failures = append(left.Failures, f)
		}
	}
	return left, nil
}

// refreshEarlier keeps an open alert from naming failures that have been repaired.
func (r *round) refreshEarlier(ctx context.Context, unit futago.JobID, u *unitFailures) error {
	open := r.alerts.Get(failedSubject(unit))
	head, _, namesEarlier := strings.Cut(open.Message, earlierText)
	session := open.Session
	if !namesEarlier || session == "" {
		return nil
	}
	if !slices.ContainsFunc(u.Failures, func(f failure) bool { return f.Session == session }) {
		last := u.Failures[len(u.Failures)-1]
		head, session = "job "+string(last.Job)+" of "+string(unit)+" failed", last.Session
		if old, err := r.session(ctx, session); err != nil {
			return err
		} else if old != nil && old.job(last.Job) != nil {
			head = old.describe(old.job(last.Job))
		}
	}
	s := about(session, jobSignal(jobFailed, string(unit), unit, u.priority(), head+u.earlier(session)))
	s.Kind = alert.Refresh
	r.alerts.Send(s)
	return nil
}

// end closes a unit's alert. That is a recovery only if each failure was followed by a success.
func (r *round) end(unit futago.JobID, u *unitFailures, recovery, session string) {
	if len(u.Unproven) == 0 {
		r.alerts.Send(about(session, jobSignal(jobFailed, string(unit), unit, alert.OK, recovery)))
	} else {
		r.alerts.Send(about(session, jobSignal(jobFailed, string(unit), unit, alert.Removed, few(u.Unproven, "; "))))
	}
	u.Unproven, u.Repaired = nil, nil
}

// drop removes failures and reports whether there were any to remove.
func (r *round) drop(unit futago.JobID, u *unitFailures, gone func(failure) bool) bool {
	before := len(u.Failures)
	u.Failures = slices.DeleteFunc(u.Failures, gone)
	if len(u.Failures) == before {
		return false
	}
	r.failing[unit] = u
	return true
}

// closeRemovedUnits closes the alerts of failed jobs that can no longer succeed.
func (r *round) closeRemovedUnits(ctx context.Context) error {
	for _, subject := range r.alerts.Open(jobFailed) {
		if r.full() {
			continue
		}
		id := futago.JobID(subject.Key)
		def, err := r.replica.Store.JobUnit(ctx, id)
		removed := futago.CodeOf(err) == futago.CodeNotFound
		if err != nil && !removed {
			return err
		}
		u, err := r.unitFailures(ctx, id)
		if err != nil {
			return err
		}
		dropped := r.drop(id, u, func(f failure) bool {
			gone := findJob(&def.Job, f.Job) == nil
			if gone {
				u.unproven("unit " + subject.Key + " no longer has " + string(f.Job))
			}
			return gone
		})
		if removed {
			u.Unproven = []string{"unit " + subject.Key + " was removed"}
		}
		if removed || dropped && len(u.Failures) == 0 {
			r.end(id, u, "", "")
		}
	}
	return nil
}
