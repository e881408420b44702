package monitors

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
)

// memories is the stored class of each instance's memory, by target.
const memories = "monitor ports"

// maxWriteBytes bounds the documents of one commit, and so each memory.
const maxWriteBytes = 900 << 10

// memory is what the next leader must know of an instance. It is stored when it changes.
type memory struct {
	monitoring.Memory
	// Scrapes are the targets whose series must be ended if they are removed.
	Scrapes []seriesSource `json:"scrapes,omitempty"`
	// Shutdown is that of the host, for the check of its agent.
	Shutdown shutdown `json:"shutdown,omitzero"`
	// kept is false for an instance that needs no memory.
	kept bool
}

// seriesSource is something that reports a complete set of series each time.
type seriesSource struct {
	Name   string            `json:"name"`
	Node   futago.FacilityID `json:"node,omitempty"`
	Target exposition.Labels `json:"target,omitempty"`
	Honor  bool              `json:"honor,omitempty"`
}

func (s seriesSource) compare(other seriesSource) int { return cmp.Compare(s.Name, other.Name) }

func (s seriesSource) equal(other seriesSource) bool {
	return s.Name == other.Name && s.Node == other.Node && s.Honor == other.Honor && slices.Equal(s.Target, other.Target)
}

func (m memory) equal(other memory) bool {
	return m.kept == other.kept && m.Shutdown.equal(other.Shutdown) && m.Equal(other.Memory) && slices.EqualFunc(m.Scrapes, other.Scrapes, seriesSource.equal)
}

// remember queues the memory of an instance, if that has changed. The caller holds mu.
func (e *Engine) remember(in *instance) {
	var announced shutdown
	if in.policy.Agent != nil {
		announced = e.shutdowns[in.node]
	}
	if !in.policy.Kind.RemembersItems() && in.policy.Scrape == nil && announced.At.IsZero() {
		e.storeMemory(in, memory{})
		return
	}
	m := memory{Memory: in.state.Memory(in.policy), Shutdown: announced, kept: true}
	if in.policy.Scrape != nil {
		m.Scrapes = in.sources
	}
	e.storeMemory(in, m)
}

// storeMemory queues a memory, or the deletion of the stored one for the zero value. The caller holds mu.
func (e *Engine) storeMemory(in *instance, m memory) {
	if m.equal(in.stored) {
		return
	}
	m.Scrapes = slices.Clone(m.Scrapes)
	in.stored = m
	value := m.encode()
	if len(value) > maxWriteBytes {
		e.env.Log.Warn("a monitor has too many items for the next leader to remember", "monitor", in.monitor, "node", in.node)
		value = nil
	}
	e.writes = append(e.writes, record.Doc{Class: memories, Name: in.String(), Value: value})
	e.notify()
}

func (m memory) encode() []byte {
	if !m.kept {
		return nil
	}
	value, _ := json.Marshal(m) // strings always encode
	return value
}

// restoreMemories continues from earlier leaders, and ends what was removed since. The caller holds mu.
func (e *Engine) restoreMemories(ctx context.Context, r record.Reader, c *config) error {
	docs, err := r.Scan(ctx, memories, record.Range{})
	if err != nil {
		return err
	}
	for _, d := range docs {
		monitor, node, _ := strings.Cut(d.Name, "/")
		var m memory
		m.kept = json.Unmarshal(d.Value, &m) == nil // the next result replaces a damaged one
		in := c.find(target{monitor, futago.FacilityID(node)})
		if in == nil {
			e.endSources(monitor, m.Scrapes)
			e.writes = append(e.writes, record.Doc{Class: memories, Name: d.Name})
			continue
		}
		in.stored = m
		if !m.Shutdown.At.IsZero() {
			e.shutdowns[in.node] = m.Shutdown
		}
		in.sources = slices.Clone(m.Scrapes)
		if !in.storesSeries() {
			e.endSeries(in)
		}
		if m.kept && in.policy.Kind.RemembersItems() {
			in.state.Remember(m.Memory)
		}
	}
	return nil
}

// fitting returns how many of the first documents one commit takes beside its receipt.
func fitting(writes []record.Doc) int {
	size := 0
	for i, d := range writes {
		size += len(d.Name) + len(d.Value)
		if i > 0 && size > maxWriteBytes || i == alert.MaxSignals {
			return i
		}
	}
	return len(writes)
}
