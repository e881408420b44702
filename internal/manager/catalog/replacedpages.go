package catalog

import (
	"context"
	"maps"
	"net/url"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/effect"
)

// findReplacedPages finds the open alerts of the web checks to which a change of nodes gives another URL.
func (x *aftermath) findReplacedPages(ctx context.Context, changed []futago.Node) error {
	next := map[string]*futago.Node{}
	for i, n := range changed {
		if old, found := x.before.Node(n.ID); found && len(old.Variables) > 0 && !maps.Equal(old.Variables, n.Variables) {
			next[string(n.ID)] = &changed[i]
		}
	}
	if len(next) == 0 {
		return nil
	}
	var open []alert.Subject
	err := alert.EachOpenSubject(ctx, x.Replica.Records(), func(s alert.Subject) {
		if s.Source == alert.FromMonitor && next[s.Node] != nil {
			open = append(open, s)
		}
	})
	for i := 0; err == nil && i < len(open); i++ {
		var m monitoring.Monitor
		m, _, err = monitoring.Monitors.Records().Get(ctx, x.Replica.Records(), open[i].Name)
		old, _ := x.before.Node(futago.FacilityID(open[i].Node))
		former, errFormer := url.Parse(m.Page(&old))
		if errFormer == nil && m.Page(&old) != m.Page(next[open[i].Node]) {
			x.add(effect.LostAlert, objectOf(monitoring.Monitors, m.Name), open[i].Title()+" ("+former.Host+former.Path+")")
		}
	}
	return err
}
