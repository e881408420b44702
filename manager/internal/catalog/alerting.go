package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/human"
)

// alertsPerPage is how many stored alerts are in memory at a time.
const alertsPerPage = 200

// effectsOnAlerting warns of a change that would keep messages from arriving.
func (e Editor) effectsOnAlerting(ctx context.Context, k resource.Kind, c resource.Change) (notes []string, _ error) {
	if k.Describe().Class == alert.ClassChannel && c.Remove != "" {
		open, err := e.alertsSentTo(ctx, c.Remove)
		if len(open) > 0 {
			notes = append(notes, fact.Text(inputfact.ChannelHasAlerts.New(c.Remove, human.Few(open))))
		}
		return notes, err
	}
	for i := 0; k == alert.Silences && i < len(c.Set); i++ {
		var s alert.Silence
		if json.Unmarshal(c.Set[i], &s) == nil && selectsAllByMistake(&s) {
			notes = append(notes, fact.Text(inputfact.SilencesEverything.New(s.Name)))
		}
	}
	return notes, nil
}

// selectsAllByMistake reports whether a silence has selectors, and all of them are empty.
func selectsAllByMistake(s *alert.Silence) bool {
	given := s.On != nil || s.Alerts != nil || s.Priorities != nil || s.Keys != nil || s.Units != nil || s.Variables != nil || s.Labels != nil
	entries := len(s.On) + len(s.Alerts) + len(s.Priorities) + len(s.Keys) + len(s.Units) + len(s.Variables) + len(s.Labels)
	return given && entries == 0 && s.Subject == nil
}

// alertsSentTo returns the IDs of the open alerts that a channel was told of.
func (e Editor) alertsSentTo(ctx context.Context, channel string) (ids []string, _ error) {
	mention := []byte(`"channel":"` + channel + `"`)
	for page := (record.Range{Limit: alertsPerPage}); ; {
		docs, err := e.Replica.Records().Scan(ctx, string(alert.Live), page)
		if err != nil || len(docs) == 0 {
			return ids, err
		}
		for _, d := range docs {
			var a alert.Alert
			if !bytes.Contains(d.Value, mention) || json.Unmarshal(d.Value, &a) != nil {
				continue
			}
			if a.Open() && slices.ContainsFunc(a.Notified, func(n alert.Notified) bool { return n.Channel == channel }) {
				ids = append(ids, fmt.Sprint(a.ID))
			}
		}
		page.After = docs[len(docs)-1].Name
	}
}
