package alert

import (
	"slices"
	"time"
)

// Recipients returns the channels that the routes would notify of an alert, whatever their calendars and the silences.
func (c *Config) Recipients(a *Alert, now time.Time) []string {
	channels := []string{}
	for _, r := range c.at(now).selecting(a) {
		for _, step := range r.steps() {
			channels = append(channels, step.Channels...)
		}
	}
	slices.Sort(channels)
	return slices.Compact(channels)
}
