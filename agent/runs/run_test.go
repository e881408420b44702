package runs

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
)

// managers take everything and refuse every start.
type managers struct {
	mu      sync.Mutex
	results map[string]futago.RunResult
}

func (m *managers) Send(_ context.Context, path string, in, _ any) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch path {
	case "/agent/v1/runs/start":
		return futago.Errorf(futago.CodeConflict, "it is over")
	case "/agent/v1/runs/end":
		r := in.(futago.RunResult)
		m.results[r.Run] = r
	}
	return nil
}

// An agent that starts after the worst has happened says what is certain of each run, and
// starts none.
func TestRuns_Recovery(t *testing.T) {
	dir := t.TempDir()
	j, err := journal.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	gone := process.Self()
	gone.Started = string('1'+(gone.Started[0]-'0')%9) + gone.Started[1:] // at another time
	command := process.ID{PID: gone.PID + 1, Started: gone.Started}
	before := process.ID{PID: 5, Started: "1-anotherboot"}
	end := futago.RunResult{Run: "ended", End: futago.RunExited, ExitCode: 9}
	want := map[string]struct {
		do   func(*journal.Run) error
		end  futago.RunEnd
		text string
	}{
		"ordered":        {func(*journal.Run) error { return nil }, futago.RunNotStarted, "it is over"},
		"given up":       {claim(nobody), futago.RunNotStarted, "abandoned before it started"},
		"shim killed":    {claim(gone), futago.RunIndeterminate, "killed while starting the command"},
		"command killed": {claim(gone, command), futago.RunIndeterminate, "has since exited with an unknown status"},
		"task killed":    {claim(gone, gone), futago.RunIndeterminate, "which ran it, was killed before the end"},
		"power cut":      {claim(before, before), futago.RunIndeterminate, "the host was restarted while it ran (process 5)"},
		"early cut":      {claim(before), futago.RunIndeterminate, "while starting the command"},
		"ended":          {func(r *journal.Run) error { return errors.Join(claim(gone, gone)(r), r.SetEnd(end)) }, futago.RunExited, ""},
	}
	for name, w := range want {
		r, err := j.Add(journal.Order{Run: futago.RunOrder{Run: name}, Start: futago.RunStart{Run: name, Facility: "N", Request: "q"}})
		if err == nil {
			err = w.do(r)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	m := &managers{results: map[string]futago.RunResult{}}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	rs, err := New(ctx, Options{Journal: j, Dir: dir, Managers: m, Most: 1, Logger: slog.New(slog.DiscardHandler), Shim: func(string) *exec.Cmd {
		t.Error("a run was started")
		return &exec.Cmd{Path: "/bin/false"}
	}})
	if err != nil {
		t.Fatal(err)
	}
	if n := rs.Names(); len(n) != len(want) {
		t.Errorf("in hand: %v", n)
	}
	order := futago.RunOrder{Run: "new"}
	rs.Take(futago.AgentOrders{Topics: []futago.Topic{{Number: "1", Facility: "N", Run: &order}, {Number: "2", Facility: "N", Stop: &futago.StopOrder{Run: "unknown"}}}})
	for end := time.Now().Add(20 * time.Second); len(rs.Names())+rs.Counts().Waiting > 0 && time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
	}
	cancel()
	rs.Wait()
	for name, w := range want {
		if r := m.results[name]; r.End != w.end || !strings.Contains(r.Detail, w.text) {
			b, _ := json.Marshal(r)
			t.Errorf("%s: %s", name, b)
		}
	}
	if r := m.results["new"]; r.End != futago.RunNotStarted || r.Request == "" {
		t.Errorf("%+v", r)
	}
	if left, err := journal.Runs(dir); len(left) > 0 || err != nil {
		t.Errorf("left: %v, %v", left, err)
	}
}

// What cannot be read for a while was not lost: the run goes on, and its end is told.
func TestRuns_Trouble(t *testing.T) {
	dir := t.TempDir()
	j, err := journal.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	r, err := j.Add(journal.Order{Run: futago.RunOrder{Run: "r"}, Start: futago.RunStart{Run: "r", Facility: "N", Request: "q"}})
	if err == nil {
		err = errors.Join(claim(process.Self())(r), os.Mkdir(filepath.Join(r.Dir(), "end"), 0o700)) // no file, and no damaged one either
	}
	if err != nil {
		t.Fatal(err)
	}
	m := &managers{results: map[string]futago.RunResult{}}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var log strings.Builder
	rs, err := New(ctx, Options{Journal: j, Dir: dir, Managers: m, Most: 1, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	rs.Take(futago.AgentOrders{})
	time.Sleep(lookPause + lookPause/2)
	if err := errors.Join(os.Remove(filepath.Join(r.Dir(), "end")), r.SetEnd(futago.RunResult{Run: "r", End: futago.RunExited, ExitCode: 4})); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(20 * time.Second); len(rs.Names()) > 0 && time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
	}
	cancel()
	rs.Wait()
	if res := m.results["r"]; res.End != futago.RunExited || res.ExitCode != 4 || strings.Count(log.String(), "retrying") != 1 {
		t.Errorf("%+v\n%s", res, &log)
	}
}

// slow managers take a second for each answer.
type slow struct{ managers }

func (m *slow) Send(ctx context.Context, path string, in, out any) error {
	time.Sleep(time.Second)
	return m.managers.Send(ctx, path, in, out)
}

// TestSettle: the next poll waits for the end of what has just begun, but not for its turn.
func TestSettle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		j, err := journal.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer j.Close()
		m := &slow{managers{results: map[string]futago.RunResult{}}}
		ctx, cancel := context.WithCancel(t.Context())
		rs, err := New(ctx, Options{Journal: j, Dir: dir, Managers: m, Most: 1, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		settles := func(run string) time.Duration {
			began := time.Now()
			rs.Take(futago.AgentOrders{Topics: []futago.Topic{{Number: run, Facility: "N", Run: &futago.RunOrder{Run: run}}}})
			rs.Settle(ctx)
			return time.Since(began)
		}
		if took := settles("a"); took != 2*time.Second || len(m.results) != 1 {
			t.Errorf("after %s there are %d results", took, len(m.results))
		}
		rs.slots <- struct{}{} // something runs for hours
		if took := settles("b"); took != 0 {
			t.Errorf("the agent was deaf for %s", took)
		}
		cancel()
		rs.Wait()
	})
}

// claim records the holder of a run, and its command.
func claim(ids ...process.ID) func(*journal.Run) error {
	return func(r *journal.Run) error {
		if _, err := r.Claim(ids[0]); err != nil || len(ids) == 1 {
			return err
		}
		return r.SetCommand(ids[1])
	}
}
