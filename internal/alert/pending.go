package alert

import "slices"

// notePending stores the channels that have yet to hear of an alert, so that a faster route does not
// make it look notified.
func (s *State) notePending(a *Alert, owed []due) {
	var channels []string
	for _, d := range owed {
		if d.reason != "reminder" && d.reason != "changed" && d.reason != Acknowledged && !d.ends() {
			channels = append(channels, d.channel)
		}
	}
	slices.Sort(channels)
	channels = slices.Compact(channels)
	if !slices.Equal(channels, a.Pending) {
		a.Pending, s.dirty[a.ID] = channels, true
	}
}

func (a *Alert) dropPending(channel string) {
	a.Pending = slices.DeleteFunc(a.Pending, func(c string) bool { return c == channel })
	if len(a.Pending) == 0 {
		a.Pending = nil
	}
}

// addPending completes the outcomes of an alert that has sent any message. An earlier message's failure stays visible.
func (a *Alert) addPending() {
	if len(a.Outcomes) == 0 {
		return
	}
	for _, channel := range a.WithheldFrom {
		if a.Withheld == "" && !slices.ContainsFunc(a.Outcomes, func(o Outcome) bool { return o.Channel == channel }) {
			a.Outcomes = append(a.Outcomes, Outcome{Channel: channel, State: StateWithheld})
		}
	}
	for _, channel := range a.Pending {
		if i := slices.IndexFunc(a.Outcomes, func(o Outcome) bool { return o.Channel == channel }); i < 0 {
			a.Outcomes = append(a.Outcomes, Outcome{Channel: channel, State: StatePending})
		} else if a.Outcomes[i].State == StateNotified {
			a.Outcomes[i].State = StatePending
		}
	}
}
