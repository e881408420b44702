package batch

import "github.com/futago/futago/internal/futago"

// jobOrder tells which jobs of a unit wait for which.
type jobOrder struct {
	unit *futago.JobUnit
	byID map[futago.JobID]*futago.Job
	net  map[*futago.Job]*futago.Job
}

func newJobOrder(u *futago.JobUnit) *jobOrder {
	o := &jobOrder{unit: u, byID: map[futago.JobID]*futago.Job{}, net: map[*futago.Job]*futago.Job{}}
	eachJob(&u.Job, func(j *futago.Job) {
		o.byID[j.ID] = j
		for i := range j.Jobs {
			o.net[&j.Jobs[i]] = j
		}
	})
	return o
}

// eachJob visits a job and all within it. It does nothing for nil.
func eachJob(top *futago.Job, visit func(*futago.Job)) {
	First(top, func(j *futago.Job) bool {
		visit(j)
		return false
	})
}

// awaitedBy returns the jobs outside a net that may have to start between its start and its end.
func (o *jobOrder) awaitedBy(net *futago.Job) (list []*futago.Job) {
	seen := o.startedBefore(net)
	eachJob(net, func(j *futago.Job) { seen[j] = true })
	var need, follow func(*futago.Job)
	need = func(j *futago.Job) {
		if seen[j] {
			return
		}
		seen[j] = true
		list = append(list, j)
		need(o.net[j])
		follow(j)
	}
	follow = func(j *futago.Job) {
		for _, id := range o.unit.Sources(j) {
			eachJob(o.byID[id], need)
		}
		j.When.Each(func(c *futago.JobCondition) { eachJob(o.target(c), need) })
	}
	for i := range net.Jobs {
		eachJob(&net.Jobs[i], follow)
	}
	return list
}

// startedBefore returns the jobs that are certain to need no slot once a job has started: the nets
// around it, and what it or they have waited for.
func (o *jobOrder) startedBefore(j *futago.Job) map[*futago.Job]bool {
	started := map[*futago.Job]bool{}
	ended := func(last *futago.Job) {
		for ; last != nil && !started[last]; last = o.target(last.When) { // a group may be unmet before all its jobs have ended
			eachJob(last, func(inner *futago.Job) { started[inner] = true })
		}
	}
	var met func(*futago.JobCondition)
	met = func(c *futago.JobCondition) {
		if c == nil {
			return
		}
		ended(o.target(c))
		for i := range c.All {
			met(&c.All[i])
		}
	}
	for ; j != nil; j = o.net[j] {
		started[j] = true
		met(j.When)
	}
	return started
}

// target returns the job of the same session that a single condition names, or nil.
func (o *jobOrder) target(c *futago.JobCondition) *futago.Job {
	if c == nil || c.Unit != "" {
		return nil
	}
	return o.byID[c.Job]
}
