package monitors

import (
	"time"

	"github.com/futago/futago/repository"
)

// settleTime is how long the checks of an edited node wait for the rest of the edit. A node and its
// values in a scope's monitors are separate objects, so a client stores them one after the other.
const settleTime = 3 * time.Second

// awaitRestOfEdit delays a new instance whose node has changed and whose monitor has not, so that
// half an edit gives no verdict. A change of the node's values replaces it, and ends the wait.
func (in *instance) awaitRestOfEdit(c, old *config) {
	d, before := in.definition, old.monitors[in.monitor]
	onlyNodeChanged := c.nodes != old.nodes && before != nil && before.usedBy(in.node).revision == d.revision
	shared := d.On != in.node && !repository.BuiltIn(d.On)
	repeatable := d.Log == nil && d.EventLog == nil
	if !onlyNodeChanged || !shared || !repeatable {
		return
	}
	in.settled = time.Now().Add(settleTime)
	previous := old.find(in.target)
	if previous != nil && previous.awaited.Before(previous.settled) { // constant edits must not prevent all checks
		in.settled = previous.settled
	}
	in.demand = &demand{since: in.settled, next: in.settled}
}

// settling reports whether a result could still be that of half an edit.
func (in *instance) settling() bool { return !in.settled.IsZero() && time.Now().Before(in.settled) }
