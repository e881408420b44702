package machine

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
)

// expire deletes history. Deleted events are closed for deduplication, so a late copy
// creates a new event on every member, whether or not it held the old one in memory.
func (t *transaction) expire(p entry.Expire) (refused *futago.Error, err error) {
	var last uint64
	for _, r := range p.Events {
		if r[0] <= last || r[1] < r[0] || r[1] >= t.m.applied.NextEvent-1 || r[1]-p.Events[0][0] >= entry.MaxExpireSpan {
			return futago.Errorf(futago.CodeInvalid, "events %d to %d are not a valid range to delete", r[0], r[1]), nil
		}
		last = r[1]
	}
	tx := t.tx.Expiry()
	if err := tx.DeleteEvents(p.Events, t.m.closeEvent); err != nil {
		return nil, err
	}
	return nil, tx.DeleteMilestones(p.Milestones)
}
