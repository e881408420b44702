package watch_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// managers take reports, when they are there.
type managers struct {
	mu    sync.Mutex
	away  bool
	taken []futago.FileFound
}

func (m *managers) set(away bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.away = away
}

func (m *managers) take(in any) (bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.away {
		return false, nil
	}
	b, err := json.Marshal(in)
	if err != nil {
		return true, err
	}
	var r consumed.Report
	if err := json.Unmarshal(b, &r); err != nil || r.Found == nil {
		return true, err
	}
	f := *r.Found
	if f.Age < 0 || f.Age.D() > time.Hour {
		return true, fmt.Errorf("it is %s old", f.Age.D())
	}
	m.taken = append(m.taken, f)
	return true, nil
}

// Send implements [watch.Managers].
func (m *managers) Send(ctx context.Context, path string, in, _ any) error {
	if path != consumed.ReportPath { // it keeps no record
		return nil
	}
	for {
		if taken, err := m.take(in); taken {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(time.Millisecond):
		}
	}
}

// eventually waits until the managers have heard of these files, in this order.
func (m *managers) eventually(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		m.mu.Lock()
		got = nil
		for _, f := range m.taken {
			got = append(got, fmt.Sprint(f.Trigger, " ", filepath.Base(f.Path), " ", f.Number))
		}
		m.mu.Unlock()
		if slices.Equal(got, want) {
			return
		}
	}
	t.Fatalf("they have heard of %q, want %q", got, want)
}

// TestWatches: each file is reported, whenever the agent or the managers are away.
func TestWatches(t *testing.T) {
	f, m := folder{t, t.TempDir()}, &managers{}
	data := t.TempDir()
	begin := func() (*watch.Watches, func()) {
		ctx, stop := context.WithCancelCause(t.Context())
		w, err := watch.New(ctx, watch.Options{Dir: data, Managers: m, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		return w, func() { stop(errors.New("the agent ends")); w.Wait() }
	}
	order := func(revision string, triggers ...string) futago.AgentOrders {
		o := futago.WatchOrder{Revision: revision}
		for _, name := range triggers {
			o.Watches = append(o.Watches, futago.FileWatch{Trigger: name, Facility: "h", Path: filepath.Join(f.dir, name+"*")})
		}
		return futago.AgentOrders{Topics: []futago.Topic{{Watch: &o}}}
	}
	known := func() {
		t.Helper()
		for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
			if list, _ := filepath.Glob(filepath.Join(data, "files", "*.json")); len(list) > 0 {
				return
			}
		}
		tier.Missedf(t, "nothing is known of files")
	}
	f.write("a-old", "")
	w, end := begin()
	if !w.Take(order("1", "a")) || w.Take(order("1", "a")) || w.Revision() != "1" {
		t.Errorf("an order comes twice; it goes by %q", w.Revision())
	}
	known()
	f.write("a1", "")
	m.eventually(t, "a a1 1")

	m.set(true)
	f.write("a2", "")
	time.Sleep(10 * time.Millisecond) // it may or may not have been found
	end()
	f.write("a3", "") // while there is no agent
	w, end = begin()
	m.set(false)
	if w.Revision() == "" || w.Revision() == "1" {
		t.Errorf("a new agent, which has files from before, goes by %q: a manager that wants none now would not tell it", w.Revision())
	}
	w.Take(order("1", "a"))
	m.eventually(t, "a a1 1", "a a2 2", "a a3 3")

	// What nobody wants any more is forgotten, and comes back as new.
	w.Take(order(""))
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		if list, _ := filepath.Glob(filepath.Join(data, "files", "*.json")); len(list) == 0 {
			break
		} else if time.Now().After(deadline) {
			tier.Missedf(t, "%q stay", list)
		}
	}
	f.write("a4", "")
	w.Take(order("2", "a"))
	known()
	f.write("a5", "")
	m.eventually(t, "a a1 1", "a a2 2", "a a3 3", "a a5 1")

	// More than can wait come later.
	m.set(true)
	for i := range 1100 {
		f.write(fmt.Sprintf("a-%04d", i), "")
	}
	for deadline := time.Now().Add(30 * time.Second); w.Counts().Waiting < 1000; time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%+v", w.Counts())
		}
	}
	if c := w.Counts(); c.Waiting != 1000 || c.Paths != 1 || c.Refused != 0 {
		t.Errorf("%+v", c)
	}
	m.set(false)
	want := []string{}
	for deadline := time.Now().Add(30 * time.Second); len(want) < 1104 && time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		m.mu.Lock()
		want = want[:0]
		for _, x := range m.taken {
			want = append(want, x.Path)
		}
		m.mu.Unlock()
	}
	if slices.Sort(want); len(want) != 1104 || len(slices.Compact(want)) != 1104 {
		t.Errorf("%d files were reported", len(want))
	}
	end()
}
