package processlog_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
)

func TestMain(m *testing.M) {
	if dir := os.Getenv("DIARY_CRASH"); dir != "" {
		crash(dir)
	}
	goleak.VerifyTestMain(m)
}

func open(t *testing.T, dir, name string, limit int64) *processlog.Diary {
	t.Helper()
	d, err := processlog.Open(dir, name, limit)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = d.Close() })
	return d
}

// logger keeps records in d and shows nothing.
func logger(d *processlog.Diary) *slog.Logger { return slog.New(d.Handler(slog.DiscardHandler)) }

func read(t *testing.T, dir string, since time.Time) []processlog.Record {
	t.Helper()
	all, err := processlog.Read(dir, since)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestDiary(t *testing.T) {
	dir := t.TempDir()
	if got := read(t, dir, time.Time{}); len(got) != 0 {
		t.Errorf("a directory without a diary has %v", got)
	}
	m, c := open(t, dir, "manager", 1<<20), open(t, dir, "controller", 1<<20)
	var shown bytes.Buffer
	log := slog.New(m.Handler(slog.NewTextHandler(&shown, &slog.HandlerOptions{Level: slog.LevelError}))).With("component", "raft")
	log.Debug("nothing")
	log.Info("elected", "term", uint64(1<<63), "err", errors.New("none"))
	logger(c).Warn("hung", "for", time.Second)
	log.Error("lost")
	for _, d := range []*processlog.Diary{m, c} {
		if err := errors.Join(d.Close(), d.Close()); err != nil {
			t.Fatal(err)
		}
	}
	log.Error("too late")
	if _, _, dropped := m.Queue(); dropped != 1 {
		t.Errorf("%d dropped", dropped)
	}
	if got := shown.String(); strings.Contains(got, "elected") || !strings.Contains(got, "lost") {
		t.Errorf("the normal output is %q", got)
	}
	var got []string
	all := read(t, dir, time.Time{})
	for _, r := range all {
		got = append(got, fmt.Sprint(r.Process, r.Level, r.Message, r.Attributes))
	}
	want := []string{
		"managerINFOelectedmap[component:raft err:none term:9223372036854775808]",
		"controllerWARNhungmap[for:1000000000]", "managerERRORlostmap[component:raft]",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if got := read(t, dir, all[2].At); len(got) != 1 || got[0].Message != "lost" {
		t.Errorf("since the last one: %v", got)
	}
	// The next process goes on in the same file, behind what a power cut left.
	name := filepath.Join(dir, "diary", "manager.jsonl")
	b, err := os.ReadFile(name)
	if err == nil {
		err = os.WriteFile(name, append(b, `{"time":"2026`+"\n"...), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	m = open(t, dir, "manager", 1<<20)
	logger(m).Info("again")
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if got := read(t, dir, time.Time{}); len(got) != 4 || got[3].Message != "again" {
		t.Errorf("after a restart: %v", got)
	}
}

// TestDiary_Bounded logs far more than there is room for.
func TestDiary_Bounded(t *testing.T) {
	dir := t.TempDir()
	const limit = 64 << 10
	d := open(t, dir, "manager", limit)
	var wg sync.WaitGroup
	for g := range 4 {
		wg.Go(func() {
			for i := range 2000 {
				logger(d).Info("record", "n", i, "g", g)
				if i%100 == 0 {
					time.Sleep(time.Millisecond)
				}
			}
		})
	}
	wg.Wait()
	for depth := 1; depth > 0; depth, _, _ = d.Queue() { // one that finds no room is dropped
		time.Sleep(time.Millisecond)
	}
	logger(d).Info("last")
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	var size int64
	names, err := filepath.Glob(filepath.Join(dir, "diary", "*"))
	if err != nil || len(names) != 2 {
		t.Errorf("files %v, %v", names, err)
	}
	for _, n := range names {
		fi, err := os.Stat(n)
		if err != nil {
			t.Fatal(err)
		}
		size += fi.Size()
	}
	if size > limit || size < limit/2 {
		t.Errorf("%d bytes are kept", size)
	}
	if all := read(t, dir, time.Time{}); len(all) < 300 || all[len(all)-1].Message != "last" {
		t.Errorf("%d records, the last is %v", len(all), all[len(all)-1])
	}
}

// TestDiary_Dropped takes the folder away for a while.
func TestDiary_Dropped(t *testing.T) {
	dir := t.TempDir()
	d := open(t, dir, "manager", 1000)
	folder := filepath.Join(dir, "diary")
	if err := os.Rename(folder, folder+".away"); err != nil {
		t.Fatal(err)
	}
	log := logger(d)
	eventually := func(what string, f func() bool) {
		t.Helper()
		for deadline := time.Now().Add(20 * time.Second); !f(); time.Sleep(time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatal(what)
			}
			log.Info("a record")
		}
	}
	eventually("nothing was dropped", func() bool { _, _, n := d.Queue(); return n > 0 })
	if err := os.Rename(folder+".away", folder); err != nil {
		t.Fatal(err)
	}
	eventually("the gap is not marked", func() bool {
		for _, r := range read(t, dir, time.Time{}) {
			if r.Message == "records are missing here" {
				return true
			}
		}
		return false
	})
}

// TestOpen_Others refuses to write into what somebody else has put there.
func TestOpen_Others(t *testing.T) {
	for name, plant := range map[string]func(target, at string) error{
		"symbolic link": os.Symlink, "hard link": os.Link,
		"folder elsewhere": func(target, at string) error {
			return errors.Join(os.Remove(filepath.Dir(at)), os.Symlink(filepath.Dir(target), filepath.Dir(at)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, target := t.TempDir(), filepath.Join(t.TempDir(), "manager.jsonl")
			err := errors.Join(os.Mkdir(filepath.Join(dir, "diary"), 0o700), os.WriteFile(target, nil, 0o600),
				plant(target, filepath.Join(dir, "diary", "manager.jsonl")))
			if err != nil {
				t.Fatal(err)
			}
			if d, err := processlog.Open(dir, "manager", 1000); err == nil {
				_ = d.Close()
				t.Error("it was opened")
			}
		})
	}
}

// crash is a process that keeps a diary and panics.
func crash(dir string) {
	d, err := processlog.Open(dir, "manager", 1<<20)
	if err == nil {
		err = d.CatchCrash()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	logger(d).Info("before")
	panic("a wire came loose")
}

func TestDiary_Crash(t *testing.T) {
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), "DIARY_CRASH="+dir)
	if out, err := cmd.CombinedOutput(); err == nil || !bytes.Contains(out, []byte("a wire came loose")) {
		t.Fatalf("%v: %s", err, out)
	}
	for range 2 { // it is told once
		if err := open(t, dir, "manager", 1<<20).Close(); err != nil {
			t.Fatal(err)
		}
	}
	n := 0
	for _, r := range read(t, dir, time.Time{}) {
		if r.Message == "before" {
			n += 10
		}
		if r.Message == "the previous process crashed" && strings.Contains(fmt.Sprint(r.Attributes["report"]), "a wire came loose") {
			n++
		}
	}
	// The very last word may be lost on a machine too busy to write it in time.
	if n != 11 && n != 1 {
		t.Errorf("the crash is recorded %d times", n)
	}
}

func TestReport_WriteTimeline(t *testing.T) {
	at := time.Date(2026, 11, 22, 23, 59, 59, 0, time.UTC)
	rec := func(ms int, msg string, attributes map[string]any) processlog.Record {
		return processlog.Record{At: at.Add(time.Duration(ms) * time.Millisecond), Process: "manager", Level: "INFO", Message: msg, Attributes: attributes}
	}
	// b's clock is 2 s ahead: what it logged first happened last.
	r := processlog.Report{ReportedBy: "a", Parts: []processlog.Part{
		{Member: "a", Records: []processlog.Record{rec(0, "one", nil), rec(900, "three", map[string]any{"member": "a", "why": "x y"})}},
		{Member: "b", ClockOffset: futago.Duration(2 * time.Second), Records: []processlog.Record{
			rec(2500, "two", map[string]any{"term": 5}), rec(3100, "four", nil),
		}},
		{Member: "w", Problem: "no answer"},
	}}
	var b strings.Builder
	if err := r.WriteTimeline(&b, time.UTC); err != nil {
		t.Fatal(err)
	}
	want := `# the clock of b is 2s off; its times are corrected
# member w is missing: no answer

2026-11-22 UTC
23:59:59.000 a manager    INFO  one
23:59:59.500 b manager    INFO  two term=5
23:59:59.900 a manager    INFO  three why="x y"

2026-11-23 UTC
00:00:00.100 b manager    INFO  four
`
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Error(diff)
	}
}
