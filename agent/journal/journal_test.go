package journal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
)

func open(t *testing.T, dir string) *Journal {
	t.Helper()
	j, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = j.Close() })
	return j
}

func order(run string) Order {
	return Order{Run: futago.RunOrder{Run: run, Command: "true"}, Start: futago.RunStart{Run: run, Facility: "N", Request: "x"}}
}

func TestOpen_Locked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		first := open(t, dir)
		if _, err := Open(dir); futago.CodeOf(err) != futago.CodeConflict {
			t.Errorf("a second agent: %v", err)
		}
		time.AfterFunc(lockPatience/2, func() { _ = first.Close() })
		open(t, dir)
	})
}

// A run goes through its life, and a reader sees each state.
func TestRun(t *testing.T) {
	j := open(t, t.TempDir())
	r, err := j.Add(order("b:N"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := j.Add(order("b:N")); !errors.Is(err, fs.ErrExist) {
		t.Errorf("the same again: %v", err)
	}
	if _, claimed, err := r.Holder(); claimed || err != nil {
		t.Errorf("held before a claim: %v", err)
	}
	me := process.Self()
	if first, err := r.Claim(me); !first || err != nil {
		t.Fatalf("claim: %v, %v", first, err)
	}
	if id, claimed, err := r.Holder(); id != me || !claimed || err != nil {
		t.Errorf("held by %+v, %v, %v", id, claimed, err)
	}
	if _, noted, err := r.Command(); noted || err != nil {
		t.Errorf("a command before it was noted: %v", err)
	}
	want := futago.RunResult{Run: "b:N", End: futago.RunExited, ExitCode: 3, Stdout: futago.Output{Size: 2, Tail: []byte("\xff\x00")}}
	if err := errors.Join(r.SetCommand(me), r.SetEnd(want)); err != nil {
		t.Fatal(err)
	}
	all, err := Runs(j.dir)
	if err != nil || len(all) != 1 || !cmp.Equal(all[0].Order, order("b:N")) {
		t.Fatalf("%v, %v", all, err)
	}
	if got, ended, err := all[0].End(); !ended || err != nil || !cmp.Equal(got, want) {
		t.Errorf("%+v, %v, %v", got, ended, err)
	}
	if id, noted, err := all[0].Command(); !noted || id != me || err != nil {
		t.Errorf("%+v, %v, %v", id, noted, err)
	}
	if err := r.Forget(); err != nil {
		t.Fatal(err)
	}
	if all, err := Runs(j.dir); len(all) != 0 || err != nil {
		t.Errorf("after the end: %v, %v", all, err)
	}
	if err := r.SetEnd(want); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("an end after the end: %v", err)
	}
}

// Of many who want to start a run, one may, whoever looks on meanwhile.
func TestRun_Claim(t *testing.T) {
	j := open(t, t.TempDir())
	for i := range 50 {
		r, err := j.Add(order(fmt.Sprint(i)))
		if err != nil {
			t.Fatal(err)
		}
		var won atomic.Int32
		var wg sync.WaitGroup
		for pid := range 4 {
			wg.Go(func() {
				first, err := r.Claim(process.ID{PID: pid, Started: "1-x"})
				if err != nil {
					t.Error(err)
				}
				if first {
					won.Add(1)
				}
			})
			wg.Go(func() {
				if _, err := Load(r.Dir()); err != nil {
					t.Errorf("read meanwhile: %v", err)
				}
			})
		}
		wg.Wait()
		if won.Load() != 1 {
			t.Fatalf("%d may start it", won.Load())
		}
	}
}

// What is damaged is named and stays, what is left over goes.
func TestRuns_Damaged(t *testing.T) {
	j := open(t, t.TempDir())
	good, err := j.Add(order("good"))
	if err != nil {
		t.Fatal(err)
	}
	bad, err := j.Add(order("bad"))
	if err != nil {
		t.Fatal(err)
	}
	left, err := j.Add(order("left"))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(os.WriteFile(bad.path(orderFile), []byte("{}"), 0o600), os.Remove(left.path(orderFile)), os.WriteFile(left.path("script"), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := j.Sweep(); err != nil {
		t.Error(err)
	}
	all, err := Runs(j.dir)
	if futago.CodeOf(err) != futago.CodeCorrupt || len(all) != 1 || all[0].Run.Run != "good" {
		t.Errorf("%v, %v", all, err)
	}
	for r, want := range map[*Run]bool{good: true, bad: true, left: false} {
		if _, err := os.Stat(r.dir); (err == nil) != want {
			t.Errorf("%s: %v", r.Run.Run, err)
		}
	}
}
