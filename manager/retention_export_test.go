package manager

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/raftfsm/command"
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

// StartInThePast starts a session of a unit with an earlier time on its log entry.
func StartInThePast(ctx context.Context, m *Manager, unit futago.JobID, at time.Time) error {
	s, err := m.session()
	if err != nil {
		return err
	}
	p := &command.StartSession{Meta: command.Meta{ID: newProposalID(), At: at.UTC()}}
	if p.Session, err = m.jobScheduler().Prepare(ctx, s.replica, p.ID, futago.JobStart{Unit: unit}, futago.JobTrigger{Kind: "manual", By: "=test"}); err == nil {
		_, err = s.raft.Propose(ctx, p)
	}
	return err
}

// Checkpoint copies the WAL into the database file, which grows by the new pages.
func (m *Manager) Checkpoint(ctx context.Context) error {
	s, err := m.session()
	if err != nil {
		return err
	}
	return s.replica.Store.Checkpoint(ctx)
}
