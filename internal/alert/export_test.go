package alert

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
)

// PingEverywhere gives each node the one check ping.
type PingEverywhere struct{}

func (PingEverywhere) Of(*node.Index, futago.FacilityID) []Check {
	return []Check{{Name: "ping", Ping: true, Contacts: true}}
}

// SetLimit lowers MaxLive and the reserve, so that a test need not raise 50,000 alerts.
func (s *State) SetLimit(limit, reserve int64) {
	s.capacity.pool.Limit, s.capacity.pool.Reserve = limit, reserve
}

// List is [ArchiveIndex.List] without an index from earlier calls.
func List(ctx context.Context, r record.Reader, nodes *node.Index, q Query, evidence Evidence) (Page, error) {
	return new(ArchiveIndex).List(ctx, r, nodes, q, evidence)
}
