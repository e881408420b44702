package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/access"
)

// watchContact notes when this manager last knew a leader.
func (m *Manager) watchContact(ctx context.Context) {
	for ; ctx.Err() == nil; nextBeat(ctx, time.Second) {
		if (clusterService{m}).knowsLeader() {
			m.contact.Store(new(time.Now()))
		}
	}
}

func (s clusterService) knowsLeader() bool {
	leader, _ := s.Leader()
	return leader != ""
}

// CutOff reports whether the accounts that this manager knows may be out of date.
func (s clusterService) CutOff() bool {
	last := s.m.contact.Load()
	return !s.knowsLeader() && (last == nil || time.Since(*last) > access.MaxCutOff)
}
