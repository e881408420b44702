package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"sync/atomic"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// monitorDecoder returns a stored monitor with masked secrets.
type monitorDecoder func(record.Doc) (monitoring.Monitor, error)

// readMonitors returns all monitors. It spares decoding the site's own,
// which then have only their names.
func readMonitors(ctx context.Context, r record.Reader, decode monitorDecoder) ([]monitoring.Monitor, error) {
	docs, err := r.Scan(ctx, monitoring.Monitors.Class, record.Range{})
	if err != nil {
		return nil, err
	}
	list := make([]monitoring.Monitor, len(docs))
	for i, d := range docs {
		list[i].Name = d.Name
		if !bytes.Contains(d.Value, []byte(`"from":{`)) {
			continue
		}
		if list[i], err = decode(d); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func decodeMonitor(d record.Doc) (monitoring.Monitor, error) {
	m := monitoring.Monitor{Name: d.Name}
	err := json.Unmarshal(d.Value, &m)
	resource.Mask(&m)
	return m, err
}

// decodedMonitors has monitors by their stored JSON. Nobody may change them.
type decodedMonitors map[string]monitoring.Monitor

// lastDecoded has the monitors of the latest [sharedReading]. A template's monitor holds the values of all
// its nodes, and would otherwise be decoded for each write of any node or monitor.
var lastDecoded atomic.Pointer[decodedMonitors]

// sharedReading decodes only the monitors that have changed since the last reading.
type sharedReading struct{ earlier, current decodedMonitors }

func newSharedReading() sharedReading {
	r := sharedReading{current: decodedMonitors{}}
	earlier := lastDecoded.Load()
	if earlier != nil {
		r.earlier = *earlier
	}
	return r
}

func (r sharedReading) decode(d record.Doc) (m monitoring.Monitor, err error) {
	m, known := r.earlier[string(d.Value)]
	if !known {
		m, err = decodeMonitor(d)
	}
	r.current[string(d.Value)] = m
	return m, err
}

// publish offers a complete reading to the next.
func (r sharedReading) publish() { lastDecoded.Store(&r.current) }
