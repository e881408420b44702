package monitors

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

func TestReloadFollowsWhatChanged(t *testing.T) {
	s, v := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), newViews(replicatest.Keys{}, watchNames())
	const monitor = `{"name":%q,"on":"linux","http":{"url":"http://web.test/%d"}}`
	s.AddNodes("n1")
	s.Set(monitoring.Monitors, monitor, "a", 1)
	s.Set(monitoring.Monitors, monitor, "b", 1)
	first, err := v.load(t.Context(), s.Replica(), &config{nodes: node.New(nil, nil)})
	s.Must(err)
	s.Set(alert.Silences, `{"name":"s","all":true,"until":"2027-01-02T00:00:00Z"}`)
	if v.outdated(first, s.Replica()) {
		t.Error("a silence expands the monitors again")
	}
	s.Set(monitoring.Monitors, monitor, "b", 2)
	if !v.outdated(first, s.Replica()) {
		t.Fatal("a changed monitor is not loaded")
	}
	second, err := v.load(t.Context(), s.Replica(), first)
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
		c.expand(monitors, old, 3)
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
