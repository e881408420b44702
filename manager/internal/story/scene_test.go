package story

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

// scene plans what happens to one node. Its objects have the node's name, for which their text has $.
type scene struct {
	*site
	node futago.FacilityID
	// cursor is the time of the next step.
	cursor time.Duration
	kinds  []resource.Kind
}

func (c *scene) then(do func()) { c.steps = append(c.steps, step{c.cursor, do}) }

// wait lets at least some beats pass.
func (c *scene) wait(beats int) { c.cursor += time.Duration(beats)*beat + c.Within(beat/8) }

func (c *scene) change(k resource.Kind, change resource.Change) {
	_, err := c.Services().Objects.ChangeObjects(c.Context(), tasktest.Actor(), k, change)
	c.Must(err)
}

// set has a person add or edit an object.
func (c *scene) set(k resource.Kind, doc string) {
	if !slices.Contains(c.kinds, k) {
		c.kinds = append(c.kinds, k)
	}
	doc = strings.ReplaceAll(doc, "$", string(c.node))
	c.then(func() { c.change(k, resource.Change{Set: []json.RawMessage{[]byte(doc)}}) })
}

// monitor starts to check the node, which answers with some items.
func (c *scene) monitor(check string, items ...monitoring.Item) {
	c.answers(items...)
	c.set(monitoring.Monitors, `{"name":"$","on":"$","every":"5s",`+check+`}`)
	c.wait(1)
}

func (c *scene) answers(items ...monitoring.Item) { c.then(func() { c.results.Store(c.node, items) }) }

func (c *scene) logs(line string) {
	c.then(func() { c.Syslog(fmt.Sprint(c.node, " ", line)) })
}

// tells says that the last step causes one message, and waits for it.
func (c *scene) tells(label alert.Priority) {
	topic := string(c.node)
	c.mustTell[topic] = append(c.mustTell[topic], string(label))
	want := len(c.mustTell[topic])
	c.wait(1)
	c.then(func() {
		got := slices.DeleteFunc(c.messages(), func(m sighting) bool { return m.Topic != topic })
		if len(got) != want {
			c.Fatalf("%s: got the messages %v, want %v", topic, got, c.mustTell[topic][:want])
		}
	})
}

// operates has a person act on the scene's open alert.
func (c *scene) operates(action string) {
	c.then(func() {
		open := c.Alerts(alert.Query{Name: string(c.node)})
		if len(open) != 1 {
			c.Fatalf("%s has the alerts %v, want one", c.node, open)
		}
		c.Operate(alert.Operation{Action: action, IDs: []uint64{open[0].ID}})
	})
}

// runs says how many commands the node must have run by now.
func (c *scene) runs(want int) {
	c.then(func() {
		if c.ran[c.node] != want {
			c.Errorf("%s ran %d commands, want %d", c.node, c.ran[c.node], want)
		}
	})
}

// dismantle has a person read the scene's reports, and remove its objects.
func (c *scene) dismantle() {
	c.readReports()
	for _, k := range slices.Backward(c.kinds) {
		c.change(k, resource.Change{Remove: string(c.node)})
	}
	c.RemoveNode(c.node)
}

// hitsManagers changes the leader at this very moment, unless the run is calm.
func (c *scene) hitsManagers() {
	if c.disturbed {
		c.then(func() { c.Restart(c.Leader().Env.Member) })
	}
}
