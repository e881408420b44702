package story

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/task/tasktest"
)

// scene plans what happens to one node. Its objects have the node's name, for which their text has $.
type scene struct {
	*site
	node futago.FacilityID
	// cursor is the time of the next step.
	cursor  time.Duration
	objects []object
}

type object struct {
	kind resource.Kind
	name string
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
	doc = strings.ReplaceAll(doc, "$", string(c.node))
	var names struct{ ID, Name string }
	c.Must(json.Unmarshal([]byte(doc), &names))
	o := object{k, cmp.Or(names.ID, names.Name)}
	if !slices.Contains(c.objects, o) {
		c.objects = append(c.objects, o)
	}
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

// hostFinds moves the node to a host, whose agent reports the files that the node's record lacks.
func (c *scene) hostFinds(host string, paths ...string) {
	report := func() error {
		runner := c.Leader().Triggers
		order, _ := runner.Watches([]futago.FacilityID{c.node})
		if len(order.Watches) == 0 {
			return errors.New("the node has no watch")
		}
		w := order.Watches[0]
		known, err := runner.ClaimFiles(c.Context(), consumed.Claim{Watch: w, Journal: host, Now: c.Now()})
		for i, path := range paths {
			if err == nil && known.Files[path].Size == 0 {
				found := &futago.FileFound{Trigger: w.Trigger, Facility: c.node, Journal: host, Number: uint64(i + 1), Path: path}
				_, err = runner.ReportFiles(c.Context(), host, consumed.Report{Watch: w, Journal: host, Found: found, Files: map[string]consumed.File{path: {Size: 1}}})
			}
		}
		return err
	}
	c.then(func() { c.Await("the report of "+host, report) })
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
	for _, o := range slices.Backward(c.objects) {
		c.change(o.kind, resource.Change{Remove: o.name})
	}
	c.RemoveNode(c.node)
}

// hitsManagers changes the leader at this very moment, unless the run is calm.
func (c *scene) hitsManagers() {
	if c.disturbed {
		c.then(func() { c.Restart(c.Leader().Env.Member) })
	}
}
