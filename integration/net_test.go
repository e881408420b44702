package integration_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
)

// netMaker makes units of jobs at random that run to one end whatever the order of things:
// what a command ends with depends on its job, its node and how often it has run there.
type netMaker struct {
	*rand.Rand
	unit futago.JobUnit
	left int // jobs
	// hosts are nodes, which the scope "hosts" has as its members.
	hosts []string
	speak []futago.JobID // jobs that have an output
}

// Queues that the nets use, with their places.
var netQueues = map[string]int{"one": 1, "three": 3}

// fated is a command that ends with the next word of FATE each time it runs on a node, and
// goes on with the last. It writes down what it has seen of other jobs.
const fated = counted + `
try=$(grep -c "^$FUTAGO_SESSION~$FUTAGO_JOB~[0-9]*:$FUTAGO_FACILITY\$" "$` + rig.DirVariable + `/` + startsFile + `")
for code in $FATE; do [ "$try" -gt 1 ] || break; try=$((try-1)); done
echo "value=$FUTAGO_JOB.$code saw=$SAW"
[ -z "$REST" ] || sleep "$REST"
` + done + `; exit "$code"`

func oneOf[T any](m *netMaker, list ...T) T { return list[m.IntN(len(list))] }

func (m *netMaker) one(in int) bool { return m.IntN(in) == 0 }

// make returns a unit of n jobs.
func (m *netMaker) make(id futago.JobID, n int) futago.JobUnit {
	m.left, m.speak, m.unit = n, nil, futago.JobUnit{Job: futago.Job{ID: id}}
	m.unit.Jobs = m.net(0, nil)
	return m.unit
}

// net returns the jobs of a net. Before are those outside of it that come before it.
func (m *netMaker) net(depth int, before []futago.JobID) (list []futago.Job) {
	var siblings []futago.JobID
	for m.left > 0 && (len(list) == 0 || depth == 0 || !m.one(8)) {
		m.left--
		j := futago.Job{ID: futago.JobID(fmt.Sprintf("j%d", m.left))}
		if len(siblings) > 0 && !m.one(5) {
			j.When = m.condition(siblings[max(0, len(siblings)-25):], 0)
		}
		if m.one(2) {
			j.IfUnmet = new(m.IntN(3))
		}
		if m.one(12) {
			j.Repeat = &futago.JobRepeat{Times: 2 + m.IntN(2), Until: []futago.JobStatus{futago.JobNormal}}
		}
		if m.one(8) && depth < 4 && m.left > 2 {
			if depth > 0 { // repetitions of repetitions take long
				j.Repeat = nil
			}
			if j.When != nil { // or much of it would never run
				j.When = &futago.JobCondition{Job: oneOf(m, siblings...), Ended: []futago.JobStatus{futago.JobAny}}
			}
			j.Jobs = m.net(depth+1, before)
		} else {
			m.work(&j, before)
		}
		siblings, before = append(siblings, j.ID), append(slices.Clip(before), j.ID)
		list = append(list, j)
	}
	return list
}

func (m *netMaker) work(j *futago.Job, before []futago.JobID) {
	j.Run = &futago.JobCommand{Command: fated, Env: map[string]string{}}
	j.On = oneOf(m, m.hosts...)
	if m.one(4) {
		j.On, j.Nodes = "hosts", oneOf(m, futago.JobOnAll, futago.JobOnFailover, futago.JobOnAny)
	}
	fate := []string{oneOf(m, "0", "0", "0", "1", "2")}
	for range 2 {
		if j.Nodes != futago.JobOnAny { // or it would matter where it runs
			fate = append(fate, oneOf(m, "0", "0", "0", "1", "2"))
		}
	}
	j.Run.Env["FATE"] = strings.Join(fate, " ")
	if m.one(4) {
		j.Run.Env["REST"] = oneOf(m, "0.1", "0.3", "0.6")
	}
	if m.one(4) {
		j.Ends = &futago.JobEnds{Normal: "0..1", Warning: "2"}
	}
	if m.one(4) {
		j.Queue = oneOf(m, "one", "three")
	}
	switch last := before[max(0, len(before)-10):]; {
	case len(last) == 0:
	case m.one(4): // what uses a variable waits for the job that it comes from
		from := oneOf(m, last...)
		if !slices.Contains(m.speak, from) {
			break
		}
		name := fmt.Sprintf("V%d", len(m.unit.Variables))
		m.unit.Variables = append(m.unit.Variables, futago.JobVariable{Name: name, Value: new("nothing"), Job: from, Pattern: `value=(\S+)`})
		j.Run.Env["SAW"] = "{{" + name + "}}"
	case m.one(8):
		j.Run.Env["SAW"] = "{{end." + string(oneOf(m, last...)) + "}}"
	}
	m.speak = append(m.speak, j.ID)
}

// jobsIn returns the jobs that a condition names.
func jobsIn(w futago.JobCondition) (ids []futago.JobID) {
	if w.Job != "" {
		return []futago.JobID{w.Job}
	}
	for _, part := range slices.Concat(w.All, w.Any) {
		ids = append(ids, jobsIn(part)...)
	}
	return ids
}

func (m *netMaker) condition(siblings []futago.JobID, depth int) *futago.JobCondition {
	if depth < 2 && m.one(4) {
		group := []futago.JobCondition{*m.condition(siblings, depth+1), *m.condition(siblings, depth+1)}
		first := jobsIn(group[0])
		mayContradict := slices.ContainsFunc(jobsIn(group[1]), func(id futago.JobID) bool { return slices.Contains(first, id) })
		if m.one(2) && !mayContradict {
			return &futago.JobCondition{All: group}
		}
		return &futago.JobCondition{Any: group}
	}
	w := &futago.JobCondition{Job: oneOf(m, siblings...)}
	switch m.IntN(12) {
	case 0:
		w.Ended = []futago.JobStatus{futago.JobAbnormal, futago.JobWarning}
	case 1:
		w.Values = "0..1"
	case 2, 3:
	default:
		w.Ended = []futago.JobStatus{futago.JobAny}
	}
	return w
}
