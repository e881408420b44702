package jobalerts_test

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// byHand is futago jobs run. It returns "" if no session was started.
func byHand(s *tasktest.Sim, req batch.BusinessDays) (string, error) {
	out, err := s.Services().Jobs.StartDays(s.Context(), tasktest.Actor(), req)
	return out.ID, err
}

// tryContinue is futago jobs continue.
func tryContinue(s *tasktest.Sim, id string, op work.WorkOperation) (string, error) {
	out, err := s.Services().Jobs.OperateWork(s.Context(), tasktest.Actor(), id, op)
	return out.Session, err
}

// checked is an operation on a session, as the API checks it. It returns the session that continues.
func checked(s *tasktest.Sim, op futago.JobOperation) (string, error) {
	return s.Services().Jobs.OperateSession(s.Context(), tasktest.Actor(), op)
}

func waive(s *tasktest.Sim, id string) {
	_, err := s.Services().Jobs.OperateWork(s.Context(), tasktest.Actor(), id, work.WorkOperation{Verb: work.VerbWaive, Comment: "no need"})
	s.Must(err)
}

// play is the agents of a session and of those within it. It returns the runs as "job node", in order.
// A failing one is named so too; with " warns" it warns instead, and with " differs" it finds another value.
func play(s *tasktest.Sim, id string, failing ...string) (ran []string) {
	for busy := true; busy; {
		busy = false
		time.Sleep(20 * time.Millisecond)
		for _, r := range sessionRuns(s, id) {
			busy = busy || r.State == futago.JobRunning
			switch name := fmt.Sprint(r.Job, " ", r.Node); {
			case r.State != futago.JobRunning:
			case r.Child != "":
				ran = append(ran, play(s, r.Child, failing...)...)
			case r.Node != "":
				result := futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunExited, Captured: map[string]string{"V": "42"}}
				if slices.Contains(failing, name+" differs") {
					result.Captured["V"] = "43"
				}
				if slices.Contains(failing, name) {
					result.ExitCode = 3
				} else if slices.Contains(failing, name+" warns") {
					result.ExitCode = 4
				}
				beginRun(s, r)
				s.Must(s.Propose(&command.EndRun{Result: result}))
				ran = append(ran, name)
			}
		}
	}
	return ran
}

func openAlerts(s *tasktest.Sim, name string) []alert.Alert {
	time.Sleep(1500 * time.Millisecond)
	return slices.DeleteFunc(s.Alerts(alert.Query{Name: name}), func(a alert.Alert) bool { return !a.Open() || a.Quiet() })
}

func unfinished(s *tasktest.Sim, unit futago.JobID) []*ledger.Entry {
	list, err := ledger.Ledger{Replica: s.Replica()}.Unfinished(s.Context(), unit)
	s.Must(err)
	return list
}

// Each step is "NAME=COMMAND [! FAILING JOBS] [> WHAT RUNS, or ERROR and a part of it]". The commands are
// "run UNIT[/JOB] [day|again|missing|-SKIP|NAME=VALUE]", "arrive UNIT", "current SESSION", "play SESSION", "VERB SESSION [JOB]", "open COUNT [TEXT]"
// for job-failed, and "by SESSION OTHER" for the list. P/ is the child of P.
func TestSimAttemptsAtWork(t *testing.T) {
	for name, script := range map[string]string{
		"another file":             "A=run f trigger.file=a ! a; run f trigger.file=b; open 1 trigger.file=a; run f trigger.file=a; open 0",
		"other variables":          "run u R=x ! a; run u R=y; open 1 R=x; run u ! a; run u R=x; open 1; run u R=none; open 0",
		"every run":                "A=run e day ! a; run e; open 1; resume A > a; open 0",
		"a plain part":             "S=run u ! b; H=run u/b > b; open 1 did not run: c; resume S > c; open 0",
		"a plain run":              "S=run u ! b; H=run u > a b c; resume S > ERROR $H; by S H",
		"a day":                    "S=run u day ! b; run u day ! c > b c; M=run u day > c; by S M; run u day missing >; run u day > ERROR --again; run u day again > a b c",
		"a day again":              "run u day ! b; run u day again ! a > a; run u day > a b c; open 0",
		"a part of a day":          "S=run u day ! b; run u/b day > b; open 1; run u day -c >; open 1; run u/c day > c; open 0",
		"two halves":               "S=run two ! a b; run two today -b > a; by S -; M=run two today -a > b; open 0; by S M",
		"a warning":                "S=run f trigger.file=a ! a; M=run f today trigger.file=a ! a-warns; resume S > ERROR $M; by S M; open 1 ended with a warning",
		"behind a warning":         "run u ! a-warns; open 1 did not run: b, c",
		"an end":                   "S=run u ! b; run u/c; end S b > c; open 0",
		"an end that would repeat": "S=run u ! b; run u; end S b > ERROR would run it again",
		"a job before its turn":    "S=run u ! b; run u/c; open 1 did not run: c; resume S > b c; open 0",
		"parts out of order":       "S=run u ! b; run u/c; run u/b; open 1 did not run: c; resume S > c; open 0",
		"a waived day":             "S=run u day ! b; open 1; waive S; run u day missing >; open 0; run u day missing >; run u day > b c",
		"a waived plain run":       "S=run u ! b; open 1; waive S; open 0; run u today missing >",
		"a continued plain run":    "run u ! b; run u today > b c; open 0; run u today missing >",
		"the same file name":       "A=arrive f ! a; arrive f > a; open 1 orders.csv; resume A > a; open 0",
		"a file by hand":           "A=arrive f ! a; run f trigger.file=orders.csv; open 0; resume A > ERROR nothing left",
		"a file that is not used":  "arrive u ! b; arrive u; open 0",
		"nested and helped":        "P=run p ! b; run p; resume P > ERROR nothing left; open 0",
		"nested, waived, helped":   "P=run p ! b; open 1; waive P; open 0; run p; resume P > ERROR nothing left",
		"a nested unit":            "P=run p day ! b; run p day > b c z; open 0; resume P/ > ERROR nothing left",
		"the child by hand":        "P=run p ! b; run u > a b c; retry p > z; open 0",
		"only the nested unit":     "P=run p day ! b; run u day > b c; open 1 did not run: z; resume P > z; open 0",
		"a corrected nested unit":  "P=run p ! b; current P/ > b c; resume P > z; open 0",
		"helped while waived":      "S=run u ! a; open 1; waive S; open 0; run u/a > a; M=current S ! b > b; open 1; resume M > b c; open 0",
		"nested in a continuation": "P=run q ! first; current P ! b; open 2; run q; open 0",
		"nested in every run":      "run pe ! b; open 1; run pe ! b; open 1 2 pieces; run pe; open 1 2 pieces",
		"nested in a plain run":    "run pe ! b; open 1; run pe; open 0",
		"before a repetition":      "S=run u day ! c; run u day again ! a; resume S > a b c; open 0",
		"a sealed input":           "run u R=x{{sealed:QUJDQUJDQUJDQUJDQUJDQUJDQUJDQUJDQUJDQUJD}} ! a; open 1 R=x" + futago.Masked,
		"another found value":      "S=run v ! b; run v ! a-differs; open 1 V=42; run v; open 0",
		"a found value replaced":   "run v ! a; run v ! a-differs; open 0",
		"waived with its child":    "P=run p ! b; open 1; waive P; open 0; resume P ! c > b c; open 1",
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				const warns = ", ends: {normal: '0', warning: '4'}"
				s.AddNodes("n1")
				setUnit(s, "{id: u, variables: [{name: R, ask: R, value: none}], jobs: [{id: a"+warns+onN1+", {id: b, when: {job: a}"+onN1+", {id: c, when: {job: b}"+onN1+"]}")
				setUnit(s, "{id: f, jobs: [{id: a"+warns+", on: n1, run: {command: 'x {{trigger.file}}'}}]}")
				setUnit(s, "{id: v, variables: [{name: V, job: a, pattern: '.+'}], jobs: [{id: a"+onN1+", {id: b, on: n1, run: {command: 'x {{V}}'}}]}")
				setUnit(s, "{id: e, every_run: true, jobs: [{id: a"+onN1+"]}")
				setUnit(s, "{id: two, jobs: [{id: a"+onN1+", {id: b"+onN1+"]}")
				setUnit(s, "{id: p, jobs: [{id: s, start: {unit: u}}, {id: z, when: {job: s}"+onN1+"]}")
				setUnit(s, "{id: q, jobs: [{id: first"+onN1+", {id: s, when: {job: first}, start: {unit: u}}]}")
				setUnit(s, "{id: pe, every_run: true, jobs: [{id: s, start: {unit: u}}]}")
				time.Sleep(time.Second)
				ids := map[string]string{}
				for step := range strings.SplitSeq(script, "; ") {
					playStep(s, ids, step)
				}
			})
		})
	}
}

func playStep(s *tasktest.Sim, ids map[string]string, step string) {
	words, want, expects := strings.Cut(step, " >")
	words, fail, _ := strings.Cut(words, " ! ")
	w, want := strings.Fields(words), strings.TrimSpace(os.Expand(want, func(name string) string { return ids[name] }))
	name, verb, named := strings.Cut(w[0], "=")
	if !named {
		verb = name
	}
	var id string
	var err error
	switch verb {
	case "run":
		id, err = byHand(s, parseRun(w[1:]))
	case "arrive":
		id = arrive(s, futago.JobStart{Unit: futago.JobID(w[1])})
	case "play":
		id = ids[w[1]]
	case "current":
		id, err = tryContinue(s, ids[w[1]], work.WorkOperation{Current: true})
	case "retry", "accept":
		var out work.WorkOutcome
		out, err = paste(s, verb+" "+strings.Join(w[1:], " "))
		id = out.Session
	case "waive":
		waive(s, cmp.Or(ids[w[1]], w[1]))
	case "open":
		list := openAlerts(s, "job-failed")
		if fmt.Sprint(len(list)) != w[1] || (len(w) > 2 && !strings.Contains(list[0].Message, strings.Join(w[2:], " "))) {
			s.Fatalf("%s: got %+v", step, list)
		}
	case "by":
		time.Sleep(1500 * time.Millisecond)
		list, err := ledger.Sessions(s.Context(), s.Replica(), futago.SessionQuery{})
		s.Must(cmp.Or(err, ledger.Ledger{Replica: s.Replica()}.MarkMadeUp(s.Context(), list)))
		if !slices.ContainsFunc(list, func(h futago.SessionHead) bool { return h.ID == ids[w[1]] && h.MadeUpBy == ids[w[2]] }) {
			s.Fatalf("%s: got %+v", step, list)
		}
	default:
		id, err = checked(s, futago.JobOperation{Session: ids[w[1]], Job: futago.JobID(strings.Join(w[2:], "")), Verb: futago.JobVerb(verb), Value: new(0)})
	}
	var failing, ran []string
	for job := range strings.FieldsSeq(fail) {
		job, how, _ := strings.Cut(job, "-")
		failing = append(failing, strings.TrimSpace(job+" n1 "+how))
	}
	if id != "" && err == nil {
		ran = play(s, id, failing...)
		ids[name] = id
		for _, r := range sessionRuns(s, id) {
			ids[name+"/"] = cmp.Or(r.Child, ids[name+"/"])
		}
	}
	got := strings.ReplaceAll(strings.Join(ran, " "), " n1", "")
	text, refused := strings.CutPrefix(want, "ERROR ")
	if (err != nil) != refused || (refused && !strings.Contains(err.Error(), text)) || (expects && !refused && got != want) {
		s.Fatalf("%s: %q ran, %v", step, got, err)
	}
}

func parseRun(words []string) batch.BusinessDays {
	unit, job, _ := strings.Cut(words[0], "/")
	req := batch.BusinessDays{Unit: futago.JobID(unit), Job: futago.JobID(job), Variables: map[string]string{}}
	for _, word := range words[1:] {
		switch name, value, _ := strings.Cut(word, "="); {
		case word == "day":
			req.Day = "2026-12-20"
		case word == "today":
			req.Day = tasktest.Epoch.Format(time.DateOnly)
		case word == "again" || word == "missing":
			req.Again, req.Missing = word == "again", word == "missing"
		case word[0] == '-':
			req.Skip = append(req.Skip, futago.JobID(word[1:]))
		default:
			req.Variables[name] = value
		}
	}
	return req
}

func TestSimAnotherDayEndsTheAcknowledgement(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := routeKey(s, "ops", "u")
		s.AddNodes("n1")
		setUnit(s, "{id: u, runbook: 'Call the bank', jobs: [{id: a, on: n1, run: {command: 'pay {{session.day}}'}}]}")
		time.Sleep(time.Second)
		play(s, startForDay(s, 1), "a n1")
		first := openAlerts(s, "job-failed")[0]
		s.Operate(alert.Operation{Action: alert.ActionAck, IDs: []uint64{first.ID}})
		play(s, startForDay(s, 0), "a n1")
		if list := openAlerts(s, "job-failed"); len(list) != 1 || list[0].Ack != nil {
			s.Fatalf("got %+v, want one alert that is no longer acknowledged", list)
		}
		n := ops.Await("job-failed", alert.Critical)
		if n.Runbook != "Call the bank" || !strings.Contains(n.Message, "business day 2027-01-03") || !strings.Contains(n.Message, "futago job retry "+n.Work) {
			s.Errorf("got %+v, want the runbook, the day and the command", n)
		}
		waiveWorkOf(s, first)
		time.Sleep(3 * time.Second)
		if list := unfinished(s, "u"); len(list) > 0 {
			s.Errorf("got %+v, want both days waived", list)
		}
	})
}

func TestSimJobAlertsAreJapaneseThroughout(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const comment = "try again" // which has a translation
		english := regexp.MustCompile(`[a-z]{2,}`)
		ops := routeKey(s, "ops", "u")
		s.AddNodes("n1")
		setUnit(s, "{id: u, notify: [start, end, failure], jobs: [{id: a, notify: [start, end, failure]"+onN1+"]}")
		time.Sleep(time.Second)
		id := startSession(s, "u")
		play(s, id, "a n1")
		for _, value := range []int{2, 0} {
			time.Sleep(2 * time.Second)
			_, err := checked(s, futago.JobOperation{Session: id, Job: "a", Verb: futago.JobVerbEnd, Value: &value, Comment: comment})
			s.Must(err)
		}
		time.Sleep(time.Minute)
		comments := 0
		for _, name := range []string{"job-started", "job-ended", "job-result", "job-failed"} {
			if len(ops.Notices(name)) == 0 {
				s.Errorf("there is no %s", name)
			}
			for _, n := range ops.Notices(name) {
				text := japanese.Language.Text(n.Fact)
				comments += strings.Count(text, comment)
				rest := strings.NewReplacer("futago session show", "", "futago job retry", "", id, "", comment, "", "test", "").Replace(text)
				if english.MatchString(rest) || !strings.Contains(text, "futago session show "+id) || strings.Contains(n.Message, comment) != strings.Contains(text, comment) {
					s.Errorf("%q became %q", n.Message, text)
				}
			}
		}
		if comments == 0 {
			s.Error("no message has the comment")
		}
	})
}

func TestSimWorkOutlivesItsSessionsWithItsValues(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		setUnit(s, "{id: u, variables: [{name: V, job: a, pattern: '.+'}], jobs: [{id: a"+onN1+", {id: b, on: n1, run: {command: 'ehco {{V}}'}}]}")
		time.Sleep(time.Second)
		play(s, startSession(s, "u"), "b n1")
		id := openAlerts(s, "job-failed")[0].Work
		s.Must(s.Propose(&command.TidySessions{Before: time.Now(), Limit: 10}))
		setUnit(s, "{id: u, variables: [{name: V, job: a, pattern: '.+'}], jobs: [{id: a"+onN1+", {id: b, on: n1, run: {command: 'echo {{V}}'}}]}")
		next, err := tryContinue(s, id, work.WorkOperation{})
		s.Must(err)
		if _, err := tryContinue(s, id, work.WorkOperation{Current: true}); err == nil {
			s.Error("two sessions are open for the same work")
		}
		run, err := s.Replica().Store.Run(s.Context(), sessionRuns(s, next)[1].Run)
		if order := fmt.Sprint(run.Batch.Order.Command, run.Batch.Order.Env); err != nil || !strings.HasPrefix(order, "echo") || !strings.Contains(order, ":42") {
			s.Errorf("got %s, %v; want the corrected command with the value of a", order, err)
		}
		if ran := play(s, next); len(ran) != 1 || len(openAlerts(s, "job-failed")) > 0 {
			s.Errorf("%q ran, want only b and no alert", ran)
		}
	})
}

func TestSimAnotherDayMeetsNoCondition(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: a"+onN1+"]}")
		setUnit(s, "{id: report, jobs: [{id: r, when: {unit: u, within: 12h}"+onN1+"]}")
		play(s, startForDay(s, 7))
		report := startSession(s, "report")
		play(s, startForDay(s, 6))
		if ran := play(s, report); ran != nil {
			s.Errorf("%q ran after the loads of other days", ran)
		}
		play(s, startForDay(s, 0))
		if ran := play(s, report); ran == nil {
			s.Error("the report did not run after today's load")
		}
	})
}

func TestSimKeptJobMeetsNoCondition(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: net, jobs: [{id: a"+onN1+"]}, {id: b, when: {job: net}"+onN1+"]}")
		setUnit(s, "{id: next, parallel: true, jobs: [{id: x, when: {unit: u, job: a, within: 5s}"+onN1+", {id: y, when: {unit: u, job: net, within: 5s}"+onN1+", {id: z, when: {unit: u}"+onN1+"]}")
		failed := startSession(s, "u")
		play(s, failed, "b n1")
		time.Sleep(10 * time.Second)
		waiting := startSession(s, "next")
		id, err := tryContinue(s, failed, work.WorkOperation{Current: true})
		s.Must(err)
		play(s, id)
		if ran := play(s, waiting); !slices.Equal(ran, []string{"z n1"}) {
			s.Errorf("%q ran, want only the job that waits for the whole unit", ran)
		}
		if ran := play(s, startSession(s, "next")); ran != nil {
			s.Errorf("%q ran in a later session", ran)
		}
	})
}

func TestSimRunsBeforeARestoreAreUnknown(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: a"+onN1+"]}")
		setTrigger(s, "{name: t, start: {unit: u}, schedule: {cron: '0 2 * * *', time_zone: UTC}}")
		time.Sleep(2 * time.Second)
		s.Restore(s.Backup(), 3*time.Hour)
		wantText(s, ops.Await("job-unknown", alert.Critical).Message, "unknown whether some jobs of u have run")
		if due := unfinished(s, "u")[0].Due; !due.Equal(tasktest.Epoch.Add(2 * time.Hour)) {
			s.Errorf("got %v, want the run of 02:00", due)
		}
		id := unfinished(s, "u")[0].ID
		if _, err := tryContinue(s, id, work.WorkOperation{}); err == nil {
			s.Fatal("a run of unknown outcome is continued")
		}
		next, err := tryContinue(s, id, work.WorkOperation{Again: true})
		s.Must(err)
		play(s, next)
		ops.Await("job-unknown", alert.OK)
		wantNotices(s, ops, "job-unknown", "critical ok")
	})
}

func TestSimWorkOfTheLastReleaseFinishes(t *testing.T) {
	tasktest.RunStored(t, func(s *tasktest.Sim) {
		ops := s.Channel("ops")
		time.Sleep(3 * time.Second)
		s.RaiseVersion()
		night, load := unfinished(s, "night"), unfinished(s, "load")
		if len(night) != 1 || len(load) != 1 {
			s.Fatalf("got %+v and %+v, want one of each", night, load)
		}
		id, err := byHand(s, parseRun([]string{"load", "trigger.file=b.csv"}))
		s.Must(err)
		play(s, id)
		wantNotices(s, ops, "job-failed", "")
		id, err = tryContinue(s, night[0].ID, work.WorkOperation{Current: true})
		s.Must(err)
		if ran := play(s, id); !slices.Equal(ran, []string{"b web1", "c web1"}) {
			s.Errorf("%q ran, want b and c", ran)
		}
		wantNotices(s, ops, "job-result", "ok")
		waive(s, load[0].ID)
		wantNotices(s, ops, "job-failed", "ok removed")
	})
}

func TestSimManyFailuresShareAMessage(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const files = alert.MaxSignals // the limit of a message
		ops := s.Channel("ops")
		s.Set(alert.Routes, `{"name":"r","channels":["ops"]}`)
		setUnit(s, "{id: f, jobs: [{id: a, on: absent, run: {command: 'load {{trigger.file}}'}}]}")
		time.Sleep(time.Second)
		l := s.Leader()
		for i := range files {
			cause := futago.JobTrigger{Kind: "file", Values: map[string]string{"file": fmt.Sprint(i)}}
			js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "f"}, cause)
			s.Must(err)
			s.Must(s.Propose(&command.StartSession{Session: js}))
		}
		time.Sleep(time.Minute)
		if notices, messages := len(ops.Notices("job-failed")), len(ops.Accepted()); notices != 1 || messages != 1 {
			s.Errorf("got %d notices in %d messages, want one", notices, messages)
		}
		wantSaid(s, "job-failed", fmt.Sprint(files, " pieces"))
	})
}
