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
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/manager/internal/task/tasktest/replicatest"
	"github.com/futago/futago/repository"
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
	w.Edit(func(e *repository.Edit) error {
		floating := []netip.Addr{netip.MustParseAddr("192.0.2.20")}
		return e.PutNode(futago.Node{ID: "x", Platform: futago.PlatformLinux, HostNames: []string{"host-a", "host-b"}, Addresses: floating})
	})
	ctx, cancel := context.WithCancel(w.Context())
	for _, h := range []*host{w.a, w.b} {
		name := "host-" + string(h.id)
		a := &moverAgent{Agent: futago.Agent{ID: name, Name: name, KnownAs: []string{name}}, mover: m}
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
