package catalog

import (
	"context"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// IdleRules reports stored rules that can never raise an alert. It scans them only after a
// change. The zero value is ready.
type IdleRules struct{ scan cachedScan[[]*futago.Fact] }

// Report adds its advice to the status.
func (l *IdleRules) Report(ctx context.Context, r *task.Replica, status *futago.ClusterStatus) {
	facts, _ := l.scan.get(ctx, r, idleRules) // the scan of references reports unreadable rules
	clusterfact.Advise(status, facts...)
}

func idleRules(ctx context.Context, r *task.Replica) (facts []*futago.Fact, _ error) {
	rules, err := eventrule.Rules.All(ctx, r.Records())
	for i := range rules {
		if len(facts) < maxReported && rules[i].NeverRaises() {
			facts = append(facts, clusterfact.RuleNeverRaises.New(rules[i].Name))
		}
	}
	return facts, err
}
