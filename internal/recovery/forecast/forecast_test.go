package forecast

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

// healthy is a cluster led by a, with nothing to wish for.
func healthy(kind string) *futago.ClusterStatus {
	member := func(id futago.MemberID) futago.MemberStatus {
		return futago.MemberStatus{Member: id, Address: string(id) + ":7700", Reachable: true, Local: futago.LocalStatus{State: "running"}}
	}
	st := &futago.ClusterStatus{
		Redundancy: futago.RedundancyFull, ReportedBy: futago.MemberA, Leader: futago.MemberA,
		Members:   []futago.MemberStatus{member(futago.MemberA), member(futago.MemberB)},
		ThirdVote: futago.ThirdVoteStatus{Kind: kind, Reachable: true},
	}
	if kind != "manager" {
		st.ThirdVote.Holders = "a,b"
	} else {
		st.Members = append(st.Members, member(futago.MemberW))
	}
	return st
}

// gone makes a member one that does not answer.
func gone(st *futago.ClusterStatus, i int) {
	st.Members[i] = futago.MemberStatus{Member: st.Members[i].Member, Address: st.Members[i].Address, Problem: "refused"}
}

var standard = Options{
	Heartbeat: 500 * time.Millisecond, Lease: 500 * time.Millisecond, Process: 300 * time.Millisecond, Host: 2 * time.Second, Floating: true,
}

func fault(p futago.Part, m futago.MemberID) futago.Fault { return futago.Fault{Part: p, Member: m} }

// after returns the outcome of faults that strike one after the other.
func after(t *testing.T, list []futago.Outcome, faults ...futago.Fault) futago.Outcome {
	t.Helper()
	for _, o := range list {
		if o.Fault == faults[0] {
			if len(faults) == 1 {
				return o
			}
			return after(t, o.Then, faults[1:]...)
		}
	}
	t.Fatalf("no outcome for %v", faults[0])
	return futago.Outcome{}
}

// TestTableOfFaults holds the forecast against each row of the table in
// docs/guide/third-vote.md: whether the service continues, and the status.
func TestTableOfFaults(t *testing.T) {
	hostA, hostB := fault(futago.PartHost, "a"), fault(futago.PartHost, "b")
	link, vote := fault(futago.PartLink, ""), fault(futago.PartThirdVote, "")
	st := healthy("register")
	strike := func(f ...futago.Fault) func(*testing.T) futago.Outcome {
		return func(t *testing.T) futago.Outcome { return after(t, Of(st, standard).Outcomes, f...) }
	}
	// b was behind when a, which worked alone, died; b has booted and asks.
	stale := healthy("register")
	gone(stale, 0)
	stale.Leader, stale.ReportedBy, stale.ThirdVote.Holders = "", "b", "a"
	booted := func(action string) func(*testing.T) futago.Outcome {
		return func(t *testing.T) futago.Outcome {
			f := Of(stale, standard)
			if f.Action != action {
				t.Errorf("to do: %s", f.Action)
			}
			o := futago.Outcome{Service: futago.ServiceStops, Redundancy: futago.RedundancyStoppedSafe}
			if f.Action == "" {
				o.Service = futago.ServiceGoesOn
			}
			return o
		}
	}
	rows := map[string]func(*testing.T) futago.Outcome{
		"The standby dies":  strike(hostB),
		"The leader dies":   strike(hostA),
		"The register dies": strike(vote),
		"The managers lose contact, and both reach the register": strike(link),
		"The register dies, and then a manager": func(t *testing.T) futago.Outcome {
			if o := strike(vote, hostA)(t); o.Service != futago.ServiceStops {
				t.Errorf("a dies: %s", o)
			}
			return strike(vote, hostB)(t)
		},
		"A manager dies, and then the register": func(t *testing.T) futago.Outcome {
			if o := strike(hostA, vote)(t); o.Service != futago.ServiceGoesOn || o.Leader != "b" {
				t.Errorf("after a: %s", o)
			}
			return strike(hostB, vote)(t)
		},
		"Both die, and only the one that was behind boots":  booted("bring back manager a"),
		"A leader that ran alone dies, and the other boots": booted("bring back manager a"),
		"A leader that ran alone loses its disk": func(t *testing.T) futago.Outcome {
			o := strike(hostB, fault(futago.PartDisk, "a"))(t)
			if o.Lost != futago.LossAlone || !strings.Contains(o.Action, "futago seize") {
				t.Errorf("%s is lost; %s", o.Lost, o.Action)
			}
			return o
		},
	}
	text, err := os.ReadFile("../../../docs/guide/third-vote.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(text), "## What each fault does\n\n")
	table, _, _ = strings.Cut(table, "\n\n")
	seen := 0
	for _, line := range strings.Split(table, "\n")[2:] {
		cells := strings.Split(strings.Trim(line, "| "), " | ")
		row, ok := rows[cells[0]]
		if !ok {
			t.Errorf("no forecast is held against the row %q", cells[0])
			continue
		}
		seen++
		t.Run(cells[0], func(t *testing.T) {
			o := row(t)
			goesOn := strings.HasPrefix(cells[1], "Continues")
			if goesOn != (o.Service == futago.ServiceGoesOn) || string(o.Redundancy) != cells[2] {
				t.Errorf("%s, %s; the table says %s, %s", o, o.Redundancy, cells[1], cells[2])
			}
		})
	}
	if seen != len(rows) {
		t.Errorf("the table has %d of %d rows", seen, len(rows))
	}
}

func TestOf_Healthy(t *testing.T) {
	f := Of(healthy("register"), standard)
	var got []string
	for _, o := range f.Outcomes {
		got = append(got, fmt.Sprintf("%s: %s; pause %s; lost %s; to do: %s", o.Fault, o, o.Pause(), o.Lost, o.Action))
		if o.Redundancy != futago.RedundancyNoSpare || len(o.Then) == 0 {
			t.Errorf("%s: %s and %d further", o.Fault, o.Redundancy, len(o.Then))
		}
	}
	want := []string{
		"disk of manager a: continues on b; pause 1.2s, at most 2.0s; lost nothing; to do: a new disk, then futago token join --member a",
		"host of manager a: continues on b; pause 1.2s, at most 2.0s; lost nothing; to do: bring the host back",
		"link between a and b: continues on a or b; pause 1.2s, at most 2.0s; lost nothing; to do: fix the network between them",
		"process of manager a: continues on b; pause 0.3s; lost nothing; to do: nothing: it restarts automatically",
		"disk of manager b: continues on a; pause 0.2s, at most 0.5s; lost nothing; to do: a new disk, then futago token join --member b",
		"host of manager b: continues on a; pause 0.2s, at most 0.5s; lost nothing; to do: bring the host back",
		"process of manager b: continues on a; pause 0.2s, at most 0.5s; lost nothing; to do: nothing: it restarts automatically",
		"third vote: continues on a; pause none; lost nothing; to do: bring back the third vote",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	if f.Action != "" {
		t.Errorf("to do now: %s", f.Action)
	}
}

// Without a third place there is one fault less, and one that loses something.
func TestOf_Isolation(t *testing.T) {
	list := Of(healthy(futago.ThirdVoteIsolation), standard).Outcomes
	var got []string
	for _, o := range list {
		got = append(got, fmt.Sprintf("%s: %s; lost %s", o.Fault, o, o.Lost))
	}
	want := []string{
		"link between a and b: continues on a or b; lost acknowledged-alone",
		"disk of manager a: continues on b; lost nothing",
		"host of manager a: continues on b; lost nothing",
		"process of manager a: continues on b; lost nothing",
		"disk of manager b: continues on a; lost nothing",
		"host of manager b: continues on a; lost nothing",
		"process of manager b: continues on a; lost nothing",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	if list[0].Then != nil {
		t.Error("a forecast for two histories")
	}
	// b has booted alone, and only a knows whether it went on.
	st := healthy(futago.ThirdVoteIsolation)
	gone(st, 0)
	st.Leader, st.ReportedBy, st.ThirdVote.Reachable = "", "b", false
	if f := Of(st, standard); f.Action != "bring back manager a" {
		t.Errorf("to do: %s", f.Action)
	}
}

func TestOf_LastSwitches(t *testing.T) {
	o := standard
	ms := func(n int) futago.Duration { return futago.Duration(time.Duration(n) * time.Millisecond) }
	for _, n := range []int{700, 640, 3000} {
		o.Switches = append(o.Switches, futago.Switch{Cause: futago.CauseSilent, Detect: ms(n - 100), Elect: ms(90), Barrier: ms(10), Address: ms(200)})
	}
	o.Switches = append(o.Switches, futago.Switch{Cause: futago.CauseDied, Elect: ms(42)}, futago.Switch{Cause: futago.CausePlanned, Elect: ms(1)})
	out := Of(healthy("register"), o).Outcomes
	host := after(t, out, fault(futago.PartHost, "a"))
	if host.Writes.About != ms(700) || host.Address.About != ms(900) || host.Writes.Most != ms(2000) {
		t.Errorf("host: %+v, %+v", host.Writes, host.Address)
	}
	if p := after(t, out, fault(futago.PartProcess, "a")); p.Writes.About != ms(42) || p.Writes.Most != ms(300) {
		t.Errorf("process: %+v", p.Writes)
	}
	o.Floating = false
	if host := after(t, Of(healthy("register"), o).Outcomes, fault(futago.PartHost, "a")); host.Address != (futago.Pause{}) {
		t.Errorf("an address that is not there is away for %s", host.Address)
	}
}

func TestOf_Present(t *testing.T) {
	process := func(m futago.MemberID) futago.Fault { return fault(futago.PartProcess, m) }
	vote := fault(futago.PartThirdVote, "")
	for _, test := range []struct {
		name    string
		kind    string
		change  func(*futago.ClusterStatus)
		faults  []futago.Fault
		service futago.Service
		lost    futago.Loss
		action  string
	}{
		{
			"b is being taken back, a dies", "register", func(st *futago.ClusterStatus) { st.ThirdVote.Holders = "a" },
			[]futago.Fault{fault(futago.PartHost, "a")},
			futago.ServiceStops, futago.LossNothing, "bring back manager a",
		},
		{
			"b is being taken back and dies", "register", func(st *futago.ClusterStatus) { st.ThirdVote.Holders = "a" },
			[]futago.Fault{fault(futago.PartHost, "b")},
			futago.ServiceGoesOn, futago.LossNothing, "bring the host back",
		},
		{
			"b is away and a does not work alone yet", "register", func(st *futago.ClusterStatus) { gone(st, 1) },
			[]futago.Fault{vote},
			futago.ServiceStops, futago.LossNothing, "bring back manager b, or the third vote",
		},
		{
			"a works alone", "register", func(st *futago.ClusterStatus) { gone(st, 1); st.ThirdVote.Holders, st.ThirdVote.Solo = "a", true },
			[]futago.Fault{vote},
			futago.ServiceGoesOn, futago.LossNothing, "bring back the third vote",
		},
		{
			"a works alone and its process dies", "register", func(st *futago.ClusterStatus) { gone(st, 1); st.ThirdVote.Holders, st.ThirdVote.Solo = "a", true },
			[]futago.Fault{process("a")},
			futago.ServicePauses, futago.LossNothing, "nothing, unless",
		},
		{
			// It may not know of itself any more.
			"a works alone without the witness and its process dies", "register", func(st *futago.ClusterStatus) {
				gone(st, 1)
				st.ThirdVote.Holders, st.ThirdVote.Solo, st.ThirdVote.Reachable = "a", true, false
			},
			[]futago.Fault{process("a")},
			futago.ServiceStops, futago.LossNothing, "bring back manager a and manager b, or manager a and the third vote",
		},
		{
			"without the witness a process dies", "register", func(st *futago.ClusterStatus) { st.ThirdVote.Reachable = false },
			[]futago.Fault{process("b")},
			futago.ServicePauses, futago.LossNothing, "nothing, unless",
		},
		{
			"b never joined, a's disk", "register", func(st *futago.ClusterStatus) {
				st.Members[1] = futago.MemberStatus{Member: futago.MemberB}
				st.ThirdVote.Holders = "a"
			},
			[]futago.Fault{fault(futago.PartDisk, "a")},
			futago.ServiceStops, futago.LossEverything, "restore a backup",
		},
		{
			"both disks", "register", func(*futago.ClusterStatus) {},
			[]futago.Fault{fault(futago.PartDisk, "b"), fault(futago.PartDisk, "a")},
			futago.ServiceStops, futago.LossEverything, "restore a backup",
		},
		{
			"the link, then the one that went on", "register", func(*futago.ClusterStatus) {},
			[]futago.Fault{fault(futago.PartLink, ""), fault(futago.PartHost, "b")},
			futago.ServiceStops, futago.LossNothing, "bring back manager b",
		},
		{
			"the link, then the witness", "register", func(*futago.ClusterStatus) {},
			[]futago.Fault{fault(futago.PartLink, ""), vote},
			futago.ServiceGoesOn, futago.LossNothing, "bring back the third vote",
		},
		{
			"a third member takes the entries", "manager", func(*futago.ClusterStatus) {},
			[]futago.Fault{fault(futago.PartHost, "b")},
			futago.ServiceGoesOn, futago.LossNothing, "bring the host back",
		},
		{
			"a manager, then the third member", "manager", func(*futago.ClusterStatus) {},
			[]futago.Fault{fault(futago.PartHost, "b"), vote},
			futago.ServiceStops, futago.LossNothing, "bring back manager b, or the third member",
		},
		{
			"a third member keeps what was acknowledged", "manager", func(st *futago.ClusterStatus) { gone(st, 1) },
			[]futago.Fault{fault(futago.PartDisk, "a")},
			futago.ServiceStops, futago.LossNothing, "bring back manager b",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			st := healthy(test.kind)
			test.change(st)
			o := after(t, Of(st, standard).Outcomes, test.faults...)
			if o.Service != test.service || o.Lost != test.lost || !strings.HasPrefix(o.Action, test.action) {
				t.Errorf("%s (%s), lost: %s, to do: %s", o, o.Service, o.Lost, o.Action)
			}
		})
	}
}

// What does not work now cannot fail; its disk can.
func TestOf_Missing(t *testing.T) {
	st := healthy("register")
	gone(st, 1)
	st.ThirdVote.Holders, st.ThirdVote.Reachable = "a", false
	f := Of(st, standard)
	var got []string
	for _, o := range f.Outcomes {
		got = append(got, o.Fault.String())
	}
	want := []string{"disk of manager a", "disk of manager b", "host of manager a", "process of manager a"}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	if f.Action != "bring back manager b, or the third vote" {
		t.Errorf("to do now: %s", f.Action)
	}
}

// Groups go where their host's loss sends them, and each fault that keeps a host from its leader
// is such a loss.
func TestOf_Groups(t *testing.T) {
	o := standard
	o.Fates = map[futago.MemberID][]futago.GroupFate{
		"a": {{Group: "files", To: "b"}, {Group: "local", Why: "no other can run it"}}, "b": {{Group: "web", To: "a"}},
	}
	o.Linked = []string{"files", "web"}
	fates := func(kind string, change func(*futago.ClusterStatus), f futago.Fault) string {
		st := healthy(kind)
		change(st)
		var all []string
		for _, g := range after(t, Of(st, o).Outcomes, f).Groups {
			all = append(all, g.Group+" "+g.String())
		}
		return strings.Join(all, "; ")
	}
	as := func(*futago.ClusterStatus) {}
	link := fault(futago.PartLink, "")
	for what, got := range map[string][2]string{
		"host a":    {"files to b; local stops: no other can run it", fates("register", as, fault(futago.PartHost, "a"))},
		"host b":    {"web to a", fates("register", as, fault(futago.PartHost, "b"))},
		"process a": {"", fates("register", as, fault(futago.PartProcess, "a"))},
		"link": {
			"files to b, if b leads then; local stops: if b leads then: no other can run it; web to a, if a leads then",
			fates("register", as, link),
		},
		"link, isolation": {
			"files to b, and runs on a as well; web to a, and runs on b as well",
			fates(futago.ThirdVoteIsolation, as, link),
		},
		"the third vote is away, and disk a": {
			"local stops: there is no leader",
			fates("register", func(st *futago.ClusterStatus) { st.ThirdVote.Reachable = false }, fault(futago.PartDisk, "a")),
		},
		"the third vote is away, and host a": {
			"files stops: there is no leader; local stops: there is no leader; web stops: there is no leader",
			fates("register", func(st *futago.ClusterStatus) { st.ThirdVote.Reachable = false }, fault(futago.PartHost, "a")),
		},
	} {
		if got[0] != got[1] {
			t.Errorf("%s: %s", what, got[1])
		}
	}
}
