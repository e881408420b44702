package machine

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/raftfsm/command"
)

// net is a unit with a bit of everything that depends on more than its own runs.
func net() futago.JobUnit {
	run := &futago.JobCommand{Command: "x"}
	return futago.JobUnit{Job: futago.Job{ID: "net", Jobs: []futago.Job{
		{ID: "a", On: "n0", Run: run, Queue: "q"},
		{ID: "b", On: "n1", Run: run, When: &futago.JobCondition{Job: "a", Ended: []futago.JobStatus{futago.JobAny}}, Repeat: &futago.JobRepeat{Times: 2, Interval: futago.Duration(time.Second)}},
		{ID: "c", On: "n0", Run: run, When: &futago.JobCondition{All: []futago.JobCondition{
			{Unit: "net", Job: "a", Within: futago.Duration(time.Minute), Ended: []futago.JobStatus{futago.JobAny}}, {Elapsed: futago.Duration(3 * time.Second)},
		}}},
		{ID: "d", Start: &futago.JobStart{Unit: "net"}, When: &futago.JobCondition{Job: "b"}},
	}}}
}

// site adds the nodes n and n0 to n2, and the scope trio of the last three.
func (l *testLog) site() Entry {
	c := futago.RepositoryChange{Scopes: []futago.Scope{{ID: "trio", Nodes: []futago.FacilityID{"n0", "n1", "n2"}}}}
	for _, id := range []futago.FacilityID{"n", "n0", "n1", "n2"} {
		c.Nodes = append(c.Nodes, futago.Node{ID: id, Platform: futago.PlatformLinux})
	}
	return l.add(&command.ChangeRepository{Meta: l.meta(1), Change: c})
}

func begin(t tester, l *testLog, at int64, s futago.JobSession) *command.StartSession {
	t.Helper()
	s.StartedAt = time.Unix(0, at)
	s, err := engine.Prepare(s, nil)
	if err != nil {
		t.Fatal(err)
	}
	return &command.StartSession{Meta: l.meta(at), Session: s}
}

// session draws an entry about sessions.
func (g *generator) session(d *device) {
	id := fmt.Sprint("s", g.draw("session", 0, 2))
	job := rapid.SampledFrom([]futago.JobID{"a", "b", "c", "d", ""}).Draw(g.rt, "job")
	switch g.draw("jobs", 0, 11) {
	case 0, 1:
		why := futago.JobTrigger{Kind: "manual"}
		if g.draw("ordered", 0, 2) == 0 {
			why = futago.JobTrigger{Kind: "job", Run: fmt.Sprintf("s%d~d~1", g.draw("by", 0, 2))}
		}
		g.propose(begin(g.rt, &g.testLog, d.now, futago.JobSession{ID: id, Unit: net(), Trigger: why}))
	case 2, 3, 4, 5:
		node := futago.FacilityID(fmt.Sprint("n", g.draw("node", 0, 1)))
		g.propose(&command.EndRun{Meta: g.meta(d.now), Result: futago.RunResult{
			Run: fmt.Sprintf("%s~%s~%d:%s", id, job, g.draw("order", 1, 3), node), Facility: node, ExitCode: g.draw("exit", 0, 1),
			End: rapid.SampledFrom([]futago.RunEnd{futago.RunExited, futago.RunNotStarted, futago.RunIndeterminate}).Draw(g.rt, "end"),
		}})
	case 6:
		g.propose(&command.AdvanceJobs{Meta: g.meta(d.now)})
	case 7:
		g.propose(&command.PutJobQueue{Meta: g.meta(d.now), Queue: futago.JobQueue{Name: "q", Places: g.draw("places", 0, 2)}})
	case 8:
		g.propose(&command.TidySessions{Meta: g.meta(d.now), Before: time.Unix(0, d.now), Limit: 1})
	default:
		verb := rapid.SampledFrom([]futago.JobVerb{
			futago.JobVerbStart, futago.JobVerbHold, futago.JobVerbRelease, futago.JobVerbSkip, futago.JobVerbStop, futago.JobVerbEnd,
		}).Draw(g.rt, "verb")
		g.propose(&command.OperateSession{Meta: g.meta(d.now), Operation: futago.JobOperation{Session: id, Job: job, Verb: verb, Value: new(int)}})
	}
}

// stage is a member that is restarted after each entry, and shows what has become of its
// sessions.
type stage struct {
	t *testing.T
	*member
	l   *testLog
	now int64
}

func (s *stage) do(want futago.Code, p command.Proposal) {
	s.t.Helper()
	if r := s.apply(s.l.add(p))[0]; r.Code != want {
		s.t.Errorf("%v: %q (%s), want %q", p.EntryType(), r.Code, r.Message, want)
	}
	s.restart()
}

func (s *stage) meta() command.Meta { return s.l.meta(s.now) }

// ends ends a run with a value.
func (s *stage) ends(run string, value int) {
	s.t.Helper()
	_, node := futago.CutRunName(run)
	s.do("", &command.EndRun{Meta: s.meta(), Result: futago.RunResult{Run: run, Facility: node, End: futago.RunExited, ExitCode: value}})
}

// is compares the states of a session's jobs.
func (s *stage) is(session, want string) {
	s.t.Helper()
	v, err := s.s.Session(s.t.Context(), session)
	if err != nil {
		s.t.Fatal(err)
	}
	var list []string
	for _, j := range v.Jobs {
		text := fmt.Sprintf("%s %s", j.Job, j.State)
		if j.State == futago.JobEnded {
			text = fmt.Sprintf("%s %s %s%d", j.Job, j.Reason, j.Status, j.Value)
		}
		list = append(list, text)
	}
	if got := strings.Join(list, ", "); got != want {
		s.t.Errorf("session %s is\n%s, want\n%s", session, got, want)
	}
}

func TestApply_Sessions(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	start := func(id string, why futago.JobTrigger) *command.StartSession {
		return begin(t, s.l, s.now, futago.JobSession{ID: id, Unit: net(), Trigger: why})
	}
	operate := func(job futago.JobID, verb futago.JobVerb) *command.OperateSession {
		return &command.OperateSession{Meta: s.meta(), Operation: futago.JobOperation{Session: "s1", Job: job, Verb: verb, Value: new(7)}}
	}
	s.apply(s.l.site())
	s.do("", start("s1", futago.JobTrigger{Kind: "manual"}))
	s.do(futago.CodeConflict, start("s1", futago.JobTrigger{Kind: "manual"}))
	s.do(futago.CodeConflict, start("s2", futago.JobTrigger{Kind: "job", Run: "s1~d~1"}))
	s.is("s1", "a running, b waiting, c waiting, d waiting, net running")

	// What runs is in the pool of runs, and its end goes to the engine, however it comes.
	r, err := s.s.Run(t.Context(), "s1~a~1:n0")
	if err != nil || r.Batch.Order.Command != "x" || r.Batch.Order.Session != "s1" || r.Batch.OrderedBy != "session s1" {
		t.Fatalf("%+v, %v", r, err)
	}
	s.do("", &command.StartRun{Meta: s.meta(), Start: futago.RunStart{Run: r.Name, Facility: "n0", Request: "r"}})
	s.ends(r.Name, 3)
	s.is("s1", "a ran abnormal3, b running, c waiting, d waiting, net running")
	s.now += int64(futago.DefaultJobStart)
	s.do("", &command.TidyRuns{Meta: s.meta(), Limit: 9})
	s.is("s1", "a ran abnormal3, b running, c waiting, d waiting, net running") // b pauses

	// The leader is told of what has come due, and of sessions that jobs have ordered.
	agenda, changed := s.Agenda()
	if !agenda.Next.Equal(time.Unix(0, 0)) {
		t.Errorf("after a restart, it looks at jobs at %s", agenda.Next)
	}
	s.now += int64(time.Second)
	s.apply(s.l.add(&command.AdvanceJobs{Meta: s.meta()}))
	<-changed
	s.ends("s1~b~2:n1", 0)
	if agenda, _ = s.Agenda(); len(agenda.Starts) != 1 || agenda.Starts[0].Name != "s1~d~1" || agenda.Starts[0].Start.Unit != "net" {
		t.Fatalf("ordered are %+v", agenda.Starts)
	}
	s.do("", start("s2", futago.JobTrigger{Kind: "job", Run: "s1~d~1"}))
	s.is("s2", "a running, b waiting, c waiting, d waiting, net running")
	if agenda, _ = s.Agenda(); len(agenda.Starts) != 0 {
		t.Errorf("still ordered are %+v", agenda.Starts)
	}
	// A leader of before may not have found the unit yet.
	s.do("", &command.EndRun{Meta: s.meta(), Result: futago.RunResult{Run: "s1~d~1", End: futago.RunNotStarted, Detail: "there is no such unit"}})
	s.is("s1", "a ran abnormal3, b ran normal0, c waiting, d running, net running")

	// A stop reaches the pool and the other session; what was not started ends at once.
	s.do("", operate("", futago.JobVerbStop))
	s.is("s2", "a stopped abnormal-1, b stopped 0, c stopped 0, d stopped 0, net stopped abnormal-1")
	s.is("s1", "a ran abnormal3, b ran normal0, c stopped 0, d stopped abnormal-1, net stopped abnormal7")
	if r, err := s.s.Run(t.Context(), "s2~a~1:n0"); err != nil || r.State != futago.RunStateStopped {
		t.Errorf("%s, %v", r.State, err)
	}

	// An ended session goes on when somebody wants it to.
	s.do(futago.CodeConflict, operate("d", futago.JobVerbHold))
	s.do("", operate("d", futago.JobVerbStart))
	s.is("s1", "a ran abnormal3, b ran normal0, c stopped 0, d running, net running")
	s.do("", &command.EndRun{Meta: s.meta(), Result: futago.RunResult{Run: "s1~d~2", End: futago.RunNotStarted, Detail: "there is no such unit"}})
	s.is("s1", "a ran abnormal3, b ran normal0, c stopped 0, d failed abnormal-1, net ran abnormal-1")

	var messages []string
	for _, e := range s.events() {
		messages = append(messages, e.Trap.Own.Topic+": "+e.Trap.Message)
	}
	if !slices.Contains(messages, "jobs: job a of session s1 ended as abnormal with 3: on n0") {
		t.Errorf("events %q", messages)
	}
	s.now += int64(time.Hour)
	s.do("", &command.TidySessions{Meta: s.meta(), Before: time.Unix(0, s.now), Limit: 1})
	if p, err := s.s.Sessions(t.Context(), futago.SessionQuery{}); err != nil || len(p.Sessions) != 1 {
		t.Errorf("%d sessions are left, %v", len(p.Sessions), err)
	}
	twin := newMember(t, 0)
	twin.apply(s.l.entries...)
	same(t, s.member, twin)
}

// TestApply_SessionsAfterAFailure: the engine forgets what was not committed.
func TestApply_SessionsAfterAFailure(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 0)
	l := &testLog{t: t}
	m.apply(l.site())
	first := l.add(begin(t, l, 1, futago.JobSession{ID: "s1", Unit: net()}))
	end := l.add(&command.EndRun{Meta: l.meta(2), Result: futago.RunResult{Run: "s1~a~1:n0", Facility: "n0", End: futago.RunExited}})
	m.apply(first)
	sqlite(t, m.path, "CREATE TRIGGER fault BEFORE INSERT ON session_runs WHEN NEW.job = 'b' BEGIN SELECT RAISE(ABORT, 'fault'); END")
	if _, err := m.Apply(t.Context(), []Entry{end}); err == nil {
		t.Fatal("the fault was not noticed")
	}
	sqlite(t, m.path, "DROP TRIGGER fault")
	m.apply(end)
	twin.apply(l.entries...)
	same(t, m, twin)
	if v, err := m.s.Session(t.Context(), "s1"); err != nil || v.Jobs[1].State != futago.JobRunning {
		t.Errorf("%+v, %v", v.Jobs, err)
	}
}

// TestApply_JobQueue: more places let in who stands in line, whatever session that is of.
func TestApply_JobQueue(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	places := func(n int) *command.PutJobQueue {
		return &command.PutJobQueue{Meta: s.meta(), Queue: futago.JobQueue{Name: "q", Places: n}}
	}
	s.apply(s.l.site())
	s.do("", places(1))
	for _, id := range []string{"s1", "s2", "s3"} {
		s.do("", begin(t, s.l, s.now, futago.JobSession{ID: id, Unit: net(), Job: "a"}))
	}
	s.is("s2", "a queued")
	s.ends("s1~a~1:n0", 0)
	s.is("s2", "a running")
	s.is("s3", "a queued")
	s.do("", &command.DeleteJobQueue{Meta: s.meta(), Name: "q"})
	s.is("s3", "a running")
	s.do(futago.CodeNotFound, &command.DeleteJobQueue{Meta: s.meta(), Name: "q"})
}

func TestApply_JobUnits(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}}
	put := func(revision uint64) *command.PutJobUnit {
		u := net()
		u.Revision = revision
		return &command.PutJobUnit{Meta: s.meta(), Unit: u}
	}
	for _, st := range []struct {
		p    command.Proposal
		want futago.Code
	}{
		{put(3), futago.CodeConflict},
		{put(0), ""},
		{put(0), ""},
		{put(1), futago.CodeConflict},
		{put(2), ""},
	} {
		s.do(st.want, st.p)
	}
	if u, err := s.s.JobUnit(t.Context(), "net"); err != nil || u.Revision != 3 || len(u.Jobs) != 4 {
		t.Errorf("%+v, %v", u, err)
	}
	s.do("", &command.DeleteJobUnit{Meta: s.meta(), Unit: "net"})
	s.do(futago.CodeNotFound, &command.DeleteJobUnit{Meta: s.meta(), Unit: "net"})
}

// TestApply_Site: jobs see nodes as they are at the entry, and a place that a change of a
// node makes is taken at once.
func TestApply_Site(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	slots := func(revision uint64, n int) *command.ChangeRepository {
		return &command.ChangeRepository{Meta: s.meta(), Revision: revision, Change: futago.RepositoryChange{
			Nodes: []futago.Node{{ID: "n0", Platform: futago.PlatformLinux, JobSlots: n}},
		}}
	}
	start := func(id string) *command.StartSession {
		return begin(t, s.l, s.now, futago.JobSession{ID: id, Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{
			{ID: "a", On: "n0", Run: &futago.JobCommand{Command: "x"}},
		}}}})
	}
	s.do("", start("s0"))
	s.is("s0", "a failed abnormal-1, u ran abnormal-1")
	s.do("", slots(0, 1))
	s.do("", start("s1"))
	s.do("", start("s2"))
	s.is("s2", "a running, u running")
	if _, err := s.s.Run(t.Context(), "s2~a~1:n0"); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("a second job on a node with one place: %v", err)
	}
	s.do("", slots(1, 2))
	if _, err := s.s.Run(t.Context(), "s2~a~1:n0"); err != nil {
		t.Errorf("with two places: %v", err)
	}
	twin := newMember(t, 0)
	twin.apply(s.l.entries...) // in one transaction
	same(t, s.member, twin)
}

// TestApply_WrongClock: a standby whose clock is wrong tells of something, and no job starts
// or stops before its time. After the clock of a leader was wrong, time goes on where it is.
func TestApply_WrongClock(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	s.apply(s.l.site())
	s.do("", begin(t, s.l, s.now, futago.JobSession{ID: "s", Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{
		{ID: "a", On: "n0", Run: &futago.JobCommand{Command: "x"}, When: &futago.JobCondition{Elapsed: futago.Duration(time.Hour)}},
		{ID: "b", On: "n0", Run: &futago.JobCommand{Command: "x"}, Repeat: &futago.JobRepeat{Times: 2, Interval: futago.Duration(time.Minute)}},
	}}}}))
	s.do("", &command.Report{Meta: s.l.meta(s.now + int64(9*time.Hour)), Member: futago.MemberB, Severity: futago.SeverityInfo, Message: "I am there"})
	s.now += int64(time.Second)
	s.ends("s~b~1:n0", 0)
	s.is("s", "a waiting, b running, u running")
	s.now += int64(time.Minute)
	s.do("", &command.AdvanceJobs{Meta: s.meta()})
	s.ends("s~b~2:n0", 0)
	s.is("s", "a waiting, b ran normal0, u running")
	s.now += int64(time.Hour)
	s.do("", &command.AdvanceJobs{Meta: s.meta()})
	s.is("s", "a running, b ran normal0, u running")
}

// TestApply_EndedJobIsStopped: nobody waits for what a job had under way when somebody ended
// it, and yet its agent is told to stop that.
func TestApply_EndedJobIsStopped(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	s.apply(s.l.site())
	s.do("", begin(t, s.l, s.now, futago.JobSession{ID: "s", Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{
		{ID: "a", On: "n0", Run: &futago.JobCommand{Command: "x"}},
	}}}}))
	s.do("", &command.StartRun{Meta: s.meta(), Start: futago.RunStart{Run: "s~a~1:n0", Facility: "n0", Request: "r"}})
	s.do("", &command.OperateSession{Meta: s.meta(), Operation: futago.JobOperation{Session: "s", Job: "a", Verb: futago.JobVerbEnd, Value: new(0)}})
	s.is("s", "a set normal0, u ran normal0")
	list, err := s.Topics(t.Context(), []futago.FacilityID{"n0"}, 9)
	if err != nil || len(list) != 1 || list[0].Stop == nil || list[0].Stop.Run != "s~a~1:n0" {
		t.Errorf("the agent is told %+v, %v", list, err)
	}
	s.do("", &command.EndRun{Meta: s.meta(), Result: futago.RunResult{Run: "s~a~1:n0", Facility: "n0", Request: "r", End: futago.RunSignalled, Signal: "TERM"}})
	s.is("s", "a set normal0, u ran normal0")
	if left, err := s.Topics(t.Context(), []futago.FacilityID{"n0"}, 9); err != nil || len(left) > 0 {
		t.Errorf("orders %v are left, %v", left, err)
	}
}

// TestApply_Refused: what the pool does not take has not started, and the job says why.
func TestApply_Refused(t *testing.T) {
	m := newMember(t, 0)
	l := &testLog{t: t}
	u := futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{
		{ID: "all", On: "trio", Run: &futago.JobCommand{Command: "x"}}, {ID: "look", On: "trio", Monitor: &futago.JobMonitor{Name: "ping"}},
	}}}
	used := futago.RunBatch{Name: "s~all~1", StartBefore: time.Unix(60, 0)}
	for _, r := range m.apply(
		l.site(),
		l.add(&command.OrderRuns{Meta: l.meta(1), Batch: used, Nodes: []futago.FacilityID{"n0"}}),
		l.add(begin(t, l, 1, futago.JobSession{ID: "s", Unit: u})),
	) {
		if r.Code != "" {
			t.Fatal(r)
		}
	}
	v, err := m.s.Session(t.Context(), "s")
	if err != nil {
		t.Fatal(err)
	}
	why := map[string]int{}
	for _, r := range v.Runs {
		why[r.Detail]++
	}
	want := map[string]int{`not started: there is no monitor "ping"`: 3, "not started: the name s~all~1 was used for other runs": 3}
	if !maps.Equal(why, want) {
		t.Errorf("%v", why)
	}
}

// BenchmarkApply_Sessions takes nets of 200 jobs from the start to the end, 50 entries in a
// transaction.
func BenchmarkApply_Sessions(b *testing.B) {
	const size, group = 200, 50
	unit := futago.JobUnit{Job: futago.Job{ID: "u"}}
	for i := range size {
		j := futago.Job{ID: futago.JobID(fmt.Sprint("j", i)), On: "n", Run: &futago.JobCommand{Command: "check --all"}}
		if i > 0 {
			j.When = &futago.JobCondition{Job: futago.JobID(fmt.Sprint("j", i/2))}
		}
		unit.Jobs = append(unit.Jobs, j)
	}
	unit.Jobs[1].When.Job = "j0"
	m := newMember(b, 0)
	l := &testLog{t: b}
	m.apply(l.site())
	for n := 0; b.Loop(); n++ {
		b.StopTimer()
		from := len(l.entries)
		id := fmt.Sprint("s", n)
		l.add(begin(b, l, int64(time.Hour), futago.JobSession{ID: id, Unit: unit}))
		for i := range size {
			run := fmt.Sprintf("%s~j%d~1:n", id, i)
			l.add(&command.StartRun{Meta: l.meta(int64(time.Hour)), Start: futago.RunStart{Run: run, Facility: "n", Request: "r"}})
			l.add(&command.EndRun{Meta: l.meta(int64(time.Hour)), Result: futago.RunResult{Run: run, Facility: "n", Request: "r", End: futago.RunExited}})
		}
		b.StartTimer()
		for part := range slices.Chunk(l.entries[from:], group) {
			for _, r := range m.apply(part...) {
				if r.Code != "" {
					b.Fatal(r)
				}
			}
		}
		if n == 0 {
			if s, err := m.s.Session(b.Context(), id); err != nil || s.Jobs[0].Status != futago.JobNormal {
				b.Fatalf("%+v, %v", s.Jobs[0], err)
			}
		}
	}
	b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*size), "µs/job")
}
