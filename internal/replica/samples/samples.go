// Package samples declares how metric history is stored. New samples are appended as
// numbered batches. The leader later rewrites them as a block, which has one chunk for each
// series, and rewrites a day of blocks as a block of hourly summaries. Apply only copies
// bytes; package timeseries knows their encoding.
package samples

import (
	"context"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Limits of one [Change]. They bound the time that apply takes.
const (
	MaxRows  = 2000    // written or deleted in each table
	MaxBytes = 4 << 20 // of the batch and the chunks
)

// Identity is what a series measures.
type Identity struct {
	Node    futago.FacilityID `json:"node"`
	Monitor string            `json:"monitor"`
	// Type is that of the check, such as cpu.
	Type   string `json:"type"`
	Metric string `json:"metric"`
	Key    string `json:"key,omitempty"`
}

// Labelled reports whether the series has the name and labels that Prometheus would give it.
// Metric is then its name, and Key its labels, as package exposition writes them. Node, which
// may be empty, and Monitor, which may be a sender, are not labels.
// Such series exist from cluster version 3. Below version 4, Monitor is empty and Key lacks node.
func (i *Identity) Labelled() bool { return i.Type == "" }

// SenderPrefix and a user's or token's name are the Monitor of a series that came by remote write.
const SenderPrefix = "remote-write:"

// Sent reports whether the series came by remote write.
func (i *Identity) Sent() bool { return strings.HasPrefix(i.Monitor, SenderPrefix) }

// Series is a stored series. IDs are not reused.
type Series struct {
	ID uint32 `json:"id"`
	Identity
	// Name is the metric name in PromQL.
	Name string `json:"name"`
	// Day is when its latest sample arrived, in days since 1970.
	Day int64 `json:"day"`
}

// Batch holds samples in the order of their arrival. Numbers are consecutive from 1.
type Batch struct {
	Number uint64 `json:"number"`
	Data   []byte `json:"data"`
}

// Block describes a set of chunks. Times are milliseconds since 1970, both included.
type Block struct {
	ID      uint32 `json:"id"`
	Summary bool   `json:"summary,omitempty"`
	// Ready is false while the block is being written or deleted.
	Ready bool  `json:"ready,omitempty"`
	First int64 `json:"first"`
	Last  int64 `json:"last"`
	// Through is the last batch whose samples it covers.
	Through uint64 `json:"through"`
	Bytes   int64  `json:"bytes"`
}

// Chunk is the part of one series in one block.
type Chunk struct {
	Block  uint32 `json:"block"`
	Series uint32 `json:"series"`
	Data   []byte `json:"data"`
}

// Change is what one log entry does to the history.
type Change struct {
	// Series are added or replaced. From cluster version 4, one may get another Identity.
	Series []Series `json:"series,omitempty"`
	Batch  Batch    `json:"batch,omitzero"`
	Block  Block    `json:"block,omitzero"`
	Chunks []Chunk  `json:"chunks,omitempty"`

	// DropBatches deletes the oldest batches up to this number, and DropBlock the first
	// chunks of a block, or the block once it is empty. Repeat them until nothing is left.
	DropBatches uint64 `json:"drop_batches,omitempty"`
	DropBlock   uint32 `json:"drop_block,omitempty"`
	// DropSeries deletes those of these series whose Day is before DropBefore.
	DropSeries []uint32 `json:"drop_series,omitempty"`
	DropBefore int64    `json:"drop_before,omitempty"`
}

// Check refuses a change that is over the limits.
func (c *Change) Check() error {
	size := len(c.Batch.Data)
	for _, chunk := range c.Chunks {
		size += len(chunk.Data)
	}
	if max(len(c.Series), len(c.Chunks), len(c.DropSeries)) > MaxRows || size > MaxBytes {
		return futago.Errorf(futago.CodeInvalid, "a change of the metric history exceeds %d rows or %d bytes", MaxRows, MaxBytes)
	}
	return nil
}

// Filter selects series. Zero fields select all.
type Filter struct {
	ID            uint32
	Node          futago.FacilityID
	Monitor, Name string
	// Label must be part of the Key of a labelled series. Monitor does not apply to those.
	Label string
	// NodeOrLabel is the Node, or the value of the label node in the Key.
	NodeOrLabel string
	// Own leaves labelled series out.
	Own bool
	// Since is the lowest Day.
	Since int64
	// After is below every ID.
	After uint32
}

// Deletions is the sequence of the changes that delete series on request.
const Deletions = "sample deletions"

// Backlog describes the stored batches. It is zero if there are none.
type Backlog struct {
	First, Last uint64
	Bytes       int64
}

// Changes has counters that rise after a commit, and never repeat for one reader.
type Changes struct {
	// All counts every change, and Series those of a stored series, such as its day or its deletion.
	All, Series uint64
}

// Reader reads the local replica. Visitors must not call it.
type Reader interface {
	// Changes does not read the database.
	Changes() Changes
	// Series visits series in no particular order.
	Series(ctx context.Context, f Filter, visit func(Series) error) error
	// SeriesByID visits those of some series that exist, and whose Day is at least since.
	SeriesByID(ctx context.Context, ids []uint32, since int64, visit func(Series) error) error
	// SeriesAfter visits up to limit series in the order of their IDs, which are never reused.
	SeriesAfter(ctx context.Context, id uint32, limit int, visit func(Series) error) error
	// Find returns the ID of a series, or 0.
	Find(ctx context.Context, name string, of Identity) (uint32, error)
	// Batches returns the batches after a number, until they have about this many bytes.
	Batches(ctx context.Context, after uint64, bytes int) ([]Batch, error)
	Backlog(ctx context.Context) (Backlog, error)
	// Blocks returns all blocks in the order of their IDs.
	Blocks(ctx context.Context) ([]Block, error)
	// Chunks visits the chunks of one series in the order of the blocks given.
	Chunks(ctx context.Context, blocks []uint32, series uint32, visit func(data []byte) error) error
	// ChunksOf is Chunks for several series, one after another.
	ChunksOf(ctx context.Context, blocks, series []uint32, visit func(series uint32, data []byte) error) error
}
