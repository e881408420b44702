package raftfsm

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/host/beat"
)

// logLimits say how much log stays behind a snapshot. A member that was away for
// longer than that gets the whole database instead of entries, so the log is
// kept by bytes and not by a number of entries: an entry is a hundred bytes or
// a megabyte.
type logLimits struct {
	bytes       int64  // that stay
	least, most uint64 // entries that stay, whatever their size
	// voteBytes is how much more stays while the third vote is stuck on an old
	// entry.
	voteBytes int64
	// racing is how many entries may be appended while a snapshot is taken.
	racing uint64
	// again is how many entries there may be from one snapshot to the next: after a
	// restart, the library takes the state machine through all of them, some 40 µs each, and
	// answers nobody meanwhile.
	again uint64
}

// DefaultKeepLog is how many bytes of log stay behind a snapshot.
const DefaultKeepLog = 256 << 20

// leastEntries stay whatever their size.
const leastEntries = 1024

// limitsFor keeps so many bytes of log.
func limitsFor(keep int64) logLimits {
	return logLimits{bytes: keep, least: leastEntries, most: 1 << 20, voteBytes: 4 * keep, racing: 8192, again: 8192}
}

// due reports whether a snapshot is, after so many bytes appended and entries applied.
func (l logLimits) due(bytes int64, entries uint64) bool {
	return bytes >= l.bytes/4 || entries >= l.again
}

// trailing returns how many entries to keep, for entries of so many bytes on
// average, a log that ends at last, and a third vote that needs it from needed
// on (0: it does not lag). forsaken says that this would be too much.
func (l logLimits) trailing(average int64, last, needed uint64) (entries uint64, forsaken bool) {
	average = max(average, 1)
	entries = min(max(uint64(l.bytes/average), l.least), l.most)
	if needed == 0 || needed > last {
		return entries, false
	}
	forVote := last - needed + 1 + l.racing
	switch {
	case forVote <= entries:
		return entries, false
	case forVote > uint64(l.voteBytes/average):
		return entries, last-needed >= entries // otherwise only the margin does not fit
	default:
		return forVote, false
	}
}

// compactLog takes snapshots, which cost next to nothing, and keeps the trailing log to
// a size in bytes.
func (n *Node) compactLog(ctx context.Context) {
	limits := limitsFor(cmp.Or(n.cfg.KeepLog, DefaultKeepLog))
	var at int64
	upTo := n.snapshots.newest()
	said := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-beat.After(time.Second):
		}
		bytes, applied := n.logs.bytes.Load(), n.raft.AppliedIndex()
		if !limits.due(bytes-at, applied-min(applied, upTo)) {
			continue
		}
		forsaken, err := n.compact(limits)
		if forsaken && !said {
			n.log.Warn("the third vote's register has been unreachable for too long: compacting the log; w gets an empty snapshot when it returns",
				"kept_bytes", limits.voteBytes)
		}
		said = forsaken
		if err != nil {
			n.log.Warn("snapshot failed", "err", err)
			continue
		}
		at, upTo = bytes, applied
	}
}

// compact takes a snapshot and lets go of the log before it. Where w is a
// register that has been away, the log from its next entry on stays, within a
// limit: w takes no data, but the library would open a snapshot for it.
func (n *Node) compact(l logLimits) (forsaken bool, err error) {
	average := n.logs.bytes.Load() / max(n.logs.entries.Load(), 1)
	var needed uint64
	if n.voter != nil {
		needed = n.voter.LogNeeded()
	}
	trailing, forsaken := l.trailing(average, n.raft.LastIndex(), needed)
	if err := n.reload(func(c *raft.ReloadableConfig) { c.TrailingLogs = trailing }); err != nil {
		return forsaken, err
	}
	if err := n.raft.Snapshot().Error(); err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return forsaken, err
	}
	return forsaken, nil
}
