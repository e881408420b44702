package jobalerts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runshell"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/internal/test/tier"
)

// ordinaryJobs are the jobs of ten units. The command "fails" does.
var ordinaryJobs = []string{
	`{id: a, on: n1, run: {command: backup.sh}}`,
	`{id: a, on: n1, run: {command: 'dump | gzip >f'}}`,
	`{id: a, on: n1, run: {script: "stop\nclean\nstart"}}`,
	`{id: a, on: n1, run: {script: "#!/usr/bin/python3\nprint(1)"}}`,
	`{id: a, on: n1, run: {command: 'load {{session.day}}'}}`,
	`{id: a` + onN1 + `, {id: b, when: {job: a}` + onN1,
	`{id: a` + onN1 + `, {id: b, when: {job: a, ended: any}` + onN1,
	`{id: a, on: n1, run: {command: fails}}, {id: b, when: {job: a, ended: abnormal}` + onN1,
	`{id: a, on: n1, run: {command: 'grep x log | wc -l', shell: bash}}`,
	`{id: a, start: {unit: u0}}`,
}

// storedWeek runs those units each day on the stored cluster of 0.8.0. It returns what ran when, and the messages about jobs.
func storedWeek(t *testing.T, upgrade bool) (story []string) {
	t.Helper()
	tasktest.RunStoredFrom(t, replicatest.StoredV8, func(s *tasktest.Sim) {
		ops := s.Channel("week")
		s.Set(alert.Routes, `{"name":"week","units":["u0","u1","u2","u3","u4","u5","u6","u7","u8","u9"],"channels":["week"],"group_wait":"0s"}`)
		s.AddNodes("n1")
		first := time.Now().UTC().Add(time.Hour).Truncate(time.Hour).Add(time.Hour)
		for i, jobs := range ordinaryJobs {
			setUnit(s, fmt.Sprintf("{id: u%d, jobs: [%s]}", i, jobs))
			setTrigger(s, fmt.Sprintf("{name: u%d, start: {unit: u%[1]d}, schedule: {cron: '0 %d * * *'}}", i, first.Hour()))
		}
		if upgrade {
			s.RaiseVersion()
		}
		time.Sleep(5 * time.Second)
		for day := range 7 {
			due := first.AddDate(0, 0, day)
			s.Outage(time.Until(due) - 20*time.Second)
			time.Sleep(time.Until(due) + 2*time.Second)
			story = append(story, playDay(s, due, upgrade)...)
		}
		for _, name := range []string{"job-failed", "job-not-started", "job-delayed", "job-waiting"} {
			for _, n := range ops.Notices(name) {
				story = append(story, fmt.Sprint(name, " ", n.Key, " ", n.Priority))
			}
		}
	})
	slices.Sort(story)
	return story
}

func playDay(s *tasktest.Sim, due time.Time, upgraded bool) (story []string) {
	for i := range ordinaryJobs {
		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: futago.JobID(fmt.Sprint("u", i)), From: due, Limit: 10})
		s.Must(err)
		for _, h := range page.Sessions {
			var failing []string
			if strings.Contains(ordinaryJobs[i], "fails") {
				failing = []string{"a n1"}
			}
			ran := play(s, h.ID, failing...)
			stored, err := s.Replica().Store.Session(s.Context(), h.ID)
			s.Must(err)
			if stored.Start.SafeDefaults != upgraded {
				s.Errorf("%s: SafeDefaults is %t", h.Unit, stored.Start.SafeDefaults)
			}
			c := stored.Start.Unit.Jobs[0].Run
			if upgraded && c != nil && runshell.Affects(c) && strings.ContainsAny(c.Command+c.Script, "|\n") && (c.Strict == nil || *c.Strict) {
				s.Errorf("%s could now stop earlier", h.Unit)
			}
			story = append(story, fmt.Sprint(h.Unit, h.StartedAt.Truncate(time.Minute), ran, stored.Jobs[0].Status))
		}
	}
	time.Sleep(3 * time.Second)
	return story
}

func TestSimUpgradeKeepsTheCourseOfJobs(t *testing.T) {
	tier.Long(t)
	var before, after []string
	t.Run("without", func(t *testing.T) { before = storedWeek(t, false) })
	t.Run("with", func(t *testing.T) { after = storedWeek(t, true) })
	t.Cleanup(func() { // after both, which run in parallel
		if len(before) < 7*len(ordinaryJobs) || !slices.Equal(before, after) {
			t.Errorf("without the upgrade:\n%s\nwith it:\n%s", strings.Join(before, "\n"), strings.Join(after, "\n"))
		}
	})
}
