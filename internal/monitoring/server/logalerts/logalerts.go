// Package logalerts gives each log monitor with the field alert an event rule. That rule is derived
// from the monitor and has its name. It is not stored, so no list, export or file has it.
package logalerts

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// starts has the start of each derived rule, by monitor.
const starts record.Class[eventrule.Start] = "log alert start"

// ruleOf returns the rule of a stored monitor, if it has one.
func ruleOf(doc json.RawMessage) (_ eventrule.Rule, found bool) {
	var m monitoring.Monitor
	if !bytes.Contains(doc, []byte(`"alert":{`)) || json.Unmarshal(doc, &m) != nil || m.Disabled || m.RecordAlert() == nil {
		return eventrule.Rule{}, false
	}
	a := m.RecordAlert()
	return eventrule.Rule{
		Name: m.Name, Description: m.Description, Runbook: m.Runbook, On: m.On,
		Set:      m.Name, // so it hides its records from no other rule, and none hides them from it
		Event:    eventrule.Match{Kinds: []futago.Kind{futago.KindCustomTrap}, Tag: m.Name},
		Priority: a.Priority, Again: a.Again, Expire: futago.Duration(a.Lifetime()), Message: "${message}", Detail: "${value}",
	}, true
}

// Rule returns the stored rule of a name, or else the derived one. It is empty if neither can be read.
func Rule(ctx context.Context, r record.Reader, name string) eventrule.Rule {
	rule, found, _ := eventrule.Rules.Records().Get(ctx, r, name)
	if !found {
		doc, _ := r.Get(ctx, monitoring.Monitors.Class, name)
		rule, _ = ruleOf(doc)
	}
	return rule
}

// Complete records where the rules of a change's monitors start.
func Complete(ctx context.Context, r record.Reader, b *record.Batch, now eventrule.Start) error {
	now.Event = max(now.Event, 1)
	for _, w := range b.Writes {
		if w.Class != monitoring.Monitors.Class {
			continue
		}
		_, started, err := starts.Get(ctx, r, w.Name)
		if _, alerts := ruleOf(w.Value); err == nil && alerts && !started {
			err = starts.Put(b, w.Name, now)
		} else if started && !alerts {
			starts.Delete(b, w.Name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Derived has the rules of all monitors, and their starts.
type Derived struct {
	rules  []*eventrule.Compiled
	starts map[string]eventrule.Start
}

// Watch views the derived rules.
func Watch() *task.View[Derived] {
	each := task.WatchMonitors(func(d record.Doc) (compiled *eventrule.Compiled, _ error) {
		if rule, found := ruleOf(d.Value); found {
			return eventrule.Compile(rule)
		}
		return compiled, nil
	}, func(_ context.Context, _ *task.Replica, rule *eventrule.Compiled, _ task.ChangedUse) (*eventrule.Compiled, bool) {
		return rule, true // it is the same for all nodes
	})
	return task.Watch(func(ctx context.Context, r *task.Replica, _ Derived) (Derived, error) {
		d := Derived{starts: map[string]eventrule.Start{}}
		rules, err := each.Get(ctx, r)
		if err != nil {
			return d, err
		}
		for _, rule := range rules {
			if rule == nil {
				continue
			}
			start, found, err := starts.Get(ctx, r.Records(), rule.Name) // it is written in the monitor's batch
			if err != nil {
				return d, err
			}
			d.rules = append(d.rules, rule)
			if found {
				d.starts[rule.Name] = start
			}
		}
		return d, nil
	}, each)
}

// AddTo adds the rules to a configuration. A stored rule keeps its name.
func (d Derived) AddTo(c *eventrule.Config) {
	if len(d.rules) == 0 {
		return
	}
	stored := map[string]bool{}
	for _, rule := range c.Rules {
		stored[rule.Name] = true
	}
	c.Rules, c.Starts = slices.Clip(c.Rules), maps.Clone(c.Starts)
	for _, rule := range d.rules {
		if start, started := d.starts[rule.Name]; started && !stored[rule.Name] {
			c.Rules, c.Starts[rule.Name] = append(c.Rules, rule), start
		}
	}
}
