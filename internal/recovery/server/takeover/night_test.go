package takeover_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

const (
	chainUnit = `{id: chain, every_run: true, jobs: [
		{id: a, on: back, run: {command: a}},
		{id: b, on: back, when: {job: a}, run: {command: b}},
		{id: c, on: front, when: {job: b}, run: {command: c}},
		{id: sorry, on: back, when: {job: c, ended: [abnormal]}, run: {command: sorry}}]}`
	outerUnit  = `{id: outer, every_run: true, jobs: [{id: s, start: {unit: inner}}, {id: t, on: front, when: {job: s}, run: {command: t}}]}`
	innerUnit  = `{id: inner, jobs: [{id: i, on: back, run: {command: i}}]}`
	importUnit = `{id: feed, alone: true, jobs: [{id: f, on: back, run: {command: 'f {{trigger.path}}'}}]}`
)

// night is a site with jobs alone. Its agents keep the real journal, and repeat whatever they are
// granted, so that only the managers can prevent a second run.
type night struct {
	*tasktest.Sim
	ops    *tasktest.Receiver
	agents []*worker
	// failures is how many in 100 runs fail.
	failures int
	// failing is a job that always fails.
	failing string
	// succeeded counts the successes of each job of a piece of work, and allowed has the work that an operator has had repeated.
	succeeded map[string]int
	allowed   map[string]bool
	repeated  []string
	// files has each file that a leader has taken, and whether it has been loaded or listed.
	files    map[string]bool
	feeding  bool
	lastFile time.Time
}

// worker is the agent of one node.
type worker struct {
	night   *night
	node    futago.FacilityID
	journal *evidence.Journal
	stop    func()
	running []process
	away    bool
	number  uint64 // of its last file
}

type process struct {
	result futago.RunResult
	job    string
	ends   time.Time
}

func newNight(s *tasktest.Sim) *night {
	n := &night{Sim: s, ops: s.RouteAll(), succeeded: map[string]int{}, allowed: map[string]bool{}, files: map[string]bool{}, feeding: true}
	s.AddNodes("back", "front")
	s.SetAgents(n)
	for _, node := range []futago.FacilityID{"back", "front"} {
		w := &worker{night: n, node: node}
		w.install()
		n.agents = append(n.agents, w)
	}
	for _, unit := range []string{chainUnit, innerUnit, outerUnit, importUnit} {
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, unit)}))
	}
	for _, trigger := range []string{
		"{name: chain, start: {unit: chain}, late: 1h, schedule: {cron: '* * * * *', time_zone: UTC}}",
		"{name: outer, start: {unit: outer}, late: 1h, schedule: {cron: '* * * * *', time_zone: UTC}}",
		"{name: feed, start: {unit: feed}, file: {on: back, path: '/feed/*.csv'}}",
		"{name: idle, start: {unit: feed}, file: {on: back, path: '/idle/*.csv'}}",
	} {
		s.Must(s.Propose(&command.PutTrigger{Trigger: read[futago.Trigger](s, trigger)}))
	}
	return n
}

func (n *night) close() {
	for _, w := range n.agents {
		w.stop()
	}
}

func (*night) Presence(futago.FacilityID) monitoring.Presence {
	return monitoring.Presence{Connected: true, Capable: true, Polled: time.Now()}
}
func (*night) News(...futago.FacilityID) {}
func (*night) Prod(...futago.FacilityID) {}
func (*night) Served(a futago.Agent) (current, former []futago.FacilityID, err error) {
	return []futago.FacilityID{futago.FacilityID(a.ID)}, nil, nil
}

func (w *worker) identity() futago.Agent {
	return futago.Agent{ID: string(w.node), Name: string(w.node)}
}

// install gives the agent an empty journal, as a revert or a new disk does.
func (w *worker) install() {
	if w.stop != nil {
		w.stop()
	}
	journal := evidence.Open(replicatest.MemoryDir(w.night.Sim), slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithCancel(w.night.Context())
	done := make(chan struct{})
	go func() {
		journal.Answer(ctx, w)
		close(done)
	}()
	w.journal = journal
	w.stop = func() {
		cancel()
		<-done
	}
}

// Send implements [evidence.Managers].
func (w *worker) Send(ctx context.Context, route string, in, out any) error {
	body, err := json.Marshal(in)
	var account evidence.Account
	var report consumed.Report
	if route == evidence.Path {
		err = errors.Join(err, json.Unmarshal(body, &account))
	} else {
		err = errors.Join(err, json.Unmarshal(body, &report))
	}
	if err != nil {
		return err
	}
	for ; ctx.Err() == nil; task.Sleep(ctx, 300*time.Millisecond) {
		switch l := w.night.Acting(); {
		case l == nil:
			continue
		case route == evidence.Path:
			err = l.Accounts.Take(ctx, w.identity(), &account, l.Triggers.RecordLostFiles)
		default:
			*out.(*consumed.Holder), err = l.Triggers.ReportFiles(ctx, string(w.node), report)
		}
		if err == nil {
			return nil
		}
	}
	return ctx.Err()
}

func (w *worker) step() {
	n := w.night
	if w.away {
		return
	}
	term := n.Leader()
	w.running = slices.DeleteFunc(w.running, func(p process) bool {
		if time.Now().Before(p.ends) {
			return false
		}
		w.end(p)
		return true
	})
	var names []string
	for _, p := range w.running {
		names = append(names, p.result.Run)
	}
	term.Survivors.Report(string(w.node), names)
	term.Accounts.Polled(w.identity(), &futago.AgentPoll{Newest: w.journal.Newest(), Lost: w.journal.Taken()})
	w.journal.Take(&futago.AgentOrders{Lost: term.Accounts.Lost(), Now: time.Now()})
	page, err := n.Replica().Store.Runs(n.Context(), futago.RunQuery{State: futago.RunStateOrdered, Limit: futago.MaxPage})
	n.Must(err)
	for i := range page.Runs {
		if page.Runs[i].Facility == w.node {
			w.start(term, &page.Runs[i])
		}
	}
}

func (w *worker) start(term *tasktest.Term, r *futago.Run) {
	n := w.night
	s, err := n.Replica().Store.Session(n.Context(), r.Batch.Order.Session)
	n.Must(err)
	n.Must(term.Accounts.CheckStart(n.Context(), n.Replica(), w.identity(), w.journal.Newest()))
	start := futago.RunStart{Run: r.Name, Facility: w.node, Agent: string(w.node), Request: fmt.Sprint(n.Rand.Uint64())}
	if n.Propose(&command.StartRun{Start: start}) != nil {
		return
	}
	w.journal.Granted(w.node, term.Accounts.Receipt(n.Context(), n.Replica(), r.Name))
	p := process{
		result: futago.RunResult{Run: r.Name, Facility: w.node, Request: start.Request, End: futago.RunExited},
		job:    s.Start.Work.ID + " " + r.Batch.Order.Job, ends: time.Now().Add(2*time.Second + n.Within(12*time.Second)),
	}
	if n.Rand.IntN(100) < n.failures || r.Batch.Order.Job == n.failing {
		p.result.ExitCode = 1
	} else {
		n.succeeded[p.job]++
	}
	n.Note("%s runs %s in session %s until %s, with exit code %d", w.node, p.job, r.Batch.Order.Session, p.ends.UTC().Format(time.TimeOnly), p.result.ExitCode)
	if n.succeeded[p.job] > 1 && !n.allowed[s.Start.Work.ID] && !n.allowed[s.Start.Work.Parent] {
		n.repeated = append(n.repeated, p.job)
	}
	if path := s.Start.Trigger.Values["path"]; path != "" {
		n.files[path] = true
	}
	w.running = append(w.running, p)
}

func (w *worker) end(p process) {
	_ = w.night.Propose(&command.EndRun{Result: p.result}) // the log may have lost it
	w.journal.Ended(&p.result, false)
}

func (w *worker) deliver() {
	w.number++
	path := fmt.Sprintf("/feed/%d.csv", w.number)
	report := consumed.Report{
		Watch: futago.FileWatch{Trigger: "feed", Facility: w.node, Path: "/feed/*.csv"}, Journal: "j", Files: map[string]consumed.File{path: {}},
		Found: &futago.FileFound{Trigger: "feed", Facility: w.node, Journal: "j", Number: w.number, Path: path, Size: 1, ModTime: time.Now().UTC()},
	}
	w.night.Must(w.journal.Watching(w).Send(w.night.Context(), consumed.ReportPath, report, &consumed.Holder{}))
	w.night.files[path] = false
}

func (n *night) round() {
	time.Sleep(time.Second)
	for _, w := range n.agents {
		w.step()
	}
	if n.feeding && !n.agents[0].away && time.Since(n.lastFile) > 11*time.Second {
		n.lastFile = time.Now()
		n.agents[0].deliver()
	}
}

func (n *night) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); {
		n.round()
	}
}

// untilRunning returns as soon as a job has begun.
func (n *night) untilRunning(job string) {
	begun := func(p process) bool { return p.job[len(p.job)-len(job)-1:] == " "+job }
	for !slices.ContainsFunc(n.agents[0].running, begun) {
		n.round()
	}
}

// losses are the ways in which the managers go back to an earlier database.
var losses = map[string]func(n *night, old []byte){
	"restore":  func(n *night, old []byte) { n.Restore(old, 10*time.Second) },
	"takeover": func(n *night, old []byte) { n.Seize(old, 10*time.Second, groupdef.Takeover{ID: "1"}) },
	"revert":   func(n *night, old []byte) { n.Seize(old, 10*time.Second, groupdef.Takeover{}) },
}

func (n *night) owed() []work.UnfinishedWork {
	list, err := ledger.Ledger{Replica: n.Replica()}.List(n.Context(), "")
	n.Must(err)
	return work.Repairable(list)
}

func (n *night) held() (ids []string) {
	open, err := ledger.Sessions(n.Context(), n.Replica(), futago.SessionQuery{Open: true})
	n.Must(err)
	for i := range open {
		if open[i].Whole.Held && open[i].Trigger.Values["name"] != "" || ledger.HeldByLoss(&open[i].Whole) {
			ids = append(ids, open[i].ID)
		}
	}
	return ids
}

// quiet stops the schedules and the files.
func (n *night) quiet() {
	n.feeding, n.failures = false, 0
	for _, name := range []string{"chain", "outer"} {
		n.Must(n.Propose(&command.DeleteTrigger{Name: name}))
	}
}
