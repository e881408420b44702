// Package backup is the file that futago backup makes: a tar archive compressed
// by gzip, so that in ten years ordinary tools still open it. It holds, in this order:
//
//	manifest.json  what it is a backup of, see [Manifest]
//	keys.json      the cluster's keys, sealed with a passphrase; may be missing
//	state.db       the replicated state, an SQLite database
//	SHA256SUMS     checksums of the others, as sha256sum(1) checks them
//
// A backup is written in one pass, while the database is being read. The
// checksums come last: a file without them is a part of a backup.
package backup

import (
	"encoding/hex"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Format is the version of the file's layout. A reader refuses a higher one.
const Format = 1

// Names of the parts.
const (
	manifestName = "manifest.json"
	keysName     = "keys.json"
	databaseName = "state.db"
	sumsName     = "SHA256SUMS"
)

// maxPart bounds the parts that are read into memory, in bytes.
const maxPart = 16 << 20

// Manifest says what a backup holds.
type Manifest struct {
	Format      int    `json:"format"`
	ClusterName string `json:"cluster_name"`
	ClusterID   string `json:"cluster_id"`
	// ThirdVote is the kind that the cluster had.
	ThirdVote string `json:"third_vote"`
	// Version is that of the manager MadeBy, which made the backup at MadeAt, by
	// its clock.
	Version string          `json:"version"`
	MadeBy  futago.MemberID `json:"made_by"`
	MadeAt  time.Time       `json:"made_at"`
	// Entry is the last log entry in it, of Term; Hash is the running hash there,
	// which futago status and futago verify show too.
	Entry uint64 `json:"entry"`
	Term  uint64 `json:"term"`
	Hash  string `json:"hash"`
	// DatabaseBytes is the size of the database, and of the room that a restore needs.
	DatabaseBytes int64 `json:"database_bytes"`
	// Oldest and Newest are the ends of the history; nil when there are no events.
	Oldest *Event `json:"oldest,omitempty"`
	Newest *Event `json:"newest,omitempty"`
	Users  []User `json:"users"`
	// Directories identify the managers' data directories, and Addresses are those
	// of their member links. The third vote's record names the directories too: a
	// restore takes over no other cluster's, and none of one that still runs.
	Directories []string `json:"directories"`
	Addresses   []string `json:"addresses"`
	// Keys is whether the cluster's keys are in it.
	Keys bool `json:"keys"`
	// Decisions lists what a restore will leave to an operator. Backups from before 0.6.0 have none.
	Decisions []string `json:"decisions,omitempty"`
	// Settings are from futago.toml. Backups from before 0.9.0 have none.
	Settings *config.Shared `json:"settings,omitempty"`
}

// Event is one end of the history.
type Event struct {
	ID uint64    `json:"id"`
	At time.Time `json:"at"`
}

// User is a user who can sign in after a restore.
type User struct {
	Name string      `json:"name"`
	Role futago.Role `json:"role"`
}

// FileName suggests a name: the cluster's and the time, sorting by it.
func (m Manifest) FileName() string {
	return "futago-" + m.ClusterName + "-" + m.MadeAt.UTC().Format("20060102T150405Z") + ".tar.gz"
}

// sumLine is one line of SHA256SUMS.
func sumLine(sum []byte, name string) string { return hex.EncodeToString(sum) + "  " + name + "\n" }
