package clusteralerts

import (
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/reset"
	"github.com/futago/futago/internal/futago"
)

// resets reports each reset of a host once, when that host is back.
func (w *watch) resets(st futago.ClusterStatus) {
	for _, ms := range st.Members {
		last := ms.Local.Host.LastReset
		if last.At.IsZero() || last.At.Equal(w.cursor.Resets[ms.Member]) {
			continue
		}
		if w.cursor.Resets == nil {
			w.cursor.Resets = map[futago.MemberID]time.Time{}
		}
		w.cursor.Resets[ms.Member] = last.At
		w.occurred("host-reset", string(ms.Member), alert.Again, reset.Fact(ms.Member, last))
	}
}
