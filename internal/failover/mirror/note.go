package mirror

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// StampInterval is the shortest time between two stamps of a copy.
const StampInterval = 4 * time.Second

// FirstNote is the note of a host that has none. A stamp of 0 is that of a release without notes.
var FirstNote = futago.MirrorNote{Stamp: 1}

// Noted returns the note that follows from a reading, and from the other host's note if that is known.
func Noted(n futago.MirrorNote, c futago.MirrorCopy, peer *futago.MirrorPeer) futago.MirrorNote {
	primary := c.Role == Primary && !c.Suspended
	servesPeer := c.Connection == Connected && c.PeerDisk == Diskless
	switch {
	case c.Disk != UpToDate:
	case c.PeerDisk == UpToDate:
		n.Alone = false
	case primary, servesPeer:
		n.Alone = true
	}
	if peer != nil {
		n.PeerStamp = max(n.PeerStamp, peer.Note.Stamp)
	}
	return n
}

// WentBack reports whether the other host remembers a later state of this one than it has itself.
// Only the host can judge that: the leader may get its reports out of order.
func WentBack(n futago.MirrorNote, peer *futago.MirrorPeer) bool {
	return peer != nil && peer.Note.PeerStamp > n.Stamp
}

// Emptied returns the note of a copy that has been emptied. Neither host is then behind the other's note.
func Emptied(n futago.MirrorNote, peer *futago.MirrorPeer) futago.MirrorNote {
	return futago.MirrorNote{Stamp: max(n.Stamp, peer.Note.PeerStamp), PeerStamp: peer.Note.Stamp}
}

// MayConnect reports whether DRBD may compare the copies. It would take a reverted copy for one that
// was only disconnected, and resynchronise too little, or in the wrong direction.
func MayConnect(r futago.MirrorRecord, c futago.MirrorCopy, peer *futago.MirrorPeer) bool {
	if peer == nil || c.Role == Primary {
		return true
	}
	return peer.Disk != "" && r.Reverted == "" && !WentBack(c.Note, peer)
}

// marks reports whether the record lets the other copy replace a host's.
func marks(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy) bool {
	return r.Resource == c.Resource && r.Outdated == h && c.Role == Secondary
}

// protected reports whether a marked copy may hold writes that the mark does not account for.
func protected(r futago.MirrorRecord, c futago.MirrorCopy) bool {
	return !r.Accepted && Complete(c) && (c.Note.Alone || !r.Doubted.IsZero())
}

// Discards reports whether a host's copy loses a split brain. A leader that uses no notes cannot
// record an accepted loss, so its mark has to suffice.
func Discards(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy, peer *futago.MirrorPeer) bool {
	return marks(r, h, c) && (peer == nil || !protected(r, c))
}

// MustEmpty reports whether a host has to prepare its copy for a full copy from the other one.
func MustEmpty(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy, peer *futago.MirrorPeer) bool {
	if peer == nil || r.Reverted == "" || r.Lost || !marks(r, h, c) {
		return false
	}
	source := Complete(futago.MirrorCopy{Disk: peer.Disk})
	servedAlone := c.Note.Alone && Complete(c) && !r.Accepted
	return source && !servedAlone && !c.Emptied && c.Disk != Diskless
}

// Contested reports whether a host's marked copy stays apart from the other until a loss is accepted.
func Contested(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy) bool {
	return r.Outdated == h && !r.Lost && protected(r, c) && c.Connection != Connected
}

// afterRevert returns the record of a mirror whose host h has gone back in time.
func afterRevert(r futago.MirrorRecord, h futago.MemberID, now time.Time) futago.MirrorRecord {
	r.Reverted = h
	switch {
	case r.Resource == "":
	case marksOther(r, h):
		r.Lost = true
		r.Accepted = false
		r.Force = false
	default:
		r = marked(r, h, futago.MirrorCopy{}, now)
		r.Written = true
	}
	return r
}

// reverted reports whether a host's copy is from the past, and no operator has chosen it.
func reverted(r futago.MirrorRecord, h futago.MemberID, c futago.MirrorCopy) bool {
	if r.Reverted == "" {
		return c.WentBack
	}
	chosen := r.Accepted && r.Outdated != h
	return r.Reverted == h && !chosen
}

// AfterLostHistory returns what remains of a record when the log lacks what happened from a time on.
// Either copy may have served alone since then, so the record begins again from what DRBD shows.
func AfterLostHistory(r futago.MirrorRecord, from time.Time) futago.MirrorRecord {
	for _, earlier := range []time.Time{r.Since, r.Doubted} {
		if !earlier.IsZero() && earlier.Before(from) {
			from = earlier
		}
	}
	return futago.MirrorRecord{Doubted: from}
}
