package monitoring_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/node"
)

// portHistory follows one monitor of a device's ports, and the alerts that it would have open.
type portHistory struct {
	*testing.T
	policy *monitoring.Policy
	state  monitoring.State
	open   map[string]bool
}

func newPortHistory(t *testing.T, fields string) *portHistory {
	t.Helper()
	return &portHistory{T: t, policy: monitoring.NewPolicy(monitoringtest.Parse(t, fields)), open: map[string]bool{}}
}

// poll takes ports as NAME@INDEX, followed by ! if down, - if shut down, ~ if virtual and * if important.
func (h *portHistory) poll(ports, want string) {
	h.Helper()
	var r monitoring.Result
	var shut []monitoring.ShutPort
	for port := range strings.FieldsSeq(ports) {
		name, index, _ := strings.Cut(strings.TrimRight(port, "!-~*"), "@")
		item := monitoring.Item{Key: name, Index: index, Port: monitoring.PortFacts{Physical: !strings.Contains(port, "~"), Important: strings.Contains(port, "*")}}
		if strings.Contains(port, "!") {
			item.Outcome, item.Message = monitoring.Down, "the link is down"
		}
		if strings.HasSuffix(port, "-") {
			shut = append(shut, monitoring.ShutPort{Name: name, Index: index})
		} else {
			r = append(r, item)
		}
	}
	r[0].Shut = shut
	r = r.Bounded()
	h.state.IdentifyPorts(r)
	h.state.Reconcile(func(key string, _ alert.Concern) bool { return h.open[key] })
	var changes []string
	for _, v := range h.state.Observe(h.policy, h.policy.Select(r)) {
		if h.open[v.Key] || !v.Priority.Closes() {
			changes = append(changes, fmt.Sprint(v.Key, " ", v.Priority))
		}
		h.open[v.Key] = !v.Priority.Closes()
	}
	if got := strings.Join(changes, ", "); got != want {
		h.Errorf("%s: got %q, want %q", ports, got, want)
	}
}

// failOver continues from the memory, as a new leader without open alerts does.
func (h *portHistory) failOver() {
	memory := h.state.Memory(h.policy)
	h.state = monitoring.State{}
	h.state.Remember(memory)
}

func TestNamesakesKeepTheirHistory(t *testing.T) {
	h := newPortHistory(t, "snmp: {table: interfaces}")
	h.poll("eth@1! eth@2 eth@3!", "")
	h.poll("eth@1- eth@2 eth@3!", "")
	h.failOver()
	h.poll("eth@11- eth@12 eth@13!", "")
	h.poll("eth@11- eth@12! eth@13!", "eth #2 critical")
	h.poll("eth@10 eth@11- eth@12! eth@13!", "")
}

func TestVanishedPorts(t *testing.T) {
	h := newPortHistory(t, "snmp: {table: interfaces}")
	h.poll("a@1 b@2 c@3 d@4 idle@5! tun@6~", "")
	h.poll("a@1 b@2 c@3 d@4! idle@5!", "d critical")
	h.poll("a@1 b@2", "missing ports critical")
	h.poll("a@1", "missing ports critical")
	h.poll("a@1 b@2 c@3 d@4", "d ok, missing ports ok")
	h.failOver()
	h.poll("a@1 renamed@2 c@3-", "missing ports critical")
	h.open[monitoring.VanishedPorts] = false
	h.poll("a@1 renamed@2 c@3-", "")
	h.poll("a@1 renamed@2 c@3-", "")
}

func TestOnlyImportantLinksAlert(t *testing.T) {
	h := newPortHistory(t, "snmp: {table: interfaces, links: important}")
	h.poll("pc@1 uplink@2*", "")
	h.failOver()
	h.poll("pc@1! uplink@2!", "uplink critical")
	h.poll("pc@1 uplink@2", "uplink ok")
	h.poll("pc@1! uplink@2!", "uplink critical")
	h.open["uplink"] = false
	h.poll("pc@1! uplink@2!", "")
	h.poll("pc@1! uplink@2", "")
	h.poll("pc@1! uplink@2!", "")
}

func TestLabelsOfValues(t *testing.T) {
	for expect, want := range map[monitoring.Pattern]string{"^normal$": "[ failed]", "^1$": "[ failed]", "[^3]": "[ failed]"} {
		r := monitoring.Result{monitoring.Item{}.With("value", 1), monitoring.Item{Outcome: monitoring.Failed}.With("value", 3)}
		if expect == "^normal$" {
			r[0].Outcome = monitoring.Failed
		}
		r = monitoring.SNMP{Expect: expect}.Labelled(r, map[string]string{"1": "normal", "3": "failed"})
		got := fmt.Sprint([]monitoring.Outcome{r[0].Outcome, r[1].Outcome})
		if got != want || r[0].Message != "normal" || !strings.HasPrefix(r[1].Message, `"failed(3)" does not match`) {
			t.Errorf("%s: got %+v", expect, r)
		}
	}
}

func TestChoiceOfOnePort(t *testing.T) {
	nodes := node.New([]futago.Node{{ID: "n1"}}, nil)
	h := newPortHistory(t, "snmp: {table: interfaces, links: important}")
	choose := func(choice monitoring.LinkAlerts) {
		m := h.policy.Monitor
		monitoring.Exceptions{Monitor: m, Nodes: nodes, Node: "n1"}.SetLink("pc", choice)
		if err := m.Validate(); err != nil || len(m.Overrides) != 1 {
			t.Fatalf("got %+v, %v", m.Overrides, err)
		}
		h.policy, _ = monitoring.NewPolicy(m).ForNode(nodes, "n1")
	}
	h.poll("pc@1 other@2", "")
	choose(monitoring.LinkAlert)
	h.poll("pc@1! other@2!", "pc critical")
	choose(monitoring.LinkQuiet)
	h.poll("pc@1! other@2!", "pc removed")
}
