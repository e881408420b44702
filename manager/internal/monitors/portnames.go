package monitors

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
)

// portNames has the names of each node's interfaces by their index, as its monitors have last read them.
type portNames map[futago.FacilityID]map[string]string

// notePorts remembers the interfaces in a result. The caller holds mu.
func (e *Engine) notePorts(node futago.FacilityID, r monitoring.Result) {
	for i := range r {
		item := &r[i]
		if item.Index == "" || item.Index == item.Key {
			continue
		}
		hasRemovedNodes := e.ports[node] == nil && len(e.ports) > len(e.config.Load().instances)
		if e.ports == nil || hasRemovedNodes {
			e.ports = portNames{}
		}
		if e.ports[node] == nil || len(e.ports[node]) > 2*monitoring.MaxItems { // a device may renumber its ports
			e.ports[node] = map[string]string{}
		}
		e.ports[node][item.Index] = item.Key
	}
}

// PortName returns the name of a node's interface, or "" if no monitor has read it.
func (e *Engine) PortName(node futago.FacilityID, index string) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.ports[node][index]
}
