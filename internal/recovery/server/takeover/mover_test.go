package takeover_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

// mover is node x, which follows the group between the hosts a and b. Each has the real file watches
// on one shared directory. No procedure reverts their agents.
type mover struct {
	site   *site
	dir    string
	agents map[*host]*moverAgent
	stop   func()
	// silent keeps the agents from sending their accounts.
	silent   bool
	files    int
	lastFile time.Time
	// loads are the runs that the agent of the import job could remember.
	loads []evidence.Run
}

type moverAgent struct {
	futago.Agent
	mover   *mover
	watches *watch.Watches
	told    futago.Period

	mu       sync.Mutex
	serves   bool
	reported []evidence.File
}

func newMover(w *site) *mover {
	m := &mover{site: w, dir: replicatest.MemoryDir(w), agents: map[*host]*moverAgent{}, lastFile: time.Now()}
	w.Edit(func(e *node.Edit) error {
		floating := []netip.Addr{netip.MustParseAddr("192.0.2.20")}
		return e.PutNode(futago.Node{ID: "x", Platform: futago.PlatformLinux, HostNames: []string{"host-a", "host-b"}, Addresses: floating})
	})
	ctx, cancel := context.WithCancel(w.Context())
	for _, h := range []*host{w.a, w.b} {
		name := "host-" + string(h.id)
		a := &moverAgent{ID: name, Name: name, KnownAs: []string{name}, mover: m}
		var err error
		a.watches, err = watch.New(ctx, watch.Options{Dir: replicatest.MemoryDir(w), Managers: a, Logger: slog.New(slog.DiscardHandler)})
		w.Must(err)
		m.agents[h] = a
	}
	m.stop = func() {
		cancel()
		for _, a := range m.agents {
			a.watches.Wait()
		}
	}
	return m
}

// Send implements [watch.Managers], and remembers the files that a leader has taken.
func (a *moverAgent) Send(ctx context.Context, route string, in, out any) error {
	body, err := json.Marshal(in)
	var report consumed.Report
	if err := errors.Join(err, json.Unmarshal(body, &report)); err != nil {
		return err
	}
	a.mu.Lock()
	serves := a.serves
	a.mu.Unlock()
	if route == consumed.ClaimPath && !serves {
		return futago.Errorf(futago.CodeForbidden, "the node has moved")
	}
	if report.Found != nil {
		if a.mover.site.without != movedNodes { // the kernel stamps the inode with the real time
			f := report.Files[report.Found.Path]
			inode, _, _ := strings.Cut(f.Identity, " ")
			f.Identity = fmt.Sprintf("%s %d.%d", inode, f.ModTime/1e9, f.ModTime%1e9)
			report.Files[report.Found.Path] = f
		}
		in = report
	}
	err = a.mover.site.agent.Send(ctx, route, in, out)
	if err == nil && report.Found != nil && !out.(*consumed.Holder).Supersedes(report.Journal) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.reported = append(a.reported, evidence.File{FileFound: *report.Found, At: time.Now()})
	}
	return err
}

// step polls for both agents, and at intervals delivers a file to the node.
func (m *mover) step() {
	w := m.site
	for _, h := range []*host{w.a, w.b} {
		m.agents[h].poll(h.grant != 0)
	}
	if time.Since(m.lastFile) < 25*time.Second || !w.serves() {
		return
	}
	m.lastFile = time.Now()
	m.files++
	file := filepath.Join(m.dir, fmt.Sprint(m.files, ".dat"))
	w.Must(errors.Join(os.WriteFile(file, []byte("x"), 0o600), os.Chtimes(file, time.Now(), time.Now())))
}

func (a *moverAgent) poll(serves bool) {
	w := a.mover.site
	a.mu.Lock()
	a.serves = serves
	files := slices.Clone(a.reported)
	a.mu.Unlock()
	var nodes []futago.FacilityID
	if serves {
		nodes = append(nodes, "x")
	}
	order, known := w.Leader().Triggers.Watches(nodes)
	if known {
		a.watches.Take(futago.AgentOrders{Topics: []futago.Topic{{Watch: &order}}})
	}
	lost := w.Leader().Accounts.Lost()
	if lost.From.IsZero() || lost == a.told || a.mover.silent || w.without == movedNodes {
		return
	}
	files = slices.DeleteFunc(files, func(f evidence.File) bool {
		return f.At.Before(lost.From.Add(-evidence.Slack)) || f.At.After(lost.Until.Add(evidence.Slack))
	})
	if w.Services().Agents.TakeAccount(w.Context(), a.Agent, evidence.Account{Lost: lost, Now: time.Now(), Files: files}) == nil {
		a.told = lost
	}
}

// wantEachFile requires that a new file is loaded by itself, and that each earlier one is loaded or named.
func (m *mover) wantEachFile() {
	w, next := m.site, m.files+1
	w.until("a new file of the moving node", func() bool { return w.ran[fmt.Sprint(next, ".dat")] > 0 })
	w.decide()
	for i := 1; i < next; i++ {
		name := fmt.Sprint(i, ".dat")
		w.require(w.ran[name] > 0 || w.waived[name], notLoaded)
	}
}

func (m *mover) remember(r *futago.Run, work string) {
	receipt := futago.RunReceipt{Run: r.Name, Request: "r", Work: work, At: time.Now()}
	m.loads = append(m.loads, evidence.Run{RunReceipt: receipt, Node: r.Facility, End: futago.RunExited})
}

// unknownButLoaded names the node's files that have been loaded, and whose work is listed.
func (m *mover) unknownButLoaded() (names []string) {
	w := m.site
	list, err := ledger.Ledger{Replica: w.Replica()}.List(w.Context(), "")
	w.Must(err)
	for _, x := range list {
		name := filepath.Base(x.Inputs["trigger.path"])
		if x.State == "unknown" && strings.HasSuffix(name, ".dat") && w.ran[name] > 0 {
			names = append(names, name)
		}
	}
	return names
}

// The node's next host reports the files of the lost time first, so their work has other IDs than it had then.
func TestSimLateAccountSettlesAMovedFile(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		w := newSite(s, "")
		defer w.agent.stop()
		defer w.mover.stop()
		procedures["restore, and move before the agent has told"](w)
		if len(w.mover.unknownButLoaded()) == 0 {
			s.Fatal("no file is unknown before the agents have told")
		}
		account := evidence.Account{Lost: w.Leader().Accounts.Lost(), Now: time.Now(), Runs: w.mover.loads}
		w.Must(w.Services().Agents.TakeAccount(w.Context(), futago.Agent{ID: "n1"}, account))
		w.pass(5*time.Second, 10*time.Second)
		if left := w.mover.unknownButLoaded(); len(left) > 0 || len(w.violations) > 0 {
			s.Errorf("still unknown: %v; violations: %v", left, w.violations)
		}
	})
}

func TestSimMovingNodesFilesAwaitBothHosts(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		w := newSite(s, "")
		defer w.agent.stop()
		defer w.mover.stop()
		for _, a := range w.mover.agents {
			w.Must(w.Propose(&command.PutAgent{Agent: a.Agent, Token: &futago.AgentToken{ID: a.ID, Agents: 1, ExpiresAt: time.Now().Add(time.Hour)}}))
		}
		backup := w.backUpAndContinue()
		w.mover.silent = true
		w.restoreAndAdopt(backup)
		isUnknown := func(after futago.Agent) bool {
			w.Must(w.Services().Agents.TakeAccount(w.Context(), after, evidence.Account{Lost: w.Leader().Accounts.Lost(), Now: time.Now(), Complete: true}))
			time.Sleep(15 * time.Second)
			list, err := ledger.Ledger{Replica: w.Replica()}.List(w.Context(), "")
			w.Must(err)
			return slices.ContainsFunc(list, func(x work.UnfinishedWork) bool { return x.Cause.By == "shared" && x.Inputs["trigger.path"] == "" })
		}
		holder := w.mover.agents[w.a].Agent
		holder.Facilities = []futago.FacilityID{"x"}
		if !isUnknown(holder) {
			s.Error("the trigger's files are settled, although the other host has not told")
		}
		if isUnknown(w.mover.agents[w.b].Agent) {
			s.Error("the trigger's files are still unknown after both hosts have told")
		}
	})
}
