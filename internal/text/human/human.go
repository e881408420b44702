// Package human formats values for people, and guesses what they meant to type.
package human

import (
	"fmt"
	"strings"
	"time"

	"github.com/agnivade/levenshtein"
)

// Duration returns the two largest units of a duration, such as 29d 22h or 1m.
func Duration(d time.Duration) string {
	const day = 24 * time.Hour
	if d.Abs() < time.Minute {
		return d.Round(time.Millisecond).String()
	}
	large, small, names := time.Minute, time.Second, "ms"
	switch {
	case d.Abs() >= day:
		large, small, names = day, time.Hour, "dh"
	case d.Abs() >= time.Hour:
		large, small, names = time.Hour, time.Minute, "hm"
	}
	text := fmt.Sprintf("%d%c", d/large, names[0])
	if rest := d.Abs() % large / small; rest > 0 {
		text += fmt.Sprintf(" %d%c", rest, names[1])
	}
	return text
}

// maxTyped is the longest word that gets a suggestion.
const maxTyped = 64

// Nearest returns the name that a word probably misspells, or "".
func Nearest[T ~string](word string, names []T) (nearest T) {
	if len(word) > maxTyped {
		return ""
	}
	least := min(3, 1+(len(word)+2)/3) // swapping two letters counts twice
	for _, name := range names {
		distance := levenshtein.ComputeDistance(strings.ToLower(word), strings.ToLower(string(name)))
		if distance < least {
			least, nearest = distance, name
		}
	}
	return nearest
}

// Few lists the first eight names, and counts the others.
func Few[S ~string](names []S) string {
	const shown = 8
	var list []string
	for _, name := range names[:min(len(names), shown)] {
		list = append(list, string(name))
	}
	if len(names) > shown {
		list = append(list, fmt.Sprintf("and %d more", len(names)-shown))
	}
	return strings.Join(list, ", ")
}
