package machine

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// run draws an entry about runs.
func (g *generator) run(d *device) {
	batch, node := fmt.Sprint("b", g.draw("batch", 0, 2)), futago.FacilityID(fmt.Sprint("n", g.draw("node", 0, 1)))
	name, request := batch+":"+string(node), fmt.Sprint(g.draw("request", 0, 1))
	meta, at := g.meta(d.now), time.Unix(0, d.now).UTC()
	switch g.draw("run", 0, 6) {
	case 0, 1:
		g.propose(&command.OrderRuns{Meta: meta, Nodes: []futago.FacilityID{"n0", "n1"}, Batch: futago.RunBatch{
			Name: batch, StartBefore: at.Add(time.Duration(g.draw("within", 0, 5)) * time.Second),
		}})
	case 2, 3:
		g.propose(&command.StartRun{Meta: meta, Start: futago.RunStart{Run: name, Facility: node, Request: request, At: at}})
	case 4:
		g.propose(&command.EndRun{Meta: meta, Result: futago.RunResult{
			Run: name, Facility: node, Request: request, End: futago.RunExited, EndedAt: at, Stdout: futago.Output{Size: 2, Tail: []byte(request)},
		}})
	case 5:
		g.propose(&command.StopRuns{Meta: meta, Name: batch, Force: g.draw("force", 0, 1) == 1})
	default:
		g.propose(&command.TidyRuns{Meta: meta, Before: at.Add(-5 * time.Second), Limit: g.draw("limit", 1, 3)})
	}
}

// TestApply_Runs takes a batch through its life, with a restart after each entry.
func TestApply_Runs(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 0)
	l := &testLog{t: t}
	second := func(n int) time.Time { return time.Unix(int64(n), 0).UTC() }
	meta := func(n int) command.Meta { return l.meta(second(n).UnixNano()) }
	start := func(at int, run, request string) command.Proposal {
		_, node := futago.CutRunName(run)
		return &command.StartRun{Meta: meta(at), Start: futago.RunStart{Run: run, Facility: node, Request: request}}
	}
	end := func(at int, run string) command.Proposal {
		_, node := futago.CutRunName(run)
		return &command.EndRun{Meta: meta(at), Result: futago.RunResult{Run: run, Facility: node, Request: "r", End: futago.RunExited}}
	}
	batch := futago.RunBatch{Name: "b", StartBefore: second(60), Order: futago.RunOrder{Command: "uptime"}}
	for _, st := range []struct {
		name   string
		p      command.Proposal
		want   futago.Code
		topics string // nodes and what they are to do
	}{
		{"order", &command.OrderRuns{Meta: meta(10), Batch: batch, Nodes: []futago.FacilityID{"x", "y", "z"}}, "", "x:run y:run z:run"},
		{"the same name", &command.OrderRuns{Meta: meta(10), Batch: batch, Nodes: []futago.FacilityID{"x"}}, futago.CodeConflict, "x:run y:run z:run"},
		{"start", start(11, "b:x", "r"), "", "y:run z:run"},
		{"start again", start(12, "b:x", "r"), "", "y:run z:run"},
		{"start by another", start(12, "b:x", "s"), futago.CodeConflict, "y:run z:run"},
		{"start of nothing", start(12, "c:x", "s"), futago.CodeNotFound, "y:run z:run"},
		{"stop", &command.StopRuns{Meta: meta(13), Name: "b:x"}, "", "x:stop y:run z:run"},
		{"end", end(14, "b:x"), "", "y:run z:run"},
		{"too late", start(60, "b:y", "r"), futago.CodeConflict, "z:run"},
		{"the time runs out", &command.TidyRuns{Meta: meta(60), Limit: 9}, "", ""},
		{"a late start, by a slower clock", start(59, "b:z", "r"), futago.CodeConflict, ""},
		{"the oldest go", &command.TidyRuns{Meta: meta(90), Before: second(15), Limit: 9}, "", ""},
		{"a late end", end(91, "b:x"), futago.CodeNotFound, ""},
	} {
		if r := m.apply(l.add(st.p))[0]; r.Code != st.want {
			t.Errorf("%s: %q (%s), want %q", st.name, r.Code, r.Message, st.want)
		}
		for _, restarted := range []bool{false, true} {
			if restarted {
				m.restart()
			}
			if got := topics(t, m); got != st.topics {
				t.Errorf("%s: topics %q, want %q (restarted: %v)", st.name, got, st.topics, restarted)
			}
		}
		if r := m.apply(l.entries[len(l.entries)-1])[0]; st.name == "start" && r.Code == "" {
			t.Error("an entry that was applied before looks like a grant")
		}
	}
	p, err := m.s.Runs(t.Context(), futago.RunQuery{})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range p.Runs {
		got = append(got, r.Name+" "+string(r.State)+" "+r.Batch.OrderedBy)
	}
	if want := []string{"b:z expired test", "b:y expired test"}; !slices.Equal(got, want) {
		t.Errorf("left are %v", got)
	}
	twin.apply(l.entries...)
	same(t, m, twin)
}

func topics(t *testing.T, m *member) (text string) {
	t.Helper()
	for i, x := range allTopics(t, m) {
		if i > 0 {
			text += " "
		}
		what := "run"
		if x.Stop != nil {
			what = "stop"
		}
		text += string(x.Facility) + ":" + what
	}
	return text
}

func allTopics(t *testing.T, m *member) []futago.Topic {
	t.Helper()
	list, err := m.Topics(t.Context(), []futago.FacilityID{"x", "y", "z", "nowhere"}, 100)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// TestTopics_FromMemory: a new order is the same from memory as from the store, and nobody who gets
// it changes it for others.
func TestTopics_FromMemory(t *testing.T) {
	m := newMember(t, 0)
	l := &testLog{t: t}
	order := func(name, script string) {
		b := futago.RunBatch{Name: name, StartBefore: time.Unix(60, 0), Order: futago.RunOrder{
			Command: "x", Script: script, Env: map[string]string{"A": "b"}, Task: json.RawMessage(`{"c":1}`),
		}}
		if r := m.apply(l.add(&command.OrderRuns{Meta: l.meta(1), Batch: b, Nodes: []futago.FacilityID{"x", "y"}}))[0]; r.Code != "" {
			t.Fatal(r.Message)
		}
	}
	order("a", "")
	order("b", "echo")
	if _, unread := m.runs.orders([]futago.FacilityID{"x", "y"}, 100); unread != nil {
		t.Errorf("runs %d are read from the store", unread)
	}
	allTopics(t, m)[0].Run.Env["A"] = "changed"
	remembered := allTopics(t, m)
	m.restart()
	if d := cmp.Diff(allTopics(t, m), remembered); d != "" || len(remembered) != 4 {
		t.Errorf("from the store and from memory (%d): %s", len(remembered), d)
	}
	order("c", strings.Repeat("x", maxWholeSize+1))
	if got := allTopics(t, m); len(got) != 6 || len(got[2].Run.Script) != maxWholeSize+1 {
		t.Errorf("%d orders", len(got))
	}
}

// TestSubscribe_Topics: whoever holds polls open hears which nodes have something to do.
func TestSubscribe_Topics(t *testing.T) {
	m := newMember(t, 0)
	l := &testLog{t: t}
	sub := m.Subscribe(9)
	defer sub.Close()
	batch := futago.RunBatch{Name: "b", StartBefore: time.Unix(60, 0)}
	m.apply(
		l.add(&command.OrderRuns{Meta: l.meta(1), Batch: batch, Nodes: []futago.FacilityID{"x", "y"}}),
		l.add(&command.StartRun{Meta: l.meta(1), Start: futago.RunStart{Run: "b:x", Facility: "x", Request: "r"}}),
	)
	m.apply(l.add(&command.StartRun{Meta: l.meta(1), Start: futago.RunStart{Run: "b:y", Facility: "y", Request: "r"}}))
	m.apply(l.add(&command.StopRuns{Meta: l.meta(1), Name: "b:y"}))
	for _, want := range [][]futago.FacilityID{{"x", "y"}, nil, {"y"}} {
		if c := <-sub.C; !cmp.Equal(c.Topics, want) {
			t.Errorf("topics of %v, want %v", c.Topics, want)
		}
	}
	if got := allTopics(t, m); len(got) != 1 {
		t.Errorf("%v", got)
	}
}

// TestOpenRun: what is kept in memory of open runs decides as the database does, also after a restart.
func TestOpenRun(t *testing.T) {
	m := newMember(t, 0)
	l := &testLog{t: t}
	m.apply(l.add(&command.OrderRuns{Meta: l.meta(1), Batch: futago.RunBatch{Name: "b", StartBefore: time.Unix(60, 0)}, Nodes: []futago.FacilityID{"x", "y"}}))
	end := func(request string) *command.EndRun {
		return &command.EndRun{Meta: l.meta(1), Result: futago.RunResult{Run: "b:x", Facility: "x", Request: request, End: futago.RunExited}}
	}
	for _, step := range []struct {
		p                command.Proposal
		state            futago.RunState // "" when it is over
		request          string
		stopped, evident bool
	}{
		{&command.StartRun{Meta: l.meta(1), Start: futago.RunStart{Run: "b:x", Facility: "x", Request: "r"}}, futago.RunStateGranted, "r", false, false},
		{end("other"), futago.RunStateGranted, "r", false, true},
		{&command.StopRuns{Meta: l.meta(1), Name: "b:x"}, futago.RunStateGranted, "r", true, true},
		{end("r"), "", "", false, false},
	} {
		m.apply(l.add(step.p))
		again, err := Open(t.Context(), m.s, Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range []*Machine{m.Machine, again} {
			r, open := m.OpenRun("b:x")
			if open != (step.state != "") || m.HasOpenRuns("x") != open || r.State != step.state || r.Request != step.request ||
				(r.Stop != nil) != step.stopped || (r.Evidence != nil) != step.evident {
				t.Errorf("after %v: %+v, %v", step.p.EntryType(), r, open)
			}
			if r, open := m.OpenRun("b:y"); !open || r.State != futago.RunStateOrdered {
				t.Errorf("the other run: %+v, %v", r, open)
			}
		}
	}
}

// BenchmarkApply_Runs takes jobs on 1,000 nodes from the order to the end, 50 entries in
// a transaction: about what comes in 50 ms at the promised rate.
func BenchmarkApply_Runs(b *testing.B) {
	const nodes, group = 1000, 50
	m := newMember(b, 0)
	l := &testLog{t: b}
	output := slices.Repeat([]byte("all is well on this host\n"), 20)
	started := 0
	b.ReportAllocs()
	b.ResetTimer()
	for n := 0; n < b.N; n++ {
		b.StopTimer()
		l.entries = l.entries[:0]
		index := uint64(n) * (2*nodes + 1)
		add := func(p command.Proposal) {
			data, err := command.Encode(p)
			if err != nil {
				b.Fatal(err)
			}
			index++
			l.entries = append(l.entries, Entry{Index: index, Term: 1, Data: data})
		}
		batch := futago.RunBatch{Name: fmt.Sprint("b", n), StartBefore: time.Unix(60, 0), Order: futago.RunOrder{Command: "check --all", KeepOutput: 4096}}
		order := &command.OrderRuns{Meta: l.meta(1), Batch: batch}
		for i := range nodes {
			order.Nodes = append(order.Nodes, futago.FacilityID(fmt.Sprint("node", i)))
		}
		add(order)
		for _, node := range order.Nodes {
			add(&command.StartRun{Meta: l.meta(1), Start: futago.RunStart{
				Run: batch.RunName(node), Facility: node, Request: "00112233445566778899aabbccddeeff", Instance: "00112233445566778899aabbccddeeff",
			}})
		}
		for _, node := range order.Nodes {
			add(&command.EndRun{Meta: l.meta(1), Result: futago.RunResult{
				Run: batch.RunName(node), Facility: node, Request: "00112233445566778899aabbccddeeff", End: futago.RunExited,
				Stdout: futago.Output{Size: uint64(len(output)), Tail: output},
			}})
		}
		b.StartTimer()
		for part := range slices.Chunk(l.entries, group) {
			for _, r := range m.apply(part...) {
				if r.Code != "" {
					b.Fatal(r)
				}
			}
		}
		started += nodes
	}
	b.ReportMetric(float64(started)/b.Elapsed().Seconds(), "runs/s")
}
