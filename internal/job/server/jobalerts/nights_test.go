package jobalerts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task/tasktest"
)

const onN1 = ", on: n1, run: {command: x}}"

// routeKey sends everything with one key to a channel of its own.
func routeKey(s *tasktest.Sim, name, key string) *tasktest.Receiver {
	c := s.Channel(name)
	s.Set(alert.Routes, `{"name":%q,"keys":[%q],"priorities":["critical","warning","info"],"channels":[%[1]q],"group_wait":"0s"}`, name, key)
	return c
}

func TestSimFailedHandlerEndsWithItsCause(t *testing.T) {
	const h = "{id: h, notify: [failure]"
	for name, c := range map[string]struct{ jobs, want string }{
		"by status":       {h + ", when: {job: a, ended: abnormal}" + onN1, "critical removed"},
		"by value":        {h + ", when: {job: a, values: '3'}" + onN1, "critical removed"},
		"in a net":        {"{id: net, when: {job: a, ended: abnormal}, jobs: [" + h + onN1 + "]}", "critical removed"},
		"its second step": {"{id: g, when: {job: a, ended: abnormal}" + onN1 + ", " + h + ", when: {job: g}" + onN1, "critical removed"},
		"a plain branch":  {"{id: b, ends: {normal: '0, 3'}" + onN1 + ", " + h + ", when: {job: b, values: '3'}" + onN1, "critical removed"},
	} {
		for _, resume := range []bool{false, true} {
			t.Run(fmt.Sprint(name, resume), func(t *testing.T) {
				tasktest.Run(t, func(s *tasktest.Sim) {
					ops := s.RouteAll()
					s.AddNodes("n1")
					setUnit(s, "{id: u, jobs: [{id: a"+onN1+", "+c.jobs+"]}")
					time.Sleep(time.Second)
					id := runUnit(s, "u", "a n1", "b n1", "h n1")
					s.Transfer()
					if resume {
						operate(s, id, "a", "start")
						playSession(s, id)
					} else {
						runUnit(s, "u")
					}
					want := c.want
					if resume && name == "a plain branch" { // starting a gives it no turn
						want = "critical"
					}
					wantNotices(s, ops, "job-result", want)
					wantNotices(s, ops, "job-failed", want)
				})
			})
		}
	}
}

func TestSimEachRoundIsNotified(t *testing.T) {
	for verb, name := range map[futago.JobVerb]string{"approve": "job-ended", "deny": "job-result"} {
		t.Run(name, func(t *testing.T) {
			tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
				const rounds = 8
				ops := routeKey(s, "ops", "u/a")
				setUnit(s, fmt.Sprintf("{id: u, jobs: [{id: net, repeat: {times: %d}, jobs: [{id: a, notify: [start, end, failure], approval: {question: A}}]}]}", rounds))
				time.Sleep(time.Second)
				id := startSession(s, "u")
				for range rounds {
					for !slices.ContainsFunc(sessionRuns(s, id), func(r futago.SessionRun) bool { return r.State == futago.JobRunning }) {
						time.Sleep(10 * time.Millisecond)
					}
					operate(s, id, "a", verb)
					if s.Rand.IntN(3) > 0 {
						s.Transfer() // no term lasts long enough to read this round
						time.Sleep(500 * time.Millisecond)
						s.Transfer()
					}
				}
				time.Sleep(10 * time.Second)
				seen, count, fromEvent := map[string]bool{}, map[string]int{}, false
				for _, m := range ops.Accepted() {
					if n := m.Alerts[0]; !seen[m.ID] { // a failover may repeat a message
						count[n.Name]++
						fromEvent = fromEvent || strings.Contains(n.Message, " ended as ") || strings.Contains(n.Message, " normally;")
					}
					seen[m.ID] = true
				}
				if count["job-started"] != rounds || count[name] != rounds || !fromEvent {
					s.Errorf("got %v for %d rounds; one came from its event: %t", count, rounds, fromEvent)
				}
			})
		})
	}
}

func TestSimLateJobHasItsOwnKeys(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		start, end := routeKey(s, "start", "u/a:start"), routeKey(s, "end", "u/a:end")
		setUnit(s, "{id: u, time_zone: Asia/Tokyo, jobs: [{id: a, hold: true, notify: [late], approval: {question: A}, "+
			"deadlines: [{must: start, elapsed: 2s}, {must: end, running: 2s}, {must: end, running: 5s}]}]}")
		time.Sleep(time.Second)
		id := startSession(s, "u")
		wantNotices(s, start, "job-late", "warning")
		wantNotices(s, end, "job-late", "")
		operate(s, id, "a", "release")
		wantNotices(s, end, "job-late", "warning")
		s.Transfer()
		operate(s, id, "a", "approve")
		wantNotices(s, start, "job-late", "warning removed")
		wantNotices(s, end, "job-late", "warning removed")
		if n := end.Notices("job-late")[0]; n.Session != id || !strings.Contains(n.Message, "+09:00") {
			s.Errorf("got %q for session %s", n.Message, id)
		}
		operate(s, id, "a", "start")
		wantNotices(s, end, "job-late", "warning removed warning")
	})
}

func TestSimRepairedNetCountsFromItsFirstStart(t *testing.T) {
	for _, verb := range []futago.JobVerb{"resume", "start"} {
		t.Run(string(verb), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := routeKey(s, "ops", "u*")
				setUnit(s, "{id: u, notify: [end], jobs: [{id: a, notify: [start], approval: {question: A}}]}")
				time.Sleep(time.Second)
				id := startSession(s, "u")
				operate(s, id, "a", "deny")
				time.Sleep(20 * time.Second)
				operate(s, id, "a", verb)
				wantNotices(s, ops, "job-started", "info info")
				operate(s, id, "a", "approve")
				wantNotices(s, ops, "job-ended", "info")
				if text := ops.Notices("job-ended")[0].Message; !strings.Contains(text, "28s after its first start") {
					s.Errorf("got %q", text)
				}
			})
		})
	}
}

func TestSimEitherAttemptAtARunResolves(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, notify: [failure], jobs: [{id: a, approval: {question: A}}]}")
		time.Sleep(time.Second)
		first := startSession(s, "u")
		operate(s, first, "a", "deny")
		time.Sleep(2 * time.Second)
		second, err := byHand(s, parseRun([]string{"u", "today"}))
		s.Must(err)
		operate(s, second, "a", "deny")
		wantNotices(s, ops, "job-failed", "critical critical")
		operate(s, first, "u", "resume")
		operate(s, first, "a", "approve")
		wantNotices(s, ops, "job-failed", "critical critical ok")
		wantNotices(s, ops, "job-result", "critical critical ok")
	})
}

func TestSimStartIsSentBeforeItsEnd(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := routeKey(s, "ops", "u/a")
		setUnit(s, "{id: u, jobs: [{id: a, notify: [start, failure], approval: {question: A}}]}")
		var got []string
		for range 2 {
			time.Sleep(3 * time.Second)
			operate(s, startSession(s, "u"), "a", "deny")
		}
		time.Sleep(3 * time.Second)
		for _, m := range ops.Accepted() {
			got = append(got, m.Alerts[0].Name)
		}
		if strings.Join(got, " ") != "job-started job-result job-started job-result" {
			s.Errorf("got %q", got)
		}
	})
}

func TestSimPartOfAUnitLeavesTheAlertForItsSuccessors(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: a"+onN1+", {id: b, when: {job: a}"+onN1+"]}")
		time.Sleep(time.Second)
		runUnit(s, "u", "b n1")
		playSession(s, startJob(s, "u", "b"))
		runUnit(s, "u", "a n1")
		playSession(s, startJob(s, "u", "a"))
		wantNotices(s, ops, "job-failed", "critical ok critical")
	})
}

func TestSimParentRecoversDespiteALaterDayOfItsChild(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		parent, child := routeKey(s, "parent", "u"), routeKey(s, "child", "k")
		s.AddNodes("n1")
		setUnit(s, "{id: k, jobs: [{id: a"+onN1+"]}")
		setUnit(s, "{id: u, jobs: [{id: s, start: {unit: k}}]}")
		time.Sleep(time.Second)
		runUnit(s, "k", "a n1")
		playSession(s, startForDay(s, 8), "a n1")
		playSession(s, startForDay(s, 8))
		wantNotices(s, parent, "job-failed", "critical ok")
		wantNotices(s, child, "job-failed", "critical critical ok")
	})
}

func TestSimOtherVariablesRepairNothing(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := routeKey(s, "ops", "k")
		setUnit(s, "{id: k, notify: [failure], variables: [{name: R, ask: Region}], jobs: [{id: a, approval: {question: A}}]}")
		setUnit(s, "{id: u, jobs: [{id: east, start: {unit: k, variables: {R: e}}}, {id: west, start: {unit: k, variables: {R: w}}}]}")
		time.Sleep(time.Second)
		for _, night := range []struct {
			east futago.JobVerb
			want string
		}{{"deny", "critical"}, {"approve", "critical ok"}} {
			id := startSession(s, "u")
			time.Sleep(time.Second)
			operate(s, sessionRuns(s, id)[0].Child, "a", night.east)
			time.Sleep(2 * time.Second)
			operate(s, sessionRuns(s, id)[1].Child, "a", "approve")
			wantNotices(s, ops, "job-failed", night.want)
			wantNotices(s, ops, "job-result", night.want)
		}
	})
}

func TestSimAlertLeadsWithAFailureThatRemains(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: a"+onN1+", {id: b, when: {job: a}"+onN1+"]}")
		time.Sleep(time.Second)
		first, second := runUnit(s, "u", "b n1"), runUnit(s, "u", "a n1")
		operate(s, second, "b", "skip")
		operate(s, second, "u", "resume")
		playSession(s, second)
		time.Sleep(time.Minute)
		live, err := alert.Live.Scan(s.Context(), s.Leader().Replica.Records(), record.Range{})
		s.Must(err)
		if !slices.ContainsFunc(live, func(a alert.Alert) bool {
			return a.Session == first && strings.HasPrefix(a.Message, "job b of u failed on n1 with exit code 3")
		}) {
			s.Errorf("got %+v", live)
		}
	})
}
