package hostchecks

import (
	"context"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

func unit(name string) measurement {
	c := &monitoring.Command{Run: []string{"systemctl", "show", "--property=LoadState,ActiveState,SubState,NRestarts", "--", name}}
	return func(ctx context.Context) (monitoring.Result, error) {
		out, err := execute(ctx, c, "")
		return unitResult(name, out), err
	}
}

func unitResult(name string, out output) monitoring.Result {
	properties := map[string]string{}
	for line := range strings.Lines(out.stdout) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		properties[key] = value
	}
	state := properties["ActiveState"]
	item := monitoring.Item{Message: fmt.Sprintf("%s is %s (%s, %s)", name, state, properties["SubState"], properties["LoadState"])}
	switch state {
	case "":
		return monitoring.Unknown("systemctl reported no state: " + out.stderr)
	case "active", "reloading", "refreshing":
		item = item.With("active", 1)
	default:
		item = item.With("active", 0)
		item.Outcome = monitoring.Failed
	}
	if n, ok := monitoring.ParseNumber(properties["NRestarts"]); ok {
		item = item.With("restarts", n)
	}
	return monitoring.Result{item}
}
