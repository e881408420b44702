package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/text/human"
)

// alertsPerPage is how many stored alerts are in memory at a time.
const alertsPerPage = 200

// findIncidents finds the removed channels that have open alerts.
func (x *aftermath) findIncidents(ctx context.Context) error {
	for _, w := range x.writes {
		if w.Class != alert.ClassChannel || w.Value != nil {
			continue
		}
		open, err := x.alertsSentTo(ctx, w.Name)
		if err != nil {
			return err
		}
		if len(open) > 0 {
			x.add(effect.LostIncident, objectOf(notify.Channels, w.Name), fact.Text(inputfact.ChannelHasAlerts.New(w.Name, human.Few(open))))
		}
	}
	return nil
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
