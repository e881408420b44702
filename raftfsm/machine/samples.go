package machine

import (
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// writeSamples changes the metric history. A repeat of the sequence's last entry changes nothing.
func (t *transaction) writeSamples(meta *command.Meta, p entry.WriteSamples) (refused *futago.Error, err error) {
	if refused, over := errors.AsType[*futago.Error](p.Change.Check()); over {
		return refused, nil
	}
	if at, err := t.position(p.Records.Sequence); err != nil || at.Proposal == meta.ID.String() {
		return nil, err
	}
	if refused, err := t.writeRecords(meta, p.Records); refused != nil || err != nil {
		return refused, err
	}
	return nil, t.tx.WriteSamples(&p.Change)
}

// watermarkBytes stands for the size of an entry that only advances a manager's watermark.
const watermarkBytes = 64

// deferrableBytes returns the size of the batches of samples and the watermarks in some entries,
// or 0 if one is of another kind or creates series.
func deferrableBytes(entries []command.Entry) (bytes int) {
	for _, e := range entries {
		traps, ok := e.(*command.TrapBatch)
		if ok && len(traps.Copies) == 0 && len(traps.Bodies) == 0 {
			bytes += watermarkBytes
			continue
		}
		write, ok := e.(entry.Of[entry.WriteSamples])
		if !ok {
			return 0
		}
		change := write.Content().Change
		if len(change.Batch.Data) == 0 || len(change.Series) > 0 {
			return 0
		}
		bytes += len(change.Batch.Data)
	}
	return bytes
}
