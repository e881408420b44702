package manager

import (
	"context"

	"github.com/futago/futago/internal/replica/record"
)

// RecordNames lists the documents of a class.
func (m *Manager) RecordNames(ctx context.Context, class string) (names []string, err error) {
	s, err := m.session()
	if err != nil {
		return nil, err
	}
	docs, err := s.replica.Records().Scan(ctx, class, record.Range{})
	for _, d := range docs {
		names = append(names, d.Name)
	}
	return names, err
}

// Checkpoint copies the WAL into the database file, which grows by the new pages.
func (m *Manager) Checkpoint(ctx context.Context) error {
	s, err := m.session()
	if err != nil {
		return err
	}
	return s.replica.Store.Checkpoint(ctx)
}
