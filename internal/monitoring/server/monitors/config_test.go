package monitors

import (
	"fmt"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

func TestReloadFollowsWhatChanged(t *testing.T) {
	s, v := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), newViews(replicatest.Keys{}, watchNames())
	const monitor = `{"name":%q,"on":"linux","http":{"url":"http://web.test/%d"}}`
	s.AddNodes("n1")
	s.Set(monitoring.Monitors, monitor, "a", 1)
	s.Set(monitoring.Monitors, monitor, "b", 1)
	first, _, err := v.load(t.Context(), s.Replica(), &config{nodes: node.New(nil, nil)})
	s.Must(err)
	s.Set(alert.Silences, `{"name":"s","all":true,"until":"2027-01-02T00:00:00Z"}`)
	if v.outdated(first, s.Replica()) {
		t.Error("a silence expands the monitors again")
	}
	s.Set(monitoring.Monitors, monitor, "b", 2)
	if !v.outdated(first, s.Replica()) {
		t.Fatal("a changed monitor is not loaded")
	}
	second, _, err := v.load(t.Context(), s.Replica(), first)
	s.Must(err)
	if second.monitors["a"] != first.monitors["a"] || second.monitors["b"] == first.monitors["b"] {
		t.Error("only monitor b must be compiled again")
	}
	s.AddNodes("n2")
	if !v.outdated(second, s.Replica()) {
		t.Error("a new node is not loaded")
	}
}

func TestLimitKeepsEstablishedPairs(t *testing.T) {
	nodes := node.New([]futago.Node{{ID: "n1"}, {ID: "n2"}}, nil)
	monitor := func(name string) *definition {
		return &definition{Policy: monitoring.NewPolicy(&monitoring.Monitor{Name: name, On: futago.ScopeAll, Ping: &monitoring.Ping{}})}
	}
	expand := func(old *config, want string, omitted int, monitors ...*definition) *config {
		t.Helper()
		c := &config{nodes: nodes}
		c.setMonitors(monitors, old)
		c.follow(old, 3)
		if fmt.Sprint(c.instances) != want || c.omitted != omitted {
			t.Errorf("got %v and %d omitted, want %s and %d", c.instances, c.omitted, want, omitted)
		}
		return c
	}
	a, shop := monitor("a"), monitor("shop")
	running := expand(&config{nodes: nodes}, "[shop/n1 shop/n2]", 0, shop)
	expand(running, "[a/n1 shop/n1 shop/n2]", 1, a, shop)
	expand(&config{nodes: nodes, alerting: map[target]bool{{"shop", "n2"}: true}}, "[a/n1 a/n2 shop/n2]", 1, a, shop)
}

// describe has all that a config's instances and plans follow from, and nothing of their state.
func describe(t *testing.T, c *config) (lines []string) {
	t.Helper()
	count := 0
	for _, in := range c.instances {
		_, enabled := in.definition.ForNode(c.nodes, in.node)
		host := *in.host
		lines = append(lines, fmt.Sprint(in, in.definition.revision, enabled, in.via, in.err, digest(in.assignment), digest(host), digest(in.policy.ThresholdsOf("")), in.policy.Interval(), resource.Secrets(&in.policy.Check)))
		if c.find(in.target) != in {
			t.Errorf("%s is not listed under its node", in)
		}
	}
	for _, list := range c.byNode {
		count += len(list)
	}
	for _, d := range c.definitions {
		lines = append(lines, fmt.Sprint("monitor ", d.object.Revision, digest(d.Uses), len(d.ofNodes)))
	}
	for id, p := range c.plans {
		lines = append(lines, fmt.Sprint("plan ", id, p.revision, digest(p.assignments)))
	}
	for via, g := range c.relays {
		lines = append(lines, fmt.Sprint("relay ", via, g.members, g.revision, g.bytes, digest(g.assignments)))
	}
	slices.Sort(lines[len(c.instances):])
	return append(lines, fmt.Sprint(count, c.viaCounts, c.relaying, c.omitted, c.faults))
}

func TestFollowingEqualsFullLoad(t *testing.T) {
	for seed := range uint64(3) {
		s, v := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), newViews(replicatest.Keys{}, watchNames())
		edits := replicatest.NewEdits(s, seed)
		c := &config{nodes: node.New(nil, nil)}
		for step := range 150 {
			did := edits.Step()
			if step%4 == 0 { // a load may follow several commits
				did += ", " + edits.Step()
			}
			old := c
			var ch change
			var err error
			c, ch, err = v.load(t.Context(), s.Replica(), old)
			s.Must(err)
			whole, _, err := newViews(replicatest.Keys{}, watchNames()).load(t.Context(), s.Replica(), &config{nodes: node.New(nil, nil)})
			s.Must(err)
			if diff := gocmp.Diff(describe(t, whole), describe(t, c)); diff != "" {
				t.Fatalf("seed %d, step %d, after %s:\n%s", seed, step, did, diff)
			}
			if !slices.Equal(ch.added, appendMissing(nil, c.instances, old.instances)) || !slices.Equal(ch.replaced, appendMissing(nil, old.instances, c.instances)) {
				t.Fatalf("seed %d, step %d, after %s: added %v and replaced %v", seed, step, did, ch.added, ch.replaced)
			}
		}
	}
}

func TestEditOfOneNodeExpandsNoOther(t *testing.T) {
	s, v := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), newViews(replicatest.Keys{}, watchNames())
	s.AddNodes("n1", "n2")
	s.Set(monitoring.Monitors, `{"name":"a","on":"linux","cpu":{}}`)
	first, _, err := v.load(t.Context(), s.Replica(), &config{nodes: node.New(nil, nil)})
	s.Must(err)
	s.AddNodes("n3")
	s.Set(monitoring.Monitors, `{"name":"b","on":"n2","cpu":{}}`)
	_, ch, err := v.load(t.Context(), s.Replica(), first)
	s.Must(err)
	if got := fmt.Sprint(ch.nodes, ch.added, ch.replaced); got != "[n2 n3] [a/n3 "+monitoring.AgentConnection+"/n3 b/n2] []" {
		t.Error(got)
	}
}

func TestOwnValueExpandsOnlyItsNode(t *testing.T) {
	s, v := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), newViews(replicatest.Keys{}, watchNames())
	s.MarkMigrated(catalog.SplitUses)
	set := func(node string, slow futago.TemplateValue) {
		values := futago.TemplateValues{"url": "http://web.test/", "slow_ms": slow}
		_, err := s.Editor().UseTemplate(t.Context(), templates.TemplateIntent{Template: "web-site", Names: []string{node}, Values: values})
		s.Must(err)
	}
	set("w1", "900")
	set("w2", "900")
	first, _, err := v.load(t.Context(), s.Replica(), &config{nodes: node.New(nil, nil)})
	s.Must(err)
	set("w2", "800")
	second, ch, err := v.load(t.Context(), s.Replica(), first)
	s.Must(err)
	if got := fmt.Sprint(ch.nodes, ch.added, ch.replaced); got != "[w2] [web-page/w2] [web-page/w2]" {
		t.Error(got)
	}
	if second.monitors["web-page"].usedBy("w1") != first.monitors["web-page"].usedBy("w1") {
		t.Error("the use of w1 was loaded again")
	}
}

func TestEditOfACredentialExpandsOnlyItsKindOfCheck(t *testing.T) {
	s, v := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), newViews(replicatest.Keys{}, watchNames())
	s.AddNodes("n1", "n2")
	s.Set(monitoring.Monitors, `{"name":"a","on":"n1","cpu":{}}`)
	s.Set(monitoring.Monitors, `{"name":"b","on":"n2","snmp":{"table":"interfaces"}}`)
	first, _, err := v.load(t.Context(), s.Replica(), &config{nodes: node.New(nil, nil)})
	s.Must(err)
	s.Set(monitoring.Credentials, `{"name":"k","snmp":{"community":"private"}}`)
	_, ch, err := v.load(t.Context(), s.Replica(), first)
	s.Must(err)
	if got := fmt.Sprint(ch.nodes); got != "[n2]" {
		t.Error(got)
	}
}
