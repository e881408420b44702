// Package mirror decides which copies of a failover group's DRBD resource are current. It is pure,
// so that the simulation checks the same rules that the leader and the hosts follow. See internal/failover/placement/DESIGN.md.
package mirror

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// DRBD's words for roles, disk states and connection states.
const (
	Primary   = "Primary"
	Secondary = "Secondary"

	UpToDate     = "UpToDate"
	Consistent   = "Consistent"
	Outdated     = "Outdated"
	Inconsistent = "Inconsistent"
	Diskless     = "Diskless"
	Unknown      = "DUnknown"

	Connected  = "Connected"
	StandAlone = "StandAlone"
)

// How long a disk may complete nothing.
const (
	// StallLimit makes it a fault.
	StallLimit = 20 * time.Second
	// StallFailover moves the group. By then, DRBD's ko-count has disconnected a standby that is to blame.
	StallFailover = 45 * time.Second
)

// AcceptLoss is the operation that makes an outdated copy the current one.
const AcceptLoss futago.GroupVerb = "accept-loss"

// Of names a group's DRBD resource, or returns "".
func Of(g *futago.Group) string {
	for _, r := range g.Resources {
		if r.DRBD != nil {
			return r.DRBD.Resource
		}
	}
	return ""
}

// InSync reports whether a host sees that every write reaches both copies.
func InSync(c futago.MirrorCopy) bool {
	return c.Disk == UpToDate && c.PeerDisk == UpToDate && c.Problem == nil
}

// Complete reports whether a copy holds the data of some moment, however old.
func Complete(c futago.MirrorCopy) bool {
	return c.Disk == UpToDate || c.Disk == Consistent || c.Disk == Outdated
}

// Next returns the record that follows from one host's report. The caller sets its Version.
func Next(s *futago.GroupState, h, peer futago.MemberID, c futago.MirrorCopy, now time.Time) futago.MirrorRecord {
	r := s.Mirror
	writes := s.Host == h && (c.Role == Primary || !s.Leaving && c.Problem == nil)
	switch {
	case c.Version != r.Version, c.Grant != s.Grant:
	case c.WentBack && r.Reverted == "":
		r = afterRevert(r, h, now)
	case r.Lost:
	case r.Outdated == h && r.Reverted != "" && c.Emptied:
		r.Reverted = ""
	case r.Outdated == h:
		r.Lost = r.Written && c.Connection == Connected && c.PeerDisk == Inconsistent
	case r.Resource == "" && writes && continues(r, h, c):
		r = marked(r, peer, c, now)
		r.Resource = c.Resource
	case r.Resource == "":
		r = begun(r, peer, c, now)
	case r.Force:
		r.Force = c.Disk != UpToDate
	case InSync(c) && r.Reverted == "":
		r = futago.MirrorRecord{Resource: r.Resource, Version: r.Version, Request: r.Request}
	case writes && c.Disk == UpToDate:
		r = marked(r, peer, c, now)
		r.Request = cmp.Or(c.Request, r.Request)
	case writes && c.Role == Primary && c.PeerDisk == UpToDate && r.Reverted == "":
		r = marked(r, h, c, now)
	case c.Disk == Inconsistent:
		r.Lost = r.Written
	}
	return r
}

// continues reports whether a copy has kept serving alone while the log lost its history.
func continues(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy) bool {
	return !r.Doubted.IsZero() && r.Reverted != h && c.Role == Primary && servedAlone(c)
}

// begun returns the first record, once DRBD has compared the copies. While they are
// disconnected, both can call themselves UpToDate, and each can call the other outdated.
func begun(r futago.MirrorRecord, peer futago.MemberID, c futago.MirrorCopy, now time.Time) futago.MirrorRecord {
	compared := c.Connection == Connected && c.PeerDisk != Unknown && c.PeerDisk != Diskless
	if !compared || c.Disk != UpToDate || r.Reverted != "" {
		return r
	}
	if c.PeerDisk != UpToDate {
		r = marked(r, peer, c, now)
	}
	r.Resource = c.Resource
	return r
}

// Recall returns the first record of disconnected copies, if both hosts report and only h has served
// alone. Otherwise it returns r.
func Recall(r futago.MirrorRecord, h, peer futago.MemberID, own, other futago.MirrorCopy, now time.Time) futago.MirrorRecord {
	fresh := own.Version == r.Version && other.Version == r.Version
	ahead := servedAlone(own) && !reverted(r, h, own) && Complete(other) && other.PeerDisk == Unknown
	if r.Resource != "" || !fresh || !ahead {
		return r
	}
	r = marked(r, peer, own, now)
	r.Resource = own.Resource
	r.Written = true
	return r
}

// servedAlone reports whether DRBD remembers that a copy has continued without the other.
func servedAlone(c futago.MirrorCopy) bool {
	return c.Disk == UpToDate && (c.PeerDisk == Outdated || c.PeerDisk == Inconsistent)
}

// marked returns the record with one host's copy outdated. c is the view that shows it.
func marked(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy, now time.Time) futago.MirrorRecord {
	r.Written = r.Written || c.Role == Primary
	if r.Outdated == h {
		return r
	}
	r.Outdated = h
	switch {
	case !c.Diverged.IsZero() && c.Diverged.Before(now):
		r.Since = c.Diverged
	case r.Resource != "": // a first record cannot know how old the copy is
		r.Since = now.UTC()
	default:
		r.Since = r.Doubted
	}
	return r
}

// marksOther reports whether the record has the copy of a host's peer as outdated.
func marksOther(r futago.MirrorRecord, h futago.MemberID) bool {
	return r.Outdated != "" && r.Outdated != h
}

// Since says from when an outdated copy lacks writes.
func Since(r futago.MirrorRecord, zone *time.Location) *futago.Fact {
	if r.Since.IsZero() {
		return groupfact.MirrorUndated.New()
	}
	return fact.Output(r.Since.In(zone).Format(time.DateTime + " MST"))
}

// Obstacle says why a host must not promote its copy, or returns nil.
func Obstacle(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy) *futago.Fact {
	switch {
	case reverted(r, h, c):
		return groupfact.MirrorReverted.New(h)
	case r.Outdated == h:
		return groupfact.MirrorOutdated.New(h, Since(r, time.UTC))
	case r.Lost:
		return groupfact.MirrorLost.New(Since(r, time.UTC))
	case c.Problem != nil:
		return groupfact.MirrorUnusable.New(h, c.Problem)
	case c.Disk == "":
		return groupfact.MirrorUnread.New(h)
	case c.Stalled.D() >= StallLimit:
		return groupfact.MirrorStalled.New(h)
	case MustForce(r, c):
		return nil
	case c.Disk == Consistent, c.Disk == UpToDate && r.Resource != c.Resource:
		return groupfact.MirrorUnproven.New(h)
	case c.Disk != UpToDate:
		return groupfact.MirrorDisk.New(h, c.Disk)
	}
	return nil
}

// MustForce reports whether an accepted loss overrides DRBD's opinion of the unmarked copy.
func MustForce(r futago.MirrorRecord, c futago.MirrorCopy) bool {
	return r.Force && r.Resource == c.Resource && Complete(c) && c.Disk != UpToDate && c.Connection != Connected
}

// Verdict is the answer to DRBD's fence-peer handler.
type Verdict int

// The verdicts.
const (
	Wait Verdict = iota
	// Marked lets this host write alone.
	Marked
	Refused
)

// Judge answers a host's pending request. mayRun says that the host has a lease for the group.
// An earlier mark is not enough, because the evidence that ends it may be on its way to the log.
func Judge(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy, mayRun bool) Verdict {
	switch {
	case c.Disk == "":
		return Wait
	case c.Connection == Connected, c.Disk != UpToDate, c.Role != Primary && !mayRun:
		return Refused
	case marksOther(r, h) && r.Request == c.Request:
		return Marked
	}
	return Wait
}

// LossRefused says why an operator cannot make a host's copy the current one, or returns nil.
func LossRefused(r futago.MirrorRecord, h, peer futago.MemberID, own, other futago.MirrorCopy) *futago.Fact {
	otherCurrent := other.Disk == UpToDate && r.Resource != "" || own.PeerDisk == UpToDate
	otherCurrent = otherCurrent && r.Outdated != peer && !r.Lost && !reverted(r, peer, other)
	contested := Contested(r, peer, other) || Contested(r, h, own) && own.Note.Alone
	switch {
	case Obstacle(r, h, own) == nil && !contested:
		return groupfact.MirrorCurrent.New(h)
	case otherCurrent && !contested:
		return groupfact.MirrorCurrent.New(peer)
	case own.Problem != nil || !Complete(own) || own.Stalled.D() >= StallLimit:
		own.WentBack = false // which an operator may accept
		return Obstacle(futago.MirrorRecord{}, h, own)
	}
	return nil
}
