// Package recordtest has an in-memory record.Log for tests.
package recordtest

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Memory is a record.Log. Its zero value is empty and ready for use.
type Memory struct {
	mu    sync.Mutex
	docs  map[string]map[string]json.RawMessage
	steps map[string]uint64
}

// Get implements record.Reader.
func (m *Memory) Get(_ context.Context, class, name string) (json.RawMessage, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.docs[class][name], nil
}

// Scan implements record.Reader.
func (m *Memory) Scan(_ context.Context, class string, r record.Range) (list []record.Doc, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	names := slices.Sorted(maps.Keys(m.docs[class]))
	if r.Descending {
		slices.Reverse(names)
	}
	for _, name := range names {
		if name > r.After && (r.Before == "" || name < r.Before) && (r.Limit == 0 || len(list) < r.Limit) {
			list = append(list, record.Doc{Class: class, Name: name, Value: m.docs[class][name]})
		}
	}
	return list, nil
}

// Write implements record.Log.
func (m *Memory) Write(_ context.Context, b record.Batch) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := b.Check(); err != nil {
		return err
	}
	if m.steps[b.Sequence] != b.Step {
		return futago.Errorf(futago.CodeConflict, "%s changed concurrently", b.Sequence)
	}
	if m.docs == nil {
		m.docs, m.steps = map[string]map[string]json.RawMessage{}, map[string]uint64{}
	}
	m.steps[b.Sequence]++
	err := record.Positions.Put(&b, b.Sequence, record.Position{Step: b.Step + 1})
	for _, w := range b.Writes {
		if m.docs[w.Class] == nil {
			m.docs[w.Class] = map[string]json.RawMessage{}
		}
		m.docs[w.Class][w.Name] = w.Value
		if w.Value == nil {
			delete(m.docs[w.Class], w.Name)
		}
	}
	return err
}
