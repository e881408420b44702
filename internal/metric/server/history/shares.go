package history

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/limits/share"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

const (
	// inactiveFactor times the series limit bounds all series, with those that have ended.
	inactiveFactor = 5
	// Futago's own checks can always have one series in reserveFraction.
	reserveFraction = 4

	minute        = timeseries.Hour / 60
	minutesPerDay = 24 * 60
)

// verdicts holds monitor_up, from which reports learn of outages. It is never refused; the limit on
// pairs of monitor and node bounds it.
var verdicts = share.Holder{Source: timeseries.VerdictSource, Priority: 2, Own: true}

func holderOf(of *samples.Identity) share.Holder {
	switch {
	case of.Type == monitoring.UpType:
		return verdicts
	case of.Labelled() && of.Metric == "up":
		return share.Holder{Source: of.Monitor, Priority: 1}
	}
	return share.Holder{Source: of.Monitor, Own: !of.Labelled() && of.Type != trapSource}
}

type activeSeries struct {
	id uint32
	// minute is that of its last sample, since 1970. An earlier leader's is the start of its day.
	minute int32
	holder uint32 // an index of census.holders
}

func (s activeSeries) day() int64 { return int64(s.minute / minutesPerDay) }

// census knows the stored series, and divides max_series among their sources.
type census struct {
	// active are the series with samples today or yesterday that count against the limit.
	active map[fingerprint]activeSeries
	// ended has the sorted starts of the other fingerprints, so that a new series rarely costs a query.
	// released has those that have stopped counting since.
	ended    []uint32
	released map[uint32]bool
	// uncounted has the IDs of those that are released, also by an earlier census.
	uncounted releasedSeries

	counted, stored share.Pool
	holders         []share.Holder
	indexes         map[share.Holder]uint32

	// idlest has the series of each holder, the longest idle last, as of idlestAt.
	idlest   map[uint32][]idleSeries
	idlestAt int32
	// crowded says that a series was refused or displaced since the last alert.
	crowded bool

	layouts layouts
}

type idleSeries struct {
	fingerprint
	id     uint32
	minute int32
}

func newCensus() *census {
	return &census{active: map[fingerprint]activeSeries{}, released: map[uint32]bool{}, uncounted: newReleasedSeries(), indexes: map[share.Holder]uint32{}}
}

func (c *census) setLimit(limit int64) {
	c.counted.Limit, c.counted.Reserve = limit, limit/reserveFraction
	c.stored.Limit, c.stored.Reserve = inactiveFactor*limit, inactiveFactor*limit/reserveFraction
}

// activate counts a series, in place of any with its fingerprint.
func (c *census) activate(f fingerprint, id uint32, h share.Holder, minute int32) {
	if before, found := c.active[f]; found {
		c.counted.Remove(c.holders[before.holder], 1)
	}
	index, known := c.indexes[h]
	if !known {
		index = uint32(len(c.holders))
		c.indexes[h], c.holders = index, append(c.holders, h)
	}
	c.active[f] = activeSeries{id, minute, index}
	c.counted.Add(h, 1)
	c.uncounted.set(id, false)
}

// release stops counting a series. Its samples stay.
func (c *census) release(f fingerprint) {
	c.counted.Remove(c.holders[c.active[f].holder], 1)
	c.uncounted.set(c.active[f].id, true)
	delete(c.active, f)
	c.layouts = layouts{}
	c.released[uint32(f[0])] = true
}

// mayBeStored reports whether a series that is not active may have a row.
func (c *census) mayBeStored(f fingerprint) bool {
	_, ended := slices.BinarySearch(c.ended, uint32(f[0]))
	return ended || c.released[uint32(f[0])]
}

// makeSpace reports whether a holder gets another active series, which may displace one.
func (c *census) makeSpace(h share.Holder, now int32) bool {
	verdict, victim := c.counted.Admit(h)
	if verdict == share.Displaces {
		c.displace(c.indexes[victim], now)
	}
	c.crowded = c.crowded || verdict != share.Fits
	return verdict != share.Refused || h == verdicts
}

// displace releases the series of a holder that has been idle for longest. Among equals it takes the
// newest, so that a flood costs its own series, and not those that the source had before.
func (c *census) displace(holder uint32, now int32) {
	for {
		if len(c.idlest[holder]) == 0 || c.idlestAt != now {
			c.sortByIdleness(now)
		}
		list := c.idlest[holder]
		f := list[len(list)-1].fingerprint
		c.idlest[holder] = list[:len(list)-1]
		if s, found := c.active[f]; found && s.holder == holder {
			c.release(f)
			return
		}
	}
}

func (c *census) sortByIdleness(now int32) {
	c.idlest, c.idlestAt = map[uint32][]idleSeries{}, now
	for f, s := range c.active {
		c.idlest[s.holder] = append(c.idlest[s.holder], idleSeries{f, s.id, s.minute})
	}
	for _, list := range c.idlest {
		slices.SortFunc(list, func(a, b idleSeries) int { return cmp.Or(cmp.Compare(b.minute, a.minute), cmp.Compare(a.id, b.id)) })
	}
}

// releaseRemoved stops counting the series of monitors that no longer exist, if the limit is reached.
func (c *census) releaseRemoved(ctx context.Context, r record.Reader) error {
	c.idlest = nil
	if c.counted.Total() < c.counted.Limit {
		return nil
	}
	removed := map[uint32]bool{}
	for h, index := range c.indexes {
		ofMonitor := h != verdicts && h.Source != "" && h.Source != trapSource && !strings.HasPrefix(h.Source, samples.SenderPrefix)
		if !ofMonitor || c.counted.Held(h) == 0 {
			continue
		}
		doc, err := r.Get(ctx, monitoring.Monitors.Class, h.Source)
		if err != nil {
			return err
		}
		if doc == nil {
			removed[index] = true
		}
	}
	if len(removed) == 0 {
		return nil
	}
	for f, s := range c.active {
		if removed[s.holder] {
			c.release(f)
		}
	}
	return nil
}

// nearer returns the limit that is nearer. That on all stored series matters from half full.
func (c *census) nearer() *share.Pool {
	if c.stored.Total() > max(inactiveFactor*c.counted.Total(), c.stored.Limit/2) {
		return &c.stored
	}
	return &c.counted
}

// report returns a copy of the counts in the nearer limit.
func (c *census) report() timeseries.Census {
	pool := c.nearer()
	ended := pool == &c.stored
	active := make([]uint32, 0, len(c.active))
	for _, s := range c.active {
		active = append(active, s.id)
	}
	sorted := sync.OnceFunc(func() { slices.Sort(active) }) // by the reader, while the recorder continues
	return timeseries.Census{Sources: pool.Top(), Ended: ended, SourceOf: func(s *samples.Series) (string, bool) {
		sorted()
		_, counted := slices.BinarySearch(active, s.ID)
		return holderOf(&s.Identity).Source, ended || counted
	}}
}

// takeCensus returns who has the series now, for the alert about the limit and for futago series top.
func (a *appender) takeCensus(ctx context.Context, r record.Reader, now time.Time) (timeseries.Census, error) {
	_, err := a.begin(ctx, now) // it loads the census and its limit
	if err != nil {
		return timeseries.Census{}, err
	}
	err = a.census.releaseRemoved(ctx, r)
	return a.census.report(), err
}
