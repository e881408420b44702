package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/configdir"
)

const (
	// reachTimeout limits each read for a note, which must not hold up the change.
	reachTimeout = 5 * time.Second
	// namedNodes is how many nodes a note names.
	namedNodes = 5
)

// monitorChange is a monitor before and after a command. The zero monitor stands for none.
type monitorChange struct {
	name          string
	before, after monitoring.Monitor
}

func isMonitorKind(k resource.Info) bool { return k.Name == monitoring.Monitors.Name }

// noteReach reports each change that applies to several nodes. It reports nothing if the nodes
// cannot be read, because a role may change monitors without that permission.
func noteReach(e *Env, cl *client.Client, changes ...monitorChange) {
	if len(changes) == 0 {
		return
	}
	site, err := readForNote[futago.Repository](e, cl, RepositoryPath)
	if err != nil {
		return
	}
	nodes := node.Of(site)
	for i := range changes {
		reached := changes[i].reach(nodes)
		count := len(reached)
		if count < 2 {
			continue
		}
		if count > namedNodes {
			reached = append(reached[:namedNodes], "…")
		}
		fmt.Fprintf(e.Err, "This change of monitor %s applies to %d nodes: %s\n", Printable(changes[i].name), count, Printable(strings.Join(reached, ", ")))
	}
}

// noteReachOfSet is [noteReach] for objects that replace those of their names, if they are monitors.
func noteReachOfSet[T any](e *Env, cl *client.Client, objects []T) {
	monitors, ok := any(objects).([]monitoring.Monitor)
	if !ok {
		return
	}
	list, err := readForNote[[]monitoring.Monitor](e, cl, monitoring.Monitors.Path())
	if err != nil {
		return
	}
	stored := map[string]monitoring.Monitor{}
	for _, m := range list {
		stored[m.Name] = m
	}
	var changes []monitorChange
	for _, m := range monitors {
		changes = append(changes, monitorChange{m.Name, stored[m.Name], m})
	}
	noteReach(e, cl, changes...)
}

// noteReachOfRemoval leaves errors to the removal itself.
func noteReachOfRemoval(e *Env, name string) {
	cl, err := e.Client()
	if err != nil {
		return
	}
	defer cl.Close()
	stored, err := readForNote[monitoring.Monitor](e, cl, ObjectPath(monitoring.Monitors.Info, name))
	if err == nil {
		noteReach(e, cl, monitorChange{name: name, before: stored})
	}
}

func NoteReachOfPlan(e *Env, cl *client.Client, plan *configdir.Plan) {
	var changes []monitorChange
	for _, c := range plan.Changes {
		name, found := strings.CutPrefix(c.Object, monitoring.Monitors.Plural+"/")
		if found {
			changes = append(changes, decodeMonitorChange(name, c.Before, c.After))
		}
	}
	noteReach(e, cl, changes...)
}

func readForNote[T any](e *Env, cl *client.Client, path string) (v T, err error) {
	ctx, cancel := context.WithTimeout(e.Ctx, reachTimeout)
	defer cancel()
	err = cl.Get(ctx, path, nil, &v)
	return v, err
}

// decodeMonitorChange takes valid documents. One that is empty leaves the zero monitor.
func decodeMonitorChange(name string, before, after json.RawMessage) monitorChange {
	c := monitorChange{name: name}
	_ = json.Unmarshal(before, &c.before)
	_ = json.Unmarshal(after, &c.after)
	return c
}

// reach returns the nodes that gain or lose the monitor, or keep it with other settings.
func (c *monitorChange) reach(nodes *node.Index) (reached []string) {
	next := c.after.Directed() // as the manager would store it
	before := ownSettings(&c.before, nodes)
	after := ownSettings(&next, nodes)
	forAll := !bytes.Equal(sharedSettings(&c.before), sharedSettings(&next))
	for id, own := range after {
		if forAll || !bytes.Equal(own, before[id]) {
			reached = append(reached, string(id))
		}
	}
	for id := range before {
		if after[id] == nil {
			reached = append(reached, string(id))
		}
	}
	slices.Sort(reached)
	return reached
}

// sharedSettings encodes what is the same for all nodes of a monitor.
func sharedSettings(m *monitoring.Monitor) []byte {
	shared := *m
	shared.On = ""
	shared.From = nil
	shared.Uses = nil
	shared.Overrides = nil
	doc, _ := json.Marshal(shared) // it was decoded from JSON
	return doc
}

// ownSettings encodes the use and the overrides of each node for which a monitor is not paused or overridden as disabled.
func ownSettings(m *monitoring.Monitor, nodes *node.Index) map[futago.FacilityID][]byte {
	policy := monitoring.Policy{Monitor: m} // NewPolicy needs a valid monitor
	settings := map[futago.FacilityID][]byte{}
	for _, id := range nodes.Nodes(m.On) {
		_, enabled := policy.ForNode(nodes, id)
		if !enabled {
			continue
		}
		own := monitoring.Monitor{Uses: []monitoring.NodeUse{m.UseOf(id)}}
		scopes := nodes.ScopesOf(id)
		for _, o := range m.Overrides {
			if o.On == "" || o.On == id || slices.Contains(scopes, o.On) {
				own.Overrides = append(own.Overrides, o)
			}
		}
		settings[id], _ = json.Marshal(own) // it was decoded from JSON
	}
	return settings
}
