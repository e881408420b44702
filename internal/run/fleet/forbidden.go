package fleet

import (
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Forbidden reports whether the host's agent.toml refused a run. An agent of an earlier release,
// and any result below cluster version 4, says that only in its detail.
func Forbidden(res *futago.RunResult) bool {
	return res.Forbidden || res.End == futago.RunNotStarted && strings.Contains(res.Detail, "agent.toml forbids")
}
