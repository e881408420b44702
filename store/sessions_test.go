package store

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

func at(second int64) time.Time { return time.Unix(second, 0).UTC() }

// sessionOf is a session of unit u, or of job a in it.
func sessionOf(id string, job futago.JobID) futago.JobSession {
	return futago.JobSession{
		ID: id, Job: job, Trigger: futago.JobTrigger{Kind: "manual", By: "mai"}, Given: map[string]string{"DAY": "x"}, StartedAt: at(10), Day: "1970-01-01",
		Clock: map[futago.ClockTime]time.Time{"23:00": at(99)},
		Unit: futago.JobUnit{TimeZone: "Asia/Tokyo", Job: futago.Job{ID: "u", Jobs: []futago.Job{
			{ID: "a", On: "n", Run: &futago.JobCommand{Script: strings.Repeat("echo\n", 2000)}},
		}}},
	}
}

func jobOf(session string, job futago.JobID, state futago.JobState, ended time.Time) futago.SessionJob {
	return futago.SessionJob{Session: session, Job: job, State: state, EndedAt: ended}
}

// TestStore_Sessions follows sessions from their start to their removal.
func TestStore_Sessions(t *testing.T) {
	s := open(t, t.TempDir())
	ctx := t.Context()
	run := futago.SessionRun{Session: "one", Job: "a", Node: "n", Run: "one~a~1:n", State: futago.JobRunning, Output: map[string]string{"A": "b"}}
	write(t, s, Applied{Index: 5, NextEvent: 1}, func(tx *Tx) error {
		return errors.Join(
			tx.InsertSession(5, sessionOf("one", "")), tx.PutSessionJob(jobOf("one", "u", futago.JobRunning, time.Time{})),
			tx.PutSessionJob(jobOf("one", "a", futago.JobRunning, time.Time{})), tx.PutSessionRun(run),
			tx.InsertSession(6, sessionOf("two", "a")), tx.PutSessionJob(jobOf("two", "a", futago.JobEnded, at(20))),
			tx.InsertSession(7, sessionOf("three", "")), tx.PutSessionJob(jobOf("three", "u", futago.JobWaiting, time.Time{})),
			tx.PutSessionJob(jobOf("three", "a", futago.JobEnded, at(30))),
		)
	})
	want := Session{
		Number: 5, Start: sessionOf("one", ""), Runs: []futago.SessionRun{run},
		Jobs: []futago.SessionJob{jobOf("one", "a", futago.JobRunning, time.Time{}), jobOf("one", "u", futago.JobRunning, time.Time{})},
	}
	got, err := s.Session(ctx, "one")
	if d := cmp.Diff(want, got); d != "" || err != nil {
		t.Fatal(err, d)
	}
	_, err = s.Session(ctx, "u")
	wantCode(t, err, futago.CodeNotFound)
	ids := func(q futago.SessionQuery) (text string) {
		p, err := s.Sessions(ctx, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, h := range p.Sessions {
			text += fmt.Sprintf("%s %s/%s %s, ", h.ID, h.Unit, h.Whole.Job, h.Whole.State)
		}
		return text + fmt.Sprint(p.Next)
	}
	for _, tt := range []struct {
		q    futago.SessionQuery
		want string
	}{
		{futago.SessionQuery{}, "three u/u waiting, two u/a ended, one u/u running, 0"},
		{futago.SessionQuery{Limit: 2}, "three u/u waiting, two u/a ended, 6"},
		{futago.SessionQuery{Before: 6}, "one u/u running, 0"},
		{futago.SessionQuery{Open: true}, "three u/u waiting, one u/u running, 0"},
		{futago.SessionQuery{Unit: "u", Limit: 1}, "three u/u waiting, 7"},
		{futago.SessionQuery{Unit: "a"}, "0"},
	} {
		if got := ids(tt.q); got != tt.want {
			t.Errorf("%+v: %s, want %s", tt.q, got, tt.want)
		}
	}
	for since, want := range map[int64][]string{20: {"two", "three"}, 21: {"three"}, 31: nil} {
		ends, err := s.JobEnds(ctx, "u", "a", at(since))
		var got []string
		for _, j := range ends {
			got = append(got, j.Session)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("ends since %d are %v, %v", since, got, err)
		}
	}

	// A session ends with its first job, and may go on.
	open := func() (list []string) {
		if err := s.EachOpenSession(ctx, func(s Session) { list = append(list, fmt.Sprintf("%s %d %d", s.Start.ID, len(s.Jobs), len(s.Runs))) }); err != nil {
			t.Fatal(err)
		}
		return list
	}
	if got := open(); !slices.Equal(got, []string{"one 2 1", "three 2 0"}) {
		t.Errorf("open are %v", got)
	}
	write(t, s, Applied{Index: 8, NextEvent: 1}, func(tx *Tx) error {
		return errors.Join(tx.PutSessionJob(jobOf("one", "u", futago.JobEnded, at(40))), tx.ClearSessionRuns("one", "a"), tx.PutSessionJob(jobOf("two", "a", futago.JobRunning, time.Time{})))
	})
	if got := open(); !slices.Equal(got, []string{"two 1 0", "three 2 0"}) {
		t.Errorf("open are %v", got)
	}
	if due, err := s.SessionsDue(ctx, at(40)); due || err != nil {
		t.Errorf("due too early, %v", err)
	}
	if due, err := s.SessionsDue(ctx, at(41)); !due || err != nil {
		t.Errorf("not due, %v", err)
	}
	write(t, s, Applied{Index: 9, NextEvent: 1}, func(tx *Tx) error { return tx.DeleteSessions(at(1000), 10) })
	if got := ids(futago.SessionQuery{}); got != "three u/u waiting, two u/a running, 0" {
		t.Errorf("left are %s", got)
	}
	if err := s.Check(ctx); err != nil {
		t.Error(err)
	}
}

// TestStore_OutlookOfSessions: a list shows which open sessions have failed jobs, and which
// wait for a person.
func TestStore_OutlookOfSessions(t *testing.T) {
	s := open(t, t.TempDir())
	before := s.RunChanges()
	ended := func(session string, job futago.JobID, status futago.JobStatus) futago.SessionJob {
		j := jobOf(session, job, futago.JobEnded, at(20))
		j.Status = status
		return j
	}
	lost := futago.SessionRun{Session: "one", Job: "b", Node: "n", State: futago.JobRunning, End: futago.RunIndeterminate, Detail: `it said "end":"x"`}
	asks := futago.SessionRun{Session: "one", Job: "c", State: futago.JobRunning, Detail: "Go on?"}
	settled, begun, other := lost, asks, lost
	settled.Job, settled.State = "d", futago.JobEnded
	begun.Job, begun.Start = "e", &futago.JobStart{Unit: "v"}
	other.Job, other.End, other.Detail = "f", "", `not "end":"indeterminate" at all`
	write(t, s, Applied{Index: 5, NextEvent: 1}, func(tx *Tx) error {
		return errors.Join(
			tx.InsertSession(5, sessionOf("one", "")), tx.PutSessionJob(jobOf("one", "u", futago.JobRunning, time.Time{})),
			tx.PutSessionJob(ended("one", "a", futago.JobWarning)), tx.PutSessionJob(ended("one", "a2", futago.JobAbnormal)),
			tx.PutSessionRun(lost), tx.PutSessionRun(asks), tx.PutSessionRun(settled), tx.PutSessionRun(begun), tx.PutSessionRun(other),
			tx.InsertSession(6, sessionOf("two", "")), tx.PutSessionJob(jobOf("two", "u", futago.JobRunning, time.Time{})), tx.PutSessionJob(ended("two", "a", futago.JobWarning)),
			tx.InsertSession(7, sessionOf("three", "")), tx.PutSessionJob(ended("three", "u", futago.JobAbnormal)),
		)
	})
	p, err := s.Sessions(t.Context(), futago.SessionQuery{})
	if err != nil || len(p.Sessions) != 3 {
		t.Fatal(err, p)
	}
	if h := p.Sessions[0]; h.Worst != "" || h.Persons != nil {
		t.Errorf("one that has ended: %+v", h)
	}
	if h := p.Sessions[1]; h.Worst != futago.JobWarning || h.Persons != nil {
		t.Errorf("one that goes on: %+v", h)
	}
	want := []futago.JobWait{{Job: "b", For: "person", Node: "n", Detail: lost.Detail}, {Job: "c", For: "person", Detail: "Go on?"}}
	if d := cmp.Diff(want, p.Sessions[2].Persons); d != "" || p.Sessions[2].Worst != futago.JobAbnormal {
		t.Error(p.Sessions[2].Worst, d)
	}

	after := s.RunChanges()
	write(t, s, Applied{Index: 8, NextEvent: 1}, func(*Tx) error { return nil })
	if after == before || s.RunChanges() != after {
		t.Errorf("changes of runs were counted from %d to %d, and then to %d by a commit without any", before, after, s.RunChanges())
	}
}

// TestAdopt_NothingRunsTwice: what was under way in a backup may have run since.
func TestAdopt_NothingRunsTwice(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	write(t, s, Applied{Index: 5, NextEvent: 8}, func(tx *Tx) error {
		return errors.Join(tx.InsertSession(5, sessionOf("one", "")), tx.PutSessionJob(jobOf("one", "u", futago.JobRunning, time.Time{})),
			tx.PutSessionJob(jobOf("one", "a", futago.JobRunning, time.Time{})), tx.PutTriggerState(futago.TriggerState{Trigger: "x", Step: 3, Seen: time.Now(), Event: 2}),
			tx.PutGroupState(futago.GroupState{Group: "files", Step: 3, Wanted: true, Host: futago.MemberA, Grant: 2}),
			tx.PutGroupHost(futago.GroupHostState{Host: futago.MemberA, Step: 3, Barred: true, Final: futago.FinalReboot}),
			tx.PutSessionRun(futago.SessionRun{Session: "one", Job: "a", Node: "n", Run: "one~a~1:n", State: futago.JobRunning}),
			tx.PutSessionRun(futago.SessionRun{Session: "one", Job: "a", Node: "o", State: futago.JobWaiting}),
			tx.PutSessionRun(futago.SessionRun{Session: "one", Job: "ask", State: futago.JobRunning}),
			tx.InsertRuns(futago.RunID(5, 0), batch("one~a~1", 1<<32), []futago.FacilityID{"n"}))
	})
	path := fmt.Sprint(dir, "/copy.db")
	if _, err := s.Backup(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	if a, err := Adopt(t.Context(), Options{Path: path, ClusterID: "c2"}, nil); err != nil || a.Index != 5 {
		t.Fatal(a, err)
	}
	c, err := Open(t.Context(), Options{Path: path, ClusterID: "c2"})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	v, err := c.Session(t.Context(), "one")
	if err != nil || v.Jobs[0].Held || !v.Jobs[1].Held {
		t.Errorf("%+v, %v", v.Jobs, err)
	}
	if v.Runs[0].End != futago.RunIndeterminate || v.Runs[0].State != futago.JobRunning || v.Runs[1].End != "" || v.Runs[2].End != "" {
		t.Errorf("%+v", v.Runs)
	}
	if r, err := c.Run(t.Context(), "one~a~1:n"); err != nil || r.State != futago.RunStateIndeterminate || r.Result.Detail == "" {
		t.Errorf("%+v, %v", r, err)
	}
	if x, err := c.TriggerStates(t.Context()); err != nil || len(x) != 1 || !x[0].Seen.IsZero() || x[0].Event != 7 || x[0].Step != 3 {
		t.Errorf("%+v, %v", x, err)
	}
	if x, err := c.GroupStates(t.Context()); err != nil || x[0].Wanted || x[0].Host != "" || x[0].Step != 4 || x[0].Grant != 2 || x[0].Why == "" {
		t.Errorf("%+v, %v", x, err)
	}
	if x, err := c.GroupHosts(t.Context()); err != nil || !x[0].Barred || x[0].Final != "" || x[0].Step != 4 {
		t.Errorf("%+v, %v", x, err)
	}
}

// TestStore_SessionsAreChecked: the digest and the check see each part of a session, and damage to it.
func TestStore_SessionsAreChecked(t *testing.T) {
	s := open(t, t.TempDir())
	write(t, s, Applied{Index: 2, NextEvent: 1}, func(tx *Tx) error {
		return errors.Join(tx.InsertSession(2, sessionOf("one", "")), tx.PutSessionJob(jobOf("one", "u", futago.JobRunning, time.Time{})),
			tx.PutSessionRun(futago.SessionRun{Session: "one", Job: "a", Node: "n"}))
	})
	_, before := digestOf(t, s)
	for i, change := range []func(*Tx) error{
		func(tx *Tx) error {
			return tx.PutSessionRun(futago.SessionRun{Session: "one", Job: "a", Node: "n", Value: 1})
		},
		func(tx *Tx) error { return tx.PutSessionJob(jobOf("one", "a", futago.JobRunning, time.Time{})) },
		func(tx *Tx) error { return tx.PutSessionJob(jobOf("one", "u", futago.JobEnded, at(3))) },
		func(tx *Tx) error { return tx.PutJobUnit(sessionOf("one", "").Unit) },
		func(tx *Tx) error { return tx.PutJobQueue(futago.JobQueue{Name: "q", Places: 1}) },
	} {
		write(t, s, Applied{Index: 3 + uint64(i), NextEvent: 1}, change)
		_, after := digestOf(t, s)
		if after == before {
			t.Errorf("the digest does not see change %d", i)
		}
		before = after
	}
	wantDamageSeen(t, s,
		"UPDATE sessions SET jobs = '{}'", "UPDATE sessions SET doc = '{}'", "UPDATE sessions SET ended = 7", "UPDATE sessions SET unit = 'v'",
		"UPDATE session_jobs SET doc = '{}'", "UPDATE session_runs SET node = 'm'", "DELETE FROM sessions", "DELETE FROM session_jobs WHERE job = 'u'",
	)
}

// TestStore_SessionQueriesUseIndexes: none of these may read all sessions.
func TestStore_SessionQueriesUseIndexes(t *testing.T) {
	s := open(t, t.TempDir())
	c, err := litedb.Open(s.Path(), litedb.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	values := strings.NewReplacer("?1", "1", "?2", "1", "?3", "1", "?", "1")
	for what, sql := range map[string]string{
		"all pages": sessionsListed + "WHERE s.number < ? ORDER BY s.number DESC LIMIT ?",
		"unit":      sessionsListed + "WHERE s.number < ? AND s.unit = ? ORDER BY s.number DESC LIMIT ?",
		"open":      sessionsListed + "WHERE s.number < ? AND s.ended = ? ORDER BY s.number DESC LIMIT ?",
		"old":       "SELECT id FROM sessions WHERE ended < ? ORDER BY ended, number LIMIT ?",
		"ends":      jobEnds,
		"runs":      runParts + "WHERE r.session = ? ORDER BY r.job, r.node",
	} {
		var plan []string
		if err := c.Query(t.Context(), func(r litedb.Row) error { plan = append(plan, r.Text(3)); return nil }, "EXPLAIN QUERY PLAN "+values.Replace(sql)); err != nil {
			t.Fatal(err)
		}
		text := strings.Join(plan, "; ")
		t.Logf("%s: %s", what, text)
		if what == "ends" && !strings.Contains(text, "unit=? AND ended>?") {
			t.Errorf("a unit that runs every minute has 43,000 sessions: %s", text)
		}
		if strings.Contains(text, "SCAN") || what != "ends" && strings.Contains(text, "TEMP B-TREE") {
			t.Errorf("%s: %s", what, text)
		}
	}
}
