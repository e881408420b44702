package expiry

import (
	"context"
	"reflect"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
)

var errPolicyChanged = futago.Errorf(futago.CodeConflict, "the retention policy has changed").WithAction("repeat the request")

// Policy returns the cluster's policy, and whether one is set.
func Policy(ctx context.Context, r *task.Replica) (retention.HistoryPolicy, bool, error) {
	return retention.Policies.Records().Get(ctx, r.Records(), retention.PolicyName)
}

func watchPolicy() *task.View[retention.HistoryPolicy] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ retention.HistoryPolicy) (retention.HistoryPolicy, error) {
		policy, _, err := Policy(ctx, r)
		return policy, err
	}, task.Class(string(retention.Policies.Records())))
}

func (w *worker) loadPolicy(ctx context.Context) (changed bool, err error) {
	old := w.policy
	w.policy, err = w.stored.Get(ctx, w.replica)
	return !reflect.DeepEqual(old, w.policy), err
}

// checkPolicy precedes every deletion, so that correcting a policy stops a pass at once.
func (w *worker) checkPolicy(ctx context.Context) error {
	current, _, err := Policy(ctx, w.replica)
	if err == nil && !reflect.DeepEqual(current, w.policy) {
		return errPolicyChanged
	}
	return err
}
