package machine

import (
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// putArrival stores a file that waits for its session. r may be nil.
func (t *transaction) putArrival(r *work.Record) error {
	if r == nil {
		return nil
	}
	var b record.Batch
	if err := work.Waiting.Put(&b, r.ID, *r); err != nil {
		return err
	}
	return t.tx.Records().Write(b.Writes[0])
}

// takeArrival ends the wait of an arrival, unless an operator has started or waived it. id may be empty.
func (t *transaction) takeArrival(id string) (refused *futago.Error, _ error) {
	if id == "" {
		return nil, nil
	}
	docs := t.tx.Records()
	waiting, errWaiting := docs.Get(string(work.Waiting), id)
	waiver, errWaiver := docs.Get(string(work.Waivers), id)
	if err := errors.Join(errWaiting, errWaiver); err != nil {
		return nil, err
	}
	if waiting == nil || waiver != nil {
		return futago.Errorf(futago.CodeConflict, "arrival %s no longer waits", id), nil
	}
	return nil, t.endWait(id)
}

func (t *transaction) endWait(id string) error {
	return t.tx.Records().Write(record.Doc{Class: string(work.Waiting), Name: id})
}
