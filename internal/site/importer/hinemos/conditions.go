package hinemos

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Hinemos's types of conditions.
const (
	onStatus = iota
	onValue
	onTime
	onElapsed
	onVariable
	onOtherStatus
	onOtherValue
	onExitCode
)

// Hinemos's comparisons.
const (
	equal = iota
	unequal
	greater
	atLeast
	less
	atMost
	sameText
	otherText
	among
	notAmong
)

const anyStatus = 4

// upgrade rewrites the conditions of 6.x as groups of one.
func upgrade(e *element) {
	for _, old := range e.all("startJob") {
		w := &element{name: "objectInfo", children: old.children}
		w.rename("targetJobId=jobId targetJobType=type startTime=time startDecisionValue01=decisionValue startDecisionCondition=decisionCondition " +
			"targetCrossSessionRange=crossSessionRange targetJobDescription=description")
		switch w.number("type", onStatus) {
		case onValue, onOtherValue:
			w.rename("targetJobEndValue=value")
		case onElapsed:
			w.rename("targetJobEndValue=startMinute")
		default:
			w.rename("targetJobEndValue=status startDecisionValue02=value")
		}
		old.name, old.children = "objectGroup", []*element{w}
	}
}

// link finds the siblings that a job waits for.
func (u *unit) link(j *job) {
	upgrade(j.source)
	for _, group := range j.source.all("objectGroup") {
		for _, w := range group.all("objectInfo") {
			kind, target := w.number("type", onStatus), u.byName[j.prefix+w.word("jobId")]
			if target == nil || target.parent != j.parent || kind != onStatus && kind != onValue && kind != onExitCode {
				continue
			}
			target.codeRead = target.codeRead || kind == onExitCode
			if !slices.Contains(target.successors, j) {
				target.successors = append(target.successors, j)
			}
		}
	}
}

// branch is the successors of a job, of which only the first runs whose conditions hold.
type branch struct {
	from *job
	jobs []*job
	// excluded is the end of the others. If none can run, the first ends as unmatched instead.
	excluded, unmatched end
}

func (j *job) leadsBranch() bool {
	return j.branch != nil && j.branch.jobs[0] == j && j.branch.excluded != j.branch.unmatched
}

func (u *unit) fork(j *job) {
	e := j.source
	converted := u.guard(j, e, func() {
		if !e.flag("exclusiveBranch", "exclusive*") {
			return
		}
		b, order := &branch{from: j, jobs: j.successors, excluded: endOf(e, "exclusiveBranch")}, map[*job]int{}
		for i, next := range e.ordered("exclusiveJobValue", "order") {
			if next.word("nextJobId") == "" {
				u.fail("the order of its exclusive branches cannot be read")
				return
			}
			order[u.byName[j.prefix+next.word("nextJobId")]] = i + math.MinInt32 // unlisted jobs come last
		}
		if len(b.jobs) < 2 {
			return
		}
		slices.SortFunc(b.jobs, func(x, y *job) int { return cmp.Or(cmp.Compare(order[x], order[y]), cmp.Compare(x.out.ID, y.out.ID)) })
		for _, next := range b.jobs {
			if next.branch != nil {
				u.fail("its branch is not exclusive, because %s is also in another one", next.out.ID)
				return
			}
		}
		b.unmatched = endOf(b.jobs[0].source, "unmatch")
		if !b.jobs[0].source.flag("unmatchEndFlg") {
			b.unmatched = end{status: abnormal, value: -1}
			u.approximate("if none of its branches can run, the first counts as abnormal instead of waiting for an operator")
		}
		for _, next := range b.jobs {
			next.branch = b
		}
	})
	if converted || len(j.successors) < 2 {
		return
	}
	// Otherwise releasing j would run every branch whose conditions hold.
	for _, next := range j.successors {
		u.guard(next, next.source, func() {
			u.fail("the branches of %s no longer exclude each other, so skip those that must not run", j.out.ID)
		})
	}
}

func combine(or bool, list []futago.JobCondition) *futago.JobCondition {
	switch {
	case len(list) == 0:
		return nil
	case len(list) == 1:
		return &list[0]
	case or:
		return &futago.JobCondition{Any: list}
	}
	return &futago.JobCondition{All: list}
}

// passedOver is met if a branch has ended without running, or with false if it has run.
func (j *job) passedOver(want bool) futago.JobCondition {
	values := valuesWhere([]int{skippedValue, unmetValue}, func(v int) bool { return (v == unmetValue || v == skippedValue) == want })
	return futago.JobCondition{Job: j.out.ID, Values: values}
}

// ended is the condition that a sibling has ended in a way that satisfies holds.
func (j *job) ended(holds func(end) bool, points []int) futago.JobCondition {
	if !j.leadsBranch() || holds(j.branch.excluded) == holds(j.branch.unmatched) {
		return j.condition(j.out.ID, holds, points)
	}
	// Its value does not show whether another branch has run.
	none, others := holds(j.branch.unmatched), []futago.JobCondition{}
	for _, other := range j.branch.jobs[1:] {
		others = append(others, other.passedOver(none))
	}
	return futago.JobCondition{Any: []futago.JobCondition{
		{Job: j.out.ID, Values: valuesWhere(append(j.points(), points...), func(v int) bool { return v != unmetValue && holds(j.at(v)) })},
		{All: []futago.JobCondition{{Job: j.out.ID, Values: futago.JobValues(strconv.Itoa(unmetValue))}, *combine(!none, others)}},
	}}
}

func (u *unit) conditions(j *job) {
	e := j.source
	if !u.guard(j, e, func() {
		var groups []futago.JobCondition
		for _, group := range e.ordered("objectGroup", "orderNo") {
			var list []futago.JobCondition
			for _, w := range group.all("objectInfo") {
				list = append(list, u.condition(j, w))
			}
			if w := combine(group.flag("conditionType"), list); w != nil {
				groups = append(groups, *w)
			}
		}
		j.out.When = combine(e.flag("conditionType"), groups)
		u.ifUnmet(j)
	}) {
		j.out.When = nil
		u.attempt(e, func() { u.leaveOut("all its start conditions") })
	}
}

// ifUnmet adds what keeps branches exclusive, and what keeps a job waiting for an operator.
func (u *unit) ifUnmet(j *job) {
	canFail := false
	j.out.When.Each(func(w *futago.JobCondition) {
		canFail = canFail || w.Variable != "" || w.Job != "" && w.Unit == "" && len(w.Ended) < len(statuses)
		if j.branch != nil && w.Variable == "" && w.Job != j.branch.from.out.ID {
			u.approximate("Hinemos chooses the branch when %s ends; now later branches wait until this one's other conditions are decided", j.branch.from.out.ID)
		}
	})
	switch {
	case j.branch != nil:
		all := []futago.JobCondition{*j.out.When}
		for _, earlier := range j.branch.jobs[:slices.Index(j.branch.jobs, j)] {
			all = append(all, earlier.passedOver(true))
		}
		j.out.When = combine(false, all)
	case canFail && j.out.IfUnmet == nil:
		// A condition on another session stays open for ever.
		j.out.When = combine(true, []futago.JobCondition{*j.out.When, {Unit: jobID(u.id), Values: noValue}})
		u.approximate("if its conditions cannot be met, it waits for an operator as in Hinemos; its definition shows that as a wait for its own unit")
	}
}

func (u *unit) condition(j *job, e *element) futago.JobCondition {
	// The fields of other types are stale.
	defer e.ignore("status", "value", "time", "startMinute", "decisionValue", "decisionCondition", "numberDecisionCondition", "crossSessionRange")
	kind := e.within("type", onStatus, onStatus, onExitCode)
	switch kind {
	case onTime:
		return futago.JobCondition{Time: u.clock(e.word("time"))}
	case onElapsed:
		return futago.JobCondition{Elapsed: u.wait(e, "startMinute")}
	case onVariable:
		return u.variableCondition(j, e)
	}
	other := kind == onOtherStatus || kind == onOtherValue
	target := cmp.Or(u.byName[j.prefix+e.word("jobId")], u.byName[e.word("jobId")])
	if target == nil || !other && (target == j || target.parent != j.parent) {
		u.fail("it waits for %q, which is not another job of its net", e.word("jobId"))
		return futago.JobCondition{}
	}
	holds, points := u.endTest(e, kind, target)
	if !other {
		return target.ended(holds, points)
	}
	w := target.condition(target.out.ID, holds, points)
	w.Unit, w.Within = jobID(u.id), u.wait(e, "crossSessionRange")
	return w
}

func (u *unit) endTest(e *element, kind int, target *job) (holds func(end) bool, points []int) {
	if kind == onStatus || kind == onOtherStatus {
		status := e.within("status", normal, normal, anyStatus)
		return func(x end) bool { return status == anyStatus || x.status == status }, nil
	}
	test, points := u.comparison(e.within("numberDecisionCondition", e.number("decisionCondition", equal), equal, notAmong), e.word("value"))
	if kind != onExitCode {
		return func(x end) bool { return test(x.value) }, nil
	}
	if target.out.Run == nil {
		u.fail("it waits for the exit code of %s, which has none in Futago", target.out.ID)
	}
	return func(x end) bool { return x.ran && test(x.code) }, points
}

// comparison reads a number, or a list such as 0,3:5.
func (u *unit) comparison(how int, text string) (holds func(int) bool, points []int) {
	for part := range strings.SplitSeq(u.constant(text), ",") {
		from, to, _ := strings.Cut(part, ":")
		for _, bound := range []string{from, cmp.Or(to, from)} {
			n, err := strconv.ParseInt(strings.TrimSpace(bound), 10, 62)
			points = append(points, int(n))
			if err != nil {
				u.fail("a condition compares with %q, which is not a whole number", text)
			}
		}
	}
	return func(n int) bool {
		switch how {
		case greater:
			return n > points[0]
		case atLeast:
			return n >= points[0]
		case less:
			return n < points[0]
		case atMost:
			return n <= points[0]
		}
		listed := false
		for r := range slices.Chunk(points, 2) {
			listed = listed || r[0] <= n && n <= r[1]
		}
		return listed == (how == equal || how == among || how == sameText)
	}, points
}

func (u *unit) variableCondition(j *job, e *element) futago.JobCondition {
	left, right, how := e.raw("decisionValue"), e.raw("value"), e.within("decisionCondition", equal, equal, notAmong)
	if !variableSyntax().MatchString(left) && how < among {
		left, right, how = right, left, cmp.Or(map[int]int{greater: less, less: greater, atLeast: atMost, atMost: atLeast}[how], how)
	}
	pieces := futago.ParseJobText(u.text(j, left, beforeNode))
	if len(pieces) != 1 || pieces[0].Variable == "" {
		u.fail("a condition can compare only one variable with a constant, not %q", left)
		return futago.JobCondition{}
	}
	w := futago.JobCondition{Variable: pieces[0].Variable}
	switch how {
	case sameText:
		w.Is = new(u.constant(right))
	case otherText:
		w.Not = new(u.constant(right))
	default:
		holds, points := u.comparison(how, right)
		w.Values = valuesWhere(points, holds)
		if !strings.HasPrefix(w.Variable, "end.") {
			u.approximate("its condition on %s is never met by a value with a fraction", w.Variable)
		}
	}
	return w
}

func (u *unit) clock(text string) futago.ClockTime {
	minutes := u.minutes(text)
	if minutes >= 2*dayMinutes {
		u.fail("the time %s is later than 47:59", text)
	}
	return futago.ClockTime(clockText(max(minutes, 0)))
}

// wait reads minutes. Futago takes zero for no condition, so that becomes a millisecond.
func (u *unit) wait(e *element, field string) futago.Duration {
	d := e.duration(field, time.Minute)
	if d > futago.MaxJobWait {
		u.fail("%s is longer than 31 days", field)
	}
	return min(max(d, futago.Duration(time.Millisecond)), futago.MaxJobWait)
}
