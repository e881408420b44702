package lifecycle

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

// memory is a Table in maps.
type memory struct {
	runs map[string]futago.Run
}

func (m *memory) names(which func(futago.Run) bool) (out []string) {
	for _, r := range slices.SortedFunc(maps.Values(m.runs), func(a, b futago.Run) int { return cmp.Compare(a.ID, b.ID) }) {
		if which(r) {
			out = append(out, r.Name)
		}
	}
	return out
}

func (m *memory) HasRunBatch(name string) (bool, error) {
	return len(m.names(func(r futago.Run) bool { return r.Batch.Name == name })) > 0, nil
}

func (m *memory) InsertRuns(first uint64, b futago.RunBatch, nodes []futago.FacilityID) error {
	for i, n := range nodes {
		m.runs[b.RunName(n)] = futago.Run{ID: first + uint64(i), Name: b.RunName(n), Facility: n, State: futago.RunStateOrdered, Batch: b}
	}
	return nil
}

func (m *memory) Run(name string) (futago.Run, bool, error) { r, ok := m.runs[name]; return r, ok, nil }

func (m *memory) PutRun(r *futago.Run) error { m.runs[r.Name] = *r; return nil }

func (m *memory) OpenRuns(batch string) ([]string, error) {
	return m.names(func(r futago.Run) bool { return r.Batch.Name == batch && !r.State.Over() }), nil
}

func (m *memory) DueRuns(at time.Time, limit int) ([]string, error) {
	due := m.names(func(r futago.Run) bool { return r.State == futago.RunStateOrdered && !at.Before(r.Batch.StartBefore) })
	return due[:min(limit, len(due))], nil
}

func (m *memory) DeleteRuns(before time.Time, limit int) error {
	old := m.names(func(r futago.Run) bool { return r.State.Over() && r.EndedAt.Before(before) })
	for _, n := range old[:min(limit, len(old))] {
		delete(m.runs, n)
	}
	return nil
}

func second(n int) time.Time { return time.Unix(int64(n), 0).UTC() }

// world is a log of entries about runs, and what must hold of it.
type world struct {
	table   memory
	entry   uint64
	now     int // of the entries: it may go back, as between two managers' clocks
	granted map[string]string
	ended   map[string]futago.RunState
}

func (w *world) pool(t *rapid.T) *Pool {
	w.entry++
	return &Pool{Table: &w.table, Entry: w.entry, Ended: func(r *futago.Run) error {
		if _, twice := w.ended[r.Name]; twice || !r.State.Over() || w.table.runs[r.Name].State != r.State {
			t.Fatalf("the end of %s was told in state %s", r.Name, r.State)
		}
		w.ended[r.Name] = r.State
		return nil
	}}
}

// step is an entry that may come again.
type step func(*Pool) (*futago.Error, error)

func (w *world) draw(t *rapid.T) step {
	name := fmt.Sprintf("b%d:n%d", rapid.IntRange(0, 2).Draw(t, "batch"), rapid.IntRange(0, 2).Draw(t, "node"))
	batch, node := futago.CutRunName(name)
	at := second(w.now)
	request := fmt.Sprint("request", rapid.IntRange(0, 2).Draw(t, "request"))
	switch rapid.IntRange(0, 7).Draw(t, "step") {
	case 0, 1:
		b := futago.RunBatch{Name: batch, StartBefore: second(w.now + rapid.IntRange(-1, 9).Draw(t, "within"))}
		return func(p *Pool) (*futago.Error, error) { return p.Order(b, []futago.FacilityID{"n0", "n1"}) }
	case 2, 3, 4:
		return func(p *Pool) (*futago.Error, error) {
			refused, err := p.Start(&futago.RunStart{Run: name, Facility: node, Request: request}, at)
			if refused == nil && err == nil {
				w.grant(t, name, request)
			}
			return refused, err
		}
	case 5:
		how := rapid.SampledFrom([]futago.RunEnd{futago.RunExited, futago.RunSignalled, futago.RunNotStarted, futago.RunIndeterminate}).Draw(t, "end")
		res := &futago.RunResult{Run: name, Facility: node, Request: request, End: how, EndedAt: at}
		return func(p *Pool) (*futago.Error, error) { return p.End(res, at) }
	case 6:
		of := rapid.SampledFrom([]string{name, batch}).Draw(t, "of")
		force := rapid.Bool().Draw(t, "force")
		return func(p *Pool) (*futago.Error, error) { return p.Stop(of, at, "mai", force) }
	default:
		before := second(w.now - 20)
		return func(p *Pool) (*futago.Error, error) { return nil, p.Tidy(at, before, 100) }
	}
}

// grant checks a "yes".
func (w *world) grant(t *rapid.T, name, request string) {
	r := w.table.runs[name]
	if first, again := w.granted[name]; again && first != request {
		t.Fatalf("%s was granted to %s and to %s", name, first, request)
	}
	if _, over := w.ended[name]; over || r.State != futago.RunStateGranted || r.Stop != nil || !r.GrantedAt.Before(r.Batch.StartBefore) {
		t.Fatalf("granted: %+v", r)
	}
	w.granted[name] = request
}

func code(e *futago.Error) futago.Code {
	if e == nil {
		return ""
	}
	return e.Code
}

// TestPool_Invariants: a run is granted to one request at the most and never after it
// expired, was stopped or ended; a final state stays; an entry that comes again at once
// gives the same answer and changes nothing.
func TestPool_Invariants(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := &world{table: memory{map[string]futago.Run{}}, now: 100, granted: map[string]string{}, ended: map[string]futago.RunState{}}
		for range rapid.IntRange(1, 80).Draw(t, "steps") {
			w.now += rapid.IntRange(-1, 4).Draw(t, "later")
			do := w.draw(t)
			refused, err := do(w.pool(t))
			if err != nil {
				t.Fatal(err)
			}
			after := maps.Clone(w.table.runs)
			again, err := do(w.pool(t))
			if err != nil {
				t.Fatal(err)
			}
			ordered := refused == nil && code(again) == futago.CodeConflict // a name is used once
			if code(again) != code(refused) && !ordered {
				t.Fatalf("first %v, then %v", refused, again)
			}
			if d := gocmp.Diff(after, w.table.runs); d != "" {
				t.Fatalf("a repetition changed something: %s", d)
			}
			for name, state := range w.ended {
				if r, kept := w.table.runs[name]; kept && r.State != state {
					t.Fatalf("%s went from %s to %s", name, state, r.State)
				} else if !kept { // its name may come again in this test
					delete(w.ended, name)
					delete(w.granted, name)
				}
			}
		}
	})
}

func TestPool_Results(t *testing.T) {
	b := futago.RunBatch{Name: "b", StartBefore: second(100)}
	exited := futago.RunResult{Run: "b:n", Facility: "n", Request: "first", End: futago.RunExited, ExitCode: 3, EndedAt: second(5)}
	other, twin := exited, exited
	other.ExitCode = 0
	twin.Request = "second"
	with := func(e futago.RunEnd) *futago.RunResult { r := exited; r.End = e; return &r }
	for _, tt := range []struct {
		name     string
		started  bool
		results  []*futago.RunResult
		want     futago.RunState
		evidence *futago.RunResult
	}{
		{"exited", true, []*futago.RunResult{&exited, &exited}, futago.RunStateEnded, nil},
		{"killed", true, []*futago.RunResult{with(futago.RunSignalled)}, futago.RunStateEnded, nil},
		{"lost by a restarted agent, and found again", true, []*futago.RunResult{with(futago.RunIndeterminate), &exited}, futago.RunStateIndeterminate, &exited},
		{"refused before the request", false, []*futago.RunResult{with(futago.RunNotStarted)}, futago.RunStateRefused, nil},
		{"known from a history that was lost", false, []*futago.RunResult{&exited}, futago.RunStateEnded, nil},
		{"two different ends", true, []*futago.RunResult{&exited, &other, with(futago.RunSignalled)}, futago.RunStateEnded, &other},
		{"an agent that had no grant ran it", true, []*futago.RunResult{&twin}, futago.RunStateGranted, &twin},
		{"and then the right one", true, []*futago.RunResult{&twin, &exited}, futago.RunStateEnded, &twin},
		{"another agent did not start it", true, []*futago.RunResult{{Run: "b:n", Facility: "n", Request: "second", End: futago.RunNotStarted}}, futago.RunStateGranted, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := &Pool{Table: &memory{map[string]futago.Run{}}}
			if refused, err := p.Order(b, []futago.FacilityID{"n"}); refused != nil || err != nil {
				t.Fatal(refused, err)
			}
			if tt.started {
				if refused, err := p.Start(&futago.RunStart{Run: "b:n", Facility: "n", Request: "first"}, second(1)); refused != nil || err != nil {
					t.Fatal(refused, err)
				}
			}
			for _, r := range tt.results {
				if refused, err := p.End(r, second(9)); refused != nil || err != nil {
					t.Fatal(refused, err)
				}
			}
			r, _, _ := p.Table.Run("b:n")
			if d := gocmp.Diff(tt.evidence, r.Evidence); r.State != tt.want || d != "" {
				t.Errorf("state %s, want %s; evidence %s", r.State, tt.want, d)
			}
		})
	}
}

func TestPool_Refuses(t *testing.T) {
	p := &Pool{Table: &memory{map[string]futago.Run{}}}
	order := func(name string, nodes ...futago.FacilityID) futago.Code {
		refused, err := p.Order(futago.RunBatch{Name: name, StartBefore: second(9)}, nodes)
		if err != nil {
			t.Fatal(err)
		}
		return code(refused)
	}
	start := func(s futago.RunStart) futago.Code { refused, _ := p.Start(&s, second(1)); return code(refused) }
	end := func(r futago.RunResult) futago.Code { refused, _ := p.End(&r, second(1)); return code(refused) }
	stop := func(name string) futago.Code {
		refused, _ := p.Stop(name, second(1), "mai", false)
		return code(refused)
	}
	for _, tt := range []struct {
		what      string
		got, want futago.Code
	}{
		{"no nodes", order("b"), futago.CodeInvalid},
		{"no name", order("", "n"), futago.CodeInvalid},
		{"the name of a run", order("b:n", "n"), futago.CodeInvalid},
		{"a node twice", order("b", "n", "m", "n"), futago.CodeInvalid},
		{"too many", order("b", make([]futago.FacilityID, futago.RunsPerEntry+1)...), futago.CodeInvalid},
		{"well", order("b", "n", "m"), ""},
		{"the name again", order("b", "x"), futago.CodeConflict},
		{"start of nothing", start(futago.RunStart{Run: "b:x", Facility: "x", Request: "r"}), futago.CodeNotFound},
		{"start without a request", start(futago.RunStart{Run: "b:n", Facility: "n"}), futago.CodeInvalid},
		{"start for another node", start(futago.RunStart{Run: "b:n", Facility: "m", Request: "r"}), futago.CodeInvalid},
		{"end of nothing", end(futago.RunResult{Run: "b:x"}), futago.CodeNotFound},
		{"end by another node", end(futago.RunResult{Run: "b:n", Facility: "m"}), futago.CodeInvalid},
		{"stop of nothing", stop("b:x"), futago.CodeNotFound},
		{"stop of no batch", stop("c"), futago.CodeNotFound},
		{"stop of all", stop("b"), ""},
		{"stop again", stop("b"), ""},
	} {
		if tt.got != tt.want {
			t.Errorf("%s: %q, want %q", tt.what, tt.got, tt.want)
		}
	}
}

// TestPool_EndedOrders: whoever hears of an end may order and stop further runs at once,
// also those that the same entry is about to stop.
func TestPool_EndedOrders(t *testing.T) {
	table := &memory{map[string]futago.Run{}}
	p := &Pool{Table: table, Entry: 7}
	var ends []string
	p.Ended = func(r *futago.Run) error {
		ends = append(ends, r.Name)
		if r.Name != "b:1" {
			return nil
		}
		if refused, err := p.Stop("b", second(2), "job", false); refused != nil || err != nil {
			t.Fatal(refused, err)
		}
		refused, err := p.Order(futago.RunBatch{Name: "next", StartBefore: second(9)}, []futago.FacilityID{"1"})
		if refused != nil {
			t.Fatal(refused)
		}
		return err
	}
	if refused, err := p.Order(futago.RunBatch{Name: "b", StartBefore: second(9)}, []futago.FacilityID{"1", "2", "3"}); refused != nil || err != nil {
		t.Fatal(refused, err)
	}
	if refused, err := p.Stop("b", second(1), "mai", false); refused != nil || err != nil {
		t.Fatal(refused, err)
	}
	if want := []string{"b:1", "b:2", "b:3"}; !slices.Equal(ends, want) {
		t.Errorf("told of %v, want %v", ends, want)
	}
	if r := table.runs["next:1"]; r.State != futago.RunStateOrdered || r.ID <= table.runs["b:3"].ID {
		t.Errorf("%+v", r)
	}
}
