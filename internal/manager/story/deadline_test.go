package story

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

// nextCheck is the time from a fault to its page if nothing delays that.
const nextCheck = 7 * time.Second

// TestProtections plays the stories of protections_test.go.
func TestProtections(t *testing.T) {
	play := func(s *tasktest.Sim, disturbed bool) bool {
		w, pager := newSite(s), s.Channel("pager")
		s.Edit(func(e *node.Edit) error { // all simulated events come from this address
			return e.PutNode(futago.Node{ID: "loghost", Platform: futago.PlatformLinux, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}})
		})
		s.OnCheck(func(_ context.Context, c *monitoring.Check, n *futago.Node) monitoring.Result {
			key := string(n.ID) + " " + c.Type().Name
			if c.Scrape != nil {
				key = monitoring.InstanceOf(c.Scrape.URL) + " scrape"
			}
			stored, _ := w.results.Load(key)
			item := stored.(monitoring.Item)
			item.Values = slices.Clone(item.Values)
			if item.Samples != nil {
				item.Samples = new(*item.Samples)
			}
			return monitoring.Result{item}
		})
		stories := map[string]func(*scene){}
		for name, tell := range protections {
			stories[name] = func(c *scene) { tell(&story{scene: c, pager: pager}) }
		}
		w.playFrom(stories, slices.Sorted(maps.Keys(stories)), "", disturbed)
		return true
	}
	tasktest.Twins(t, 1, play, func(*tasktest.Sim, bool, bool) {})
}

// story is a scene with several nodes and checks, whose pages have deadlines. In its names, $ is the scene's node.
type story struct {
	*scene
	// pager gets only what a story routes to it.
	pager *tasktest.Receiver
}

func (c *story) named(text string) string { return strings.ReplaceAll(text, "$", string(c.node)) }

func (c *story) pause(d time.Duration) { c.cursor += d }

// finds sets the result of a node's checks of one type.
func (c *story) finds(node, check string, item monitoring.Item) {
	c.then(func() { c.results.Store(c.named(node)+" "+check, item) })
}

// pinged adds a healthy node with a ping of its own name. Its latency is a warning from 100 ms, and critical from 500 ms.
func (c *story) pinged(node, settings string) {
	if node != "$" {
		c.then(func() { c.AddNodes(futago.FacilityID(c.named(node))) })
	}
	c.finds(node, "ping", latency(1))
	c.set(monitoring.Monitors, `{"name":"`+node+`","on":"`+node+`","every":"5s","ping":{},`+settings+
		`"thresholds":{"latency_ms":{"warning":100,"critical":500,"recover":50}}}`)
}

func latency(ms float64) monitoring.Item { return monitoring.Item{}.With("latency_ms", ms) }

// slack is what changes of leader may add to a deadline.
func (c *story) slack() time.Duration {
	if c.disturbed {
		return longestDelay
	}
	return 0
}

// expect lets time pass after the last step, and gives a judge the notices with a title that a receiver has got in it.
func (c *story) expect(r *tasktest.Receiver, title string, within time.Duration, judge func([]alert.Notice)) {
	// A step may return only after its message, so messages count from before the steps of this moment.
	var from, start time.Time
	c.steps = append(c.steps, step{c.cursor - time.Nanosecond, func() { from = time.Now() }})
	c.then(func() { start = time.Now() })
	c.pause(within)
	c.then(func() {
		time.Sleep(time.Until(start.Add(within))) // a disturbance may have delayed the start
		var got []alert.Notice
		for _, m := range r.Accepted() {
			for _, n := range m.Alerts {
				if n.Title() == c.named(title) && !m.Time.Before(from) && !m.Time.After(start.Add(within)) {
					got = append(got, n)
				}
			}
		}
		judge(got)
	})
}

// pages gives the last step a deadline for its message.
func (c *story) pages(r *tasktest.Receiver, title string, p alert.Priority, deadline time.Duration) {
	c.expect(r, title, deadline+c.slack(), func(got []alert.Notice) {
		if !slices.ContainsFunc(got, func(n alert.Notice) bool { return n.Priority == p }) {
			c.Errorf("%s: no %s within %s, but %+v", c.named(title), p, deadline+c.slack(), got)
		}
	})
}

// pagesOf says that the story's own check sends one of its problems at once, and nothing about the other.
func (c *story) pagesOf(concern alert.Concern, p alert.Priority) {
	c.expect(c.ops, own, nextCheck+c.slack(), func(got []alert.Notice) {
		other := func(n alert.Notice) bool { return n.Concern != concern || n.Priority != p || !n.Beside }
		if len(got) == 0 || slices.ContainsFunc(got, other) {
			c.Errorf("%s: got %+v, want only a %s of the %s, beside the other problem", c.named(own), got, p, concern)
		}
	})
}

// withholds says that nothing is sent about an alert for a time.
func (c *story) withholds(r *tasktest.Receiver, title string, d time.Duration) {
	c.expect(r, title, d, func(got []alert.Notice) {
		if len(got) > 0 {
			c.Errorf("%s: got %+v, want nothing for %s", c.named(title), got, d)
		}
	})
}

func (c *story) openAlert(name string) alert.Alert {
	open := c.Alerts(alert.Query{Name: c.named(name)})
	if len(open) != 1 {
		c.Fatalf("%s has the alerts %v, want one", c.named(name), open)
	}
	a, err := c.Services().Alerts.Alert(c.Context(), open[0].ID)
	c.Must(err)
	return a
}

// why says that alert why names a rule, which ends within a time. Without a time, it must name none.
func (c *story) why(name, rule string, within time.Duration) {
	c.then(func() {
		list := c.openAlert(name).Protections
		i := slices.IndexFunc(list, func(p alert.Protection) bool { return p.Rule == rule })
		if i < 0 || list[i].Until.IsZero() != (within == 0) || list[i].Until.After(c.Now().Add(within)) {
			c.Errorf("%s is held by %+v, want %s for at most %s", c.named(name), list, rule, within)
		}
	})
}

func (c *story) acknowledges(name string, d time.Duration) {
	c.then(func() {
		c.Operate(alert.Operation{Action: alert.ActionAck, IDs: []uint64{c.openAlert(name).ID}, For: futago.Duration(d)})
	})
}

func (c *story) silences(name string) {
	c.then(func() {
		c.Operate(alert.Operation{Action: alert.ActionSilence, IDs: []uint64{c.openAlert(name).ID}, For: futago.Duration(time.Hour)})
	})
}

// at returns the time at which the story is some way further.
func (c *story) at(later time.Duration) time.Time { return c.Now().Add(c.cursor + later).UTC() }

// pagerDuty stands in for the Events API v2 as documented: only a trigger that opens an incident pages.
type pagerDuty struct {
	mu        sync.Mutex
	incidents map[string]string // their last action, by key
	pages     int
}

func (p *pagerDuty) serve(w http.ResponseWriter, r *http.Request) {
	var e struct {
		Action string `json:"event_action"`
		Key    string `json:"dedup_key"`
	}
	if json.NewDecoder(r.Body).Decode(&e) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch open := p.incidents[e.Key] != ""; {
	case e.Action == "resolve":
		delete(p.incidents, e.Key)
	case e.Action == "trigger" && !open:
		p.incidents[e.Key] = e.Action
		p.pages++
	case e.Action == "acknowledge" && open:
		p.incidents[e.Key] = e.Action
	}
	w.WriteHeader(http.StatusAccepted)
}

// incident says that, after a time, the one incident has a last action, and has paged again or not.
func (c *story) incident(p *pagerDuty, after time.Duration, action string, paged bool) {
	c.pause(after + c.slack())
	c.then(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if !slices.Equal(slices.Collect(maps.Values(p.incidents)), []string{action}) || p.pages > 0 != paged {
			c.Errorf("PagerDuty has %v after %d pages, want %s and paged %t", p.incidents, p.pages, action, paged)
		}
		p.pages = 0
	})
}
