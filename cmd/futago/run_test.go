package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// fleet is a manager whose nodes end runs in a way that the test has chosen.
type fleet struct {
	*past
	ends map[futago.FacilityID]futago.Run

	mu      sync.Mutex // guards what follows
	doubts  int        // answers that are lost first
	orders  []string
	batch   string // as it was ordered; here it is called k3f9
	order   futago.RunOrder
	runs    []futago.Run
	looks   int
	stopped []string
	live    chan futago.FacilityID // has nodes whose output is all sent; runs end after that
}

func (f *fleet) OrderRuns(_ context.Context, a service.Actor, b futago.RunBatch, targets []futago.FacilityID) (o service.OrderedRuns, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.orders = append(f.orders, b.Name); f.doubts > 0 {
		f.doubts--
		return o, futago.Errorf(futago.CodeUnknown, "the outcome is unknown")
	}
	f.batch = b.Name
	b.Name, b.OrderedAt, b.OrderedBy = "k3f9", f.status.Now, a.Name
	f.order, f.runs, f.looks = b.Order, nil, 0
	for i, n := range targets {
		if n == "idle" {
			o.Unmanaged = append(o.Unmanaged, n)
			continue
		}
		r := f.ends[n]
		r.ID, r.Name, r.Facility, r.Batch = uint64(i+1), b.RunName(n), n, b
		f.runs = append(f.runs, r)
	}
	o.Runs = len(f.runs)
	return o, nil
}

// Runs shows one more run as over with each look.
func (f *fleet) Runs(context.Context, futago.RunQuery) (p futago.RunPage, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.live == nil || len(f.live) == cap(f.live) {
		f.looks++
	}
	for i, r := range slices.Backward(f.runs) {
		if i >= f.looks {
			r.State = futago.RunStateGranted
		}
		p.Runs = append(p.Runs, r)
	}
	return p, nil
}

// FollowRun has each run write two lines in three pieces, and lose something between.
func (f *fleet) FollowRun(ctx context.Context, name string, _ futago.OutputPlace, take func(futago.RunNews) error) error {
	r, err := f.Run(ctx, name)
	for _, p := range []futago.OutputPart{{Offset: 0, Data: []byte("on")}, {Offset: 2, Data: []byte("e\ntw")}, {Offset: 2006, Data: []byte("o\n")}} {
		if p.Stream = futago.Stdout; err == nil {
			err = take(futago.RunNews{Part: &p})
		}
	}
	if f.live != nil {
		f.live <- r.Facility
	}
	return errors.Join(err, take(futago.RunNews{State: r.State}))
}

func (f *fleet) Run(_ context.Context, name string) (futago.Run, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.runs {
		if r.Name == name {
			return r, nil
		}
	}
	return futago.Run{}, futago.Errorf(futago.CodeNotFound, "run %q does not exist", name)
}

func (f *fleet) StopRuns(_ context.Context, _ service.Actor, name string, _ bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stopped = append(f.stopped, name)
	return nil
}

func newFleet(t *testing.T) *fleet {
	exited := func(code int, out, err string) futago.Run {
		o := func(s string) futago.Output { return futago.Output{Size: uint64(len(s)), Tail: []byte(s)} }
		return futago.Run{State: futago.RunStateEnded, RunRecord: futago.RunRecord{Result: &futago.RunResult{
			End: futago.RunExited, ExitCode: code, Elapsed: futago.Duration(1200 * time.Millisecond), Stdout: o(out), Stderr: o(err),
		}}}
	}
	p := newPast()
	cut := exited(0, "the end\n", "")
	cut.Result.Stdout.Size = 5000
	lost := futago.Run{State: futago.RunStateIndeterminate, RunRecord: futago.RunRecord{Result: &futago.RunResult{Detail: "the agent was restarted"}}}
	return &fleet{past: p, ends: map[futago.FacilityID]futago.Run{
		"well": exited(0, "one\ttwo\r\nthree", ""), "bad": exited(3, "", "no\n"), "cut": cut, "lost": lost,
		"evil": exited(0, "\x1b]0;owned\x07\x1b[2J\xff\u202e\n", "\x9b31m"), "off": {State: futago.RunStateExpired},
		"gone": {State: futago.RunStateIndeterminate, RunRecord: futago.RunRecord{Stop: &futago.RunStop{By: "mai", Force: true}}},
	}}
}

func TestRun(t *testing.T) {
	f := newFleet(t)
	dir := serve(t, f)
	prints := func(code int, want string, args ...string) {
		t.Helper()
		futagoPrints(t, code, want, append([]string{"run", "--dir", dir}, args...)...)
	}
	prints(0, "one\ttwo\nthree\n", "well", "--", "uptime", "-p")
	if f.order.Command != "uptime -p" {
		t.Errorf("ordered %q", f.order.Command)
	}
	prints(program.ExitFailed, "no\nbad: exit 3 after 1.2s\nfutago: it failed on 1 of 1 nodes\n", "bad", "--", "x")
	prints(0, "the end\n[4.9KiB of earlier output were not kept]\n", "cut", "--", "x")
	prints(5, "one\ttwo\nthree\nfutago: it did not run on idle, because nothing runs on an unmanaged node; leave it out, or run futago node set idle --no-unmanaged\n", "well", "idle", "--", "x")
	prints(0, "␛]0;owned␇␛[2J\ufffd\ufffd\n›31m\n", "evil", "--", "x") // 0x9b reads as Windows-1252, and not as a control
	prints(program.ExitFailed, `
well: one	two
well: three
well: exit 0 after 1.2s
bad: no
bad: exit 3 after 1.2s
off: did not run: no agent fetched it in time
futago: it failed on 1 of 3 nodes
`, "well", "bad", "off", "--", "x")
	prints(program.ExitUnavailable, "off: did not run: no agent fetched it in time\nfutago: 1 of 1 nodes did not run it\n", "off", "--", "x")
	prints(program.ExitUnknown, `
lost: may or may not have run: the agent was restarted
gone: may or may not have run: abandoned by mai
bad: no
bad: exit 3 after 1.2s
futago: 2 of 3 nodes may or may not have run it; check there before you repeat it
`, "lost", "gone", "bad", "--", "x")

	script := filepath.Join(t.TempDir(), "fix.py")
	if err := os.WriteFile(script, []byte("print(1)\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	args := []string{"run", "--dir", dir, "-d", "--script", script, "--user", "op", "--env", "A=b=c", "--in", "/srv", "well", "--", "python3"}
	if code := run(t.Context(), args, &out, &out); code != 0 || out.String() != f.batch+"\n" {
		t.Errorf("%d, %s", code, out.String())
	}
	want := futago.RunOrder{
		Command: "python3", Script: "print(1)\n", User: "op", Env: map[string]string{"A": "b=c"}, Directory: "/srv", KeepOutput: futago.MaxKeptOutput,
	}
	if d := cmp.Diff(want, f.order); d != "" {
		t.Error(d)
	}
	prints(program.ExitUsage, "futago: the script cannot be read: open /nothing: no such file or directory\n", "--script", "/nothing", "well")
	for _, wrong := range [][]string{{"well"}, {"well", "--user", "op", "bad"}, {"well", "--user", "op", "bad", "--", "x"}, {"--", "x"}, {}} {
		var out, errw strings.Builder
		if code := run(t.Context(), append([]string{"run", "--dir", dir}, wrong...), &out, &errw); code != program.ExitUsage || !strings.Contains(errw.String(), "futago run --help") {
			t.Errorf("%q: %d, %s", wrong, code, errw.String())
		}
	}
}

// TestRun_Live shows what nodes write before they have ended, in whole lines.
func TestRun_Live(t *testing.T) {
	f := newFleet(t)
	f.live = make(chan futago.FacilityID, 2)
	long := f.ends["well"]
	result := *long.Result
	result.Stdout = futago.Output{Size: 2015, Tail: []byte("o\nthe end")}
	long.Result = &result
	f.ends["n1"], f.ends["n2"] = long, long
	var out, errw strings.Builder
	if code := run(t.Context(), []string{"run", "--dir", serve(t, f), "n1", "n2", "--", "x"}, &out, &errw); code != 0 {
		t.Errorf("exit code %d", code)
	}
	lines := strings.Split(strings.TrimSpace(out.String()+errw.String()), "\n")
	slices.Sort(lines)
	var want []string
	for _, n := range []string{"n1: ", "n2: "} {
		want = append(want, n+"[2.0KiB are omitted: the output was too fast]", n+"exit 0 after 1.2s", n+"o", n+"one", n+"the end", n+"tw")
	}
	if d := cmp.Diff(want, lines); d != "" {
		t.Error(d)
	}
}

// TestRun_Doubt: an order whose outcome is unknown is repeated under the same name.
func TestRun_Doubt(t *testing.T) {
	f := newFleet(t)
	f.doubts = 1
	futagoPrints(t, 0, "one\ttwo\nthree\n", "run", "--dir", serve(t, f), "well", "--", "x")
	if len(f.orders) != 2 || f.orders[0] != f.orders[1] {
		t.Errorf("ordered %v", f.orders)
	}
	began := time.Now()
	if code := run(t.Context(), []string{"run", "--api", "127.0.0.1:1", "well", "--", "x"}, io.Discard, io.Discard); code != program.ExitUnavailable || time.Since(began) > cli.OrderPatience {
		t.Errorf("exit code %d after %s where nobody listens", code, time.Since(began))
	}
}

// TestRun_Interrupted: who does not wait any longer leaves the runs as they are.
func TestRun_Interrupted(t *testing.T) {
	f := newFleet(t)
	f.ends["slow"] = futago.Run{State: futago.RunStateGranted}
	dir := serve(t, f)
	ctx, stop := context.WithCancel(t.Context())
	time.AfterFunc(300*time.Millisecond, stop)
	var out, errw strings.Builder
	if code := run(ctx, []string{"run", "--dir", dir, "slow", "--", "sleep 9"}, &out, &errw); code != program.ExitInterrupted {
		t.Errorf("exit code %d: %s", code, errw.String())
	}
	if text := errw.String(); !strings.Contains(text, "futago runs stop "+f.batch) || len(f.stopped) > 0 {
		t.Errorf("stopped %v: %s", f.stopped, text)
	}
}

// closed is a pipe whose reader has gone.
type closed struct{}

func (closed) Write([]byte) (int, error) { return 0, syscall.EPIPE }

// TestRun_NoReader: who has seen enough hears that the nodes go on.
func TestRun_NoReader(t *testing.T) {
	f := newFleet(t)
	f.live = make(chan futago.FacilityID, 9) // the run does not end
	dir := serve(t, f)
	var errw strings.Builder
	if code := run(t.Context(), []string{"run", "--dir", dir, "well", "--", "yes"}, closed{}, &errw); code != program.ExitFailed {
		t.Errorf("exit code %d", code)
	}
	if text := errw.String(); !strings.Contains(text, "futago runs stop "+f.batch) || !strings.Contains(text, "broken pipe") {
		t.Error(text)
	}
}

func TestRuns(t *testing.T) {
	f := newFleet(t)
	dir := serve(t, f)
	if code := run(t.Context(), []string{"run", "-d", "--dir", dir, "well", "evil", "--", "echo \x1b[2J" + strings.Repeat("x", 50)}, io.Discard, t.Output()); code != 0 {
		t.Fatal(code)
	}
	f.looks = 9
	futagoPrints(t, 0, `
RUN        ORDERED(UTC)         BY              COMMAND                                    OUTCOME
k3f9:evil  2026-11-22 03:00:00  local operator  echo ␛[2Jxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx…  exit 0 after 1.2s
k3f9:well  2026-11-22 03:00:00  local operator  echo ␛[2Jxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx…  exit 0 after 1.2s
`, "runs", "--dir", dir)
	f.runs[0].Evidence = &futago.RunResult{End: futago.RunExited, EndedAt: f.status.Now}
	futagoPrints(t, 0, `
Run            k3f9:well
Node           well
Outcome        exit 0 after 1.2s
Ordered        2026-11-22 03:00:00 by local operator
Command        echo ␛[2Jxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
Also reported  exited, exit 0, at 2026-11-22 03:00:00 
stdout: one	two
stdout: three
`, "runs", "show", "k3f9:well", "--dir", dir)
	var out, errw strings.Builder
	if code := run(t.Context(), []string{"runs", "show", "-f", "k3f9", "--dir", dir}, &out, &errw); code != 0 || !strings.Contains(out.String(), "well: three\n") {
		t.Errorf("%d, %s%s", code, out.String(), errw.String())
	}
	futagoPrints(t, program.ExitNotFound, "futago: run \"k3f9:x\" does not exist\n", "runs", "show", "k3f9:x", "--dir", dir)
	futagoPrints(t, 0, "A stop of k3f9 was requested.\n", "runs", "stop", "k3f9", "--dir", dir)
	if len(f.stopped) != 1 {
		t.Errorf("stopped %v", f.stopped)
	}
}
