package amapi

import (
	"cmp"
	"context"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// Group is the open alerts of one name and receiver.
type Group struct {
	Labels   map[string]string `json:"labels"`
	Receiver Receiver          `json:"receiver"`
	Alerts   []*Alert          `json:"alerts"`
}

// maxGrouped limits the entries of all groups, because an alert has one for each receiver.
const maxGrouped = 2 * alert.MaxLive

// Groups returns the alerts that the query selects, by receiver and name. Those that no channel has get the receiver "".
func (q *AlertQuery) Groups(ctx context.Context, list Lister, now time.Time) ([]*Group, error) {
	alerts, err := q.Alerts(ctx, list, now)
	if err != nil {
		return nil, err
	}
	var m alert.Matcher
	wanted := alert.NewCondition(alert.OpMatch, cmp.Or(q.Receiver, ".*"))
	groups, known, entries := []*Group{}, map[[2]string]*Group{}, 0
	for i, a := range alerts {
		if len(a.Receivers) == 0 {
			a.Receivers = []Receiver{{}}
		}
		for _, r := range a.Receivers {
			if !m.Holds(wanted, r.Name) {
				continue
			}
			name := a.Labels[alert.LabelName]
			key := [2]string{r.Name, name}
			if known[key] == nil {
				known[key] = &Group{Labels: map[string]string{alert.LabelName: name}, Receiver: r}
				groups = append(groups, known[key])
			}
			known[key].Alerts = append(known[key].Alerts, &alerts[i])
			entries++
		}
		if entries > maxGrouped {
			return nil, inputfact.ListTooLong.Error(futago.CodeInvalid, maxGrouped)
		}
	}
	return groups, nil
}
