package console

import (
	"html/template"
	"strings"
	"time"
)

// prose shows a description or comment on one line.
func prose(text string) template.HTML { return visible(oneLine(text), maxLine) }

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// gist shortens one of Futago's messages for a list. It drops a hint for the command line,
// and the phases of a failover.
func gist(message string) string {
	if i := strings.LastIndex(message, "; "); i >= 0 && strings.HasPrefix(message[i:], "; see futago ") {
		message = message[:i]
	}
	sum, total, found := strings.Cut(message, " = ")
	if i := strings.LastIndex(sum, ": "); found && i >= 0 && strings.Contains(sum[i:], " + barrier ") {
		return sum[:i] + ", in " + total
	}
	return message
}

// movedIn rewrites the two times in the note of a moved run, from the trigger's zone to the reader's.
func movedIn(note string, trigger, reader *time.Location) string {
	const layout = "2006-01-02 15:04 MST"
	words := strings.Fields(strings.ReplaceAll(note, ",", " "))
	if !strings.HasPrefix(note, "moved from ") || len(words) < 9 {
		return note
	}
	for _, i := range []int{2, 6} {
		text := strings.Join(words[i:i+3], " ")
		if t, err := time.ParseInLocation(layout, text, trigger); err == nil && t.In(trigger).Format(layout) == text {
			note = strings.Replace(note, text, t.In(reader).Format("2006-01-02 15:04"), 1)
		}
	}
	return note
}
