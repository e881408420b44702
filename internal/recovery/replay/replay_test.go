package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/spool"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// replay runs the whole thing once, as the command does.
func (w *world) replay(t *testing.T, send bool) (*Report, error) {
	t.Helper()
	ctx := t.Context()
	h, err := Open(ctx, w.dir, w, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	defer func() {
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	}()
	h.page, h.step = 40, 16
	return Run(ctx, h, w, Options{Send: send})
}

// audit wants every occurrence once, received by whom it was received, and so
// many replays summed up.
func (w *world) audit(t *testing.T, replays int) {
	t.Helper()
	want, got := map[string]int{}, map[string]int{}
	for _, o := range w.happened {
		if o.a {
			want[o.text+" by a"]++
		}
		if o.b {
			want[o.text+" by b"]++
		}
		want[o.text]++
	}
	for row, err := range w.store.OpenEvents(t.Context(), 1) {
		if err != nil {
			t.Fatal(err)
		}
		e, err := w.store.Event(t.Context(), row.ID)
		if err != nil {
			t.Fatal(err)
		}
		if e.Trap.Kind == futago.KindInternal {
			got["summary"]++
			continue
		}
		got[e.Trap.Message] += int(e.Count)
		for _, r := range e.Receipts {
			got[fmt.Sprint(e.Trap.Message, " by ", r.Member)] += int(r.Count)
		}
	}
	want["summary"] = replays
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("the history (-want +got): %s", d)
	}
}

func TestReplay(t *testing.T) {
	for _, rejoined := range []bool{false, true} {
		t.Run(fmt.Sprint("rejoined ", rejoined), func(t *testing.T) {
			w := newWorld(t, rejoined)
			if rejoined {
				w.id = "of a cluster that was restored from a backup"
			}
			before := w.machine.Applied()
			dry, err := w.replay(t, false)
			if err != nil {
				t.Fatal(err)
			}
			if w.machine.Applied() != before || w.steps > 0 {
				t.Error("a dry run changed something")
			}
			missing, known := uint64(0), uint64(0)
			for _, o := range w.happened[together:] {
				switch {
				case o.a && !o.b:
					missing++
				case o.a:
					known++
				}
			}
			r := dry.Replay
			if r.New != missing || r.Known != known || !r.First.Equal(w.happened[together].at) || !r.Last.Equal(w.happened[inSpool-1].at) {
				t.Errorf("%+v, want %d missing and %d known", r, missing, known)
			}
			done, err := w.replay(t, true)
			if err != nil {
				t.Fatal(err)
			}
			if done.Replay.New != missing || done.Replay.Known != known || !done.Replay.Ended {
				t.Errorf("%+v after a dry run of %+v", done.Replay, r)
			}
			w.audit(t, 1)
			var got []string
			for _, d := range done.Differences {
				got = append(got, fmt.Sprintf("%s|%s|%s|%s|%s", d.What, d.Field, d.There, d.Here, d.By))
			}
			if d := cmp.Diff([]string{
				"agent a1||name web1||mai",
				"group web||failback true||mai",
				"node web1|notes|a new disk||mai",
				"node web2|||platform linux|mai",
				`scope WEB||nodes ["web1"]||mai`,
				"settings|time_zone|Asia/Tokyo||mai",
				"token t1||name ci, role viewer||mai",
				"user emi|||role viewer|",
				"user mai|secrets|********|********|mai",
			}, got); d != "" {
				t.Error(d)
			}
			for _, name := range done.Files {
				b, err := os.ReadFile(name)
				if err != nil || !strings.Contains(string(b), "Asia/Tokyo") {
					t.Errorf("%s: %s, %v", name, b, err)
				}
			}
			// Again: nothing happens.
			steps := w.steps
			if again, err := w.replay(t, true); err != nil || w.steps != steps || again.Replay != done.Replay {
				t.Errorf("%+v, %v, %d further steps", again, err, w.steps-steps)
			}
			if _, err := os.Stat(w.dir + workSuffix); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("the copy is left: %v", err)
			}
			d, err := member.Open(w.dir)
			if err != nil {
				t.Fatal(err)
			}
			defer d.Close()
			if err := d.Node().Runnable(); futago.CodeOf(err) != futago.CodeConflict {
				t.Errorf("a manager may run there: %v", err)
			}
		})
	}
}

// The command is killed at any step, before the cluster took it and after, and
// run again.
func TestReplay_Interrupted(t *testing.T) {
	tier.Long(t)
	killed := errors.New("killed")
	total := 1
	for at := 1; at <= total; at++ {
		for _, after := range []bool{false, true} {
			w := newWorld(t, true)
			w.fault = func(step int, done bool) error {
				if step == at && done == after {
					return killed
				}
				return nil
			}
			if _, err := w.replay(t, true); !errors.Is(err, killed) {
				t.Fatalf("step %d: %v", at, err)
			}
			w.fault = nil
			if _, err := w.replay(t, true); err != nil {
				t.Fatal(err)
			}
			w.audit(t, 1)
			total = w.steps - 1 // one came twice
			if t.Failed() {
				t.Fatalf("killed at step %d, after it: %v", at, after)
			}
		}
	}
	if total < 8 {
		t.Errorf("%d steps are no test", total)
	}
}

// The cluster has no leader for a moment, or its answers are lost.
func TestReplay_Failover(t *testing.T) {
	w := newWorld(t, true)
	w.fault = func(step int, after bool) error {
		switch {
		case step%3 == 0 && !after:
			return futago.Errorf(futago.CodeUnavailable, "there is no leader")
		case step%4 == 0 && after:
			return futago.Errorf(futago.CodeUnknown, "no answer")
		}
		return nil
	}
	if _, err := w.replay(t, true); err != nil {
		t.Fatal(err)
	}
	w.audit(t, 1)
}

// A controller that receives into the spool, or another replay of the same backup,
// is not disturbed.
func TestOpen_InUse(t *testing.T) {
	w := newWorld(t, false)
	sp, err := spool.Open(spool.Options{Dir: filepath.Join(w.dir, "spool")})
	if err != nil {
		t.Fatal(err)
	}
	defer sp.Close()
	file := w.backupOf(t)
	first, err := Open(t.Context(), file, w, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	for _, path := range []string{w.dir, file} {
		if _, err := Open(t.Context(), path, w, slog.New(slog.DiscardHandler)); futago.CodeOf(err) != futago.CodeConflict {
			t.Errorf("%s: %v", path, err)
		}
	}
	if _, err := os.Stat(first.copy()); err != nil {
		t.Errorf("the first one's copy: %v", err)
	}
}

func TestOpen_AnotherCluster(t *testing.T) {
	w := newWorld(t, false)
	other := newWorld(t, false)
	if _, err := Open(t.Context(), w.dir, other, slog.New(slog.DiscardHandler)); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("%v", err)
	}
}

// A damaged log keeps nobody from the rest, and is told.
func TestReplay_DamagedLog(t *testing.T) {
	w := newWorld(t, true)
	if err := os.WriteFile(filepath.Join(w.dir, "raft.db"), []byte(strings.Repeat("damage", 10_000)), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := w.replay(t, true)
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Problems) != 1 || !strings.Contains(r.Problems[0], "raft.db") || r.ChangesKnown {
		t.Errorf("%+v", r)
	}
	w.audit(t, 1) // the spool still has what the database lacks
}

// backupOf makes a backup of the lost manager's database, as it made one itself
// while it worked alone.
func (w *world) backupOf(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "plant1.tar.gz")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(t.Context(), store.Options{Path: filepath.Join(w.dir, "state.db")})
	if err != nil {
		t.Fatal(err)
	}
	var b *backup.Writer
	err = s.Stream(t.Context(), func(im store.Image) (io.Writer, error) {
		b, err = backup.NewWriter(f, backup.Manifest{
			Format: backup.Format, ClusterName: "plant1", ClusterID: w.node.ClusterID, MadeBy: "a", MadeAt: time.Now(),
			DatabaseBytes: im.Bytes, Directories: []string{w.node.Directory, "ff"}, Users: []backup.User{},
		}, nil)
		return b, err
	})
	if err := errors.Join(err, b.Close(), f.Close(), s.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}

// A backup gives what was recorded until it was made; the directory, should it turn up
// after all, gives the rest.
func TestReplay_BackupThenDirectory(t *testing.T) {
	w := newWorld(t, true)
	dir := w.dir
	w.dir = w.backupOf(t)
	part, err := w.replay(t, true)
	if err != nil {
		t.Fatal(err)
	}
	if last := part.Replay.Last; part.Replay.New == 0 || !last.Equal(w.happened[alone-1].at) || part.ChangesKnown {
		t.Errorf("%+v", part)
	}
	w.dir = dir
	whole, err := w.replay(t, true)
	if err != nil {
		t.Fatal(err)
	}
	if whole.Replay.New <= part.Replay.New || !whole.Replay.Ended {
		t.Errorf("%+v after %+v", whole.Replay, part.Replay)
	}
	w.audit(t, 2)
}

// While the other manager is away, nothing is brought in.
func TestReplay_OtherManagerAway(t *testing.T) {
	w := newWorld(t, true)
	w.down = true
	h, err := Open(t.Context(), w.dir, w, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := Run(ctx, h, w, Options{Send: true}); err == nil || w.steps > 0 {
		t.Errorf("%d steps, %v", w.steps, err)
	}
}

// What the other manager still has in its spool would be recorded twice.
func TestBehind(t *testing.T) {
	last := time.Now()
	member := func(id futago.MemberID, reachable bool, applied uint64, sp futago.SpoolStatus) futago.MemberStatus {
		return futago.MemberStatus{Member: id, Reachable: reachable, Applied: applied, Local: futago.LocalStatus{Spool: sp}}
	}
	none := futago.SpoolStatus{}
	for _, tt := range []struct {
		name    string
		members []futago.MemberStatus
		ready   bool
	}{
		{"the lost one's place is empty", []futago.MemberStatus{member("a", false, 0, none), member("b", true, 7, none), member("w", false, 0, none)}, true},
		{"the other manager is away", []futago.MemberStatus{member("a", true, 7, none), member("b", false, 0, none)}, false},
		{"its spool holds older traps", []futago.MemberStatus{member("b", true, 7, futago.SpoolStatus{Depth: 3, OldestAt: last.Add(-time.Second)})}, false},
		{"its spool holds what nobody has looked at", []futago.MemberStatus{member("b", true, 7, futago.SpoolStatus{Depth: 3})}, false},
		{"its spool holds newer traps", []futago.MemberStatus{member("b", true, 7, futago.SpoolStatus{Depth: 3, OldestAt: last.Add(time.Second)})}, true},
		{"one is behind in the log", []futago.MemberStatus{member("a", true, 6, none), member("b", true, 7, none)}, false},
	} {
		h := &History{Member: "a"}
		err := h.behind(&futago.ClusterStatus{Members: tt.members}, last, 7)
		if (err == nil) != tt.ready {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
	single := &futago.ClusterStatus{Members: []futago.MemberStatus{member("a", true, 7, none), member("b", false, 0, none)}}
	single.Findings, single.FindingFacts = []string{"one host"}, []*futago.Fact{clusterfact.SingleHost.New()}
	if err := (&History{Member: "a"}).behind(single, last, 7); err != nil {
		t.Errorf("a single host: %v", err)
	}
}

// BenchmarkRun brings in events of which the cluster has two thirds from its
// other manager. The cost of the log and of the network is not in it.
func BenchmarkRun(b *testing.B) {
	const perBatch = 1000
	lost, won := newSide(b, filepath.Join(b.TempDir(), "state.db"), "c"), newSide(b, filepath.Join(b.TempDir(), "state.db"), "c")
	defer lost.store.Close()
	defer won.store.Close()
	n := (b.N + perBatch - 1) / perBatch * perBatch
	start, sent := time.Now().Add(-time.Hour), uint64(0)
	for first := 0; first < n; first += perBatch {
		var a, other []futago.Received
		for i := first; i < first+perBatch; i++ {
			o := occurrence{text: fmt.Sprint("interface eth0 of a device changed its state, counter ", i), at: start.Add(time.Duration(i) * 200 * time.Microsecond)}
			a = append(a, o.record())
			if i%3 > 0 {
				other = append(other, o.record())
			}
		}
		lost.add(batch("a", command.ID{1}, uint64(first+1), a), true)
		won.add(batch("b", command.ID{2}, sent+1, other), true)
		sent += uint64(len(other))
	}
	h := &History{Path: filepath.Join(b.TempDir(), "lost"), ID: "h", Member: "a", store: lost.store, first: 1, page: pageEvents, step: stepEvents}
	b.ResetTimer()
	r, err := Run(b.Context(), h, &winner{side: won}, Options{Send: true})
	if err != nil || r.Replay.New != uint64(n)-sent || r.Replay.Known != sent {
		b.Fatalf("%+v, %v", r, err)
	}
}
