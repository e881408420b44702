package destination

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"

	"github.com/futago/futago/internal/replica/record"
)

// Cursor is the last batch of samples, or the last event, that a destination has received.
type Cursor struct {
	Samples bool   `json:"samples,omitempty"`
	Last    uint64 `json:"last"`
	// NextRepeats is the first event whose repeats are not sent yet. It is 0 without [Destination.GetsRepeats].
	NextRepeats uint64 `json:"next_repeats,omitzero"`
	// Held is what the cursor has passed although the receiver has yet to take it. It is sorted, and has no overlaps.
	Held []Held `json:"held,omitzero" since:"9"`
	// Problem is the last failure since the destination had no backlog.
	Problem string `json:"problem,omitzero" since:"9"`
}

// Held is the events, or the series, with the IDs From to To.
type Held struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	// After is the last batch from which the receiver has the samples of these series.
	After uint64 `json:"after,omitzero"`
}

// Holds reports whether an event or a series is held.
func (c Cursor) Holds(id uint64) bool {
	i, _ := slices.BinarySearchFunc(c.Held, id, func(h Held, id uint64) int { return cmp.Compare(h.To, id) })
	return i < len(c.Held) && c.Held[i].From <= id
}

// Complete returns the last batch of samples that the receiver has whole.
func (c Cursor) Complete() uint64 {
	last := c.Last
	for _, h := range c.Held {
		last = min(last, h.After)
	}
	return last
}

// Cursors are stored under their destinations' names.
const Cursors record.Class[Cursor] = "destination cursor"

// Forwarded returns the last batch of samples that all destinations have received.
func Forwarded(ctx context.Context, r record.Reader) (uint64, error) {
	all, err := Cursors.Scan(ctx, r, record.Range{})
	last := uint64(math.MaxUint64)
	for _, c := range all {
		if c.Samples {
			last = min(last, c.Complete())
		}
	}
	return last, err
}

// Start adds a cursor for each new destination in a planned change. One with the receiver of another continues
// where that is, so that a rename loses no backlog. Any other gets all events after newest, however late its sender starts.
func Start(ctx context.Context, r record.Reader, b *record.Batch, newest uint64) error {
	for _, w := range b.Writes {
		var d Destination
		if w.Class != Destinations.Class || json.Unmarshal(w.Value, &d) != nil || d.Backfill {
			continue
		}
		_, isKnown, err := Cursors.Get(ctx, r, w.Name)
		if err != nil {
			return err
		}
		if isKnown {
			continue
		}
		cursor, inherits, err := d.predecessorsCursor(ctx, r)
		switch {
		case err != nil:
		case inherits:
			err = Cursors.Put(b, w.Name, cursor)
		case d.RemoteWrite == nil:
			err = Cursors.Put(b, w.Name, Cursor{Last: newest})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// predecessorsCursor returns the earliest cursor of the stored destinations that have d's receiver.
func (d *Destination) predecessorsCursor(ctx context.Context, r record.Reader) (earliest Cursor, found bool, _ error) {
	all, err := Destinations.All(ctx, r)
	if err != nil {
		return earliest, false, err
	}
	for i := range all {
		if all[i].receiver() != d.receiver() {
			continue
		}
		c, exists, err := Cursors.Get(ctx, r, all[i].Name)
		if err != nil {
			return earliest, false, err
		}
		isOfSameData := exists && c.Samples == (d.RemoteWrite != nil)
		if isOfSameData && (!found || c.Last < earliest.Last) {
			earliest, found = c, true
		}
	}
	if !d.GetsRepeats() {
		earliest.NextRepeats = 0
	}
	return earliest, found, nil
}

// receiver identifies the place where a destination's data is stored.
type receiver struct{ kind, address, table string }

func (d *Destination) receiver() receiver {
	switch {
	case d.RemoteWrite != nil:
		return receiver{kind: "remote_write", address: d.RemoteWrite.URL}
	case d.ClickHouse != nil:
		return receiver{kind: "clickhouse", address: d.ClickHouse.URL, table: d.ClickHouse.Table}
	case d.Syslog != nil:
		return receiver{kind: "syslog", address: d.Syslog.Address}
	}
	return receiver{}
}
