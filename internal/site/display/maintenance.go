package display

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
)

const (
	plannedAhead = 30 * 24 * time.Hour
	// maxOccurrences is how many windows of one recurring silence are listed.
	maxOccurrences = 3
	// longestWindow is how far the ends of a calendar's window are searched for.
	longestWindow = 90 * 24 * time.Hour
)

func compileCalendars(ctx context.Context, s Source) (map[string]*calendar.Calendar, error) {
	states, err := s.Calendars(ctx)
	if err != nil {
		return nil, err
	}
	list := make([]futago.Calendar, len(states))
	for i := range states {
		list[i] = states[i].Calendar
	}
	return calendar.Compile(list)
}

// plannedMaintenance returns the windows that reports count as maintenance, earliest first.
func plannedMaintenance(silences []alert.Silence, calendars map[string]*calendar.Calendar, now time.Time) (list []*alert.Silence) {
	for i := range silences {
		w := silences[i].Maintenance()
		switch {
		case w == nil:
		case w.Calendar != "":
			list = append(list, occurrences(w, calendars[w.Calendar], now)...)
		case w.Until.After(now) && w.From.Before(now.Add(plannedAhead)):
			list = append(list, w)
		}
	}
	slices.SortStableFunc(list, func(x, y *alert.Silence) int { return x.From.Compare(y.From) })
	return list
}

// occurrences returns the next windows of a recurring silence, each as a silence without a calendar.
// A calendar that operates without a pause plans nothing.
func occurrences(s *alert.Silence, c *calendar.Calendar, now time.Time) (list []*alert.Silence) {
	if c == nil {
		return nil
	}
	earliest, latest := now.Add(-longestWindow), now.Add(plannedAhead+longestWindow)
	from, until := earliest, latest
	if s.From.After(from) {
		from = s.From
	}
	if !s.Until.IsZero() && s.Until.Before(until) {
		until = s.Until
	}
	for begin, end := range c.Open(from, until) {
		if len(list) == maxOccurrences || !begin.Before(now.Add(plannedAhead)) {
			break
		}
		hasEnds := begin.After(earliest) && end.Before(latest)
		if hasEnds && end.After(now) {
			window := *s
			window.Calendar, window.From, window.Until = "", begin, end
			list = append(list, &window)
		}
	}
	return list
}
