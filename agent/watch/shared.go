package watch

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/text/bytetext"
)

const (
	// refusedPause is the time between claims while this agent does not serve the node.
	refusedPause = 2 * time.Second
	// unsupportedPause is that while the cluster keeps no records.
	unsupportedPause = 30 * time.Second
	// changePause is the least time between two reports of a file that keeps changing in place.
	changePause = 30 * time.Second
)

var errSuperseded = errors.New("another agent holds the record")

// shared is the agent's view of a node's replicated record; see package consumed.
type shared struct {
	held       bool
	superseded bool // nothing is reported until the next claim
	nextClaim  time.Time
	takeovers  int

	since time.Time
	edit  consumed.Edit
	files map[string]consumed.File // nil until the first claim is answered
	gone  map[string]consumed.File // recorded files that this host has seen vanish
	// changedAt has when a change in place was last reported, for changePause.
	changedAt map[string]time.Time
	dirty     bool // the record may differ from the last scan
}

// release schedules the next claim.
func (s *shared) release(pause time.Duration) {
	s.held = false
	s.nextClaim = time.Now().Add(pause)
}

// scanned notes the outcome of a scan. Files that vanish with their directory may be on another host.
func (s *shared) scanned(before, now Seen) {
	s.dirty = true
	if before.Directory != now.Directory {
		return
	}
	for path := range before.Known {
		_, present := now.Known[path]
		f, recorded := s.files[path]
		if recorded && !present {
			s.gone[path] = f
		}
	}
}

// claim asks for the record if that is due. The channel, which may be nil, says when to call again.
func (x *watcher) claim(ctx context.Context) <-chan time.Time {
	x.mu.Lock()
	wanted := x.looking != nil && x.state.Known != nil && !x.shared.held
	wait := time.Until(x.shared.nextClaim)
	claim := consumed.Claim{Watch: x.state.Watch, Journal: x.state.Journal, Now: time.Now()}
	x.mu.Unlock()
	if !wanted {
		return nil
	}
	if wait > 0 {
		return time.After(wait)
	}
	var rec consumed.Record
	err := x.o.Managers.Send(ctx, consumed.ClaimPath, claim, &rec)
	if err == nil {
		err = x.adopt(rec)
	}
	if err != nil {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.shared.superseded = true
		x.shared.release(refusedPause)
	}
	return time.After(refusedPause)
}

// adopt takes the answer to a claim. If another agent has held the record since this one, the cache is void.
func (x *watcher) adopt(rec consumed.Record) error {
	present := x.stillPresent(rec.Since)
	x.mu.Lock()
	defer x.mu.Unlock()
	next := x.state
	next.Epoch = rec.Epoch
	takeover := rec.Epoch > max(x.state.Epoch, 1)
	if takeover {
		next.inherit(rec.Files, present)
	}
	if next.Epoch != x.state.Epoch {
		if err := x.keep(next); err != nil {
			x.o.Logger.Warn("cannot save the file watch state", "path", x.path, "err", err)
			return err
		}
	}
	if takeover {
		x.shared.takeovers++
	}
	x.shared = shared{
		held: true, dirty: true, takeovers: x.shared.takeovers, since: rec.Since, edit: rec.Edit,
		files: map[string]consumed.File{}, gone: map[string]consumed.File{}, changedAt: map[string]time.Time{},
	}
	maps.Copy(x.shared.files, rec.Files)
	if rec.Epoch == 0 {
		x.shared.release(unsupportedPause)
	}
	return nil
}

// stillPresent returns the waiting files that are unchanged, and newer than the record.
// It holds no lock, because a share may hang.
func (x *watcher) stillPresent(since time.Time) []found {
	x.mu.Lock()
	waiting := slices.Clone(x.state.Found)
	x.mu.Unlock()
	return slices.DeleteFunc(waiting, func(f found) bool {
		return fileIdentity(bytetext.Decode(f.Path)) != f.Identity || arrivedBefore(f.Path, since)
	})
}

// inherit starts over from another host's record. Unrecorded files that have settled stay in the
// queue. Otherwise two agents of one node could take the record from each other for ever.
func (s *state) inherit(recorded map[string]consumed.File, waiting []found) {
	s.Inherits = true
	s.Edit = consumed.Edit{} // the record has the time that counts
	s.Seen = Seen{Known: map[string]Stamp{}, Identities: map[string]string{}}
	s.Found = nil
	for _, f := range waiting {
		if !alike(recorded[f.Path], f.stamp().with(f.Identity), s.Watch.Changed) {
			s.Found = append(s.Found, f)
			s.Known[f.Path] = f.stamp()
			s.Identities[f.Path] = f.Identity
		}
	}
}

func (f *found) stamp() Stamp { return Stamp{f.Size, f.ModTime.UnixNano()} }

// reportable returns the files to report now. Those of a node that has left are its next host's to find.
func (x *watcher) reportable() []found {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.shared.superseded {
		return x.state.Found
	}
	if x.left {
		x.state.Found = nil
	}
	return nil
}

// fileReport has its file's age computed for each attempt.
type fileReport struct {
	consumed.Report
	Found    *report    `json:"found,omitempty"`
	Replaced *overtaken `json:"replaced,omitempty"`
}

func (x *watcher) reportFile(ctx context.Context, f found) error {
	r := fileReport{
		Found: (*report)(&f), Replaced: &overtaken{x, f},
		Files: map[string]consumed.File{f.Path: f.stamp().with(f.Identity)},
	}
	return x.commit(ctx, r)
}

// commit sends a report, and applies it to the view of the record.
func (x *watcher) commit(ctx context.Context, r fileReport) error {
	x.mu.Lock()
	r.Watch = x.state.Watch
	r.Journal = x.state.Journal
	x.mu.Unlock()
	var holder consumed.Holder
	err := x.o.Managers.Send(ctx, consumed.ReportPath, r, &holder)
	x.mu.Lock()
	defer x.mu.Unlock()
	switch {
	case holder.Supersedes(r.Journal), futago.CodeOf(err) == futago.CodeForbidden:
		x.shared.superseded = true
		x.shared.release(0)
		x.tell()
		return errSuperseded
	case err != nil || !x.shared.held:
		return err
	case holder.Epoch == 0: // the record was deleted
		x.shared.release(0)
		x.tell()
	}
	maps.Copy(x.shared.files, r.Files)
	maps.Copy(x.shared.files, r.Changed)
	for _, path := range r.Gone {
		delete(x.shared.files, path)
		delete(x.shared.gone, path)
	}
	x.state.Skipped.Count -= r.Skipped.Count
	if r.Skipped.Count > 0 {
		return x.keep(x.state)
	}
	return nil
}

// share records the changes that start no session. An idle watch has none.
func (x *watcher) share(ctx context.Context) {
	for {
		r := x.changes()
		if !r.HasChanges() {
			return
		}
		if err := x.commit(ctx, fileReport{Report: r}); err != nil {
			if ctx.Err() == nil && !errors.Is(err, errSuperseded) {
				x.o.Logger.Warn("cannot record the consumed files", "path", x.path, "err", err)
			}
			return
		}
	}
}

// changes returns the next part of what the record lacks.
func (x *watcher) changes() (r consumed.Report) {
	x.mu.Lock()
	defer x.mu.Unlock()
	s := &x.shared
	if !s.held || !s.dirty || x.state.Inherits {
		return r
	}
	waiting := map[string]bool{}
	for _, f := range x.state.Found {
		waiting[f.Path] = true
	}
	r.Skipped = x.state.Skipped
	r.Files, r.Changed = map[string]consumed.File{}, map[string]consumed.File{}
	maps.DeleteFunc(s.changedAt, func(_ string, at time.Time) bool { return time.Since(at) >= changePause })
	postponed := false
	for path, stamp := range x.state.Known {
		f, recorded := stamp.with(x.state.Identities[path]), s.files[path]
		switch {
		case waiting[path] || len(r.Files)+len(r.Changed) == consumed.MaxChanges:
		case !alike(recorded, f, x.state.Watch.Changed):
			r.Files[path] = f
		case recorded.Size == f.Size && recorded.ModTime == f.ModTime:
		case !s.changedAt[path].IsZero():
			postponed = true
		default:
			r.Changed[path], s.changedAt[path] = f, time.Now()
		}
	}
	gone := s.obsolete(x.state.Known)
	r.Gone = gone[:min(len(gone), consumed.MaxChanges-len(r.Files)-len(r.Changed))]
	s.dirty = len(r.Files)+len(r.Gone)+len(r.Changed) > 0 || postponed
	return r
}

// obsolete returns the recorded files that have vanished, or else the oldest absent ones of a full record.
func (s *shared) obsolete(present map[string]Stamp) []string {
	isPresent := func(path string) bool {
		_, found := present[path]
		return found
	}
	maps.DeleteFunc(s.gone, func(path string, f consumed.File) bool { return isPresent(path) || s.files[path] != f })
	if len(s.gone) > 0 || len(s.files) <= consumed.MaxFiles {
		return slices.Collect(maps.Keys(s.gone))
	}
	absent := slices.DeleteFunc(slices.Collect(maps.Keys(s.files)), isPresent)
	slices.SortFunc(absent, func(a, b string) int { return cmp.Compare(s.files[a].ModTime, s.files[b].ModTime) })
	return absent
}
