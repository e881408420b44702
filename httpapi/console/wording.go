package console

import (
	"html/template"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// prose shows a description or comment on one line.
func prose(text string) template.HTML { return visible(oneLine(text), maxLine) }

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// verdict returns the message of a check for a list. One without a fact is Futago's own.
func verdict(message string, f *futago.Fact) *futago.Fact {
	if f == nil {
		return fact.Sentence(message)
	}
	return alert.Said(alert.FromMonitor, message, f)
}
