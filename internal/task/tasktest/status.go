package tasktest

import (
	"context"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/reserve"
)

// minFree is the managers' min_free. Space is low below 448 MiB.
const minFree reserve.MinFree = 256 << 20

// disk is a data disk as its manager measures it. Writes never fail.
type disk struct {
	mu    sync.Mutex
	free  uint64
	gauge reserve.Gauge
}

// SetFree sets the free bytes of a manager's disk.
func (s *Sim) SetFree(id futago.MemberID, bytes uint64) {
	s.Note("%s has %d MiB free", id, bytes>>20)
	d := &s.members[id].disk
	d.status() // a manager measures several times a second, so it sees both values
	d.mu.Lock()
	d.free = bytes
	d.mu.Unlock()
	d.status()
}

func (d *disk) freeBytes() (uint64, error) { return d.status().FreeBytes, nil }

func (d *disk) status() (l futago.LocalStatus) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.gauge.Observe(time.Now(), int64(d.free)-minFree.Intake())
	l.FreeBytes, l.LowSpace, l.RecentLowSpace, l.DaysUntilFull = d.free, d.gauge.Low, d.gauge.RecentlyLow, d.gauge.Days
	return l
}

// status has only what the built-in alerts read.
func (p *process) status(context.Context) futago.ClusterStatus {
	st := futago.ClusterStatus{Redundancy: futago.RedundancyFull}
	for _, id := range all {
		ms := futago.MemberStatus{Member: id}
		if q := p.reaches(id); q != nil {
			ms.Reachable, ms.Local = true, q.disk.status()
			ms.ClockOffset = futago.Duration(q.now().Sub(p.now()))
		} else {
			st.Redundancy, st.Findings = futago.RedundancyNoSpare, append(st.Findings, "member "+string(id)+" does not answer")
		}
		st.Members = append(st.Members, ms)
	}
	return st
}
