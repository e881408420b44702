// Package loss words what a change ends. The manager does that for one request, and apply for all of its requests together.
package loss

import (
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/text/human"
)

// lines has the kinds in the order of their warnings. The losses of a kind without a fact are sentences.
var lines = []struct {
	kind effect.LossKind
	fact *fact.Kind
}{
	{effect.LostWork, nil},
	{effect.LostDays, nil},
	{effect.LostAlert, inputfact.EndsAlerts},
	{effect.LostIncident, nil},
	{effect.LostSilence, inputfact.EndsSilences},
	{effect.LostPause, inputfact.EndsPauses},
	{effect.LostURL, inputfact.EndsURLs},
	{effect.LostAgent, inputfact.EndsEnrolments},
	{effect.LostStatusPage, inputfact.EndsPastDays},
	{effect.LostHistory, inputfact.EndsHistory},
}

// Warnings returns one line for each kind of loss, whatever their order and however often one is listed.
func Warnings(list []effect.Loss) (warnings []string) {
	for _, line := range lines {
		var names []string
		for _, l := range list {
			if l.Kind == line.kind {
				names = append(names, l.What)
			}
		}
		slices.Sort(names)
		names = slices.Compact(names)
		switch {
		case line.fact == nil:
			warnings = append(warnings, names...)
		case len(names) > 0:
			warnings = append(warnings, fact.Text(line.fact.New(human.Few(names))))
		}
	}
	return warnings
}
