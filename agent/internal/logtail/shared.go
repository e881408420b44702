package logtail

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// MaxParts is the number of parts that fit into a report beside the records of a batch.
const MaxParts = 50

// changedPart holds State.Changed. It is written last, so a position without it is incomplete.
const changedPart = "changed"

// pathPart holds State.Path.
const pathPart = "path"

// journalPart holds State.Journal.
const journalPart = "journal"

// Parts is a state as the managers replicate it: one part for each cursor, so that a growing
// file rewrites only its own.
type Parts map[string]json.RawMessage

// key is the same while a file only grows beyond its fingerprint.
func (c *Cursor) key() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q %q", c.Inode, c.Name, c.Head))
	return hex.EncodeToString(sum[:12])
}

// Changes returns what brings the replicated parts up to date with a batch. The first MaxParts
// include the cursors that passed its records. Unless the changes are urgent, another host
// could do without them: it would only read again what matched nothing.
func (p Parts) Changes(b *Batch) (changes []monitoring.LogPart, urgent bool) {
	var later []monitoring.LogPart
	kept := map[string]bool{changedPart: true, pathPart: true}
	path, _ := json.Marshal(b.State.Path)
	if !bytes.Equal(p[pathPart], path) {
		later = append(later, monitoring.LogPart{Key: pathPart, Value: path})
		urgent = true
	}
	if b.State.Journal != "" {
		cursor, _ := json.Marshal(b.State.Journal)
		kept[journalPart] = true
		if !bytes.Equal(p[journalPart], cursor) {
			later = append(later, monitoring.LogPart{Key: journalPart, Value: cursor})
			urgent = urgent || len(b.Lines) > 0 || b.Rotated || p[journalPart] == nil
		}
	}
	// After a truncation, a missing cursor may have the key of a live one, which follows it.
	for _, c := range slices.Backward(slices.Concat(b.State.Elsewhere, b.State.Cursors)) {
		c.Missing = time.Time{}
		part := monitoring.LogPart{Key: c.key()}
		part.Value, _ = json.Marshal(c) // plain fields
		switch {
		case kept[part.Key]:
		case b.moved[part.Key]:
			changes = append(changes, part)
		case !bytes.Equal(p[part.Key], part.Value):
			later = append(later, part)
		}
		kept[part.Key] = true
		urgent = urgent || p[part.Key] == nil
	}
	for key := range p {
		if !kept[key] {
			later = append(later, monitoring.LogPart{Key: key})
		}
	}
	urgent = urgent || len(changes) > 0 || p[changedPart] == nil
	if !urgent && len(later) == 0 {
		return nil, false
	}
	changed, _ := json.Marshal(b.State.Changed)
	return append(slices.Concat(changes, later), monitoring.LogPart{Key: changedPart, Value: changed}), urgent
}

// Apply makes the changes.
func (p Parts) Apply(changes []monitoring.LogPart) {
	for _, part := range changes {
		p[part.Key] = part.Value
		if part.Value == nil {
			delete(p, part.Key)
		}
	}
}

// Inherit returns the state with which another host continues, if the parts are complete.
func (p Parts) Inherit() (s State, complete bool) {
	if err := json.Unmarshal(p[changedPart], &s.Changed); err != nil {
		return s, false
	}
	s.Inherits = true
	_ = json.Unmarshal(p[pathPart], &s.Path)       // without one, no edit is assumed
	_ = json.Unmarshal(p[journalPart], &s.Journal) // files have none
	for key, doc := range p {
		var c Cursor
		if key != changedPart && json.Unmarshal(doc, &c) == nil && c.Offset >= int64(len(c.Tail)) {
			s.Elsewhere = append(s.Elsewhere, c)
		}
	}
	// Of two cursors that fit a file, the newer one comes first and wins.
	slices.SortFunc(s.Elsewhere, func(a, b Cursor) int {
		return cmp.Or(cmp.Compare(b.Modified, a.Modified), cmp.Compare(b.Offset, a.Offset))
	})
	return s, true
}

// sought returns the cursors whose files may have been renamed.
func (s *State) sought() []Cursor {
	if s.Inherits {
		return s.Elsewhere
	}
	return s.Cursors
}

// adopt gives other hosts' cursors to the files that have none, and returns the rest.
func adopt(files []*file, elsewhere []Cursor, now time.Time) []Cursor {
	rest := identify(files, elsewhere)
	for i := range rest {
		rest[i].Missing = cmp.Or(rest[i].Missing, now)
	}
	return rest[:min(len(rest), maxFiles)]
}

// skipForeign skips the contents of a new host's own files, which may go back for years, and
// returns their size. A recent file among the previous host's was created during the move, and is read.
func skipForeign(files []*file, inherited State) (skipped int64) {
	continued := func(f *file) bool {
		truncated := func(c Cursor) bool { return c.Name == f.name && c.Inode == f.Inode && c.Offset > f.Size }
		return f.cursor != nil || slices.ContainsFunc(inherited.Elsewhere, truncated)
	}
	sameDisk := len(inherited.Elsewhere) == 0 || slices.ContainsFunc(files, continued)
	skipAdded(files, inherited.Path)
	for _, f := range files {
		recent := f.Modified >= inherited.Changed.Add(-remember).UnixNano()
		if f.cursor != nil || f.role == renamed || sameDisk && recent {
			continue
		}
		f.cursor = f.end()
		if f.role == current {
			skipped += f.Size
		}
	}
	return skipped
}
