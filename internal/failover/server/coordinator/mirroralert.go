package coordinator

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

const (
	// mirrorGrace lets the hosts report to a new leader, or DRBD reconnect, without an alert.
	mirrorGrace = 30 * time.Second
	// mirrorSettles makes a flapping link one incident.
	mirrorSettles = time.Minute
)

// mirrorHealth is since when a mirror has been in sync, or has not.
type mirrorHealth struct {
	inSync  bool
	version uint64 // of the record, while in sync
	since   time.Time
}

// mirror reports a mirror that is not in sync. A recovery needs both hosts to report that it is.
func (w *watch) mirror(g *futago.GroupStatus, now time.Time) {
	fault := mirrorFault(g)
	s := alert.System(groupMirror, g.Name, alert.Warning, groupfact.MirrorDegraded.New(g.Name, fault))
	standby := onlyStandbyFails(g)
	s.Affects = w.aboutHostOfGroup(g.Name, standby)
	health, known := w.mirrors[g.Name]
	if !known || health.inSync != (fault == nil) || health.inSync && health.version != g.State.Mirror.Version {
		health = mirrorHealth{inSync: fault == nil, version: g.State.Mirror.Version, since: now}
		w.mirrors[g.Name] = health
	}
	lasted := now.Sub(health.since).Abs()
	switch {
	case fault != nil:
		certain := g.State.Mirror.Outdated != "" || fact.Find(fault, groupfact.MirrorStalled, groupfact.MirrorDiffers) != nil
		explained := w.pairs.managerInMaintenance(standby) && !w.alerts.IsOpen(s.Subject)
		if !explained && (certain || lasted >= mirrorGrace) {
			w.alerts.Update(s)
		}
	case !w.alerts.IsOpen(s.Subject):
	case mirror.Of(&g.Group) == "":
		w.alerts.Retire(s.Subject, groupfact.MirrorRemoved.New())
	case lasted >= mirrorSettles:
		w.alerts.Recover(s.Subject, groupfact.MirrorInSync.New())
	}
}

// mirrorFault says what is wrong with a mirror, or returns nil. It omits the progress, which keeps changing.
func mirrorFault(g *futago.GroupStatus) *futago.Fact {
	var faults []*futago.Fact
	disconnected := false
	for _, c := range mirror.Copies(g) {
		for _, f := range c.Faults {
			switch {
			case fact.Is(f, groupfact.MirrorDisconnected):
				disconnected = true
			case !fact.Is(f, groupfact.MirrorResync):
				faults = append(faults, f)
			}
		}
	}
	if disconnected {
		faults = append(faults, groupfact.MirrorDisconnected.New())
	}
	if faults == nil {
		return nil
	}
	return fact.All(faults...)
}

// onlyStandbyFails returns the standby, unless the copy that is in use has a fault of its own.
func onlyStandbyFails(g *futago.GroupStatus) futago.MemberID {
	ownFault := func(f *futago.Fact) bool { return !fact.Is(f, groupfact.MirrorDisconnected, groupfact.MirrorResync) }
	for _, c := range mirror.Copies(g) {
		if c.Host == g.State.Host && !slices.ContainsFunc(c.Faults, ownFault) {
			return mirror.Peer(g, c.Host)
		}
	}
	return ""
}

// aboutMirror reports whether group-mirror covers the reason why a standby is unfit.
func aboutMirror(unfit *futago.Fact) bool {
	return fact.Find(unfit, groupfact.MirrorOutdated, groupfact.MirrorLost, groupfact.MirrorUnread, groupfact.MirrorUnusable,
		groupfact.MirrorDisk, groupfact.MirrorUnproven, groupfact.MirrorReverted, groupfact.MirrorStalled) != nil
}
