package jobalerts_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// piece is the test's own account of a piece of work.
type piece struct {
	start    batch.BusinessDays
	id       string
	sessions []string
	done     map[string]bool
	waived   bool
	hour     int  // at which the schedule was due when the work began
	arrival  bool // of a file, which always has the same name
	missed   bool // its trigger did not start it
	// differs says that job a has found the other value, which job b uses.
	differs bool
	doubted bool // it has had no attempt since a restore
}

// stages are the runs of the random work. Each depends on those before it.
var stages = [][]string{{"a n1"}, {"b n1", "b n2"}, {"x n1"}, {"y n1"}, {"c n1"}}

// hasTurn reports whether all that a run depends on is done.
func (p *piece) hasTurn(name string) bool {
	i := slices.IndexFunc(stages, func(stage []string) bool { return slices.Contains(stage, name) })
	return !slices.ContainsFunc(slices.Concat(stages[:i]...), func(before string) bool { return !p.done[before] })
}

// arrive starts the session of a file trigger for orders.csv.
func arrive(s *tasktest.Sim, start futago.JobStart) string {
	l, cause := s.Leader(), futago.JobTrigger{Kind: "file", By: "in", Values: map[string]string{"file": "orders.csv", "path": "/in/orders.csv"}}
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), start, cause)
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{Session: js}))
	return js.ID
}

// miss records a start that a trigger has skipped, and returns its work.
func miss(s *tasktest.Sim, start futago.JobStart) string {
	l, cause := s.Leader(), futago.JobTrigger{Kind: "event", By: "skipping"}
	r, err := l.Scheduler.Missed(s.Context(), l.Replica, start, work.Miss{Cause: cause}, work.Owed)
	s.Must(err)
	s.Write("missed by the test", func(b *record.Batch) error { return work.Missed.Put(b, r.ID, *r) })
	return r.ID
}

func setSchedule(s *tasktest.Sim, hour int) {
	setTrigger(s, fmt.Sprintf("{name: t, start: {unit: u}, schedule: {cron: '0 %d * * *', time_zone: UTC}}", hour))
}

// makeUp runs the day of the work again. If the schedule was edited since, --missing needs the earlier time.
func (p *piece) makeUp(s *tasktest.Sim, hour int, missing bool) (string, error) {
	req := p.start
	if p.hour != hour {
		req.Missing = true
		id, err := byHand(s, req)
		if err == nil || !strings.Contains(err.Error(), p.id) {
			s.Fatalf("got session %q and %v, want a refusal that names %s", id, err, p.id)
		}
		req.Time = fmt.Sprintf("%02d:00", p.hour)
	}
	req.Missing = missing
	id, err := byHand(s, req)
	if missing && p.waived && id != "" {
		s.Fatalf("session %s runs the waived work %s", id, p.id)
	}
	return id, err
}

// Nothing that is done runs again unless that is asked for, new work is never skipped, and the
// alert is open exactly while something is owed. Another run settles a job only after those that
// it depends on and only with the same found value, and an arrival of a file settles no other.
// Only a job that really runs meets the condition of another unit.
func TestSimRandomWork(t *testing.T) {
	runs := slices.Concat(stages...)
	const unit = "{id: u, name: r%d, variables: [{name: R, ask: R, value: none}, {name: V, job: a, pattern: '.+', value: '42'}], jobs: [{id: a, on: n1, run: {command: 'x {{session.day}}'}}, " +
		"{id: b, when: {job: a}, on: linux, run: {command: '%s'}}, {id: s, when: {job: b}, start: {unit: k, variables: {R: '{{R}}{{session.day}}'}}}, {id: c, when: {job: s}" + onN1 + "]}"
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		s.AddNodes("n1", "n2")
		setUnit(s, "{id: k, variables: [{name: R, ask: R}], jobs: [{id: x"+onN1+", {id: y, when: {job: x}"+onN1+"]}")
		usesFound, commandOfB := s.Rand.IntN(2) == 0, "x"
		if usesFound {
			commandOfB = "x {{V}}"
		}
		setUnit(s, fmt.Sprintf(unit, 0, commandOfB))
		setUnit(s, "{id: next, jobs: [{id: w, when: {unit: u, job: a}"+onN1+"]}")
		follower := startSession(s, "next")
		time.Sleep(time.Second)
		var pieces []*piece
		hour := 17
		setSchedule(s, hour)
		for step := range 14 {
			failing := slices.DeleteFunc(slices.Clone(runs), func(string) bool { return s.Rand.IntN(4) > 0 })
			if len(pieces) == 0 || s.Rand.IntN(6) == 0 {
				p := &piece{done: map[string]bool{}, start: batch.BusinessDays{JobStart: futago.JobStart{Unit: "u"}}, hour: hour}
				switch s.Rand.IntN(4) {
				case 0:
					p.start.Day = fmt.Sprintf("2026-12-%02d", step+1)
				case 1:
					p.start.Variables, p.arrival = map[string]string{"R": "/in/orders.csv"}, true
				default:
					p.start.Variables = map[string]string{"R": fmt.Sprint(step)}
					p.missed = s.Rand.IntN(2) == 0
				}
				pieces = append(pieces, p)
			}
			p := pieces[len(pieces)-1]
			if p.id != "" {
				p = pieces[s.Rand.IntN(len(pieces))]
			}
			var id string
			var err error
			complete, asked, whole := len(p.done) == len(runs), false, true
			switch choice := s.Rand.IntN(8); {
			case p.id == "" && p.arrival:
				id = arrive(s, p.start.JobStart)
			case p.id == "" && p.missed:
				p.id = miss(s, p.start.JobStart)
			case p.id == "":
				id, err = byHand(s, p.start)
			case p.doubted && !complete:
				if _, err := tryContinue(s, p.id, work.WorkOperation{}); err == nil {
					s.Fatalf("step %d: work %s continues unasked after a restore", step, p.id)
				}
				id, err = tryContinue(s, p.id, work.WorkOperation{Unknown: true})
				p.doubted = false
			case choice == 0 && p.start.Day == "" && !p.arrival && !complete: // a plain run, of all or of a part
				helper := p.start
				helper.Job = []futago.JobID{"", "a", "c", "b"}[s.Rand.IntN(4)]
				if usesFound && helper.Job == "b" {
					helper.Job = ""
				}
				id, err = byHand(s, helper)
				failing, asked, whole = nil, true, helper.Job == "" && !p.missed && !p.differs
				if usesFound && s.Rand.IntN(2) == 0 {
					failing = []string{"a n1 differs"}
				}
			case choice == 1 && !complete && !p.waived:
				waive(s, p.id)
				p.waived = true
			case choice == 2:
				setUnit(s, fmt.Sprintf(unit, step, commandOfB))
				hour = 17 + s.Rand.IntN(3)
				setSchedule(s, hour)
				id, err = tryContinue(s, p.id, work.WorkOperation{Current: true})
			case choice == 3 && p.start.Day != "":
				id, err = p.makeUp(s, hour, complete || s.Rand.IntN(2) == 0)
			case choice == 4 && s.Rand.IntN(2) == 0:
				id, err = tryContinue(s, p.id, work.WorkOperation{Again: true})
				clear(p.done)
				complete = false
			case choice < 6 || len(p.sessions) == 0:
				id, err = tryContinue(s, p.id, work.WorkOperation{})
			default:
				id, err = checked(s, futago.JobOperation{Session: p.failedSession(s), Verb: batch.Resume})
			}
			s.Note("step %d: work %s continues in session %s: %v; %q fail", step, p.id, id, err, failing)
			if err != nil && !complete {
				s.Fatalf("step %d: %v", step, err)
			}
			if err == nil && id != "" {
				ran := p.run(s, id, failing, asked)
				if play(s, follower) != nil {
					if !slices.Contains(ran, "a n1") {
						s.Fatalf("step %d: a condition on job a was met, although only %q ran", step, ran)
					}
					time.Sleep(time.Second)
					follower = startSession(s, "next")
				}
				if whole && !slices.ContainsFunc(failing, func(name string) bool { return !p.done[name] }) && len(p.done) < len(runs) {
					s.Fatalf("step %d: without a failure, only %v are done", step, p.done)
				}
			}
			switch s.Rand.IntN(12) {
			case 0:
				s.Restore(s.Backup(), time.Second)
				for _, p := range pieces {
					p.doubted = len(p.done) < len(runs)
				}
			case 1, 2:
				s.Disturb()
				time.Sleep(s.Within(2 * time.Second))
				s.Heal()
			}
			s.Await("the alerts of the unfinished work", func() error { return compareAlerts(s, pieces, len(runs)) })
		}
	})
}

// failedSession returns one of the sessions that have failed, or else the last.
func (p *piece) failedSession(s *tasktest.Sim) string {
	for _, i := range s.Rand.Perm(len(p.sessions)) {
		stored, err := s.Replica().Store.Session(s.Context(), p.sessions[i])
		s.Must(err)
		if (&batch.Session{Jobs: stored.Jobs}).Job("u").Status == futago.JobAbnormal {
			return p.sessions[i]
		}
	}
	return p.sessions[len(p.sessions)-1]
}

func (p *piece) run(s *tasktest.Sim, id string, failing []string, asked bool) (ran []string) {
	if !asked {
		stored, err := s.Replica().Store.Session(s.Context(), id)
		s.Must(err)
		p.id, p.sessions = stored.Start.Work.ID, append(p.sessions, id)
	}
	ran = play(s, id, failing...)
	differs := slices.Contains(failing, "a n1 differs")
	for _, name := range ran {
		otherValue := strings.HasPrefix(name, "b ") && differs != p.differs
		switch {
		case p.done[name] && !asked:
			s.Fatalf("session %s has run %s again", id, name)
		case slices.Contains(failing, name):
			p.waived = false
		case asked && (p.missed || otherValue || !p.hasTurn(name)):
		case name == "a n1" && !p.done[name]:
			p.done[name], p.differs = true, differs
		default:
			p.done[name] = true
		}
	}
	return ran
}

func compareAlerts(s *tasktest.Sim, pieces []*piece, runs int) error {
	var want, failed, alerted, listed, missed, notStarted []string
	for _, p := range pieces {
		if len(p.done) == runs || p.waived {
			continue
		}
		want = append(want, p.id)
		if p.missed {
			missed = append(missed, p.id)
		}
		if len(p.sessions) > 0 {
			failed = append(failed, p.id)
		}
	}
	open := slices.Concat(openAlerts(s, "job-not-started"), openAlerts(s, "job-failed"))
	held := map[uint64]bool{}
	owed := unfinished(s, "")
	// An alert that several pieces share names one that is still owed.
	owner, startOwner := map[string]string{}, map[string]string{}
	for _, e := range owed {
		owner[e.ID], startOwner[e.ID] = e.Alerts.Owner, e.Alerts.StartOwner
	}
	for _, e := range owed {
		outer := []string{}
		if e.Unit == "u" {
			outer = []string{e.ID}
		}
		listed = append(listed, outer...)
		for _, a := range open {
			switch {
			case a.Name == "job-failed" && e.Alerts.Priority != "" && cmp.Or(owner[a.Work], a.Work) == cmp.Or(e.Alerts.Owner, e.ID):
				alerted, held[a.ID] = append(alerted, outer...), true
			case a.Name == "job-not-started" && e.Alerts.NotStarted != "" && cmp.Or(startOwner[a.Work], a.Work) == cmp.Or(e.Alerts.StartOwner, e.ID):
				notStarted, held[a.ID] = append(notStarted, outer...), true
			}
		}
	}
	if len(held) != len(open) {
		return fmt.Errorf("of the alerts %+v, only %v have unfinished work", open, held)
	}
	for _, list := range [][]string{want, failed, alerted, listed, missed, notStarted} {
		slices.Sort(list)
	}
	if !slices.Equal(notStarted, missed) {
		return fmt.Errorf("%q have job-not-started, want %q", notStarted, missed)
	}
	if !slices.Equal(alerted, failed) || !slices.Equal(listed, want) {
		return fmt.Errorf("%q have an alert and %q are listed, want %q and %q", alerted, listed, failed, want)
	}
	return nil
}
