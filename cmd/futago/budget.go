package main

import (
	"fmt"

	"github.com/futago/futago"
)

// budgetUse is the status line on what the configuration takes.
func budgetUse(b *futago.Budget) string {
	if b == nil {
		return ""
	}
	return fmt.Sprintf("%d of %d MiB, %d of %d monitor pairs, %d of %d event steps, %d of %d alert steps", (b.Memory.Used+1<<20-1)>>20, b.Memory.Limit>>20,
		b.Pairs.Used, b.Pairs.Limit, b.EventSteps.Used, b.EventSteps.Limit, b.AlertSteps.Used, b.AlertSteps.Limit)
}
