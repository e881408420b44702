package httpapi_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

func (f *fake) OrderRuns(ctx context.Context, a service.Actor, b futago.RunBatch, targets []futago.FacilityID) (service.OrderedRuns, error) {
	return service.OrderedRuns{Runs: len(targets)}, f.propose(ctx, a, func() error {
		for _, n := range targets {
			f.runs = append(f.runs, futago.Run{ID: uint64(len(f.runs) + 1), Name: b.RunName(n), Facility: n, State: futago.RunStateOrdered, Batch: b})
		}
		return nil
	})
}

func (f *fake) Runs(_ context.Context, q futago.RunQuery) (futago.RunPage, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lastRuns = q
	var p futago.RunPage
	for _, r := range slices.Backward(f.runs) {
		if (q.Batch == "" || q.Batch == r.Batch.Name) && (q.Facility == "" || q.Facility == r.Facility || len(f.jobs.sessions) == 0) {
			p.Runs = append(p.Runs, r)
		}
	}
	return p, nil
}

func (f *fake) Run(_ context.Context, name string) (futago.Run, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.runs {
		if r.Name == name {
			return r, nil
		}
	}
	return futago.Run{}, futago.Errorf(futago.CodeNotFound, "run %q does not exist", name)
}

func (f *fake) StopRuns(ctx context.Context, a service.Actor, name string, force bool) error {
	return f.propose(ctx, a, func() error {
		for i := range f.runs {
			if r := &f.runs[i]; r.Name == name || r.Batch.Name == name {
				r.Stop = &futago.RunStop{By: a.Name, Force: force}
			}
		}
		return nil
	})
}

// FollowRun has a run write its name, one byte after the other, and breaks off after each.
func (f *fake) FollowRun(ctx context.Context, name string, from futago.OutputPlace, take func(futago.RunNews) error) error {
	if _, err := f.Run(ctx, name); err != nil {
		return err
	}
	if err := take(futago.RunNews{State: futago.RunStateGranted}); err != nil {
		return err
	}
	if at := int(from.Stdout); at < len(name) {
		err := take(futago.RunNews{Part: &futago.OutputPart{Run: name, Stream: futago.Stdout, Offset: from.Stdout, Data: []byte(name[at : at+1])}})
		return errors.Join(err, futago.Errorf(futago.CodeUnavailable, "it breaks off"))
	}
	return take(futago.RunNews{State: futago.RunStateEnded})
}

// TestRuns_Follow: whatever breaks a stream, no byte is lost and none comes twice.
func TestRuns_Follow(t *testing.T) {
	s := newServer(t)
	s.fake.runs = []futago.Run{{Name: "abc"}}
	var text string
	var states []futago.RunState
	err := s.client(t).FollowRun(t.Context(), "abc", futago.OutputPlace{Stdout: 1}, func(n futago.RunNews) error {
		if n.Part != nil {
			text += string(n.Part.Data)
			return nil
		}
		states = append(states, n.State)
		return nil
	})
	if err != nil || text != "bc" || states[0] != futago.RunStateGranted || states[len(states)-1] != futago.RunStateEnded {
		t.Errorf("%q, %v, %v", text, states, err)
	}
	enough := errors.New("enough")
	if err := s.client(t).FollowRun(t.Context(), "abc", futago.OutputPlace{}, func(futago.RunNews) error { return enough }); !errors.Is(err, enough) {
		t.Errorf("the reader's own error: %v", err)
	}
	wantProblem(t, s.get(t, "/api/v1/runs/nothing/output"), http.StatusNotFound, futago.CodeNotFound)
	waitFor(t, "the end of all streams", func() bool { return strings.Contains(string(s.get(t, "/metrics").body), "\nfutago_http_streams 0\n") })
}

func TestRuns(t *testing.T) {
	s := newServer(t)
	order := request{
		method: http.MethodPost, path: "/api/v1/runs", token: s.tokens[futago.RoleOperator], key: "00112233445566778899aabbccddeeff",
		body: `{"nodes":["web1","db@2"],"command":"uptime","env":{"A":"b=c"},"start_within":"1m"}`,
	}
	first := decode[httpapi.OrderedRuns](t, s.do(t, order))
	if again := decode[httpapi.OrderedRuns](t, s.do(t, order)); again.Batch != first.Batch || first.Runs != 2 {
		t.Errorf("%+v, and repeated %+v", first, again)
	}
	c := s.client(t)
	q := futago.RunQuery{Batch: first.Batch, Facility: "web1", State: futago.RunStateOrdered, Before: 99, Limit: 7}
	p, err := c.Runs(t.Context(), q)
	if err != nil || len(p.Runs) != 2 || s.fake.lastRuns != q {
		t.Fatalf("%+v, %v; asked for %+v", p, err, s.fake.lastRuns)
	}
	r, err := c.Run(t.Context(), first.Batch+":db@2")
	if err != nil {
		t.Fatal(err)
	}
	want := futago.RunBatch{
		Name: first.Batch, StartBefore: at.Add(time.Minute),
		Order: futago.RunOrder{Command: "uptime", Env: map[string]string{"A": "b=c"}, KeepOutput: futago.MaxKeptOutput},
	}
	if d := cmp.Diff(want, r.Batch); d != "" {
		t.Error(d)
	}
	stop := request{method: http.MethodPost, path: "/api/v1/runs/" + r.Name + "/stop", token: s.tokens[futago.RoleOperator], body: `{"force":true}`}
	if res := s.do(t, stop); res.status != http.StatusNoContent {
		t.Errorf("%+v", res)
	}
	if r, err = c.Run(t.Context(), r.Name); err != nil || r.Stop == nil || !r.Stop.Force || r.Stop.By != "token operator" {
		t.Errorf("%+v, %v", r.Stop, err)
	}
	wantProblem(t, s.get(t, "/api/v1/runs/nothing"), http.StatusNotFound, futago.CodeNotFound)
	for _, path := range []string{order.path, stop.path} {
		r := order
		r.path, r.token = path, s.tokens[futago.RoleViewer]
		wantProblem(t, s.do(t, r), http.StatusForbidden, futago.CodeForbidden)
	}
}

func TestRuns_Refused(t *testing.T) {
	s := newServer(t)
	well := func() map[string]any { return map[string]any{"nodes": []string{"n"}, "command": "c"} }
	for name, change := range map[string]func(map[string]any){
		"no command":          func(b map[string]any) { delete(b, "command") },
		"no nodes":            func(b map[string]any) { b["nodes"] = []string{} },
		"no node's id":        func(b map[string]any) { b["nodes"] = []string{"a:b"} },
		"a long script":       func(b map[string]any) { b["script"] = strings.Repeat("x", 262145) },
		"a zero byte":         func(b map[string]any) { b["command"] = "a\x00b" },
		"a variable's name":   func(b map[string]any) { b["env"] = map[string]string{"A=": ""} },
		"hardly any time":     func(b map[string]any) { b["start_within"] = "1ms" },
		"too much time":       func(b map[string]any) { b["start_within"] = "169h" },
		"time that runs back": func(b map[string]any) { b["grace"] = "-1s" },
		"all output":          func(b map[string]any) { b["keep_output"] = 65537 },
		"a misspelt field":    func(b map[string]any) { b["comand"] = "x" },
	} {
		t.Run(name, func(t *testing.T) {
			b := well()
			change(b)
			body, err := json.Marshal(b)
			if err != nil {
				t.Fatal(err)
			}
			r := request{method: http.MethodPost, path: "/api/v1/runs", body: string(body), token: s.tokens[futago.RoleOperator]}
			wantProblem(t, s.do(t, r), http.StatusUnprocessableEntity, futago.CodeInvalid)
		})
	}
	if len(s.fake.runs) > 0 {
		t.Errorf("something was ordered: %+v", s.fake.runs)
	}
}
