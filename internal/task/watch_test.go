package task

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/tzdata"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/store"
)

// watched is a replica without Raft.
type watched struct {
	*testing.T
	replica *Replica
}

func newWatched(t *testing.T) watched {
	w := watched{T: t}
	db, err := store.Open(t.Context(), store.Options{Path: filepath.Join(t.TempDir(), "state.db"), ClusterID: "test"})
	w.must(err)
	t.Cleanup(func() { w.must(db.Close()) })
	w.open(db)
	w.apply(command.Of(entry.RaiseVersion{To: clusterversion.V2}))
	return w
}

func (w *watched) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *watched) open(db *store.Store) {
	m, err := machine.Open(w.Context(), db, machine.Options{})
	w.must(err)
	w.replica = &Replica{Store: db, Machine: m}
}

func (w *watched) apply(p command.Proposal) {
	w.Helper()
	*p.Header() = command.Meta{ID: NewID(), At: time.Unix(1, 0), By: "a"}
	data, err := command.Encode(p)
	w.must(err)
	results, err := w.replica.Machine.Apply(w.Context(), []machine.Entry{{Index: w.replica.Machine.Applied().Index + 1, Term: 1, Data: data}})
	w.must(err)
	w.must(results[0].Err())
}

func (w *watched) write(class, name, value string) {
	b, err := record.Begin(w.Context(), w.replica.Records(), record.Configuration)
	w.must(err)
	b.Writes = []record.Doc{{Class: class, Name: name, Value: []byte(value)}}
	w.apply(command.Of(entry.WriteRecords(b)))
}

// restore replaces the database by that of another replica.
func (w *watched) restore(from watched) {
	path := filepath.Join(w.TempDir(), "snapshot")
	backup, err := from.replica.Store.Backup(w.Context(), path)
	w.must(err)
	w.must(w.replica.Machine.Restore(w.Context(), path, backup.Sum))
}

func TestViewsReloadOnlyWhatChanged(t *testing.T) {
	w, loads := newWatched(t), ""
	var views []*View[int]
	for i, source := range []Source{Class("a"), Nodes, Triggers, WatchCalendars()} {
		views = append(views, Watch(func(context.Context, *Replica, int) (int, error) {
			loads += "antc"[i : i+1]
			return 0, nil
		}, source))
	}
	trigger := futago.Trigger{Name: "t", Start: futago.JobStart{Unit: "u"}}
	for _, c := range []struct {
		name   string
		change func()
		want   string
	}{
		{"first use", func() {}, "antc"},
		{"nothing", func() {}, ""},
		{"own class", func() { w.write("a", "x", "1") }, "a"},
		{"removal", func() { w.write("a", "x", "") }, "a"},
		{"other class", func() { w.write("b", "x", "1") }, ""},
		{"node", func() {
			w.apply(&command.ChangeRepository{Change: futago.RepositoryChange{Nodes: []futago.Node{{ID: "n"}}}})
		}, "n"},
		{"job unit", func() { w.apply(&command.PutJobUnit{Unit: futago.JobUnit{Job: futago.Job{ID: "u"}}}) }, ""},
		{"trigger", func() { w.apply(&command.PutTrigger{Trigger: trigger}) }, "t"},
		{"trigger removed", func() { w.apply(&command.DeleteTrigger{Name: "t"}) }, "t"},
		{"calendar", func() { w.apply(&command.PutCalendar{Calendar: futago.Calendar{Name: "c"}}) }, "c"},
		{"calendar removed", func() { w.apply(&command.DeleteCalendar{Name: "c"}) }, "c"},
		{"time zones", func() { w.write(tzdata.Releases.Class, tzdata.Name, "") }, "c"},
		{"restore", func() { w.restore(newWatched(t)) }, "antc"},
		{"restart", func() { w.open(w.replica.Store) }, "antc"},
		{"restart with equal counts", func() { w.open(w.replica.Store) }, "antc"},
	} {
		loads = ""
		c.change()
		for _, v := range views {
			_, err := v.Get(t.Context(), w.replica)
			w.must(err)
		}
		if loads != c.want {
			t.Errorf("%s: reloaded %q, want %q", c.name, loads, c.want)
		}
	}
}

func TestWatchEachBuildsChangedDocuments(t *testing.T) {
	w, built := newWatched(t), ""
	var failure error
	view := WatchEach("a", func(d record.Doc) (string, error) {
		built += d.Name
		return string(d.Value), failure
	})
	want := func(builds, values string) {
		t.Helper()
		built = ""
		list, err := view.Get(t.Context(), w.replica)
		if got := strings.Join(list, ""); built != builds || got != values || !errors.Is(err, failure) {
			t.Errorf("built %q and got %q, %v; want %q and %q", built, got, err, builds, values)
		}
	}
	w.write("a", "x", "1")
	w.write("a", "y", "1")
	want("xy", "11")
	w.write("a", "y", "2")
	failure = errors.New("broken")
	want("y", "11")
	failure = nil
	want("y", "12")
	w.write("a", "x", "")
	want("", "2")
	other := newWatched(t)
	other.write("a", "x", "3")
	other.write("a", "y", "2")
	w.restore(other)
	want("x", "32")
}
