package triggerrunner

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
)

// movingNode connects real file watches to a runner. Its directory is a link to the current disk.
type movingNode struct {
	*replicatest.Solo
	runner *Runner
	dir    string
}

type watchingHost struct {
	node   *movingNode
	cutOff atomic.Bool
}

func recode(from, to any) error {
	doc, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(doc, to)
}

func (h *watchingHost) Send(ctx context.Context, path string, in, out any) error {
	for h.cutOff.Load() && ctx.Err() == nil {
		task.Sleep(ctx, time.Second)
	}
	var claim consumed.Claim
	var report consumed.Report
	if err := errors.Join(ctx.Err(), recode(in, &claim), recode(in, &report)); err != nil {
		return err
	}
	if path == consumed.ClaimPath {
		claim.Now = h.node.diskTime()
		rec, err := h.node.runner.ClaimFiles(ctx, claim)
		return errors.Join(err, recode(rec, out))
	}
	holder, err := h.node.runner.ReportFiles(ctx, "host", report)
	return errors.Join(report.Check(), err, recode(holder, out))
}

// diskTime is when the test's old files had been written, by the real clock.
func (n *movingNode) diskTime() time.Time {
	info, err := os.Stat(n.dir + "/began")
	n.Must(err)
	return info.ModTime()
}

func (n *movingNode) shell(script string) {
	n.Must(exec.CommandContext(n.Context(), "sh", "-ec", "cd "+n.dir+"; "+script).Run())
}

func (n *movingNode) startHost() (host *watchingHost, stop func()) {
	host = &watchingHost{node: n}
	ctx, cancel := context.WithCancel(n.Context())
	w, err := watch.New(ctx, watch.Options{Dir: n.TempDir(), Managers: host, Logger: slog.New(slog.DiscardHandler)})
	n.Must(err)
	order, _ := n.runner.Watches([]futago.FacilityID{"X"})
	w.Take(futago.AgentOrders{Topics: []futago.Topic{{Watch: &order}}})
	stop = func() {
		cancel()
		w.Wait()
	}
	n.Cleanup(stop)
	return host, stop
}

// has checks the numbers of sessions and of recorded files, and that the log then stays idle.
func (n *movingNode) has(sessions, files int) {
	n.Helper()
	time.Sleep(30 * time.Second)
	synctest.Wait()
	entries := len(n.Entries)
	time.Sleep(time.Minute)
	synctest.Wait()
	recorded, err := consumedFiles.Scan(n.Context(), n.Records(), record.Range{})
	n.Must(err)
	started := n.count(`"consumed":`)
	if started != sessions || len(recorded) != files || len(n.Entries) != entries {
		n.Fatalf("%d sessions, %d files and %d idle entries, want %d, %d and 0", started, len(recorded), len(n.Entries)-entries, sessions, files)
	}
}

func (n *movingNode) count(text string) (entries int) {
	for _, e := range n.Entries {
		entries += bytes.Count(e.Data, []byte(text))
	}
	return entries
}

type soloRaft struct {
	task.Raft
	solo *replicatest.Solo
}

func (r soloRaft) Propose(_ context.Context, p command.Proposal) (machine.Result, error) {
	return machine.Result{}, r.solo.Propose(p)
}

func TestFilesFollowTheirNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &movingNode{Solo: replicatest.NewSolo(t, time.Now()), dir: t.TempDir()}
		n.AddNodes("X")
		n.Set(kinds.JobUnits, `{"id":"load","jobs":[{"id":"step","on":"X","run":{"command":"true"}}]}`)
		n.Set(kinds.Triggers, `{"name":"in","start":{"unit":"load"},"file":{"on":"X","path":"%s/in/*"}}`, n.dir)
		replica := *n.Replica()
		replica.Raft = soloRaft{solo: n.Solo}
		env := task.Env{Now: time.Now, Log: slog.New(slog.DiscardHandler), ProposeTimeout: time.Minute}
		plain := func(_ *futago.JobUnit, given map[string]string) (map[string]string, error) { return given, nil }
		n.runner = New(env, scheduler.New(env, plain), func(...futago.FacilityID) {})
		_, _, err := n.runner.Load(t.Context(), &replica)
		n.Must(err)
		n.shell("mkdir disk own; touch disk/old own/foreign; ln -s disk in; sleep 0.02; touch began")

		a, stopA := n.startHost()
		n.has(0, 1)
		a.cutOff.Store(true)
		n.shell("touch in/1 in/2")
		n.has(0, 1)
		_, stopB := n.startHost()
		n.has(2, 3)
		n.shell("rm in/1")
		n.has(2, 2)
		a.cutOff.Store(false) // with reports of both files
		n.has(2, 2)
		n.shell("touch in/3") // both hosts see it
		n.has(3, 3)
		stopA()
		stopB()

		n.shell("touch own/4; ln -sfn own in")
		_, stop := n.startHost()
		n.has(4, 5)
		if n.count("began: 1, such as "+n.dir+"/in/foreign") != 1 {
			t.Error("want one event that names the skipped file")
		}
		stop()
		n.shell("cp -a disk copy; ln -sfn copy in")
		_, stop = n.startHost()
		n.has(4, 5)

		// Each edit happens while the node is between hosts, and one matching file arrives.
		for i, edit := range []struct {
			files, definition string
			recorded          int
		}{
			{"5", `*","settled":"9s"`, 6},
			{"6", `*","changed":true`, 7},
			{"7 unwanted", `?"`, 8},
			{"8", `*"`, 10},
		} {
			stop()
			n.shell("(cd in; touch " + edit.files + "); sleep 0.02; touch began")
			n.Set(kinds.Triggers, `{"name":"in","start":{"unit":"load"},"file":{"on":"X","path":"%s/in/%s}}`, n.dir, edit.definition)
			_, _, err = n.runner.Load(t.Context(), &replica)
			n.Must(err)
			_, stop = n.startHost()
			n.has(5+i, edit.recorded)
		}

		n.Remove(kinds.Triggers, "in")
		_, _, err = n.runner.Load(t.Context(), &replica)
		n.Must(err)
		n.has(8, 10) // for a successor, but not for this one:
		time.Sleep(consumed.Succession)
		stop()
		n.shell("touch in/9")
		n.Set(kinds.Triggers, `{"name":"late","start":{"unit":"load"},"file":{"on":"X","path":"%s/in/*"}}`, n.dir)
		_, _, err = n.runner.Load(t.Context(), &replica)
		n.Must(err)
		n.has(8, 0)
	})
}
