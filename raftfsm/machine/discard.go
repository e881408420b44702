package machine

import (
	"encoding/binary"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/event/discard"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// discardedCopies counts the copies of one batch by the rule that has discarded them.
type discardedCopies []ruleCopies

type ruleCopies struct {
	rule   futago.Key
	copies uint64
}

func (d discardedCopies) add(rule futago.Key) discardedCopies {
	i := slices.IndexFunc(d, func(r ruleCopies) bool { return r.rule == rule })
	if i < 0 {
		return append(d, ruleCopies{rule, 1})
	}
	d[i].copies++
	return d
}

// countDiscarded adds a manager's copies to the stored counts. No view watches those.
func (t *transaction) countDiscarded(slot int, d discardedCopies) error {
	for _, r := range d {
		records := t.tx.Records()
		doc := record.Doc{Class: string(discard.Counts), Name: r.rule.String()}
		var count discard.Count
		stored, err := records.Get(doc.Class, doc.Name)
		if err == nil && stored != nil {
			err = json.Unmarshal(stored, &count)
		}
		if err != nil {
			return err
		}
		count.Copies[slot] += r.copies
		if doc.Value, err = json.Marshal(count); err != nil {
			return err
		}
		if err := records.Write(doc); err != nil {
			return err
		}
		t.m.buf = binary.AppendUvarint(append(t.m.buf, r.rule[:]...), count.Copies[slot])
	}
	return nil
}
