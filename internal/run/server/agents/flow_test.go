package agents

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

// crowd is more agents than may act on new orders at once. Their polls are held.
type crowd struct {
	t     *testing.T
	w     *world
	l     *List
	nodes []futago.FacilityID
	heard chan *host // those that were told of an order
}

func newCrowd(t *testing.T) *crowd {
	w := newWorld()
	c := &crowd{t: t, w: w, l: w.list(), heard: make(chan *host, 3*maxAloft)}
	c.l.Begin()
	for i := range cap(c.heard) {
		name, addr := fmt.Sprint("n", i), netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)})
		c.nodes = append(c.nodes, futago.FacilityID(name))
		w.nodes = append(w.nodes, futago.Node{ID: c.nodes[i], HostNames: []string{name}, Addresses: []netip.Addr{addr}})
		h := newHost(t, w, c.l, name, addr.String())
		h.must()
		answer := h.later()
		go func() {
			if o, err := answer(); err == nil && len(o.Topics) > 0 {
				c.heard <- h
			}
		}()
	}
	return c
}

// told wants that so many have heard, and did not start yet.
func (c *crowd) told(want int) {
	c.t.Helper()
	if synctest.Wait(); len(c.heard) != want {
		c.t.Fatalf("%d agents have heard of their orders, want %d", len(c.heard), want)
	}
}

// start has the next of those start.
func (c *crowd) start() (node futago.FacilityID) {
	h := <-c.heard
	node = futago.FacilityID(h.Name)
	if _, err := c.l.StartRun(c.t.Context(), h.Agent, futago.RunStart{Run: "run-" + h.Name, Facility: node, Request: "q", Instance: "i"}); err != nil {
		c.t.Fatal(err)
	}
	return node
}

// A job on many nodes is handed out as their agents ask for its start, and an order to one node meanwhile comes soon.
func TestNews_Many(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t)
		last := len(c.nodes) - 1
		for _, n := range c.nodes {
			c.w.order(string(n), n)
		}
		c.l.News(c.nodes[:last]...)
		c.told(maxAloft)
		c.l.News(c.nodes[last])
		c.told(maxAloft)
		for range 2 {
			c.start()
		}
		c.told(maxAloft)
		single := false
		for range maxAloft {
			single = c.start() == c.nodes[last] || single
		}
		if !single {
			t.Error("an order to one node waits for all others")
		}
		c.told(maxAloft)
		time.Sleep(aloftTime) // these do not ask
		c.told(2*maxAloft - 2)
	})
}

// An order to stop waits for nobody.
func TestNews_StopMany(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCrowd(t)
		for _, n := range c.nodes {
			c.w.topics = append(c.w.topics, futago.Topic{Number: "1", Facility: n, Stop: &futago.StopOrder{Run: "r:" + string(n)}})
		}
		c.l.News(c.nodes...)
		c.told(len(c.nodes))
	})
}
