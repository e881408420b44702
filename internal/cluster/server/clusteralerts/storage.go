package clusteralerts

import (
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/dropped"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

const diskSpace = "disk-space"

// fillingDays is the forecast from which a disk raises a warning.
const fillingDays = 7

// storage reports disks that are filling, and dropped traps.
func (w *watch) storage(st futago.ClusterStatus) {
	var disks []alert.Signal
	for _, ms := range st.Members {
		l := ms.Local
		s := alert.System(diskSpace, string(ms.Member), alert.Critical, nil)
		free := l.FreeBytes >> 20
		switch {
		case !ms.Reachable: // nothing new is known
			s = w.unchanged(s.Subject)
		case l.LowSpace:
			s = s.Saying(alertfact.DiskLow.New(ms.Member, free))
		case l.RecentLowSpace:
			s = s.Saying(alertfact.DiskWasLow.New(ms.Member, free))
		case l.DaysUntilFull > 0 && l.DaysUntilFull <= fillingDays:
			s.Priority = alert.Warning
			s = s.Saying(alertfact.DiskFills.New(ms.Member, free, l.DaysUntilFull))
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
	w.alerts.RetireGone(diskSpace, alertfact.ManagerRemoved.New(), func(id string) bool {
		return slices.ContainsFunc(st.Members, func(ms futago.MemberStatus) bool { return string(ms.Member) == id })
	})
	w.alerts.Reconcile(diskSpace, alertfact.DiskEnough.New(), disks...)
}

func (w *watch) drops(m futago.MemberID, l futago.LocalStatus) {
	lost := dropped.By(&l)
	// The counters restart with the controller, so any change to a positive total is new.
	total := lost.Total()
	if total > 0 && total != w.cursor.Drops[m] {
		w.occurred("traps-dropped", string(m), alert.Current, alertfact.TrapsDropped.New(m, total, lost.Spool, lost.Buffers, l.Spool.Largest))
	}
	if w.cursor.Drops == nil {
		w.cursor.Drops = map[futago.MemberID]uint64{}
	}
	w.cursor.Drops[m] = total
}
