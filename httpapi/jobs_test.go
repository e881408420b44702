package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// fakeJobs is what the backend was asked for about jobs.
type fakeJobs struct {
	units   []futago.JobUnit
	queues  []futago.JobQueue
	planned futago.JobStart
	at      time.Time
	started []futago.JobStart
	query   futago.SessionQuery
	asked   []futago.JobOperation

	// What is there to be seen.
	steps    []futago.JobStep
	sessions []futago.SessionDetail // the newest first
	persons  map[string][]futago.JobWait
	startErr error
	changes  uint64
}

// work counts as [service.Runs] says, and tells subscribers.
func (f *fake) work(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
	f.jobs.changes++
	close(f.changed)
	f.changed = make(chan struct{})
}

func (f *fake) RunChanges() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.jobs.changes
}

func (f *fake) JobUnits(context.Context, record.Range) (list []futago.JobUnitHead, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range f.jobs.units {
		list = append(list, f.jobs.units[i].Head())
	}
	return list, nil
}

func (f *fake) JobUnit(_ context.Context, id futago.JobID) (futago.JobUnit, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, u := range f.jobs.units {
		if u.ID == id {
			return u, nil
		}
	}
	return futago.JobUnit{}, futago.Errorf(futago.CodeNotFound, "unit %q does not exist", id)
}

func (f *fake) SetJobUnits(ctx context.Context, a service.Actor, list []futago.JobUnit) ([]string, error) {
	u := list[0]
	if err := u.Validate(); err != nil {
		return nil, err
	}
	return []string{"no agent"}, f.propose(ctx, a, func() error { f.jobs.units = append(f.jobs.units, u); return nil })
}

func (f *fake) DeleteJobUnit(ctx context.Context, a service.Actor, _ futago.JobID) error {
	return f.propose(ctx, a, func() error { f.jobs.units = nil; return nil })
}

func (f *fake) PlanJobs(_ context.Context, s futago.JobStart, at time.Time) ([]futago.JobStep, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.jobs.planned, f.jobs.at = s, at
	return f.jobs.steps, f.jobs.startErr
}

func (f *fake) JobQueues(context.Context) ([]futago.JobQueue, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.jobs.queues, nil
}

func (f *fake) PutJobQueue(ctx context.Context, a service.Actor, q futago.JobQueue) error {
	return f.propose(ctx, a, func() error { f.jobs.queues = append(f.jobs.queues, q); return nil })
}

func (f *fake) DeleteJobQueue(ctx context.Context, a service.Actor, _ string) error {
	return f.propose(ctx, a, func() error { f.jobs.queues = nil; return nil })
}

func (f *fake) Sessions(_ context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.jobs.query = q
	var p futago.SessionPage
	for _, s := range f.jobs.sessions {
		open := s.Whole.State != futago.JobEnded
		if (q.Open && !open) || (q.Unit != "" && q.Unit != s.Unit) || (q.Before > 0 && s.Number >= q.Before) {
			continue
		}
		if len(p.Sessions) == q.Limit {
			p.Next = p.Sessions[q.Limit-1].Number
			break
		}
		p.Sessions = append(p.Sessions, futago.SessionHead{SessionStart: s.SessionStart, Whole: s.Whole.SessionJob, Persons: f.jobs.persons[s.ID]})
	}
	return p, f.readErr
}

func (f *fake) Session(_ context.Context, id string) (s futago.SessionDetail, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.jobs.sessions {
		if s.ID == id {
			return s, nil
		}
	}
	if id != "s1" {
		return s, futago.Errorf(futago.CodeNotFound, "session %q does not exist", id)
	}
	s.ID = id
	s.Whole = futago.SessionTree{SessionJob: futago.SessionJob{Job: "u"}, Jobs: []futago.SessionTree{{Name: "inner", Waits: []futago.JobWait{{For: "time"}}}}}
	return s, nil
}

func (f *fake) StartDays(ctx context.Context, a service.Actor, req batch.BusinessDays) (out batch.StartedDays, _ error) {
	if f.jobs.startErr != nil {
		return out, f.jobs.startErr
	}
	out.ID, out.Days = "s1", []batch.StartedDay{{Session: "s1"}}
	return out, f.propose(ctx, a, func() error { f.jobs.started = append(f.jobs.started, req.JobStart); return nil })
}

func (f *fake) OperateSession(ctx context.Context, a service.Actor, op futago.JobOperation) (string, error) {
	return op.Session, f.propose(ctx, a, func() error { f.jobs.asked = append(f.jobs.asked, op); return nil })
}

const unitBody = `{"id":"nightly","jobs":[{"id":"a","on":"{{WHERE}}","run":{"command":"x"}},{"id":"net","jobs":[{"id":"b","on":"db","run":{"command":"x"},"when":{"unit":"daily"}}]}],
	"variables":[{"name":"WHERE","ask":"Where"}]}`

func TestJobs(t *testing.T) {
	s := newServer(t)
	operator := func(method, path, body string) request {
		return request{method: method, path: path, body: body, token: s.tokens[futago.RoleOperator]}
	}
	if put := decode[httpapi.PutUnit](t, s.do(t, operator(http.MethodPut, "/api/v1/jobs/nightly", unitBody))); len(put.Doubts) != 1 {
		t.Errorf("%+v", put)
	}
	c := s.client(t)
	u, err := c.JobUnit(t.Context(), "nightly")
	if err != nil || len(u.Jobs) != 2 || u.Jobs[0].On != "{{WHERE}}" || u.Jobs[1].Jobs[0].When.Unit != "daily" {
		t.Errorf("%+v, %v", u, err)
	}
	if heads := decode[[]futago.JobUnitHead](t, s.get(t, "/api/v1/jobs")); len(heads) != 1 || heads[0].Jobs != 2 {
		t.Errorf("%+v", heads)
	}
	for name, body := range map[string]string{
		"another id":       strings.Replace(unitBody, "nightly", "daily", 1),
		"a misspelt field": strings.Replace(unitBody, `"command"`, `"comand"`, 1),
		"no node":          strings.Replace(unitBody, `"on":"db",`, "", 1),
		"a bad id":         strings.Replace(unitBody, `"id":"b"`, `"id":"b b"`, 1),
		"a bad verb":       strings.Replace(unitBody, `"id":"b"`, `"id":"b","deadlines":[{"must":"end","time":"10:00","else":"explode"}]`, 1),
	} {
		p := wantProblem(t, s.do(t, operator(http.MethodPut, "/api/v1/jobs/nightly", body)), http.StatusUnprocessableEntity, futago.CodeInvalid)
		t.Logf("%s: %s", name, p.Detail)
	}

	wantStatus(t, s.get(t, "/api/v1/jobs/nightly/plan?job=a&at=2027-01-31T10:00:00Z&set=WHERE%3Dweb%2C1&set=B%3Db%3Dc"), http.StatusOK)
	want := futago.JobStart{Unit: "nightly", Job: "a", Variables: map[string]string{"WHERE": "web,1", "B": "b=c"}}
	if d := cmp.Diff(want, s.fake.jobs.planned); d != "" || !s.fake.jobs.at.Equal(time.Date(2027, 1, 31, 10, 0, 0, 0, time.UTC)) {
		t.Error(s.fake.jobs.at, d)
	}
	wantStatus(t, s.get(t, "/api/v1/jobs/nightly/plan"), http.StatusOK)
	if !s.fake.jobs.at.Equal(at) {
		t.Errorf("without a time, it is planned for %s", s.fake.jobs.at)
	}
	wantProblem(t, s.get(t, "/api/v1/jobs/nightly/plan?set=x"), http.StatusUnprocessableEntity, futago.CodeInvalid)

	wantStatus(t, s.do(t, operator(http.MethodPut, "/api/v1/job-queues/tapes", `{"places":2}`)), http.StatusNoContent)
	if list := decode[[]futago.JobQueue](t, s.get(t, "/api/v1/job-queues")); len(list) != 1 || list[0] != (futago.JobQueue{Name: "tapes", Places: 2}) {
		t.Errorf("%+v", list)
	}
	for _, path := range []string{"/api/v1/job-queues/tapes", "/api/v1/jobs/nightly"} {
		wantStatus(t, s.do(t, operator(http.MethodDelete, path, "")), http.StatusNoContent)
	}
	if got := string(s.get(t, "/api/v1/jobs").body); strings.TrimSpace(got) != "[]" {
		t.Errorf("left are %s", got)
	}
}

func TestSessions(t *testing.T) {
	s := newServer(t)
	operator := s.tokens[futago.RoleOperator]
	a := s.do(t, request{method: http.MethodPost, path: "/api/v1/sessions", token: operator, body: `{"unit":"nightly","job":"a","variables":{"DAY":"x"}}`})
	if got := decode[httpapi.StartedSession](t, a); a.status != http.StatusCreated || got.ID != "s1" || a.header.Get("Location") != "/api/v1/sessions/s1" {
		t.Errorf("%d, %+v", a.status, got)
	}
	if d := cmp.Diff([]futago.JobStart{{Unit: "nightly", Job: "a", Variables: map[string]string{"DAY": "x"}}}, s.fake.jobs.started); d != "" {
		t.Error(d)
	}
	c := s.client(t)
	q := futago.SessionQuery{Unit: "nightly", Open: true, Before: 9, Limit: 7}
	if _, err := c.Sessions(t.Context(), q); err != nil || s.fake.jobs.query != q {
		t.Errorf("asked for %+v, %v", s.fake.jobs.query, err)
	}
	if v, err := c.Session(t.Context(), "s1"); err != nil || len(v.Whole.Jobs) != 1 || v.Whole.Jobs[0].Waits[0].For != "time" {
		t.Errorf("%+v, %v", v, err)
	}
	if _, err := c.Session(t.Context(), "s2"); futago.CodeOf(err) != futago.CodeNotFound {
		t.Error(err)
	}
	operate := request{method: http.MethodPost, path: client.SessionsPath + "/s1/operate", token: operator, body: `{"job":"a","verb":"end","value":0,"comment":"why"}`}
	wantStatus(t, s.do(t, operate), http.StatusNoContent)
	if d := cmp.Diff([]futago.JobOperation{{Session: "s1", Job: "a", Verb: futago.JobVerbEnd, Value: new(int), Comment: "why"}}, s.fake.jobs.asked); d != "" {
		t.Error(d)
	}
	operate.body = `{"verb":"explode"}`
	wantProblem(t, s.do(t, operate), http.StatusUnprocessableEntity, futago.CodeInvalid)
}
