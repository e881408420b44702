package hinemos

import (
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// controls converts what skips, repeats, queues or times a job.
func (u *unit) controls(j *job) {
	e := j.definition
	for _, convert := range []func(*job, *element){u.skipping, u.repetition, u.queue} {
		u.guard(j, e, func() { convert(j, e) })
	}
	for _, must := range []string{"start", "end"} {
		var list []futago.JobDeadline
		if u.guard(j, e, func() { list = u.deadlines(j, e, must) }) {
			j.out.Deadlines = append(j.out.Deadlines, list...)
		}
	}
	u.guard(j, j.source, func() {
		switch unmatched, ends := endOf(j.source, "unmatch"), j.source.flag("unmatchEndFlg"); {
		case j.branch != nil:
			j.out.IfUnmet = new(j.encode(j.branch.excluded, unmetValue, true))
		case ends && j.source.child("objectGroup") != nil:
			j.out.IfUnmet = new(j.encode(unmatched, unmetValue, j.codeRead))
		}
	})
}

const operationSkip = 4

func (u *unit) skipping(j *job, e *element) {
	var causes []end
	j.out.Skip = e.flag("skip", "skip*")
	if j.out.Skip {
		causes = append(causes, endOf(e, "skip"))
	}
	if e.flag("calendar", "calendar*") {
		j.out.Calendar, causes = u.calendar(e.word("calendarId")), append(causes, endOf(e, "calendar"))
	}
	if e.flag("startDelay") && e.flag("startDelayOperation") && e.number("startDelayOperationType", 0) == operationSkip {
		causes = append(causes, endOf(e, "startDelayOperation"))
	}
	for i, cause := range causes {
		if i == 0 {
			j.out.IfSkipped = j.encode(cause, skippedValue, j.codeRead || j.branch != nil)
		} else if cause != causes[0] {
			u.approximate("it ends as %s whether a skip, its calendar or a delay keeps it from running", statuses[causes[0].status])
		}
	}
	j.out.Hold = e.flag("suspend") || j.out.Hold
}

func (u *unit) repetition(j *job, e *element) {
	for _, prefix := range []string{"commandRetry", "jobRetry"} {
		if !e.flag(prefix+"Flg", prefix+"*") {
			continue
		}
		r := &futago.JobRepeat{Times: e.number(prefix, 1), Interval: min(e.duration(prefix+"Interval", time.Minute), futago.MaxJobWait)}
		if status := e.within(prefix+"EndStatus", anyStatus, normal, anyStatus); status < len(statuses) {
			r.Until = []futago.JobStatus{statuses[status]}
		}
		if inner := j.out.Repeat; inner != nil && r.Times > 1 {
			r.Times *= inner.Times
			u.approximate("the repetitions of the command and of the job become one, with the job's interval and end status")
		}
		if r.Times > 1000 {
			u.approximate("it runs at most 1000 times, not %d", r.Times)
		}
		r.Times = min(r.Times, 1000)
		if r.Times > 1 {
			j.out.Repeat = r
		}
	}
}

func (u *unit) queue(j *job, e *element) {
	if e.number("multiplicityOperation", 0) != 0 {
		u.approximate("on a node without a free slot, it waits instead of ending")
	}
	if n, _ := u.index.Node(futago.FacilityID(j.out.On)); e.flag("multiplicityNotify") && n.JobSlots > 0 && e.child("notifyRelationInfos") != nil {
		u.leaveOut("the notification that its node has no free slot")
	}
	e.ignore("multiplicityNotifyPriority", "multiplicityEndValue")
	if !e.flag("queueFlg", "queueId") {
		return
	}
	j.out.Queue = u.queues[e.word("queueId")]
	if j.out.Queue == "" {
		u.fail("its queue %q is not imported", e.word("queueId"))
		return
	}
	for net := j.parent; net != nil; net = net.parent {
		if net.out.Queue == j.out.Queue {
			j.out.Queue = ""
			u.leaveOut("its queue, because net %s holds a slot of it already", net.out.ID)
			return
		}
	}
}

func (u *unit) deadlines(j *job, e *element, must string) (list []futago.JobDeadline) {
	p := must + "Delay"
	if !e.flag(p, p+"*") {
		return nil
	}
	if e.flag(p+"Session", p+"SessionValue") {
		list = append(list, futago.JobDeadline{Elapsed: u.wait(e, p+"SessionValue")})
	}
	if e.flag(p+"Job", p+"JobValue") {
		list = append(list, futago.JobDeadline{Running: u.wait(e, p+"JobValue")})
	}
	if e.flag(p+"Time", p+"TimeValue") {
		list = append(list, futago.JobDeadline{Time: u.clock(e.word(p + "TimeValue"))})
	}
	relative := e.flag(p + "ChangeMount")
	e.ignore(p+"ChangeMountValue", p+"Notify*")
	if relative {
		u.leaveOut("its delay relative to earlier runs")
	}
	var verb futago.JobVerb
	if e.flag(p+"Operation", p+"Operation*") {
		if j.stopNotes == nil {
			j.stopNotes = map[string]string{}
		}
		verb, j.stopNotes[must] = u.delayOperation(e, p)
	}
	if !e.flag(p+"ConditionType") && (len(list) > 1 || relative) {
		verb = ""
		u.approximate("its %s delays cannot be combined by AND, so each raises job-late and none acts on the job", must)
	}
	for i := range list {
		list[i].Must, list[i].Else = must, verb
	}
	return list
}

func (u *unit) delayOperation(e *element, prefix string) (_ futago.JobVerb, note string) {
	switch operation, ending := e.number(prefix+"OperationType", 0), endOf(e, prefix+"Operation"); {
	case operation == 2, operation == 6:
		return futago.JobVerbHold, ""
	case operation == operationSkip && prefix == "startDelay":
		return futago.JobVerbSkip, ""
	case operation == 0:
		note = "when its deadline stops it, it ends with -1 instead of waiting for an operator"
	case operation != 10 && operation != 13:
		u.fail("%sOperationType %d is unknown", prefix, operation)
	case ending != end{status: abnormal, value: -1}:
		note = fmt.Sprintf("when its deadline stops it, it ends with -1, not as %s with %d", statuses[ending.status], ending.value)
	}
	return futago.JobVerbStop, note
}

// subscribe routes the starts, ends and delays of the jobs in a converted net.
func (u *unit) subscribe(net *futago.Job) {
	converted := map[futago.JobID]*futago.Job{}
	for queue := []*futago.Job{net}; len(queue) > 0; queue = queue[1:] {
		converted[queue[0].ID] = queue[0]
		for i := range queue[0].Jobs {
			queue = append(queue, &queue[0].Jobs[i])
		}
	}
	for _, j := range u.jobs {
		e, out := j.definition, converted[j.out.ID]
		e.ignore("beginPriority", "normalPriority", "warnPriority", "abnormalPriority") // they matter only to its notifications
		if failure := u.attempt(e, func() {
			for _, id := range u.notificationsOf(e.all("notifyRelationInfos")) {
				u.subscribeJob(id, e, out)
			}
		}); failure != "" {
			u.leaveOut("a notification of job %s: %s", out.ID, failure)
		}
		out.Notify = distinct(out.Notify)
	}
}

func (u *unit) subscribeJob(id string, e *element, j *futago.Job) {
	add := func(field, kind string, p alert.Priority, name string) bool {
		code := e.within(field, len(priorities), 0, len(priorities))
		if code == len(priorities) || !sends(u.notifications[id], priorities[code]) {
			return false
		}
		if priorities[code] != p {
			u.approximate("%s sends %s to its recipients for %s, as in Hinemos, but the alert itself has the priority %s", id, kind, priorities[code], p)
		}
		u.subscriptions[id] = append(u.subscriptions[id], subscription{as: priorities[code], priority: p, jobAlert: kind, name: name, target: j.On})
		return true
	}
	unit, key := string(u.out.ID), string(u.out.ID)
	if j.ID != u.out.ID {
		key += "/" + string(j.ID)
	}
	if add("beginPriority", "job-started", alert.Info, key) {
		j.Notify = append(j.Notify, "start")
	}
	if add("normalPriority", "job-ended", alert.Info, key) {
		j.Notify = append(j.Notify, "end")
	}
	if warns := add("warnPriority", jobResult, alert.Warning, key); add("abnormalPriority", jobResult, alert.Critical, key) || warns {
		if !slices.Contains(j.Notify, "failure") {
			u.resultJobs[unit]++
		}
		j.Notify = append(j.Notify, "failure")
	}
	for _, must := range []string{"start", "end"} {
		if p := must + "Delay"; e.flag(p) && e.flag(p+"Notify") && add(p+"NotifyPriority", jobLate, alert.Warning, key+":"+must) {
			j.Notify = append(j.Notify, "late")
		}
	}
}
