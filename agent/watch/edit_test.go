package watch_test

import (
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
)

func TestEditKeepsUnreportedFiles(t *testing.T) {
	f := folder{t, t.TempDir()}
	m := &managers{}
	data := t.TempDir()
	w, err := watch.New(t.Context(), watch.Options{Dir: data, Managers: m, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Wait)
	set := func(pattern string, settled time.Duration) {
		in := futago.FileWatch{Trigger: "in", Facility: "h", Path: filepath.Join(f.dir, pattern), Settled: futago.Duration(settled)}
		w.Take(futago.AgentOrders{Topics: []futago.Topic{{Watch: &futago.WatchOrder{Revision: pattern, Watches: []futago.FileWatch{in}}}}})
	}
	f.write("old.csv", "")
	f.write("old.txt", "")
	set("*.csv", time.Hour)
	began := time.Now()
	for states := []string(nil); states == nil; time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the watch has stored no state")
		}
		states, _ = filepath.Glob(filepath.Join(data, "files", "*.json"))
	}
	f.write("waiting.csv", "")
	set("*", 0)
	m.eventually(t, "in waiting.csv 1")
	f.write("new.txt", "")
	m.eventually(t, "in waiting.csv 1", "in new.txt 2")
}
