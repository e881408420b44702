package catalog

import (
	"context"
	"fmt"

	"github.com/futago/futago/internal/task"
)

const maxReported = 10

// Dangling reports the stored references that lead nowhere. It scans the configuration only
// after a change. The zero value is ready.
type Dangling struct{ scan cachedScan[[]string] }

// Report returns the lines for the status.
func (d *Dangling) Report(ctx context.Context, r *task.Replica) []string {
	lines, err := d.scan.get(ctx, r, danglingLines)
	if err != nil {
		return append([]string{"references cannot be checked: " + err.Error()}, lines...)
	}
	return lines
}

func danglingLines(ctx context.Context, r *task.Replica) (lines []string, _ error) {
	links, err := Broken(ctx, r)
	for _, l := range links[:min(len(links), maxReported)] {
		lines = append(lines, l.Missing())
	}
	if more := len(links) - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("%d more references lead nowhere: see futago references", more))
	}
	return lines, err
}
