package hinemos

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
)

const (
	minute    = futago.Duration(time.Minute)
	maxRounds = 1000
)

// Hinemos's job types.
const (
	typeUnit         = 0
	typeNet          = 1
	typeCommand      = 2
	typeTransfer     = 3
	typeReference    = 5
	typeNetReference = 7
	typeApproval     = 8
	typeMonitor      = 9
	typeFile         = 13
)

// unit converts one job unit.
type unit struct {
	*converter
	id, owner string
	sources   map[string]*element
	members   map[string][]*element // by parent
	jobs      []*job                // each net before its jobs
	byName    map[string]*job
	kicks     []*element
	// alerted says that a notification starts the unit, and alertFields which variables it takes from the alert.
	alerted     bool
	alertFields []string
	// broken says why a variable cannot be used.
	broken map[string]string
	out    futago.JobUnit
}

// job is one job of a unit.
type job struct {
	ends
	// source has its conditions, and definition all else. They differ for a reference.
	source, definition *element
	kind               int
	// prefix precedes the IDs in a copy of a net.
	prefix   string
	parent   *job
	children []*job
	// successors are the siblings that wait for it, and codeRead says that one asks for its exit code.
	successors []*job
	codeRead   bool
	branch     *branch
	// blocked says that it waits for a person, because it is not fully converted.
	blocked bool
	// standIn says that an approval has taken its place.
	standIn bool
	// behind says that it may wait for a blocked job, and awaited that a condition refers to it or to a net around it.
	behind, awaited bool
	// stopNotes say how the stop by its start or end deadline differs from Hinemos's.
	stopNotes map[string]string
	out       futago.Job
}

func jobID(id string) futago.JobID {
	if futago.JobID(id).Valid() {
		return futago.JobID(id)
	}
	return futago.JobID(derive(id))
}

func (c *converter) convertUnits() {
	c.each(c.byID("job queue", "queueId", c.items("JobQueueList", "JobQueueInfo")), func(id string, e *element) {
		e.ignore("name")
		if q := (futago.JobQueue{Name: c.named(id, string(jobID(id))), Places: e.within("concurrency", 1, 1, 10_000)}); c.ok(nil) {
			c.Queues, c.queues[id] = append(c.Queues, q), q.Name
		}
	})
	all, kicks, alerted := groupBy(c.items("jobMasters", "JobInfo"), "jobunitId"), groupBy(c.allKicks(), "jobunitId"), c.alertedUnits()
	for _, id := range sortedKeys(all) {
		u := &unit{
			converter: c, id: id, sources: c.byID("job unit "+id+", job", "id", all[id]), members: groupBy(all[id], "parentJobId"),
			byName: map[string]*job{}, kicks: kicks[id], alerted: alerted[id], broken: map[string]string{},
		}
		whole := &element{} // a malformed setting fails only its own job
		c.labels[whole] = "job unit " + id
		for name, e := range u.sources {
			c.labels[e] = "job " + id + "/" + name
		}
		if c.try(whole, u.convert) {
			c.Units, c.units[id] = append(c.Units, u.out), u
			continue
		}
		for _, e := range all[id] {
			e.consumed = true
		}
	}
}

func (u *unit) convert() {
	source := u.sources[u.id]
	if source == nil {
		u.fail("the export has its jobs, but not the unit")
		return
	}
	u.labels[source], u.owner = "job unit "+u.id, source.word("ownerRoleId")
	root := u.place(source, nil, "", 0)
	for _, id := range sortedKeys(u.sources) {
		if u.byName[id] == nil {
			u.fail("the net of job %s is missing", id)
		}
	}
	if !u.ok(nil) {
		return
	}
	u.declareVariables(source)
	for _, j := range u.jobs {
		u.action(j)
	}
	for _, step := range []func(*job){u.link, u.fork, u.controls, u.conditions} {
		for _, j := range u.jobs {
			step(j)
		}
	}
	u.releaseVariables()
	u.protect()
	u.out.Job, u.out.TimeZone = u.assemble(root), u.TimeZone
	jobtext.KeepEarlierCourse(&u.out)
	_, err := jobtext.Check(&u.out)
	if u.ok(cmp.Or(u.out.Validate(), err)) {
		u.subscribe(&u.out.Job)
	}
}

// place builds the tree, with a copy of its target for each reference.
func (u *unit) place(e *element, parent *job, prefix string, depth int) *job {
	id := prefix + e.word("id")
	j := &job{source: e, definition: e, kind: e.number("type", -1), prefix: prefix, parent: parent}
	j.out = futago.Job{ID: futago.JobID(u.named(id, string(jobID(id)))), Name: e.word("name"), Description: e.word("description")}
	if len(u.jobs) == futago.MaxJobs || depth > futago.MaxJobDepth {
		u.fail("it has more than %d jobs or %d nested nets; split it", futago.MaxJobs, futago.MaxJobDepth)
		return j
	}
	u.jobs, u.byName[id] = append(u.jobs, j), j
	e.ignore("parentJobunitId", "ownerRoleId", "referJobSelectType")
	if j.kind == typeReference || j.kind == typeNetReference {
		if target := u.sources[e.word("referJobId")]; target != nil && cmp.Or(e.word("referJobunitId"), u.id) == u.id {
			j.definition, j.kind, prefix = target, target.number("type", -1), id+"_"
			u.attempt(e, func() { u.reportOverridden(e) })
			e.ignore(referredSettings...)
		}
	}
	if j.kind == typeUnit || j.kind == typeNet {
		for _, member := range u.members[j.definition.word("id")] {
			if member != u.sources[u.id] {
				j.children = append(j.children, u.place(member, j, prefix, depth+1))
			}
		}
	}
	return j
}

// referredSettings have no effect on a reference, because those of its target apply.
var referredSettings = strings.Fields(`normalEndValue* warnEndValue* abnormalEndValue* beginPriority normalPriority warnPriority abnormalPriority
	suspend skip* calendar* startDelay* endDelay* multiplicity* jobRetry* queue*`)

// reportOverridden names those that a reference has switched on.
func (u *unit) reportOverridden(e *element) {
	for _, s := range [][2]string{
		{"startDelay", "start deadline"},
		{"endDelay", "end deadline"},
		{"suspend", "hold"},
		{"skip", "skip"},
		{"calendar", "calendar"},
		{"jobRetryFlg", "repetition"},
		{"queueFlg", "queue"},
	} {
		if e.flag(s[0]) {
			u.leaveOut("its own %s, because a reference has the settings of the job that it refers to", s[1])
		}
	}
}

// guard holds a job if a part of its settings cannot be converted.
func (u *unit) guard(j *job, e *element, convert func()) bool {
	failure := u.attempt(e, convert)
	if failure != "" {
		j.blocked, j.out.Hold, j.out.Description = true, true, join("\n", j.out.Description, "Held by the import: "+failure)
		u.attempt(e, func() { u.leaveOut("%s; the job is held until an operator releases it", failure) })
	}
	return failure == ""
}

// marker is a job that runs nothing, and ends with a value.
func marker(id futago.JobID, what string, value int) futago.Job {
	return futago.Job{ID: jobID(string(id)), Name: what, Skip: true, IfSkipped: value, Approval: &futago.JobApproval{Question: what}}
}

func (u *unit) assemble(j *job) futago.Job {
	for _, child := range j.children {
		j.out.Jobs = append(j.out.Jobs, u.assemble(child))
	}
	if j.children != nil {
		u.attempt(j.source, func() { u.decide(j); u.keepOpen(j) })
	}
	if j.standIn { // a denial must not start the successors that wait for a failure
		j.out.Repeat = &futago.JobRepeat{Times: maxRounds, Until: []futago.JobStatus{futago.JobNormal}}
	}
	usual := futago.JobEnds{Normal: "0", Warning: noValue}
	if j.out.Jobs != nil || j.out.Monitor != nil {
		usual.Warning = "1"
	}
	if declared := j.declared(); *declared != usual {
		j.out.Ends = declared
		if declared.Warning == usual.Warning {
			declared.Warning = ""
		}
	}
	return j.out
}

// decide makes a net end as in Hinemos, which sorts the end values of its last jobs by the net's
// ranges. Futago takes their worst status, so where that differs, two markers derive the result.
func (u *unit) decide(net *job) {
	var last []*job
	agrees := true
	for _, j := range net.children {
		if j.successors == nil {
			last, net.out.DecidedBy = append(last, j), append(net.out.DecidedBy, j.out.ID)
			agrees = agrees && !j.leadsBranch() && !slices.ContainsFunc(around(j.points()), func(v int) bool { return net.sort(j.at(v).value) != j.at(v).status })
		}
	}
	if agrees {
		if !slices.ContainsFunc(net.children, func(j *job) bool { return j.branch != nil || j.out.Hold }) {
			net.out.DecidedBy = nil // the default is the same
		}
		return
	}
	net.out.DecidedBy = nil
	for _, status := range []int{warning, abnormal} {
		var causes []futago.JobCondition
		for _, j := range last {
			causes = append(causes, j.ended(func(e end) bool { return net.sort(e.value) == status }, nil))
		}
		name := string(statuses[status])
		m := marker(net.out.ID+futago.JobID(".if-"+name), "Ends the net as "+name, map[int]int{warning: 1, abnormal: -1}[status])
		m.When, m.IfUnmet, m.Ends = combine(true, causes), new(0), &futago.JobEnds{Warning: "1"}
		net.out.Jobs, net.out.DecidedBy = append(net.out.Jobs, m), append(net.out.DecidedBy, m.ID)
	}
	u.approximate("it gets two jobs, .if-warning and .if-abnormal, which run nothing and derive its end from its jobs' end values")
}
