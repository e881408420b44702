package machine

import (
	"errors"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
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
	return nil, t.tx.WriteSamples(private.Key{}, &p.Change)
}
