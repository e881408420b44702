package alert

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/node"
)

// Recipients returns the channels that the routes would notify of an alert, whatever their calendars and the silences.
func (c *Config) Recipients(a *Alert, now time.Time) []string {
	channels := []string{}
	p := c.at(now)
	for _, r := range p.selecting(a) {
		for _, step := range r.steps() {
			channels = append(channels, step.Channels...)
		}
	}
	slices.Sort(channels)
	return slices.DeleteFunc(slices.Compact(channels), func(channel string) bool { return !p.tells(a, channel) })
}

// Withholding returns the test of whether some silences, while they are in effect, withhold an alert.
func Withholding(silences []Silence, nodes *node.Index) func(*Alert) bool {
	c := Config{Silences: slices.Clone(silences), Nodes: nodes}
	for i := range c.Silences {
		s := &c.Silences[i]
		s.From, s.Until, s.Calendar = time.Time{}, time.Time{}, ""
	}
	p := c.at(time.Time{})
	return func(a *Alert) bool { return p.silence(a) != "" }
}
