package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// sharedMonitors views all monitors as the templates' plans need them. Nobody may change them.
var sharedMonitors = &task.Shared[*task.View[[]monitoring.Monitor]]{New: func() *task.View[[]monitoring.Monitor] {
	return task.WatchMonitors(decodeMonitor, reviseMonitor)
}}

// decodeMonitor masks a monitor's secrets. It spares decoding the site's own, which then has only its name.
func decodeMonitor(d record.Doc) (monitoring.Monitor, error) {
	m := monitoring.Monitor{Name: d.Name}
	if !bytes.Contains(d.Value, []byte(`"from":{`)) {
		return m, nil
	}
	err := json.Unmarshal(d.Value, &m)
	resource.Mask(&m)
	return m, err
}

func reviseMonitor(_ context.Context, _ *task.Replica, m monitoring.Monitor, c task.ChangedUse) (monitoring.Monitor, bool) {
	resource.Mask(&c.Use)
	m.SetUse(c.Use)
	return m, m.On != "" // otherwise it has only its name
}

// unshared returns a copy of the shared monitors, which the caller may change.
func unshared(ctx context.Context, r record.Reader, shared []monitoring.Monitor) ([]monitoring.Monitor, error) {
	list := slices.Clone(shared)
	for i := range list {
		if list[i].On == "" { // it has only its name
			continue
		}
		doc, err := r.Get(ctx, monitoring.Monitors.Class, list[i].Name)
		if err == nil {
			list[i], err = decodeMonitor(record.Doc{Name: list[i].Name, Value: doc})
		}
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}
