package clusteralerts

import (
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
)

// streams reports the managers that have just refused a live stream.
func (w *watch) streams(st futago.ClusterStatus) {
	for _, ms := range st.Members {
		for _, q := range ms.Local.Queues {
			if ms.Reachable && q.Name == limits.StreamsQueue && q.Largest != "" {
				w.occurred("too-many-streams", string(ms.Member), alert.Current, alertfact.TooManyStreams.New(ms.Member, q.Limit, q.Largest))
			}
		}
	}
}
