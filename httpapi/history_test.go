package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

func (f *fake) Switches(_ context.Context, before uint64, limit int) (out []futago.Switch, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.readErr != nil {
		return nil, f.readErr
	}
	for _, s := range f.switches {
		if (before == 0 || s.Term < before) && len(out) < limit {
			out = append(out, s)
		}
	}
	return out, nil
}

func (f *fake) Switch(_ context.Context, term uint64) (futago.Switch, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.switches {
		if s.Term == term {
			return s, nil
		}
	}
	return futago.Switch{}, futago.Errorf(futago.CodeNotFound, "no switch is recorded for term %d", term)
}

func (f *fake) WhatIf(context.Context) (futago.Forecast, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.forecast, f.statusErr
}

func (f *fake) PutMaintenance(ctx context.Context, a service.Actor, m futago.Maintenance, force bool) (futago.Maintenance, error) {
	m.By = a.Name
	return m, f.propose(ctx, a, func() error {
		f.status.Maintenance, f.forced = []futago.Maintenance{m}, force
		return nil
	})
}

func (f *fake) EndMaintenance(ctx context.Context, a service.Actor, m futago.MemberID) error {
	return f.propose(ctx, a, func() error {
		if _, ok := f.status.InMaintenance(m); !ok {
			return futago.Errorf(futago.CodeNotFound, "manager %s is not in maintenance", m)
		}
		f.status.Maintenance = nil
		return nil
	})
}

// tookOver are three switches, the newest first.
func tookOver() []futago.Switch {
	ms := func(n int) futago.Duration { return futago.Duration(time.Duration(n) * time.Millisecond) }
	return []futago.Switch{
		{
			Term: 7, From: "b", To: "a", At: at.Add(-time.Hour), Cause: futago.CauseDied, Detail: "killed by signal 9",
			Detect: ms(3), Elect: ms(160), Barrier: ms(12), Address: ms(7),
		},
		{Term: 5, From: "a", To: "b", At: at.Add(-48 * time.Hour), Cause: futago.CausePlanned, Detail: "asked by mai", Elect: ms(40), Barrier: ms(5)},
		{Term: 2, To: "a", At: at.Add(-72 * time.Hour), Cause: futago.CauseStarted, Elect: ms(400), Barrier: ms(5)},
	}
}

func TestSwitches(t *testing.T) {
	s := newServer(t)
	const path = "/api/v1/switches"
	if a := s.get(t, path); strings.TrimSpace(string(a.body)) != "[]" {
		t.Errorf("none is %s", a.body)
	}
	s.fake.switches = tookOver()
	if d := cmp.Diff(tookOver(), decode[[]futago.Switch](t, s.get(t, path))); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(tookOver()[1:2], decode[[]futago.Switch](t, s.get(t, path+"?before=7&limit=1"))); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(tookOver()[2], decode[futago.Switch](t, s.get(t, path+"/2"))); d != "" {
		t.Error(d)
	}
	wantProblem(t, s.get(t, path+"/3"), 404, futago.CodeNotFound)
	wantProblem(t, s.get(t, path+"?limit=1001"), 422, futago.CodeInvalid)
}

func TestWhatIf(t *testing.T) {
	s := newServer(t)
	s.fake.forecast = futago.Forecast{ClusterName: "lab", Redundancy: futago.RedundancyFull, ReportedBy: "a", Now: at, Outcomes: []futago.Outcome{{
		Fault: futago.Fault{Part: futago.PartHost, Member: "a"}, Service: futago.ServiceGoesOn, Leader: "b", Lost: futago.LossNothing,
		Writes: futago.Pause{About: 7, Most: 9}, Redundancy: futago.RedundancyNoSpare, Action: "bring the host back",
		Then: []futago.Outcome{{Fault: futago.Fault{Part: futago.PartThirdVote}, Service: futago.ServiceGoesOn}},
	}}}
	if d := cmp.Diff(s.fake.forecast, decode[futago.Forecast](t, s.get(t, "/api/v1/what-if"))); d != "" {
		t.Error(d)
	}
}

func TestMaintenance(t *testing.T) {
	s := newServer(t)
	const path = "/api/v1/maintenance/b"
	until := at.Add(2 * time.Hour)
	body := `{"until":"` + until.Format(time.RFC3339) + `","reason":"new power supply"}`
	want := futago.Maintenance{Member: "b", Until: until, By: "token admin", Reason: "new power supply"}
	if d := cmp.Diff(want, decode[futago.Maintenance](t, s.admin(t, http.MethodPut, path, body))); d != "" {
		t.Error(d)
	}
	got := decode[futago.ClusterStatus](t, s.get(t, "/api/v1/status"))
	if d := cmp.Diff([]futago.Maintenance{want}, got.Maintenance); d != "" || s.fake.forced {
		t.Errorf("forced %v, %s", s.fake.forced, d)
	}
	wantStatus(t, s.admin(t, http.MethodPut, path, strings.Replace(body, "{", `{"force":true,`, 1)), 200)
	if !s.fake.forced {
		t.Error("force is lost")
	}
	for _, wrong := range []string{`{}`, `{"until":"soon"}`, strings.Replace(body, "new power", `new\u001b[2Jpower`, 1), strings.Replace(body, "new power", `new\npower`, 1)} {
		wantProblem(t, s.admin(t, http.MethodPut, path, wrong), 422, futago.CodeInvalid)
	}
	wantProblem(t, s.admin(t, http.MethodPut, "/api/v1/maintenance/w", body), 422, futago.CodeInvalid)
	wantStatus(t, s.admin(t, http.MethodDelete, path, ""), 204)
	wantProblem(t, s.admin(t, http.MethodDelete, path, ""), 404, futago.CodeNotFound)
}
