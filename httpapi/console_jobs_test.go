package httpapi_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

// part is a job of a session in a state.
func part(session string, id futago.JobID, state futago.JobState, jobs ...futago.SessionTree) futago.SessionTree {
	t := futago.SessionTree{SessionJob: futago.SessionJob{Session: session, Job: id, State: state}, Jobs: jobs}
	if state != futago.JobWaiting {
		t.StartedAt = at
	}
	if state == futago.JobEnded {
		t.EndedAt, t.Reason, t.Status = at.Add(90*time.Second), futago.JobRan, futago.JobNormal
	}
	return t
}

func sessionOf(number uint64, id string, whole futago.SessionTree) futago.SessionDetail {
	return futago.SessionDetail{SessionStart: futago.SessionStart{
		Number: number, ID: id, Unit: whole.Job, StartedAt: at, Trigger: futago.JobTrigger{Kind: "manual", By: "mai"},
	}, Whole: whole}
}

// night is a session in which everything is that wants a person, with a text in every field.
func night(text string) futago.SessionDetail {
	lost := part("n1", "dump", futago.JobRunning)
	lost.Name = text
	lost.Runs = []futago.SessionRun{
		{Session: "n1", Job: "dump", Node: "db1", Run: "n1~dump~1:db1", State: futago.JobRunning, End: futago.RunIndeterminate, Detail: "evidence " + text},
		{Session: "n1", Job: "dump", Node: "db2", State: futago.JobWaiting},
	}
	lost.Waits = []futago.JobWait{{Job: "dump", For: "person", Node: "db1", Detail: text}}
	asks := part("n1", "ask", futago.JobRunning)
	asks.Runs = []futago.SessionRun{{Session: "n1", Job: "ask", State: futago.JobRunning, Detail: text}}
	asks.Waits = []futago.JobWait{{Job: "ask", For: "person", Detail: text}}
	failed := part("n1", "locks", futago.JobEnded)
	failed.Status, failed.Value, failed.Detail, failed.Orders = futago.JobAbnormal, 3, text, 1
	well := part("n1", "space", futago.JobEnded)
	well.Runs = []futago.SessionRun{{Session: "n1", Job: "space", Node: "disk9", State: futago.JobEnded, End: futago.RunExited, Status: futago.JobNormal}}
	held := part("n1", "report", futago.JobWaiting)
	held.Held, held.Waits = true, []futago.JobWait{{Job: "report", For: "person", Detail: "it is held"}}
	waits := part("n1", "copy", futago.JobWaiting)
	waits.Waits = []futago.JobWait{
		{For: "job", Detail: text}, {For: "time", Until: at.Add(time.Hour)}, {For: "room", Detail: text}, {For: "session", Detail: text}, {For: "run", Node: "n"},
	}
	s := sessionOf(7, "n1", part("n1", "nightly", futago.JobRunning, part("n1", "check", futago.JobEnded, failed, well), lost, asks, held, waits))
	s.Trigger.By, s.Given = text, map[string]string{"DAY": text}
	return s
}

// play puts sessions of all sorts, and their runs, into a fake.
func play(f *fake, text string) {
	broken := sessionOf(6, "b1", part("b1", "broken", futago.JobEnded))
	broken.Whole.Status, broken.Whole.Value = futago.JobAbnormal, -1
	f.jobs.sessions = []futago.SessionDetail{sessionOf(8, "t1", part("t1", "tidy", futago.JobRunning)), night(text), broken, sessionOf(5, "t0", part("t0", "tidy", futago.JobEnded))}
	f.jobs.persons = map[string][]futago.JobWait{"n1": {{Job: "dump", For: "person", Node: "db1", Detail: "evidence " + text}, {Job: "ask", For: "person", Detail: text}}}
	f.runs = []futago.Run{{
		ID: 1, Name: "n1~dump~1:db1", Facility: "db1", State: futago.RunStateIndeterminate,
		Batch: futago.RunBatch{
			Name: "n1~dump~1", OrderedAt: at, OrderedBy: text,
			Order: futago.RunOrder{Session: "n1", Job: "dump", Command: text, Script: text, User: text, Directory: text, OutputFile: text, Env: map[string]string{text: text}},
		},
		RunRecord: futago.RunRecord{
			GrantedAt: at, EndedAt: at.Add(time.Second), Stop: &futago.RunStop{At: at, By: text},
			Result: &futago.RunResult{
				End: futago.RunIndeterminate, Detail: text,
				Stdout: futago.Output{Size: 1 << 30, Tail: []byte("first\tcolumn\nsecond line " + text + "\x1b[31mred\r\n")}, Stderr: futago.Output{Size: 4, Tail: []byte("oops")},
			},
			Evidence: &futago.RunResult{End: futago.RunExited, Detail: text},
		},
	}}
}

func TestConsole_Sessions(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	got := s.page(t, "/sessions")
	wantContains(t, got, `<bdi>evidence why</bdi>`, `href="/sessions/n1"`, "dump may or may not have run on db1:", "<b>ask</b> asks:", ">failed</span>", ">succeeded</span>", "1 min 30 s")
	wantOrder(t, got, ">Open<", `href="/sessions/n1">nightly`, `href="/sessions/t1">tidy`, "Failed or ended with a warning", `href="/sessions/b1"`, "Succeeded", `href="/sessions/t0"`)
	if got := s.page(t, "/sessions?unit=tidy"); strings.Contains(got, `href="/sessions/n1"`) || !strings.Contains(got, `href="/sessions/t1"`) {
		t.Error("the list is not of one unit")
	}

	// Nobody can overlook what nobody knows, whatever the page.
	for _, path := range []string{"/", "/agents", "/nodes", "/jobs", "/calendars", "/cluster", "/schedule", "/lb", "/part/alarm"} {
		wantContains(t, s.page(t, path), `<strong>Unknown outcome:</strong> job <a href="/sessions/n1/jobs/dump">dump</a> of nightly may or may not have run on db1: <bdi>evidence why</bdi>`)
	}
	s.fake.work(func() { s.fake.jobs.persons = nil })
	if got := s.page(t, "/"); strings.Contains(got, "Unknown outcome") {
		t.Error("a run is still told of that somebody has looked after")
	}
	// A page that has an alarm keeps it while nobody can tell.
	s.fake.work(func() { s.fake.readErr = futago.Errorf(futago.CodeUnavailable, "this member is starting") })
	wantStatus(t, s.do(t, request{path: "/part/alarm", token: s.tokens[futago.RoleViewer]}), http.StatusServiceUnavailable)
	s.fake.work(func() { s.fake.readErr = nil })

	for n := range 200 {
		s.fake.jobs.sessions = append(s.fake.jobs.sessions, sessionOf(uint64(1000-n), fmt.Sprint("x", n), part("", "many", futago.JobEnded)))
	}
	wantContains(t, s.page(t, "/sessions?unit=many"), `href="/sessions?before=901&amp;unit=many" rel="next"`)
	if got := s.page(t, "/sessions?unit=many&before=901"); strings.Contains(got, ">Open<") || !strings.Contains(got, `href="/sessions/x100"`) || !strings.Contains(got, `<a href="/sessions?unit=many">Newest</a>`) {
		t.Errorf("the second page is\n%s", got)
	}
}

// wantOrder checks that texts follow each other in a page.
func wantOrder(t *testing.T, page string, texts ...string) {
	t.Helper()
	for i, text := range texts {
		_, rest, found := strings.Cut(page, text)
		if !found {
			t.Fatalf("after %q there is no %q in\n%s", texts[:i], text, page)
		}
		page = rest
	}
}

func TestConsole_Session(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	got := s.page(t, "/sessions/n1")
	wantContains(t, got, "1 of 6 jobs succeeded", "1 failed", "2 in progress, 2 pending", "DAY", "Unknown outcome of dump on", "asks: <q><bdi>why</bdi></q>",
		"is held, and waits to be released", ">failed (exit 3)</span>", "waiting for <b><bdi>why</bdi></b>", " and 1 more", `on <a href="/nodes/disk9">`)
	if strings.Contains(got, "<button name") {
		t.Error("a viewer has buttons")
	}
	wantContains(t, got, `id="chosen" data-job="locks"`)
	wantContains(t, s.page(t, "/sessions/n1?job=dump"), ">oops<")
	wantContains(t, s.page(t, "/sessions/n1/failures"), `href="/sessions/n1?job=locks"`)
	got = s.page(t, "/sessions/n1/jobs/dump")
	wantContains(t, got, "evidence why", `href="/nodes/db1"`, "Standard output, 1.0 GiB; only the end is shown", "first</bdi>\t<bdi>column</bdi>\n", `>ESC</span>[31mred`, `>CR</span>`, "Standard error, 4 B", ">oops<")
	wantContains(t, s.page(t, "/sessions/n1/jobs/space"), `<a href="/sessions/n1/jobs/check">check</a>`)
	wantContains(t, s.page(t, "/runs/n1~dump~1:db1"), "A late result was ignored", "job dump of session n1", ">outcome unknown<")
	for _, path := range []string{"/sessions/x", "/sessions/n1/jobs/x", "/runs/x"} {
		if a := s.with(t, s.session(t), "GET", path, nil); a.status != 404 {
			t.Errorf("%s: %d", path, a.status)
		}
	}
}

// press sends a form as a browser does, with a token in place of a cookie.
func (s *server) press(t *testing.T, role futago.Role, path string, v url.Values) answer {
	t.Helper()
	h := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "Sec-Fetch-Site": {"same-origin"}}
	return s.do(t, request{method: http.MethodPost, path: path, body: v.Encode(), header: h, token: s.tokens[role]})
}

const formKey = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"

func TestConsole_Operate(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	page := s.do(t, request{path: "/sessions/n1/jobs/dump", token: s.tokens[futago.RoleOperator]})
	wantContains(t, string(page.body), `<button name="verb" value="start" class="danger">Run again: dump</button>`, `<button name="verb" value="hold">`, `name="value-end"`)
	if strings.Contains(string(page.body), `value="approve"`) {
		t.Error("a job that asks nothing can be approved")
	}
	key := regexp.MustCompile(`name="key" value="([A-Z2-7]{26})"`).FindSubmatch(page.body)
	if key == nil {
		t.Fatalf("no key in\n%s", page.body)
	}

	form := url.Values{"key": {string(key[1])}, "job": {"dump"}, "verb": {"end"}, "value-end": {"0"}, "value-stop": {"-1"}, "comment": {"looked at db1"}, "next": {"/sessions/n1/jobs/dump"}}
	for range 2 { // a double click is one change
		if a := s.press(t, futago.RoleOperator, "/sessions/n1", form); a.status != 303 || a.header.Get("Location") != "/sessions/n1/jobs/dump" {
			t.Fatalf("%d to %q: %s", a.status, a.header.Get("Location"), a.body)
		}
	}
	want := []futago.JobOperation{{Session: "n1", Job: "dump", Verb: futago.JobVerbEnd, Value: new(int), Comment: "looked at db1"}}
	if d := cmp.Diff(want, s.fake.jobs.asked); d != "" {
		t.Error(d)
	}
	form.Set("key", formKey) // another form
	form.Set("next", "https://evil.example/")
	if a := s.press(t, futago.RoleOperator, "/sessions/n1", form); a.header.Get("Location") != "/sessions/n1" || len(s.fake.jobs.asked) != 2 {
		t.Errorf("to %q, %d operations", a.header.Get("Location"), len(s.fake.jobs.asked))
	}

	for name, tt := range map[string]struct {
		role   futago.Role
		change url.Values
		status int
	}{
		"a viewer":         {futago.RoleViewer, nil, 403},
		"no key":           {futago.RoleOperator, url.Values{"key": {""}}, 422},
		"no verb":          {futago.RoleOperator, url.Values{"verb": {"explode"}}, 422},
		"a value of words": {futago.RoleOperator, url.Values{"value-end": {"zero"}}, 422},
		"a long comment":   {futago.RoleOperator, url.Values{"comment": {strings.Repeat("x", 1001)}}, 422},
		"a huge form":      {futago.RoleOperator, url.Values{"comment": {strings.Repeat("x", 10_000)}}, 422},
	} {
		v := url.Values{}
		for k := range form {
			v.Set(k, form.Get(k))
		}
		for k := range tt.change {
			v.Set(k, tt.change.Get(k))
		}
		if a := s.press(t, tt.role, "/sessions/n1", v); a.status != tt.status {
			t.Errorf("%s: %d, want %d", name, a.status, tt.status)
		}
	}
	h := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "Sec-Fetch-Site": {"cross-site"}}
	for _, path := range []string{"/sessions/n1", "/jobs/nightly"} {
		if a := s.do(t, request{method: http.MethodPost, path: path, body: form.Encode(), header: h, token: s.tokens[futago.RoleOperator]}); a.status != 403 {
			t.Errorf("%s from another site: %d", path, a.status)
		}
		if a := s.form(t, path, form, nil); a.status != 303 || !strings.HasPrefix(a.header.Get("Location"), "/sign-in") {
			t.Errorf("%s without credentials: %d", path, a.status)
		}
	}
	s.fake.changeErr = futago.Errorf(futago.CodeConflict, "job dump is running").WithAction("stop it first")
	form.Set("next", "/sessions/n1/jobs/dump")
	a := s.press(t, futago.RoleOperator, "/sessions/n1", form)
	wantStatus(t, a, 409)
	wantContains(t, string(a.body), "job dump is running</bdi>; stop it first", `<a href="/sessions/n1/jobs/dump">Back</a>`)
	if len(s.fake.jobs.asked) != 2 {
		t.Errorf("%d operations, some of them refused", len(s.fake.jobs.asked))
	}
}

func TestConsole_OperateOnStandby(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	s.fake.leader = "b"
	for _, path := range []string{"/sessions/n1", "/sessions/n1/jobs/dump"} {
		wantContains(t, string(s.do(t, request{path: path, token: s.tokens[futago.RoleOperator]}).body), `name="verb"`)
	}
	// This backend cannot forward; TestConsoleThroughStandby in package manager has one that can.
	if a := s.press(t, futago.RoleOperator, "/sessions/n1", url.Values{"key": {formKey}, "verb": {"hold"}}); a.status != 421 || len(s.fake.jobs.asked) != 0 {
		t.Errorf("%d, %d operations", a.status, len(s.fake.jobs.asked))
	}
}

// askingUnit asks for one of each type, and has every sort of job, with a text in every field.
func askingUnit(text string) futago.JobUnit {
	value := "small"
	cond := &futago.JobCondition{All: []futago.JobCondition{
		{Job: "a"},
		{Any: []futago.JobCondition{{Time: "28:00"}, {Elapsed: futago.Duration(10 * time.Minute)}, {Variable: "SIZE", Is: &text}, {Variable: "SIZE", Not: &text}, {Variable: "N", Values: "1..5"}}},
		{Unit: "daily", Job: "x", Within: futago.Duration(12 * time.Hour)},
		{Job: "b", Ended: []futago.JobStatus{futago.JobAny}},
		{Job: "c", Ended: []futago.JobStatus{futago.JobWarning}, Values: "3"},
	}}
	return futago.JobUnit{
		Job: futago.Job{ID: "nightly", Name: text, Description: text, Jobs: []futago.Job{
			{ID: "a", Name: text, On: text, Nodes: futago.JobOnFailover, Run: &futago.JobCommand{Command: text}, Queue: "tapes", Calendar: text},
			{ID: "b", On: "WEB", Run: &futago.JobCommand{Script: "one\ntwo\n"}, Hold: true, Repeat: &futago.JobRepeat{Times: 3, Interval: futago.Duration(5 * time.Minute), Until: []futago.JobStatus{futago.JobNormal}}},
			{ID: "c", File: &futago.JobFile{Path: text}, Deadlines: []futago.JobDeadline{{Must: "end", Running: futago.Duration(2 * time.Hour), Else: futago.JobVerbStop}}},
			{ID: "d", Transfer: &futago.JobTransfer{From: "db1", Path: text, Directory: text}},
			{ID: "e", HTTP: &futago.JobHTTP{URL: text, Headers: map[string]string{"Authorization": "secret"}}},
			{ID: "f", Approval: &futago.JobApproval{Question: text}, When: cond},
			{ID: "g", Start: &futago.JobStart{Unit: "daily"}},
			{ID: "h", Monitor: &futago.JobMonitor{Name: text}},
		}},
		TimeZone: "Asia/Tokyo", Revision: 4,
		Variables: []futago.JobVariable{
			{Name: "DAY", Ask: "Which day " + text, Type: futago.JobTypeDate},
			{Name: "SIZE", Ask: text, Choices: []string{"small", text}, Value: &value},
			{Name: "N", Ask: "How many", Type: futago.JobTypeNumber},
			{Name: "HIDDEN", Value: &text},
		},
	}
}

func TestConsole_Unit(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	s.fake.jobs.units = []futago.JobUnit{askingUnit("x")}
	odd := "two\nlines"
	s.fake.jobs.units[0].Variables = append(s.fake.jobs.units[0].Variables, futago.JobVariable{Name: "ODD", Ask: "Text", Value: &odd})
	s.fake.jobs.steps = []futago.JobStep{{Job: "a", At: at, Nodes: []futago.FacilityID{"db1"}, Text: "dump it"}, {Job: "b", At: at, Reason: futago.JobSkipped, Detail: "calendar x does not operate"}}
	wantContains(t, s.page(t, "/jobs"), `<a href="/jobs/nightly">nightly</a>`)
	got := s.page(t, "/jobs/nightly?opt.DAY=2027-01-31&part=a&at=15m")
	wantContains(t, got, `name="opt.DAY" type="date" value="2027-01-31" required`, `<option selected>small</option>`, `name="opt.N" type="number"`, `name="opt.ODD" type="text" value="" placeholder="as defined"`, `<option value="a" selected>`,
		"dump it", "calendar x does not operate", "Revision 4, times of day in <bdi>Asia/Tokyo</bdi>", `href="/sessions/n1"`,
		"script of 2 lines", "waits to be released", "up to 3 times, every 5m, until normal", "must end 2h after its own start, else stop", "in queue tapes",
		"after a and (at 28:00 or 10m after the start or SIZE is &#34;x&#34; or SIZE is not &#34;x&#34; or N is in 1..5) and after x of unit daily, also up to 12h before the start, and after b, whatever its outcome and after c ended as warning ended with 3",
		"copies x of db1 to x", "GET x", "session of daily", "on one node after another")
	if strings.Contains(got, "HIDDEN") || strings.Contains(got, "secret") || strings.Contains(got, ">Start now</button>") {
		t.Error("a viewer sees what is not for him")
	}
	if p := s.fake.jobs.planned; p.Job != "a" || p.Variables["DAY"] != "2027-01-31" || !s.fake.jobs.at.Equal(at.Add(-15*time.Minute)) {
		t.Errorf("planned %+v at %s", p, s.fake.jobs.at)
	}

	form := url.Values{"key": {formKey}, "opt.DAY": {"2027-01-31"}, "var.SIZE": {"small"}, "opt.ODD": {""}, "opt.N": {""}, "part": {""}}
	if a := s.press(t, futago.RoleOperator, "/jobs/nightly", form); a.status != 303 || a.header.Get("Location") != "/sessions/s1" {
		t.Fatalf("%d to %q: %s", a.status, a.header.Get("Location"), a.body)
	}
	want := []futago.JobStart{{Unit: "nightly", Variables: map[string]string{"DAY": "2027-01-31", "SIZE": "small"}}}
	if d := cmp.Diff(want, s.fake.jobs.started); d != "" {
		t.Error(d)
	}
	// What was filled in comes back with the refusal.
	s.fake.jobs.startErr = futago.Errorf(futago.CodeInvalid, `variable "N" is missing`)
	form.Set("opt.DAY", "2027-02-01")
	a := s.press(t, futago.RoleOperator, "/jobs/nightly", form)
	wantStatus(t, a, 422)
	wantContains(t, string(a.body), "is missing", `value="2027-02-01"`, ">Start now</button>")
	wantContains(t, s.page(t, "/jobs/nightly"), "is missing")
	if a := s.press(t, futago.RoleViewer, "/jobs/nightly", form); a.status != 403 {
		t.Errorf("a viewer: %d", a.status)
	}
}

// TestConsole_SecretAnswer: a secret that is filled in comes into no address and no page.
func TestConsole_UnitReadsItsTriggersOnce(t *testing.T) {
	s := newServer(t)
	s.fake.jobs.units = []futago.JobUnit{askingUnit("x")}
	for n := range 6 {
		s.fake.triggers = append(s.fake.triggers, futago.Trigger{Name: fmt.Sprint("t", n), Disabled: n == 5, Start: futago.JobStart{Unit: "nightly"}})
	}
	wantContains(t, s.page(t, "/jobs/nightly"), `data-is="partly paused"`, `data-is="paused"`)
	if s.fake.triggerReads != 1 {
		t.Errorf("the page read its triggers %d times", s.fake.triggerReads)
	}
}

func TestConsole_SecretAnswer(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	s.fake.jobs.units = []futago.JobUnit{{Job: futago.Job{ID: "nightly", Jobs: []futago.Job{{ID: "a"}}}, Variables: []futago.JobVariable{
		{Name: "PIN", Ask: "The PIN", Type: futago.JobTypeSecret}, {Name: "DAY", Ask: "Which day", Type: futago.JobTypeDate},
	}}}
	wantContains(t, string(s.do(t, request{path: "/jobs/nightly", token: s.tokens[futago.RoleOperator]}).body), `name="secret.PIN" type="password"`)
	if strings.Contains(s.page(t, "/jobs/nightly"), "PIN") {
		t.Error("a viewer, who can only look at the plan, is asked for a secret")
	}
	form := url.Values{"key": {formKey}, "next": {"/jobs/nightly"}, "secret.PIN": {"hunter2"}, "opt.DAY": {"2027-01-31"}, "plan": {"yes"}}
	if a := s.press(t, futago.RoleOperator, "/jobs/nightly", form); a.status != 303 || a.header.Get("Location") != "/jobs/nightly?opt.DAY=2027-01-31" || s.fake.jobs.started != nil {
		t.Errorf("the plan: %d to %q", a.status, a.header.Get("Location"))
	}
	form.Del("plan")
	s.fake.jobs.startErr = futago.Errorf(futago.CodeInvalid, "no")
	a := s.press(t, futago.RoleOperator, "/jobs/nightly", form)
	if wantStatus(t, a, 422); strings.Contains(string(a.body), "hunter2") {
		t.Error("it comes back with the refusal")
	}
	s.fake.jobs.startErr = nil
	wantStatus(t, s.press(t, futago.RoleOperator, "/jobs/nightly", form), 303)
	if n := len(s.fake.jobs.started); n == 0 || s.fake.jobs.started[n-1].Variables["PIN"] != "hunter2" {
		t.Errorf("started %+v", s.fake.jobs.started)
	}
}
