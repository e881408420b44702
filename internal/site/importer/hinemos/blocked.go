package hinemos

import (
	"slices"

	"github.com/futago/futago/internal/futago"
)

// protect keeps deadlines and stops from starting what comes after a job that is not fully converted.
func (u *unit) protect() {
	waits := u.waits()
	for _, j := range u.jobs {
		if j.blocked {
			j.blocked = false
			j.delay(waits, true)
		}
	}
	for _, j := range u.jobs {
		j.awaited = waits[j] != nil || j.parent != nil && j.parent.awaited
		u.attempt(j.source, func() { u.limitDeadlines(j) })
		timesOut := slices.ContainsFunc(j.out.Deadlines, func(d futago.JobDeadline) bool { return d.Else == futago.JobVerbStop })
		for _, w := range waits[j] {
			w.condition.UnlessStopped = (j.blocked || j.behind) && !timesOut
		}
	}
}

// waiter is a job with one of its conditions.
type waiter struct {
	*job
	condition *futago.JobCondition
}

// waits returns the conditions by the job that they refer to.
func (u *unit) waits() map[*job][]waiter {
	sources, waits := map[string]*job{}, map[*job][]waiter{}
	for _, j := range u.jobs {
		sources["end."+string(j.out.ID)] = j
	}
	for _, v := range u.out.Variables {
		sources[v.Name] = sources["end."+string(v.Job)]
	}
	for _, j := range u.jobs {
		j.out.When.Each(func(w *futago.JobCondition) {
			for _, name := range []string{"end." + string(w.Job), w.Variable} {
				if target := sources[name]; target != nil {
					waits[target] = append(waits[target], waiter{j, w})
				}
			}
		})
	}
	return waits
}

// delay marks a job as blocked, or else as behind, and then all that may wait for it.
func (j *job) delay(waits map[*job][]waiter, blocked bool) {
	if j == nil || blocked && (j.blocked || j.out.Skip && !j.out.Hold) || !blocked && j.behind {
		return
	}
	if blocked {
		j.blocked = true
		j.parent.delay(waits, true)
	} else {
		j.behind = true
	}
	for _, child := range j.children {
		if j.behind || j.out.Hold {
			child.delay(waits, false)
		}
	}
	for _, w := range waits[j] {
		w.delay(waits, false)
		if w.parent != j.parent || w.condition.Unit != "" {
			w.parent.delay(waits, true) // it runs meanwhile
		}
	}
}

// limitDeadlines removes the actions that could end a job while it waits for a person.
func (u *unit) limitDeadlines(j *job) {
	for i := range j.out.Deadlines {
		switch d := &j.out.Deadlines[i]; {
		case d.Else == "":
		case j.blocked || j.behind && d.Running == 0 && d.Else != futago.JobVerbHold:
			d.Else = ""
			u.leaveOut("the action of its %s deadline, which would pass over work that is not imported", d.Must)
		case j.stopNotes[d.Must] == "":
		case j.behind:
			u.approximate("the limit on its running time still acts: %s", j.stopNotes[d.Must])
		default:
			u.approximate("%s", j.stopNotes[d.Must])
		}
	}
}

// keepOpen keeps a net that others wait for from ending because a blocked job in it was stopped.
func (u *unit) keepOpen(net *job) {
	var done []futago.JobCondition
	var last []futago.JobID
	for _, j := range net.children {
		if j.blocked {
			done = append(done, futago.JobCondition{Job: j.out.ID, Ended: []futago.JobStatus{futago.JobAny}, UnlessStopped: true})
		}
		if j.successors == nil {
			last = append(last, j.out.ID)
		}
	}
	if done == nil || !net.awaited {
		return
	}
	if net.out.DecidedBy == nil {
		net.out.DecidedBy = last
	}
	m := marker(net.out.ID+".done", "Waits for the work that is not imported", 0)
	m.When = combine(false, done)
	net.out.Jobs = append(net.out.Jobs, m)
	u.approximate("it gets a job .done, which runs nothing and keeps it from ending without the work that is not imported")
}
