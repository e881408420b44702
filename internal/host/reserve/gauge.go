package reserve

import "time"

const (
	// margin keeps intake from pausing and resuming at every measurement.
	margin = 4 << 20
	// recent is longer than a failover plus the interval at which the leader asks for status.
	recent = time.Minute
)

// Gauge judges the measurements of a disk.
type Gauge struct {
	// Low says that the disk has reached its reserve.
	Low bool
	// RecentlyLow says that it has within the last minute. Compaction and retention can end a
	// shortage within seconds, after traps were already dropped.
	RecentlyLow bool
	// Days is the forecast of a [Trend].
	Days int

	trend Trend
	lowAt time.Time
}

// Observe takes the bytes that are free beyond the reserve.
func (g *Gauge) Observe(now time.Time, spare int64) {
	g.Low = spare < 0 || g.Low && spare < margin
	if g.Low {
		g.lowAt = now
	}
	g.RecentlyLow, g.Days = now.Sub(g.lowAt) < recent, g.trend.Observe(now, spare)
}
