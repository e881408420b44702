package engine_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// maker makes random units that are valid: jobs wait for earlier ones alone.
type maker struct {
	*rand.Rand
	unit futago.JobUnit
	left int  // jobs
	wild bool // with everything that depends on time, on people and on other sessions

	netQueues bool
	runLimits bool // with timeout, at_once and values for each node
}

func pick[T any](m *maker, list ...T) T { return list[m.IntN(len(list))] }

func (m *maker) one(in int) bool { return m.IntN(in) == 0 }

// make returns a unit of n jobs.
func (m *maker) make(id futago.JobID, n int) futago.JobUnit {
	m.left, m.unit = n, futago.JobUnit{Job: futago.Job{ID: id}}
	m.unit.Jobs = m.net(0, nil)
	units := map[futago.JobID]*futago.JobUnit{id: &m.unit}
	for i := len(m.unit.Jobs) - 1; batch.CheckQueueSources(units, &m.unit) != nil; i-- { // heed the warning of jobs set
		if m.unit.Jobs[i].Jobs != nil {
			m.unit.Jobs[i].Queue = ""
		}
	}
	return m.unit
}

// net returns the jobs of a net. Before are those that are over when it is their turn.
func (m *maker) net(depth int, before []futago.JobID) (list []futago.Job) {
	var siblings []futago.JobID
	for m.left > 0 && (len(list) == 0 || depth == 0 || !m.one(6)) {
		m.left--
		j := futago.Job{ID: futago.JobID(fmt.Sprintf("j%d", m.left))}
		if len(siblings) > 0 && !m.one(4) {
			j.When = m.condition(siblings, 0)
		}
		if m.one(6) {
			j.Repeat = &futago.JobRepeat{Times: 2 + m.IntN(2), Interval: futago.Duration(m.IntN(2)) * futago.Duration(time.Minute)}
			if !m.one(3) {
				j.Repeat.Until = []futago.JobStatus{futago.JobNormal}
			}
		}
		if m.one(6) {
			j.IfUnmet = new(m.IntN(3))
		}
		if m.wild {
			m.disturb(&j)
		}
		if m.one(5) && depth < 4 && m.left > 0 {
			j.Jobs = m.net(depth+1, before)
			if m.netQueues && depth == 0 && m.one(2) {
				j.Queue = "nets"
			}
		} else {
			m.work(&j, before)
		}
		siblings, before = append(siblings, j.ID), append(slices.Clip(before), j.ID)
		list = append(list, j)
	}
	return list
}

func (m *maker) work(j *futago.Job, before []futago.JobID) {
	if m.wild && m.one(8) {
		j.Approval = &futago.JobApproval{Question: "continue?"}
		return
	}
	if m.wild && m.one(8) {
		j.Start = &futago.JobStart{Unit: "child"}
		return
	}
	j.On = pick(m, "n1", "n2", "n3", "all")
	j.Run = &futago.JobCommand{Command: "x"}
	if m.one(4) {
		j.Run.Command = "x {{node.id}}"
	}
	if m.one(3) {
		j.Queue = pick(m, "one", "two")
	}
	if len(before) > 0 && m.one(5) {
		j.Run.Env = map[string]string{"V": fmt.Sprintf("{{end.%s}}", pick(m, before...))}
	}
	if m.wild {
		j.Nodes = pick(m, "", futago.JobOnAll, futago.JobOnFailover, futago.JobOnAny)
		if m.one(4) {
			j.IfUnknown = new(m.IntN(2))
		}
	}
	if m.runLimits {
		m.limit(j, before)
	}
}

// limit adds limits for each run, and values that each node finds and uses.
func (m *maker) limit(j *futago.Job, before []futago.JobID) {
	if m.one(2) {
		j.Timeout = futago.Duration(1+m.IntN(30)) * futago.Duration(time.Minute)
	}
	for _, v := range m.unit.Variables {
		if slices.Contains(before, v.Job) && m.one(2) {
			j.Run.Env = map[string]string{"OWN": "{{" + v.Name + "}}"}
		}
	}
	if j.Nodes != "" && j.Nodes != futago.JobOnAll {
		return
	}
	if m.one(2) {
		j.On, j.AtOnce = "all", 1+m.IntN(2)
	}
	if m.one(2) {
		m.unit.Variables = append(m.unit.Variables, futago.JobVariable{Name: "V" + string(j.ID), Job: j.ID, Pattern: `made (\S+)`, PerNode: true})
	}
}

// disturb adds what makes the course of a session depend on more than its runs.
func (m *maker) disturb(j *futago.Job) {
	j.Hold, j.Skip = m.one(12), m.one(12)
	if m.one(12) {
		j.Calendar = "closed"
	}
	if m.one(6) {
		d := futago.JobDeadline{Must: "end", Elapsed: futago.Duration(1+m.IntN(200)) * futago.Duration(time.Minute), Else: pick(m, "", futago.JobVerbStop, futago.JobVerbHold)}
		if m.one(2) {
			d.Must, d.Else = "start", pick(m, "", futago.JobVerbStart, futago.JobVerbSkip)
		}
		j.Deadlines = append(j.Deadlines, d)
	}
}

func (m *maker) condition(siblings []futago.JobID, depth int) *futago.JobCondition {
	if depth < 2 && m.one(3) {
		group := []futago.JobCondition{*m.condition(siblings, depth+1), *m.condition(siblings, depth+1)}
		if m.one(2) {
			return &futago.JobCondition{All: group}
		}
		return &futago.JobCondition{Any: group}
	}
	if m.wild && m.one(4) {
		return pick(m,
			&futago.JobCondition{Time: pick[futago.ClockTime](m, "12:00", "14:30", "25:00")},
			&futago.JobCondition{Elapsed: futago.Duration(m.IntN(100)+1) * futago.Duration(time.Minute)},
			&futago.JobCondition{Unit: "child", Within: futago.Duration(time.Hour), Ended: []futago.JobStatus{futago.JobAny}})
	}
	w := &futago.JobCondition{Job: pick(m, siblings...)}
	switch m.IntN(6) {
	case 0:
		w.Ended = []futago.JobStatus{futago.JobAbnormal}
	case 1, 2:
		w.Ended = []futago.JobStatus{futago.JobAny}
	case 3:
		w.Values = "0..1"
	}
	return w
}
