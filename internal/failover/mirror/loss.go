package mirror

import (
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// DescribeLoss says what an operator gives up by keeping one host's copy. Without evidence that
// the copy is complete, it says from when writes may be missing.
func DescribeLoss(g *futago.GroupStatus, keep futago.MemberID, zone *time.Location) string {
	r, own, other := g.State.Mirror, On(g, keep), Peer(g, keep)
	since := func(times ...time.Time) string {
		var earliest time.Time
		for _, t := range times {
			if !t.IsZero() && (earliest.IsZero() || t.Before(earliest)) {
				earliest = t
			}
		}
		if earliest.IsZero() {
			return "an unknown time"
		}
		return earliest.In(zone).Format(time.DateTime + " MST")
	}
	var lines []string
	say := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	switch {
	case reverted(r, keep, own):
		say("Host %s has gone back in time. Its copy may lack everything that was written since %s.", keep, since(own.Note.At))
	case r.Outdated == other && !r.Lost && On(g, other).Note.Alone:
		say("The copy on host %s has served alone. The writes that only it has will be lost.", other)
	case !r.Doubted.IsZero():
		say("The log has lost a part of its history, in which host %s may have run alone.", other)
		say("Everything that was written since %s may be missing from the copy on host %s.", since(r.Doubted, own.Note.At), keep)
	case r.Outdated == keep || r.Lost:
		say("The copy on host %s lacks everything that was written since %s.", keep, fact.Text(Since(r, zone)))
	default:
		say("DRBD cannot confirm that the copy on host %s is current. Everything that was written since %s may be missing.", keep, since(own.Note.At))
	}
	say("Once the loss is accepted, the copy on host %s overwrites that on host %s as soon as they connect.", keep, other)
	return strings.Join(lines, "\n")
}
