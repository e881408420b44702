package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

func (f *fake) Triggers(context.Context, record.Range) (list []futago.TriggerStatus, _ error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.triggerReads++
	for _, t := range f.triggers {
		list = append(list, futago.TriggerStatus{Trigger: t, Next: at, Session: "s1"})
	}
	return list, nil
}

func (f *fake) Trigger(_ context.Context, name string) (futago.Trigger, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, t := range f.triggers {
		if t.Name == name {
			return t, nil
		}
	}
	return futago.Trigger{}, futago.Errorf(futago.CodeNotFound, "trigger %q does not exist", name)
}

func (f *fake) SetTriggers(ctx context.Context, a service.Actor, list []futago.Trigger) ([]string, error) {
	return nil, f.propose(ctx, a, func() error { f.triggers = append(f.triggers, list...); return nil })
}

func (f *fake) DeleteTrigger(ctx context.Context, a service.Actor, name string) error {
	if _, err := f.Trigger(ctx, name); err != nil {
		return err
	}
	return f.propose(ctx, a, func() error { f.triggers = nil; return nil })
}

func (f *fake) PlanTriggers(_ context.Context, from, until time.Time, _ batch.PlanLimit) (futago.TriggerPlan, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.plan = [2]time.Time{from, until}
	return futago.TriggerPlan{}, nil
}

func TestTriggers(t *testing.T) {
	s := newServer(t)
	const path = "/api/v1/triggers"
	const close = `{"name":"close","start":{"unit":"nightly","variables":{"DAY":"{{trigger.date}}"}},"schedule":{"cron":"0 23 * * *","calendar":"office"},"late":"5m0s"}`
	wantStatus(t, s.admin(t, http.MethodPut, path+"/close", close), http.StatusNoContent)
	if d := cmp.Diff(close, strings.TrimSpace(string(s.get(t, path+"/close").body))); d != "" {
		t.Errorf("it does not come back as it was sent: %s", d)
	}
	const mail = `{"name":"mail","start":{"unit":"mend"},"event":{"kinds":["syslog"],"severity":"err","from":["WEB"],"pattern":"disk (?P<disk>\\w+)"},"limit":{"sessions":3,"within":"1m"}}`
	wantStatus(t, s.admin(t, http.MethodPut, path+"/mail", mail), http.StatusNoContent)
	list := decode[[]futago.TriggerStatus](t, s.get(t, path))
	if len(list) != 2 || list[0].Session != "s1" || !list[0].Next.Equal(at) || list[1].Event.Kinds[0] != futago.KindSyslog {
		t.Errorf("got %+v", list)
	}
	for what, a := range map[string]answer{
		`from "home" in the path`:   s.admin(t, http.MethodPut, path+"/home", close),
		"body.schedule.crown":       s.admin(t, http.MethodPut, path+"/close", strings.Replace(close, "cron", "crown", 1)),
		"a plan is for at most":     s.get(t, "/api/v1/trigger-plan?until=2030-01-01T00:00:00Z"),
		"query.from":                s.get(t, "/api/v1/trigger-plan?from=tomorrow"),
		"a letter or digit first":   s.admin(t, http.MethodPut, path+"/-", close),
		"body.limit":                s.admin(t, http.MethodPut, path+"/mail", strings.Replace(mail, `"sessions":3,`, "", 1)),
		"body.event.kinds":          s.admin(t, http.MethodPut, path+"/mail", strings.Replace(mail, `"syslog"`, `"post"`, 1)),
		"body: expected required p": s.admin(t, http.MethodPut, path+"/mail", "{}"),
	} {
		if p := wantProblem(t, a, http.StatusUnprocessableEntity, futago.CodeInvalid); !strings.Contains(p.Detail, what) {
			t.Errorf("got %q, want %q", p.Detail, what)
		}
	}
	if a := s.get(t, "/api/v1/trigger-plan"); strings.TrimSpace(string(a.body)) != `{"starts":[]}` || s.fake.plan != [2]time.Time{at, at.Add(24 * time.Hour)} {
		t.Errorf("%s, for %v", a.body, s.fake.plan)
	}
	wantStatus(t, s.admin(t, http.MethodDelete, path+"/close", ""), http.StatusNoContent)
	wantProblem(t, s.get(t, path+"/close"), http.StatusNotFound, futago.CodeNotFound)
}
