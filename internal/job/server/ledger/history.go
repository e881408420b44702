package ledger

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
)

// Histories has the latest arrivals at each path, by [HistoryKey]. They outlive their files and triggers.
const Histories record.Class[History] = "path history"

// History is the latest arrivals at one path of a node, the oldest first.
type History struct {
	Key      string    `json:"key"`
	Updated  time.Time `json:"updated"`
	Arrivals []Arrival `json:"arrivals"`
}

// Arrival is one file that has become a piece of work.
type Arrival struct {
	consumed.File
	Work string `json:"work"`
	// Purpose is [work.Record.Purpose].
	Purpose string `json:"purpose"`
	// Triggers are those that have reported it.
	Triggers []string `json:"triggers"`
	// LostAs has the IDs that its work had in a lost history, where another host of the node reported it.
	LostAs []string `json:"lost_as,omitempty"`
}

// HistoryKey identifies the node and path of some work's file.
func HistoryKey(r *work.Record) string {
	a := work.ArrivalOf(r.Cause)
	sum := sha256.Sum256([]byte(string(a.Node) + ":" + a.Path))
	return hex.EncodeToString(sum[:16])
}

// HasLaterFile reports whether another file has arrived at the path of some work since its own.
func (l Ledger) HasLaterFile(ctx context.Context, r *work.Record) (bool, error) {
	h, found, err := Histories.Get(ctx, l.Records(), HistoryKey(r))
	own := slices.IndexFunc(h.Arrivals, func(a Arrival) bool { return a.Work == r.ID })
	if own < 0 { // it is older than all that are kept
		return found, err
	}
	return slices.ContainsFunc(h.Arrivals[own:], func(a Arrival) bool { return a.File != h.Arrivals[own].File }), err
}
