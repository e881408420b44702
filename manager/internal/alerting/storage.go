package alerting

import (
	"fmt"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// fillingDays is the forecast from which a disk raises a warning.
const fillingDays = 7

// storage reports disks that are filling, and dropped traps.
func (w *watch) storage(st futago.ClusterStatus) {
	var disks []alert.Signal
	for _, ms := range st.Members {
		l := ms.Local
		s := system("disk-space", string(ms.Member), alert.Critical, fmt.Sprintf("manager %s has %d MiB of disk space left", ms.Member, l.FreeBytes>>20))
		switch {
		case !ms.Reachable: // nothing new is known
			s.Priority, s.Message = w.open[s.Subject], ""
		case l.LowSpace:
			s.Message += "; free some, or run futago purge"
		case l.RecentLowSpace:
			s.Message += "; it reached its reserve within the last minute"
		case l.DaysUntilFull > 0 && l.DaysUntilFull <= fillingDays:
			s.Priority = alert.Warning
			s.Message += fmt.Sprintf("; days until full: %d", l.DaysUntilFull)
		default:
			s.Priority = ""
		}
		if s.Priority != "" {
			disks = append(disks, s)
		}
		if ms.Reachable && len(l.Receivers) > 0 {
			w.drops(ms.Member, l)
		}
	}
	if len(st.Members) == 0 { // the status could not be read
		return
	}
	w.retire("disk-space", "the manager was removed", func(id string) bool {
		return slices.ContainsFunc(st.Members, func(ms futago.MemberStatus) bool { return string(ms.Member) == id })
	})
	w.reconcile("disk-space", "there is enough disk space", disks...)
}

func (w *watch) drops(m futago.MemberID, l futago.LocalStatus) {
	var kernel uint64
	for _, r := range l.Receivers {
		kernel += r.Dropped
	}
	// The counters restart with the controller, so any change to a positive total is new.
	total := l.Spool.Overflowed + kernel
	if total > 0 && total != w.cursor.Drops[m] {
		w.occurred("traps-dropped", string(m),
			fmt.Sprintf("manager %s has dropped %d traps since its start: %d at the spool and %d in receive buffers", m, total, l.Spool.Overflowed, kernel), false)
	}
	if w.cursor.Drops == nil {
		w.cursor.Drops = map[futago.MemberID]uint64{}
	}
	w.cursor.Drops[m] = total
}
