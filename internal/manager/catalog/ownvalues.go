package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// A narrow plan is made from monitors that have only one node's use. The same planner and validation work on
// those, and the log gets only the uses. A change that needs more than that is planned again from whole monitors.

// SplitUses stores each node's use of a monitor as a document of its own. Apply does that whenever a monitor is written.
var SplitUses = task.Migration{Name: "monitor uses", Version: clusterversion.V9, Run: func(ctx context.Context, m task.Migrating) error {
	return editorOf(m).splitUses(ctx)
}}

func (e Editor) splitUses(ctx context.Context) error {
	r := e.Replica.Records()
	b, err := record.Begin(ctx, r, record.Configuration)
	if err != nil {
		return err
	}
	monitors, err := r.Scan(ctx, nodeuse.Monitors, record.Range{})
	if err != nil {
		return err
	}
	var unconverted []record.Doc
	for _, m := range monitors {
		uses := nodeuse.Split(m).Uses
		if len(uses) == 0 {
			continue
		}
		stored, err := r.Get(ctx, nodeuse.Class, uses[0].Name)
		if err != nil {
			return err
		}
		if stored == nil {
			unconverted = append(unconverted, m)
		}
	}
	b.Require(clusterversion.V9)
	return e.rewriteAll(ctx, b, unconverted)
}

// useWrite is what a narrow plan does to one monitor.
type useWrite struct {
	monitor string
	// doc is the use, as the log gets it.
	doc record.Doc
	// before and after are the monitor with only that use.
	before, after json.RawMessage
	// involvesAgents says that some node's own agent runs the monitor, and so may get its password.
	involvesAgents bool
}

// records reads the documents that the editor plans with.
func (e Editor) records() record.Reader { return e.Replica.Store.RecordsFor(e.only) }

// narrowedTo returns the editor that sees only one node's uses. Without a node it sees all.
func (e Editor) narrowedTo(node futago.FacilityID) Editor {
	e.only = node
	return e
}

// soleNode returns the node of an intent that may get a narrow plan, or "".
func (e Editor) soleNode(ctx context.Context, in *templates.TemplateIntent) (futago.FacilityID, error) {
	if len(in.Names) != 1 || len(e.Request.Along) > 0 {
		return "", nil
	}
	id := futago.FacilityID(in.Names[0])
	if _, isScope := e.Replica.Machine.Index().Scope(id); isScope || !id.Valid() {
		return "", nil
	}
	isConverted, err := record.Migrated(ctx, e.Replica.Records(), SplitUses.Name)
	if err != nil || !isConverted || e.Replica.Machine.Version() < SplitUses.Version {
		return "", err
	}
	return id, nil
}

// narrow completes a plan that was made for one node. It reports false unless that node's uses are all that changes in monitors.
func (e Editor) narrow(ctx context.Context, p *plan, uses []templates.Use) (bool, error) {
	if len(uses) != 1 || uses[0].ID != e.only { // the name was that of an agent
		return false, nil
	}
	monitors, err := sharedMonitors.Of(e.Replica).Get(ctx, e.Replica)
	if err != nil {
		return false, err
	}
	for _, w := range p.batch.Writes {
		if w.Class != nodeuse.Monitors {
			continue
		}
		stored, err := e.records().Get(ctx, w.Class, w.Name)
		if err != nil {
			return false, err
		}
		i := slices.IndexFunc(monitors, func(m monitoring.Monitor) bool { return m.Name == w.Name })
		if i < 0 {
			return false, nil
		}
		write, onlyUse := e.useWriteOf(stored, w, monitors[i].Uses)
		if !onlyUse {
			return false, nil
		}
		p.uses = append(p.uses, write)
	}
	p.only = e.only
	// The fields of a diff name positions in the whole list, and the warning of a shared password counts all nodes.
	wantsFields := e.Request.Effect != nil && e.Request.Effect.WantsFields
	if wantsFields || slices.ContainsFunc(p.uses, func(u useWrite) bool { return u.involvesAgents }) {
		err = e.widen(ctx, p)
	}
	return true, err
}

// useWriteOf reports false if a write changes more than the node's use, or exceeds a limit together with all stored uses.
func (e Editor) useWriteOf(stored json.RawMessage, w record.Doc, all []monitoring.NodeUse) (none useWrite, onlyUse bool) {
	var old, next monitoring.Monitor
	if json.Unmarshal(stored, &old) != nil || json.Unmarshal(w.Value, &next) != nil {
		return none, false
	}
	before := nodeuse.Split(record.Doc{Name: w.Name, Value: stored})
	write := useWrite{monitor: w.Name, before: stored, after: w.Value}
	write.doc = nodeuse.Split(w).Use(nodeuse.Name(w.Name, string(e.only)))
	isOfOther := func(u monitoring.NodeUse) bool { return u.Node != e.only }
	isStoredWhole := len(old.Uses) != len(before.Uses) || slices.ContainsFunc(old.Uses, isOfOther)
	if isStoredWhole || !bytes.Equal(before.With(write.doc).Join(), w.Value) {
		return none, false
	}
	whole := next
	whole.Uses = all
	whole.SetUse(next.UseOf(e.only))
	if whole.CheckUseLimits() != nil || len(w.Value) > len(stored) && !fitsOneObject(&whole) {
		return none, false
	}
	isOnAgent := func(u monitoring.NodeUse) bool { return u.Values["via"] == string(relayid.Agent) }
	write.involvesAgents = whole.Via == relayid.Agent || slices.ContainsFunc(whole.Uses, isOnAgent)
	return write, true
}

// fitsOneObject reports whether a client could still write the whole monitor.
func fitsOneObject(m *monitoring.Monitor) bool {
	doc, err := json.Marshal(m)
	return err == nil && len(doc) <= resource.MaxObjectBytes
}

// widen gives the monitors of a narrow plan the uses of all nodes, for a step that needs them. The log still gets only one node's.
func (e Editor) widen(ctx context.Context, p *plan) error {
	p.only = ""
	for i, w := range p.batch.Writes {
		if use := p.useIn(w); use != nil {
			whole, err := e.Replica.Records().Get(ctx, w.Class, w.Name)
			if err != nil {
				return err
			}
			p.batch.Writes[i].Value = nodeuse.Split(record.Doc{Name: w.Name, Value: whole}).With(use.doc).Join()
		}
	}
	return nil
}

// useIn returns the use that the log gets in place of one of the plan's writes, or nil.
func (p plan) useIn(w record.Doc) *useWrite {
	i := slices.IndexFunc(p.uses, func(u useWrite) bool { return w.Class == nodeuse.Monitors && u.monitor == w.Name })
	if i < 0 {
		return nil
	}
	return &p.uses[i]
}

// changedUses returns what a plan does to one node's uses, without secrets.
func (p plan) changedUses() (list []templates.ChangedUse, _ error) {
	for _, u := range p.uses {
		if bytes.Equal(u.before, u.after) {
			continue
		}
		before, err := monitoring.Monitors.JSON().Mask(u.before)
		if err != nil {
			return nil, err
		}
		after, err := monitoring.Monitors.JSON().Mask(u.after)
		if err != nil {
			return nil, err
		}
		list = append(list, templates.ChangedUse{Monitor: u.monitor, Before: before, After: after})
	}
	return list, nil
}
