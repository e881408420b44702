package eventrule

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/futago/futago/internal/event/discard"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Start separates the events that a rule applies to from history.
type Start struct {
	// Event was the next event's ID when the rule was added or enabled.
	Event   uint64    `json:"event"`
	Changed time.Time `json:"changed"`
}

const (
	classStarts record.Class[map[string]Start] = "event rule starts"
	startsName  string                         = "starts"
)

// Starts returns the start of each enabled rule.
func Starts(ctx context.Context, r record.Reader) (map[string]Start, error) {
	starts, _, err := classStarts.Get(ctx, r, startsName)
	if starts == nil {
		starts = map[string]Start{}
	}
	return starts, err
}

// Complete finishes a planned change. It records where changed rules start, and refuses a
// change of rules or MIBs that would leave a rule with an undefined name.
func Complete(ctx context.Context, r record.Reader, b *record.Batch, now Start) error {
	switch {
	case slices.ContainsFunc(b.Writes, func(w record.Doc) bool { return w.Class == Rules.Class }):
		return startRules(ctx, r, b, now)
	case len(b.Writes) > 0 && b.Writes[0].Class == mib.Modules.Class:
		return checkModules(ctx, r, b.Writes)
	}
	return nil
}

func startRules(ctx context.Context, r record.Reader, b *record.Batch, now Start) error {
	names, errNames := mib.Load(ctx, r)
	starts, err := Starts(ctx, r)
	if err := cmp.Or(err, errNames); err != nil {
		return err
	}
	for _, w := range b.Writes {
		if w.Class != Rules.Class {
			continue
		}
		var rule Rule
		if len(w.Value) > 0 {
			if err := json.Unmarshal(w.Value, &rule); err != nil {
				return err
			}
			if err := Check(rule, names); err != nil {
				return err
			}
		}
		if err := resetDiscards(ctx, r, b, w.Name, rule.Discard); err != nil {
			return err
		}
		starts[w.Name] = Start{Event: cmp.Or(starts[w.Name].Event, now.Event, 1), Changed: now.Changed}
		if len(w.Value) == 0 || rule.Disabled {
			delete(starts, w.Name)
		}
	}
	return classStarts.Put(b, startsName, starts)
}

// resetDiscards deletes the count of a rule that no longer discards.
func resetDiscards(ctx context.Context, r record.Reader, b *record.Batch, rule string, discards bool) error {
	name := discard.Key(rule).String()
	_, counted, err := discard.Counts.Get(ctx, r, name)
	if counted && !discards {
		discard.Counts.Delete(b, name)
	}
	return err
}

func checkModules(ctx context.Context, r record.Reader, writes []record.Doc) error {
	rules, errRules := Rules.All(ctx, r)
	modules, err := mib.Modules.All(ctx, r)
	if err := cmp.Or(err, errRules); err != nil {
		return err
	}
	before := mib.NewTable(modules)
	for _, w := range writes {
		modules = slices.DeleteFunc(modules, func(m mib.Module) bool { return m.Name == w.Name })
		if len(w.Value) > 0 {
			var m mib.Module
			if err := json.Unmarshal(w.Value, &m); err != nil {
				return err
			}
			modules = append(modules, m)
		}
	}
	names := mib.NewTable(modules)
	if !slices.ContainsFunc(writes, func(w record.Doc) bool { return len(w.Value) > 0 }) {
		names.DropNarrowed(before) // a rule needs each vendor's meaning of a name
	}
	for _, rule := range rules {
		if Check(rule, names) != nil {
			return futago.Errorf(futago.CodeConflict, "rule %q still uses a name that this change removes", rule.Name).WithAction("change or remove the rule first")
		}
	}
	return nil
}
