package alert

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/job/work"
)

// skippedIDs is how many alert IDs a restore leaves to the lost cluster. It adds one for each second
// since the backup, so that two restores of one backup differ too.
const skippedIDs = 100_000

// announceRestore tells each channel that people read of a lost part of the history, whatever its routes select.
func (s *State) announceRestore(now time.Time) {
	if len(s.config.Gaps) == 0 || s.config.Gaps[0].Equal(s.announced) {
		return
	}
	backup := s.config.Gaps[0]
	s.announced = backup
	work.Unannounced.Delete(&s.batch, work.OnlyDoc)
	s.counters.Alerts += skippedIDs + uint64(max(0, now.Sub(backup)/time.Second))
	s.inform(now, System("restored", "", Info, alertfact.ClusterRestored.New(backup.UTC().Format(time.RFC3339))))
	a := s.live[s.counters.Alerts]
	for i := 0; a != nil && i < len(s.config.Routes); i++ {
		route := &s.config.Routes[i]
		for _, step := range route.steps() {
			for _, channel := range step.Channels {
				forPeople := !s.traits[channel].Job && s.policy.tells(a, channel)
				if forPeople && !slices.Contains(a.Closed, channel) {
					s.queue(now, []due{{alert: a, route: route, channel: channel, reason: string(Info)}}, false)
				}
			}
		}
	}
}
