package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/text/aligned"
)

// EffectWord ends the sentence about a write. It is empty if the manager did not report the effect.
func EffectWord(did effect.Effect) string {
	if did == "" {
		return ""
	}
	return " (" + Printable(string(did)) + ")"
}

// Did is the [effectWord] of the command's last write.
func (e *Env) Did() string { return EffectWord(e.Written.Report.Effect) }

// EffectOn returns the effect of the last write on one of the count objects that it set.
func (e *Env) EffectOn(k resource.Info, name string, count int) effect.Effect {
	if count == 1 {
		return e.Written.Report.Effect
	}
	return e.Written.On(effect.Object{Kind: k.Plural, Name: name})
}

// Request returns the query of a write, and has a dry run ask for its diff.
func (f DryRunFlag) Request(e *Env) string {
	e.Written.WantsChanges = f.DryRun
	return DryRunQuery(f.DryRun)
}

// printWritten is [env.print] for the result of a write. It adds the report's effect and changes to
// a JSON object, and the diff of a dry run to a table.
func (e *Env) printWritten(v any, report effect.Report, show func(t *aligned.Writer)) error {
	if report.Effect != "" && e.Global.Output == "json" {
		return e.Print(withEffect(v, report), nil)
	}
	return e.Print(v, func(t *aligned.Writer) {
		show(t)
		if report.DryRun {
			DiffRows(t, report.Changes)
		}
	})
}

// withEffect appends the fields effect and changes to a value that is encoded as an object without them.
func withEffect(v any, report effect.Report) any {
	doc, err := json.Marshal(v)
	var own map[string]json.RawMessage
	if err != nil || json.Unmarshal(doc, &own) != nil || own == nil {
		return v
	}
	added := map[string]any{effect.FieldEffect: report.Effect}
	if len(report.Changes) > 0 {
		added[effect.FieldChanges] = report.Changes
	}
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(added))) {
		if own[name] != nil {
			continue
		}
		value, _ := json.Marshal(added[name]) // it was decoded from JSON
		separator := ","
		if len(doc) == len("{}") {
			separator = ""
		}
		doc = fmt.Appendf(doc[:len(doc)-1], "%s%q:%s}", separator, name, value)
	}
	return json.RawMessage(doc)
}

// DiffRows lists the fields that differ in objects which stay.
func DiffRows(t *aligned.Writer, changes []effect.Change) {
	text := func(v json.RawMessage) string { return Short(Printable(cmp.Or(string(v), "-"))) }
	for _, c := range changes {
		for i := 0; c.Effect == effect.Changed && i < len(c.Fields); i++ {
			f := c.Fields[i]
			Row(t, fmt.Sprintf("  %s: %s -> %s", Printable(c.Kind+"/"+c.Name+" "+f.Path), text(f.Old), text(f.New)))
		}
	}
}
