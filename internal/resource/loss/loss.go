// Package loss words what a change ends. The manager does that for one request, and apply for all of its requests together.
package loss

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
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
	{effect.LostRun, inputfact.LeavesRuns},
	{effect.LostTarget, inputfact.EndsTargets},
	{effect.LostBacklog, inputfact.EndsBacklogs},
	{effect.LostAlert, inputfact.EndsAlerts},
	{effect.LostIncident, nil},
	{effect.LostSilence, inputfact.EndsSilences},
	{effect.LostPause, inputfact.EndsPauses},
	{effect.LostURL, inputfact.EndsURLs},
	{effect.LostAgent, inputfact.EndsEnrolments},
	{effect.LostEnrolment, inputfact.NarrowsEnrolments},
	{effect.LostStatusPage, inputfact.EndsPastDays},
	{effect.LostHistory, inputfact.EndsHistory},
}

// Endings returns one line for each kind of loss, whatever their order and however often one is listed.
func Endings(list []effect.Loss) (endings []effect.Ending) {
	for _, line := range lines {
		facts := map[string]*futago.Fact{}
		for _, l := range list {
			if l.Kind == line.kind {
				facts[l.What] = l.Fact
			}
		}
		names := slices.Sorted(maps.Keys(facts))
		switch {
		case line.fact == nil:
			for _, sentence := range names {
				endings = append(endings, effect.Ending{Kind: line.kind, Text: sentence, Fact: facts[sentence]})
			}
		case len(names) > 0:
			said := line.fact.New(human.Few(names))
			endings = append(endings, effect.Ending{Kind: line.kind, Text: fact.Text(said), Fact: said})
		}
	}
	return endings
}

// Warnings returns the texts of [Endings].
func Warnings(list []effect.Loss) (warnings []string) {
	for _, ending := range Endings(list) {
		warnings = append(warnings, ending.Text)
	}
	return warnings
}

// Refusal returns the error for the losses that need force, or nil if there are none.
func Refusal(list []effect.Loss) error {
	grave := slices.DeleteFunc(slices.Clone(list), func(l effect.Loss) bool { return !l.NeedsForce })
	if len(grave) == 0 {
		return nil
	}
	kind := inputfact.NeedsForce
	if slices.ContainsFunc(grave, func(l effect.Loss) bool { return l.Kind == effect.LostWork }) {
		kind = inputfact.OwedWorkNeedsForce
	}
	return kind.Error(futago.CodeInvalid, fact.Sentence(strings.Join(Warnings(grave), "; ")))
}

// IsRefusal reports whether an error is one of [Refusal].
func IsRefusal(err error) bool {
	coded, isCoded := errors.AsType[*futago.Error](err)
	return isCoded && fact.Is(coded.Fact, inputfact.NeedsForce, inputfact.OwedWorkNeedsForce)
}
