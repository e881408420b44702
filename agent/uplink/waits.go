package uplink

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/workfact"
)

// StartWaits reports whether the leader has postponed one run's start. That is no fault of the manager,
// so other requests stay with it, and do not wait.
func StartWaits(err error) bool {
	return fact.Is(fact.InError(err), clusterfact.LostRun, workfact.FileOpen, workfact.FileAway, workfact.FileUnchecked)
}
