package hinemos

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// statuses are in the order of Hinemos's codes.
var statuses = [...]futago.JobStatus{futago.JobNormal, futago.JobWarning, futago.JobAbnormal}

const (
	normal = iota
	warning
	abnormal
)

// These end values tell apart the ways in which a job ends without running.
const (
	skippedValue = 1_000_001
	unmetValue   = 1_000_002
	// noValue is one that no job ends with.
	noValue = batch.NoValue
)

// end is how Hinemos sees the end of a job.
type end struct {
	status, value int
	// code is the exit code of a job that ran.
	code int
	ran  bool
}

func endOf(e *element, prefix string) end {
	return end{status: e.within(prefix+"EndStatus", abnormal, normal, abnormal), value: e.number(prefix+"EndValue", -1)}
}

// ends maps the end values of a job in Futago to its ends in Hinemos.
type ends struct {
	ranges    [2][2]int // normal and warning
	constants [3]int
	// fixed has the statuses of a job whose values Futago chooses. Any other value is abnormal.
	fixed    map[int]int
	reserved map[int]end
}

func readEnds(e *element) ends {
	e.ignore("abnormalEndValueFrom", "abnormalEndValueTo") // abnormal is all the rest
	return ends{
		ranges:    [2][2]int{{e.number("normalEndValueFrom", 0), e.number("normalEndValueTo", 0)}, {e.number("warnEndValueFrom", 1), e.number("warnEndValueTo", 1)}},
		constants: [3]int{e.number("normalEndValue", 0), e.number("warnEndValue", 1), e.number("abnormalEndValue", -1)}, reserved: map[int]end{},
	}
}

// sort returns the status of an exit code or, for a net, of a job's end value.
func (x *ends) sort(n int) int {
	for status, r := range x.ranges {
		if r[0] <= n && n <= r[1] {
			return status
		}
	}
	return abnormal
}

func (x *ends) at(value int) end {
	if e, ok := x.reserved[value]; ok {
		return e
	}
	status, ok := x.fixed[value]
	if x.fixed == nil {
		status = x.sort(value)
	} else if !ok {
		status = abnormal
	}
	return end{status, x.constants[status], value, true}
}

// points are the values around which the end can change.
func (x *ends) points() []int {
	return slices.Concat([]int{0, -1, 1}, x.ranges[0][:], x.ranges[1][:], sortedKeys(x.fixed), sortedKeys(x.reserved))
}

// encode returns a value that stands for an end: an ordinary one if that means the same.
func (x *ends) encode(e end, reserve int, unique bool) int {
	for _, v := range x.points() {
		if same := x.at(v); !unique && same.ran && same.status == e.status && same.value == e.value {
			return v
		}
	}
	x.reserved[reserve] = e
	return reserve
}

func (x *ends) declared() *futago.JobEnds {
	with := func(status int) futago.JobValues {
		return valuesWhere(x.points(), func(v int) bool { return x.at(v).status == status })
	}
	return &futago.JobEnds{Normal: with(normal), Warning: with(warning)}
}

// condition is met if the job has ended in a way that satisfies holds.
func (x *ends) condition(id futago.JobID, holds func(end) bool, points []int) futago.JobCondition {
	points = append(x.points(), points...)
	var yes, no [len(statuses)]bool
	for _, v := range around(points) {
		e := x.at(v)
		yes[e.status], no[e.status] = yes[e.status] || holds(e), no[e.status] || !holds(e)
	}
	w, mixed := futago.JobCondition{Job: id}, false
	for i, status := range statuses {
		mixed = mixed || yes[i] && no[i]
		if yes[i] {
			w.Ended = append(w.Ended, status)
		}
	}
	if mixed || w.Ended == nil {
		w.Ended, w.Values = nil, valuesWhere(points, func(v int) bool { return holds(x.at(v)) })
	}
	return w
}

func around(points []int) (list []int) {
	for _, p := range points {
		list = append(list, p-1, p, p+1)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// valuesWhere lists the integers that satisfy holds, which may change only next to the points.
func valuesWhere(points []int, holds func(int) bool) futago.JobValues {
	var parts []string
	samples := around(points)
	for i := 0; i < len(samples); i++ {
		if !holds(samples[i]) {
			continue
		}
		first := i
		for i+1 < len(samples) && holds(samples[i+1]) {
			i++
		}
		switch last := i == len(samples)-1; {
		case first == 0 && last:
			return "..0, 1.."
		case first == 0:
			parts = append(parts, fmt.Sprint("..", samples[i]))
		case last:
			parts = append(parts, fmt.Sprint(samples[first], ".."))
		case first == i:
			parts = append(parts, fmt.Sprint(samples[i]))
		default:
			parts = append(parts, fmt.Sprint(samples[first], "..", samples[i]))
		}
	}
	return cmp.Or(futago.JobValues(strings.Join(parts, ", ")), noValue)
}
