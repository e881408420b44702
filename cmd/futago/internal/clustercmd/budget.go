package clustercmd

import (
	"fmt"

	"github.com/futago/futago/internal/futago"
)

// budgetUse is the status line on what the configuration takes. Steps matter only near their limits.
func budgetUse(b *futago.Budget, verbose bool) string {
	if b == nil {
		return ""
	}
	use := fmt.Sprintf("%d of %d MiB, %d of %d checks", (b.Memory.Used+1<<20-1)>>20, b.Memory.Limit>>20, b.Pairs.Used, b.Pairs.Limit)
	if !verbose && b.EventSteps.Used <= b.EventSteps.Limit/2 && b.AlertSteps.Used <= b.AlertSteps.Limit/2 {
		return use
	}
	return use + fmt.Sprintf(", %d of %d event steps, %d of %d alert steps", b.EventSteps.Used, b.EventSteps.Limit, b.AlertSteps.Used, b.AlertSteps.Limit)
}

// halfSpent reports whether the configuration takes over half of any of its limits.
func halfSpent(b *futago.Budget) bool {
	if b == nil {
		return false
	}
	overHalf := b.Memory.Used > b.Memory.Limit/2 || b.Pairs.Used > b.Pairs.Limit/2
	return overHalf || b.EventSteps.Used > b.EventSteps.Limit/2 || b.AlertSteps.Used > b.AlertSteps.Limit/2
}
