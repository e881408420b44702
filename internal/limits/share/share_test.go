package share

import (
	"maps"
	"math/rand/v2"
	"strconv"
	"testing"
)

var (
	flood    = Holder{Source: "flood"}
	urgent   = Holder{Source: "flood", Priority: 2}
	neighbor = Holder{Source: "neighbor"}
	own      = Holder{Source: "futago", Own: true}
)

// offer asks n times for a thing that can be evicted.
func offer(p *Pool, h Holder, n int) {
	for range n {
		verdict, victim := p.Admit(h)
		if verdict == Displaces {
			p.Remove(victim, 1)
		}
		if verdict != Refused {
			p.Add(h, 1)
		}
	}
}

// queue asks n times for a thing that cannot be evicted.
func queue(p *Pool, h Holder, n int) {
	for range n {
		if p.Accepts(h, 1) {
			p.Add(h, 1)
		}
	}
}

func TestShares(t *testing.T) {
	type step struct {
		by Holder
		n  int
	}
	for name, c := range map[string]struct {
		ask   func(*Pool, Holder, int)
		steps []step
		want  map[Holder]int64
	}{
		"one source may use all":              {offer, []step{{flood, 500}}, map[Holder]int64{flood: 100}},
		"a small source displaces a flood":    {offer, []step{{flood, 500}, {neighbor, 5}, {flood, 500}}, map[Holder]int64{flood: 95, neighbor: 5}},
		"two floods get half each":            {offer, []step{{flood, 500}, {neighbor, 500}}, map[Holder]int64{flood: 50, neighbor: 50}},
		"a higher priority displaces a lower": {offer, []step{{neighbor, 30}, {flood, 500}, {urgent, 60}}, map[Holder]int64{flood: 20, neighbor: 20, urgent: 60}},
		"a lower priority displaces nothing":  {offer, []step{{urgent, 500}, {neighbor, 5}}, map[Holder]int64{urgent: 100}},
		"the reserve outranks any priority":   {offer, []step{{urgent, 500}, {own, 500}, {urgent, 500}}, map[Holder]int64{urgent: 80, own: 20}},
		"own data yields beyond its reserve":  {offer, []step{{own, 500}, {urgent, 500}}, map[Holder]int64{urgent: 80, own: 20}},
		"a queue keeps space for others":      {queue, []step{{flood, 500}, {neighbor, 2}, {urgent, 2}, {own, 20}}, map[Holder]int64{flood: 70, neighbor: 2, urgent: 2, own: 20}},
		"a second flood leaves space too":     {queue, []step{{flood, 500}, {neighbor, 500}, {urgent, 1}}, map[Holder]int64{flood: 70, neighbor: 5, urgent: 1}},
		"an own flood leaves space":           {queue, []step{{own, 500}, {neighbor, 1}}, map[Holder]int64{own: 90, neighbor: 1}},
	} {
		p := &Pool{Limit: 100, Reserve: 20}
		for _, s := range c.steps {
			c.ask(p, s.by, s.n)
		}
		if !maps.Equal(p.held, c.want) {
			t.Errorf("%s: got %v, want %v", name, p.held, c.want)
		}
	}
}

func TestOneLargeAmountIsAccepted(t *testing.T) {
	p := &Pool{Limit: 100}
	if !p.Accepts(flood, 100) || p.Accepts(flood, 101) {
		t.Error("a source that has nothing must get exactly what is free")
	}
}

func TestLargest(t *testing.T) {
	p := &Pool{}
	if got := p.Largest(); got != (Usage{}) {
		t.Errorf("an empty pool names %v", got)
	}
	p.Add(neighbor, 5)
	p.Add(flood, 3)
	p.Add(urgent, 3)
	if got := p.Largest(); got != (Usage{"flood", 6}) {
		t.Errorf("got %v", got)
	}
	p.Remove(flood, 99)
	if got := p.Largest(); got != (Usage{"neighbor", 5}) || p.Total() != 8 {
		t.Errorf("got %v of %d", got, p.Total())
	}
}

// Sources that keep asking must reach a state that no further request changes, on every replica alike.
func TestRandomDemandSettles(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		a := &Pool{Limit: 1 + r.Int64N(40), Reserve: r.Int64N(15)}
		b := &Pool{Limit: a.Limit, Reserve: a.Reserve}
		holders := make([]Holder, 5)
		for i := range holders {
			holders[i] = Holder{Source: strconv.Itoa(r.IntN(3)), Priority: r.IntN(2), Own: r.IntN(3) == 0}
		}
		for range 400 {
			h := holders[r.IntN(len(holders))]
			offer(a, h, 1)
			offer(b, h, 1)
		}
		if !maps.Equal(a.held, b.held) || a.Total() != a.Limit {
			t.Fatalf("seed %d: %v and %v, limit %d", seed, a.held, b.held, a.Limit)
		}
		for _, h := range holders {
			if verdict, victim := a.Admit(h); verdict != Refused {
				t.Fatalf("seed %d: %v still displaces %v in %+v", seed, h, victim, a)
			}
		}
	}
}
