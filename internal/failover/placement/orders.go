package placement

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// Orders returns what a host is to do. Their revision follows from what they say and from the
// steps of the groups that the host has, so that it is the same under each leader, and never
// that of an earlier step. Whoever answers a report with them has verified after the report had
// come in that he leads.
func (w *World) Orders(h futago.MemberID) futago.GroupOrders {
	o := futago.GroupOrders{Lease: futago.Duration(w.grantedLease()), Linger: w.lingers(h)}
	last := true
	content := w.appendPeer(make([]byte, 0, 512), h)
	for i := range w.Groups {
		g := &w.Groups[i]
		s := w.state(g.Name)
		if s == nil || !observes(g, s, h) {
			continue
		}
		x, step := futago.GroupOrder{Group: *g, Grant: s.Grant}, uint64(0)
		x.Revoked = s.Leaving || s.Host == ""
		x.Undecided = s.Adopts && s.Host == ""
		x.Stopped = stoppedSince(s)
		x.Survey = surveyRequest(s)
		x.Checked = s.Checked
		if x.Undecided {
			content = append(content, 1)
		}
		if x.Survey != 0 {
			content = binary.BigEndian.AppendUint64(content, x.Survey)
		}
		if mirror.Of(g) != "" {
			x.Mirror = s.Mirror
			x.MirrorHeld = s.Held
			x.MirrorPeer = w.mirrorPeer(g, s, h)
			content = strconv.AppendBool(binary.BigEndian.AppendUint64(content, s.Mirror.Version), s.Held)
		}
		if len(s.Paused) > 0 {
			x.Unwatched = groupdef.Unwatched(g, s.Paused)
			x.Group.Monitors = slices.DeleteFunc(slices.Clone(g.Monitors), func(m futago.GroupMonitor) bool { return slices.Contains(s.Paused, m.Name) })
			content = append(content, strings.Join(s.Paused, " ")...)
		}
		if s.Host == h {
			last, step, x.Within = false, s.Step, s.Within
			mayRunElsewhere := w.mayCollide(g, s, h) || w.awaitsSeizer(g, s, h) || w.mayBeSuperseded(g, s)
			x.Run = !s.Leaving && !w.awaitsPerson(g, s) && !mayRunElsewhere
			if x.Run {
				x.Event = s.Event
				x.Held = s.Held
				x.Exempt = s.Exempt
				x.Overlaps = s.Overlaps
				x.Lapsed = s.Lapsed
				x.Renewable = true
			}
		}
		o.Groups = append(o.Groups, x)
		content = append(append(content, g.Name...), 0)
		for _, n := range [...]uint64{g.Revision, s.Grant, step} {
			content = binary.BigEndian.AppendUint64(content, n)
		}
		content = strconv.AppendBool(content, x.Run)
	}
	if host := w.host(h); last && host.Final != futago.FinalNone {
		o.Final, o.Step = host.Final, host.Step
		content = binary.BigEndian.AppendUint64(append(content, o.Final...), o.Step)
	}
	sum := sha256.Sum256(content)
	o.Revision = hex.EncodeToString(sum[:8])
	return o
}
