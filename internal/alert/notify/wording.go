package notify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
)

// maxHeadline is how many characters of a message a subject has.
const maxHeadline = 100

// reworded returns notices for the default texts: with their summaries and true beginnings, and with their times in the channel's zone.
func (l *letter) reworded(list []alert.Notice) []alert.Notice {
	list = slices.Clone(list)
	asWritten := l.language().facts
	for i, n := range list {
		list[i].Since = n.Began()
		if n.Summary != nil {
			list[i].Message, list[i].Fact = asWritten.Text(n.Summary), n.Summary
			list[i].Detail, list[i].Was = n.Message, nil
			continue
		}
		said := alert.Said(n.Source, n.Message, n.Fact)
		converted := asWritten.In(l.zone()).Text(said)
		if converted != asWritten.Text(said) {
			list[i].Message = converted
		}
	}
	return list
}

// brief returns the gist of a notice's message.
func (l *letter) brief(n alert.Notice) string {
	text := l.language().facts.In(l.zone()).Headline(alert.Said(n.Source, n.Message, n.Fact))
	characters := []rune(strings.TrimSpace(text))
	if len(characters) <= maxHeadline {
		return string(characters)
	}
	text = string(characters[:maxHeadline])
	lastWord := strings.LastIndexByte(text, ' ')
	if lastWord > len(text)*3/4 {
		text = text[:lastWord]
	}
	return text + "…"
}

// span writes a duration as a person would say it: in at most two units, and from ten minutes without seconds.
func (l language) span(d time.Duration) string {
	switch {
	case d >= 24*time.Hour:
		d = d.Round(time.Hour)
	case d >= 10*time.Minute:
		d = d.Round(time.Minute)
	}
	d = d.Round(time.Second)
	var text string
	for i, size := range []time.Duration{24 * time.Hour, time.Hour, time.Minute, time.Second} {
		if d >= size || text == "" && size == time.Second {
			text += fmt.Sprintf("%d%s", max(0, d/size), l.spokenUnits[i])
			d %= size
		}
	}
	return strings.TrimSpace(text)
}
