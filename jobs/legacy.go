package jobs

import (
	"strings"

	"github.com/futago/futago"
)

// outputIncomplete reports whether a run's output file lacks output. An agent of an earlier release,
// and any result below cluster version 4, says that only in its detail. Apply depends on this wording.
func outputIncomplete(res *futago.RunResult) bool {
	return res.OutputIncomplete || strings.Contains(res.Detail, "the output file is not complete: ")
}
