package alert

import (
	"github.com/futago/futago"
	"github.com/futago/futago/repository"
)

// PingEverywhere gives each node the one check ping.
type PingEverywhere struct{}

func (PingEverywhere) Of(*repository.Index, futago.FacilityID) []Check {
	return []Check{{Name: "ping", Ping: true, Contacts: true}}
}

// SetLimit lowers MaxLive and the reserve, so that a test need not raise 50,000 alerts.
func (s *State) SetLimit(limit, reserve int64) {
	s.capacity.pool.Limit, s.capacity.pool.Reserve = limit, reserve
}
