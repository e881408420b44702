package jobalerts_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// connected is an agent on every node.
type connected struct{ monitoring.Agents }

func (connected) Presence(futago.FacilityID) monitoring.Presence {
	return monitoring.Presence{Connected: true, ChecksFiles: true, Polled: time.Now()}
}
func (connected) News(...futago.FacilityID) {}
func (connected) Prod(...futago.FacilityID) {}

// inbox is a real directory on n1, with the agent's real watches.
type inbox struct {
	*tasktest.Sim
	ops       *tasktest.Receiver
	dir, data string
	watches   *watch.Watches
	stop      func()
	cutOff    atomic.Bool
	began     time.Time // by the clock of the file system
	size      int       // of the last file: each has its own
}

const (
	fileUnit = "{id: u, %sjobs: [{id: load, on: n1, run: {command: 'x {{trigger.path}} {{trigger.size}}'}}]}"
	// settling is enough for a file to be found and reported.
	settling = 2500 * time.Millisecond
)

func newInbox(s *tasktest.Sim, unit, rule string) *inbox {
	b := &inbox{Sim: s, ops: s.RouteAll(), dir: replicatest.MemoryDir(s), data: replicatest.MemoryDir(s)}
	info, err := os.Stat(b.dir)
	s.Must(err)
	b.began = info.ModTime()
	s.SetAgents(connected{})
	s.AddNodes("n1", "n2")
	setUnit(s, unit)
	b.start()
	b.setTrigger("in", "u", rule)
	return b
}

func (b *inbox) start() {
	ctx, cancel := context.WithCancel(b.Context())
	var err error
	b.watches, err = watch.New(ctx, watch.Options{Dir: b.data, Managers: b, Logger: slog.New(slog.DiscardHandler)})
	b.Must(err)
	b.stop = func() {
		cancel()
		b.watches.Wait()
	}
}

// poll gives the agent its current watches.
func (b *inbox) poll() {
	b.Await("the watches", func() error {
		l := b.Leader()
		_, _, err := l.Triggers.Load(b.Context(), l.Replica)
		order, _ := l.Triggers.Watches([]futago.FacilityID{"n1"})
		if err == nil {
			b.watches.Take(futago.AgentOrders{Topics: []futago.Topic{{Watch: &order}}})
		}
		return err
	})
	time.Sleep(time.Second)
}

func (b *inbox) setTrigger(name, unit, rule string) {
	setTrigger(b.Sim, fmt.Sprintf("{name: %s, start: {unit: %s}, file: {on: n1, path: '%s/*.csv', settled: 1s}, %s}", name, unit, b.dir, rule))
	b.poll()
}

func recode[T any](from any, to *T) error {
	doc, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(doc, to)
}

// Send implements [watch.Managers]. Like the uplink, it repeats a request until a leader has answered.
func (b *inbox) Send(ctx context.Context, path string, in, out any) error {
	for ; ctx.Err() == nil; task.Sleep(ctx, 300*time.Millisecond) {
		l := b.Acting()
		if l == nil || b.cutOff.Load() {
			continue
		}
		var claim consumed.Claim
		var report consumed.Report
		err := errors.Join(recode(in, &claim), recode(in, &report))
		if err == nil && path == consumed.ClaimPath {
			claim.Now = b.began
			*out.(*consumed.Record), err = l.Triggers.ClaimFiles(ctx, claim)
		} else if err == nil && report.Verdict != nil {
			l.Files.Report("n1", *report.Verdict)
		} else if err == nil && path == consumed.ReportPath {
			*out.(*consumed.Holder), err = l.Triggers.ReportFiles(ctx, "n1", report)
		}
		if err == nil || futago.CodeOf(err) == futago.CodeNotFound {
			return err
		}
	}
	return ctx.Err()
}

// write gives a file content of a size that no other has.
func (b *inbox) write(path string) {
	b.size++
	b.Must(os.WriteFile(path, make([]byte, b.size), 0o600))
	b.Must(os.Chtimes(path, time.Now(), time.Now()))
}

// put replaces a file, and returns before the agent has seen that.
func (b *inbox) put(name string) {
	b.write(filepath.Join(b.dir, "part"))
	b.Must(os.Rename(filepath.Join(b.dir, "part"), filepath.Join(b.dir, name)))
}

func (b *inbox) deliver(names ...string) {
	for _, name := range names {
		b.put(name)
	}
	time.Sleep(settling)
}

func (b *inbox) overwrite(name string) {
	b.write(filepath.Join(b.dir, name))
	time.Sleep(settling)
}

// upload begins a file, and leaves it open.
func (b *inbox) upload(name string) (finish func()) {
	f, err := os.Create(filepath.Join(b.dir, "part"))
	b.Must(errors.Join(err, os.Rename(f.Name(), filepath.Join(b.dir, name))))
	time.Sleep(settling)
	return func() {
		b.write(filepath.Join(b.dir, name))
		b.Must(f.Close())
		time.Sleep(settling)
	}
}

func (b *inbox) sessions(q futago.SessionQuery) []futago.SessionHead {
	page, err := b.Replica().Store.Sessions(b.Context(), q)
	b.Must(err)
	slices.Reverse(page.Sessions)
	return page.Sessions
}

// has checks the files of all sessions so far, and the listed work as "FILE STATE".
func (b *inbox) has(started, owed string) {
	b.Helper()
	var files, pieces []string
	for _, h := range b.sessions(futago.SessionQuery{}) {
		files = append(files, strings.TrimSuffix(h.Trigger.Values["file"], ".csv"))
	}
	for _, w := range listed(b.Sim, "") {
		pieces = append(pieces, strings.TrimSuffix(filepath.Base(w.Inputs["trigger.path"]), ".csv")+" "+w.State)
	}
	if strings.Join(files, " ") != started || strings.Join(pieces, ", ") != owed {
		b.Fatalf("%q have started and %q are listed, want %q and %q", files, pieces, started, owed)
	}
}

func (b *inbox) play(failing ...string) string {
	id := openSession(b.Sim, "u")
	play(b.Sim, id, failing...)
	time.Sleep(1500 * time.Millisecond)
	return id
}

func runInbox(t *testing.T, unitRule, triggerRule string, test func(*inbox)) {
	tasktest.RunWithFiles(t, func(s *tasktest.Sim) {
		b := newInbox(s, fmt.Sprintf(fileUnit, unitRule), triggerRule)
		defer func() { b.stop() }()
		test(b)
	})
}

func TestSimReplacedFileIsNotRetried(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("orders.csv")
		monday := b.play("load n1")
		finish := b.upload("orders.csv")
		wantRefusal(b.Sim, "retry u", workfact.FileGone)
		finish()
		b.play()
		for _, line := range []string{"retry u", "retry u --again", "retry u --as-is", "continue " + monday} {
			wantRefusal(b.Sim, line, workfact.FileReplaced)
		}
		for _, verb := range []futago.JobVerb{"resume", "start"} {
			_, err := checked(b.Sim, futago.JobOperation{Session: monday, Verb: verb})
			wantText(b.Sim, fmt.Sprint(err), "has been replaced")
		}
		id, err := byHand(b.Sim, parseRun([]string{"u", "trigger.path=" + b.dir + "/orders.csv", "trigger.size=1"}))
		b.Must(err)
		play(b.Sim, id)
		b.setTrigger("renamed", "u", "")
		change(b.Sim, kinds.Triggers, resource.Change{Remove: "in"})
		b.poll()
		wantRefusal(b.Sim, "retry u", workfact.FileReplaced)
		mustPaste(b.Sim, "waive u")
		wantNotices(b.Sim, b.ops, "job-failed", "critical removed")
		wantNotices(b.Sim, b.ops, "job-file-changed", "")
	})
}

func TestSimChangeInPlaceIsOneWarning(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		b.play()
		b.deliver("b.csv")
		b.play("load n1")
		b.overwrite("a.csv")
		wantSaid(b.Sim, "job-file-changed", "a.csv", "changed: true")
		b.overwrite("b.csv")
		wantRefusal(b.Sim, "retry u", workfact.FileChanged)
		wantRuns(b.Sim, mustPaste(b.Sim, "retry u --as-is").Session, "load n1")
		b.has("a b b", "")
		wantNotices(b.Sim, b.ops, "job-file-changed", "warning")
	})
}

func TestSimReplacementDuringASession(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		b.deliver("a.csv")
		first := openSession(b.Sim, "u")
		b.deliver("a.csv")
		wantSaid(b.Sim, "job-file-changed", "replaced while session "+first)
	})
}

func TestSimFileWaitsForItsWriter(t *testing.T) {
	runInbox(t, "", "", func(b *inbox) {
		finish := b.upload("a.csv")
		b.Outage(consumed.WriterGrace - 20*time.Second)
		wantNotices(b.Sim, b.ops, "job-file-open", "")
		time.Sleep(20 * time.Second)
		wantSaid(b.Sim, "job-file-open", "a.csv")
		b.has("", "")
		finish()
		b.has("a", "")
		wantNotices(b.Sim, b.ops, "job-file-open", "warning ok")
	})
}

func TestSimFilesWaitInOrder(t *testing.T) {
	for name, rules := range map[string][2]string{
		"unit": {"alone: true, ", ""}, "unit that waits": {"alone: true, if_busy: wait, ", ""}, "trigger": {"", "alone: true"},
	} {
		t.Run(name, func(t *testing.T) {
			runInbox(t, rules[0], rules[1], func(b *inbox) {
				b.deliver("a.csv", "b.csv", "c.csv", "d.csv")
				b.has("a", "b waiting, c waiting, d waiting")
				mustPaste(b.Sim, "waive "+listed(b.Sim, "u")[1].ID)
				b.Transfer()
				time.Sleep(15 * time.Second)
				for range 3 {
					b.play()
				}
				b.has("a b d", "")
				wantNotices(b.Sim, b.ops, "job-not-started", "")
			})
		})
	}
}

func TestSimWaitingFilesOutliveTheirTrigger(t *testing.T) {
	runInbox(t, "", "limit: {sessions: 1, within: 1h}", func(b *inbox) {
		b.deliver("a.csv", "b.csv", "c.csv")
		b.play()
		b.setTrigger("renamed", "u", "")
		wantText(b.Sim, change(b.Sim, kinds.Triggers, resource.Change{Remove: "in"}), "(2) stay owed")
		b.poll()
		wantSaid(b.Sim, "job-not-started", "trigger in was removed", "futago job retry u --all")
		for _, w := range work.ToRetry(listed(b.Sim, "u")) {
			wantRuns(b.Sim, mustPaste(b.Sim, "retry "+w.ID).Session, "load n1")
		}
		b.has("a b c", "")
		wantNotices(b.Sim, b.ops, "job-not-started", "critical ok")
	})
}

func TestSimReplacedFileNeverStarts(t *testing.T) {
	t.Run("while it waits", func(t *testing.T) {
		runInbox(t, "", "alone: true", func(b *inbox) {
			b.deliver("a.csv", "b.csv")
			finish := b.upload("b.csv")
			b.play()
			b.has("a", "b missed")
			finish()
			b.has("a b", "b missed")
			wantSaid(b.Sim, "job-not-started", "futago job waive")
			b.play()
			wantRefusal(b.Sim, "retry u", workfact.FileReplaced)
		})
	})
	t.Run("while the managers are away", func(t *testing.T) {
		runInbox(t, "", "", func(b *inbox) {
			b.cutOff.Store(true)
			b.deliver("a.csv")
			b.deliver("a.csv")
			b.cutOff.Store(false)
			time.Sleep(settling)
			b.has("a", "a missed")
		})
	})
}

func TestSimFilesOfADisabledTriggerAreOwed(t *testing.T) {
	runInbox(t, "", "disabled: true", func(b *inbox) {
		b.deliver("a.csv", "b.csv")
		b.has("", "a missed, b missed")
		wantRuns(b.Sim, mustPaste(b.Sim, "retry "+listed(b.Sim, "u")[0].ID).Session, "load n1")
		wantNotices(b.Sim, b.ops, "job-not-started", "")
		b.setTrigger("in", "u", "")
		wantSaid(b.Sim, "job-not-started", "b.csv", "was disabled")
		b.has("a", "b missed")
	})
}

func TestSimLongWaitIsAWarning(t *testing.T) {
	runInbox(t, "", "alone: true, late: 30s", func(b *inbox) {
		b.deliver("a.csv", "b.csv")
		time.Sleep(65 * time.Second)
		wantSaid(b.Sim, "job-delayed", "a file has waited")
		b.play()
		b.has("a b", "")
	})
}

func TestSimWaitingFileIsUnknownAfterARestore(t *testing.T) {
	runInbox(t, "", "limit: {sessions: 1, within: 20s}", func(b *inbox) {
		b.deliver("a.csv", "b.csv")
		b.play()
		b.stop()
		b.Restore(b.Backup(), time.Minute)
		time.Sleep(15 * time.Second)
		b.has("a", "b unknown, . unknown")
	})
}
