// Package consumed is the replicated record of the files that a trigger has consumed on a node.
//
// One agent at a time holds a record. When the node moves, its new agent claims the record and
// continues from it, and the leader rejects what the former holder still reports. A trigger that
// replaces another on the same path continues from its record in the same way.
package consumed

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Paths of the agents' API.
const (
	ClaimPath  = "/agent/v1/watches/claim"
	ReportPath = "/agent/v1/watches/report"
)

// Limits.
const (
	// MaxFiles is the size of a record: twice what may match a path, because hosts may have different files.
	MaxFiles = 20_000
	// MaxChanges is the number of files in a report.
	MaxChanges     = 200
	MaxReportBytes = 2 << 20
)

const (
	// WriterGrace is how long a file may wait for its writer without a warning.
	WriterGrace = 10 * time.Minute
	// WriterRepeat is how often an agent repeats [Writer] while a file waits, for a new leader.
	WriterRepeat = time.Minute
	// Succession is the longest time between adding one trigger and removing another, in either
	// order, for the new one to continue the record of the old one.
	Succession = 10 * time.Minute
)

// Key identifies the record of a watch. It stays the same through any edit but that of the directory.
func Key(w futago.FileWatch) string {
	directory := w.Path[:strings.LastIndexAny(w.Path, `/\`)+1]
	doc, _ := json.Marshal([]string{w.Trigger, string(w.Facility), directory})
	sum := sha256.Sum256(doc)
	return hex.EncodeToString(sum[:16])
}

// File is one version of a file. It has no device number, because those differ between hosts.
type File struct {
	Size    int64 `json:"size"`
	ModTime int64 `json:"mod_time"`
	// Identity has the inode with its birth time, and the time of its last change.
	Identity string `json:"identity,omitempty"`
}

// SameInode reports whether two versions are known to be of one file.
func (f File) SameInode(other File) bool {
	inode, _, known := strings.Cut(f.Identity, " ")
	return known && strings.HasPrefix(other.Identity, inode+" ")
}

// ArrivedAt returns when this version came to its directory. That is the time of the inode's last
// change where the identity has it, because a copy may keep an older modification time.
func (f File) ArrivedAt() time.Time {
	var inode string
	var seconds, nanoseconds int64
	if _, err := fmt.Sscanf(f.Identity, "%s %d.%d", &inode, &seconds, &nanoseconds); err != nil {
		return time.Unix(0, f.ModTime)
	}
	return time.Unix(seconds, nanoseconds)
}

// Entry is a file as the leader stores it.
type Entry struct {
	File
	// Arrival is the work that the file's trigger has recorded for it, if any.
	Arrival string `json:"arrival,omitzero"`
	// Changed says that the file has changed in place since.
	Changed bool `json:"changed,omitzero"`
}

// Claim asks for the record of a watch. Repeating it changes nothing.
type Claim struct {
	Watch futago.FileWatch `json:"watch"`
	// Journal names the claimant.
	Journal string    `json:"journal"`
	Now     time.Time `json:"now"`
}

// Holder says who holds a record.
type Holder struct {
	Journal string `json:"journal"`
	// Epoch counts the holders. It is 0 while there is no record.
	Epoch uint64 `json:"epoch"`
	// Since is when the record began, by its first holder's clock.
	Since time.Time `json:"since"`
	// Path is that of the watch at the last claim.
	Path string `json:"path"`
	Edit Edit   `json:"edit,omitzero"`
	// Watch is the one that the record is for. It is zero while the record is being deleted.
	Watch futago.FileWatch `json:"watch,omitzero"`
	// Added and Removed are when that watch began and when its trigger was removed, by the leader's clock.
	Added   time.Time `json:"added,omitzero"`
	Removed time.Time `json:"removed,omitzero"`
}

// Edit is the last change of a watch's file name pattern. For the files that only the new
// pattern matches, the watch begins then.
type Edit struct {
	Former string    `json:"former"` // path
	At     time.Time `json:"at"`     // by an agent's clock
}

// After returns the holder after a claim.
func (h Holder) After(c Claim) Holder {
	if h.Epoch == 0 {
		h.Since = c.Now.UTC()
	} else if h.Path != c.Watch.Path {
		h.Edit = Edit{h.Path, c.Now.UTC()}
	}
	if h.Journal != c.Journal {
		h.Epoch++
	}
	h.Journal = c.Journal
	h.Path = c.Watch.Path
	return h
}

// Supersedes reports whether the record belongs to another journal.
func (h Holder) Supersedes(journal string) bool { return h.Epoch > 0 && h.Journal != journal }

// Record answers a [Claim].
type Record struct {
	Holder
	Files map[string]File `json:"files,omitempty"`
}

// Report changes a record. It is answered with the [Holder], and has no effect if that supersedes it.
type Report struct {
	Watch   futago.FileWatch `json:"watch"`
	Journal string           `json:"journal"`
	// Found starts a session. Files then has only that file.
	Found *futago.FileFound `json:"found,omitempty"`
	Files map[string]File   `json:"files,omitempty"`
	Gone  []string          `json:"gone,omitempty"`
	// Skipped are files on a new host that are older than the record.
	Skipped Skipped `json:"skipped,omitzero"`
	// Replaced says that the path of Found already holds a later arrival.
	Replaced bool `json:"replaced,omitempty"`
	// Changed are recorded files that have changed in place, in a watch that ignores changes.
	Changed map[string]File `json:"changed,omitempty"`
	// Writer is news of a file that waits for its writer.
	Writer *Writer `json:"writer,omitempty"`
	// Left are the files that a watch had not reported when it ended.
	Left map[string]File `json:"left,omitempty"`
	// Verdict answers the leader's order to check a file. Such a report changes no record.
	Verdict *Verdict `json:"verdict,omitempty"`
}

// HasChanges reports whether there is anything to record. An empty report only asks for the holder.
func (r *Report) HasChanges() bool {
	return len(r.Files)+len(r.Gone)+len(r.Changed)+r.Skipped.Count > 0
}

// Writer names a file that has waited for its writer for [WriterGrace].
type Writer struct {
	// Path is empty once no such file is left.
	Path string `json:"path,omitempty"`
}

// Skipped counts files, and names one of them.
type Skipped struct {
	Count   int    `json:"count"`
	Example string `json:"example"`
}

const maxPath, maxName = 16 << 10, 512

// Check refuses a report that is over the limits.
func (r *Report) Check() error {
	valid := r.Journal != "" && len(r.Journal) <= maxName && len(r.Files)+len(r.Gone)+len(r.Changed)+len(r.Left) <= MaxChanges
	if r.Verdict != nil {
		valid = len(r.Verdict.Refusal) <= maxPath
	}
	for _, f := range r.Changed {
		valid = valid && len(f.Identity) <= maxName
	}
	for path, f := range r.Files {
		valid = valid && path != "" && len(path) <= maxPath && len(f.Identity) <= maxName
	}
	if r.Found != nil {
		_, listed := r.Files[r.Found.Path]
		own := r.Found.Trigger == r.Watch.Trigger && r.Found.Facility == r.Watch.Facility && r.Found.Journal == r.Journal
		valid = valid && listed && own && len(r.Files) == 1
	}
	if !valid {
		return futago.Errorf(futago.CodeInvalid, "the report of a file watch is malformed or too large")
	}
	return nil
}
