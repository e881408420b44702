package costliest

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/test/tier"
)

var alone = flag.Bool("alone", false, "also give each kind a cluster and the whole budget for itself")

func TestMain(m *testing.M) { lab.Main[struct{}](m) }

func TestAllKinds(t *testing.T) {
	tier.Lab(t)
	survive(t, kinds.All...)
}

func TestEachKind(t *testing.T) {
	tier.Lab(t)
	if !*alone {
		tier.Elsewhere(t, "go test -alone")
	}
	for _, k := range kinds.All {
		t.Run(k.Describe().Plural, func(t *testing.T) { survive(t, k) })
	}
}

// maxSingle ends the kinds that take a request for each small object.
const maxSingle = 5

// filler sets copies of a model in batches, which shrink after each refusal.
type filler struct {
	model
	name        string
	sent, batch int
	refusal     error
	cost        int64
	size        int
}

func (f *filler) step(t *testing.T, c *cluster) (done bool) {
	t.Helper()
	f.refusal = c.send(t, f.model, f.name, f.sent, f.batch, false)
	if f.refusal != nil {
		f.batch /= 8
		return f.batch == 0
	}
	f.sent += f.batch
	r, own := routes[f.kind]
	return !f.named || own && r.wrap == "" && f.sent == maxSingle
}

// cost estimates one copy, so that the models get equal shares of the budget.
func (c *cluster) cost(t *testing.T, m model) (bytes int64, size int) {
	t.Helper()
	doc, err := json.Marshal(m.object)
	must(t, err)
	doc = []byte(strings.NewReplacer(`"BUNDLE"`, string(c.bundle), "#", "1").Replace(string(doc)))
	cost, err := m.kind.JSON().Cost(doc)
	must(t, err)
	for _, s := range cost.Spreads {
		if s.On == "fleet" && !s.Shared {
			cost.Bytes += s.Bytes * fleetSize
		}
	}
	return cost.Bytes, len(doc)
}

// survive fills a cluster with the kinds in turns, until each is refused or the budget is used.
func survive(t *testing.T, list ...resource.Kind) {
	t.Helper()
	c, begin := start(t), time.Now()
	before := c.status(t)
	var fillers []*filler
	for _, k := range list {
		for _, m := range c.models(t, k) {
			fillers = append(fillers, &filler{model: m, name: fmt.Sprint("c", len(fillers)), batch: 1})
		}
	}
	for _, f := range fillers {
		f.cost, f.size = c.cost(t, f.model)
		if r, own := routes[f.kind]; f.named && (!own || r.wrap != "") {
			share := int(before.Budget.Memory.Limit / int64(max(len(fillers), 8)) / f.cost)
			f.batch = max(1, min(share, f.kind.Describe().Limit/8, (2<<20)/f.size))
			if f.kind != kinds.Nodes {
				f.batch = min(f.batch, 1000)
			}
		}
	}
	slices.SortStableFunc(fillers, func(a, b *filler) int { return cmp.Compare(a.cost, b.cost) })
	t.Logf("generated %d models in %s", len(fillers), time.Since(begin).Round(time.Second))
	open := slices.DeleteFunc(slices.Clone(fillers), func(f *filler) bool { return f.step(t, c) })
	for i := len(open) - 1; i >= 0 && !c.full(t); i-- { // the costliest fill the rest
		for done := false; !done; {
			done = open[i].step(t, c) || c.full(t)
		}
	}
	for _, f := range fillers {
		t.Logf("%d %s of %d bytes and cost %d, then: %.100v", f.sent, f.kind.Describe().Plural, f.size, f.cost, f.refusal)
	}
	t.Logf("filled after %s", time.Since(begin).Round(time.Second))
	c.awaitProbes(t)
	after := c.status(t)
	t.Logf("%+v", after.Budget)
	if after.Term != before.Term || after.Leader != before.Leader || after.Redundancy != futago.RedundancyFull {
		t.Errorf("the leader was %s in term %d, and is %s in term %d: %s %q", before.Leader, before.Term, after.Leader, after.Term, after.Redundancy, after.Findings)
	}
	for i, m := range after.Members {
		if !m.Local.StartedAt.Equal(before.Members[i].Local.StartedAt) {
			t.Errorf("manager %s has restarted", m.Member)
		}
		t.Logf("manager %s: %s", m.Member, c.peak(m.Member))
	}
}

// awaitProbes lets the leader load the last change, and then times notifications.
func (c *cluster) awaitProbes(t *testing.T) {
	t.Helper()
	t.Logf("the first trap was notified after %s", c.probe(t))
	for range 5 {
		time.Sleep(700 * time.Millisecond)
		took := c.probe(t)
		t.Logf("a trap was notified after %s", took)
		if took > time.Second {
			tier.Latef(t, "that is over a second")
		}
	}
}

func (c *cluster) full(t *testing.T) bool {
	t.Helper()
	m := c.status(t).Budget.Memory
	return m.Used > m.Limit*97/100
}
