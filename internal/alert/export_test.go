package alert

// SetLimit lowers MaxLive and the reserve, so that a test need not raise 50,000 alerts.
func (s *State) SetLimit(limit, reserve int64) {
	s.capacity.pool.Limit, s.capacity.pool.Reserve = limit, reserve
}
