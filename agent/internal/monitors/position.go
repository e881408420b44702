package monitors

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/futago/futago/agent/internal/logtail"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// claimTimeout limits a claim, because checks continue while no manager answers.
	claimTimeout = 2 * time.Second
	// patientClaims may fail without a result, as during a failover.
	patientClaims = 5
	// unsupportedPause is the time between claims while the cluster replicates no positions.
	unsupportedPause = 30 * time.Second
	// shareInterval is how far the replicated position may lag while no record matches.
	shareInterval = 5 * time.Minute
)

// position is how far a node's log has been read. The managers replicate it (see
// [monitoring.LogClaimPath]), and the outbox has this agent's copy.
type position struct {
	w     *worker
	state logtail.State

	parts    logtail.Parts // as the managers have them once the outbox is delivered
	sharedAt time.Time

	claimedAt  time.Time
	rejections uint64 // of reports, before that claim
	failures   int    // of claims, in a row
}

func (p *position) reader() monitoring.LogReader {
	return monitoring.LogReader{Log: p.w.Check.Log.Key(), Epoch: p.state.Epoch}
}

// claim makes this agent the log's reader, if that is in doubt. It fails only if reading must wait.
func (p *position) claim(ctx context.Context) error {
	rejections := p.w.m.rejections.Load()
	answered := !p.claimedAt.IsZero()
	upgradeDue := p.state.Epoch == 0 && time.Since(p.claimedAt) > unsupportedPause
	if answered && !upgradeDue && rejections == p.rejections {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, min(claimTimeout, p.w.Timeout.D()/2))
	defer cancel()
	var progress monitoring.LogProgress
	err := p.w.m.managers.Send(ctx, monitoring.LogClaimPath, monitoring.LogClaim{Monitor: p.w.Monitor, Node: p.w.Node, LogReader: p.reader()}, &progress)
	if err != nil {
		p.failures++
		// With an epoch, the leader can drop what another host reads too.
		findsOnlyTheEnd := p.state.Changed.IsZero() && !p.w.Check.Log.FromStart
		if answered || p.state.Epoch > 0 || findsOnlyTheEnd {
			return nil
		}
		return err
	}
	p.claimedAt = time.Now()
	p.rejections = rejections
	p.failures = 0
	p.parts = logtail.Parts{}
	maps.Copy(p.parts, progress.Parts)
	p.sharedAt = time.Time{}
	inherited, complete := p.parts.Inherit()
	if complete && progress.Epoch != p.state.Epoch {
		p.state = inherited
	}
	p.state.Epoch = progress.Epoch
	return nil
}

// advance moves a batch to the outbox, with the parts of the position that it changes.
func (p *position) advance(b *logtail.Batch, now time.Time) error {
	changed := b.State.Changed.Equal(now)
	if !changed && !p.sharedAt.IsZero() {
		return nil
	}
	var entries []monitoring.Entry
	add := func(e monitoring.Entry, joined bool) {
		e.At = cmp.Or(e.At, now)
		e.Joined = joined && len(entries) > 0
		if p.state.Epoch > 0 {
			e.Reader = p.reader()
		}
		entries = append(entries, e)
	}
	if p.w.operates(now) {
		for i := range b.Lines {
			add(monitoring.Entry{At: b.Lines[i].At, Line: &b.Lines[i]}, true)
		}
	}
	changes := p.changes(b, now)
	for i := range changes {
		add(monitoring.Entry{Part: &changes[i]}, i < logtail.MaxParts)
	}
	if b.Skipped > 0 || b.Rotated {
		add(monitoring.Entry{Gap: &monitoring.LogGap{File: p.w.Check.Log.Source(), Bytes: b.Skipped, Rotated: b.Rotated}}, false)
	}
	if err := p.w.m.outbox.add(p.w.Assignment, &b.State, entries...); err != nil {
		return err
	}
	p.state = b.State
	p.parts.Apply(changes)
	if len(changes) > 0 || p.sharedAt.IsZero() {
		p.sharedAt = now
	}
	return nil
}

// changes returns the parts to replicate now.
func (p *position) changes(b *logtail.Batch, now time.Time) []monitoring.LogPart {
	if p.state.Epoch == 0 || b.State.Changed.IsZero() {
		return nil
	}
	changes, urgent := p.parts.Changes(b)
	// Without files, the disk may have left with the node, whose next host needs the cursors.
	due := b.Files > 0 && now.Sub(p.sharedAt).Abs() > shareInterval
	if urgent || due {
		return changes
	}
	return nil
}
