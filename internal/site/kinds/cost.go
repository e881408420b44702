package kinds

import (
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/compiled"
)

const (
	// foreignBytes is the longest value that a variable takes from an event or from output.
	foreignBytes = 4 << 10
	watchBytes   = 256 // of one file watch on one node
)

func unitPatterns(u *futago.JobUnit) (patterns []string) {
	for _, v := range u.Variables {
		if v.Pattern != "" {
			patterns = append(patterns, v.Pattern)
		}
	}
	return patterns
}

// estimateUnit counts what the unit's own values add to its texts in a session.
func estimateUnit(u *futago.JobUnit) (c resource.Cost) {
	sizes := map[string]int64{}
	for _, v := range u.Variables {
		if v.Value != nil {
			sizes[v.Name] = int64(len(*v.Value))
		}
	}
	if len(sizes) == 0 {
		return c
	}
	eachJob(&u.Job, func(j *futago.Job) {
		j.MapTexts(func(text string, _ bool) string {
			for _, p := range futago.ParseJobText(text) {
				c.Bytes += sizes[p.Variable]
			}
			return text
		})
	})
	return c
}

func triggerPatterns(t *futago.Trigger) []string {
	if t.Event == nil {
		return nil
	}
	return []string{t.Event.Pattern}
}

func estimateTrigger(t *futago.Trigger) (c resource.Cost) {
	for _, text := range t.Start.Variables {
		c.Bytes += int64(strings.Count(text, "{{")) * foreignBytes
	}
	switch {
	case t.Disabled:
	case t.Event != nil:
		pattern, _ := compiled.Estimate(t.Event.Pattern) // it was validated
		c.EventSteps = pattern.Steps
		for _, on := range t.Event.From {
			c.Spreads = append(c.Spreads, resource.NodeSet(on))
		}
	case t.File != nil:
		c.Spreads = []resource.Spread{{On: t.File.On, Bytes: watchBytes}}
	}
	return c
}
