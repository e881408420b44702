package catalog

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// Reviewed returns what the status says of a replica, on a machine of any speed.
func Reviewed(ctx context.Context, r *task.Replica) (st futago.ClusterStatus, _ error) {
	v, err := sharedReview.Of(r).Get(ctx, r)
	if err == nil {
		v.addTo(&st)
	}
	return st, err
}

// Used is [Budget.Use] on a machine of any speed.
func Used(t *testing.T, b *Budget, r *task.Replica) futago.Budget {
	x, err := b.ledger.refresh(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	return b.use(x, b.ledger.facilities, nil)
}

// SharedMonitors returns the monitors that the templates' plans build on, as JSON.
func SharedMonitors(t *testing.T, r *task.Replica) string {
	list, err := sharedMonitors.Of(r).Get(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	doc, _ := json.Marshal(list) // it came from JSON
	return string(doc)
}

// LastUsed returns what a budget has computed for the last change, or nil.
func LastUsed(b *Budget) *futago.Budget { return b.last.Load() }
