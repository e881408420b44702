package spool

import (
	"container/list"
	"time"
)

// stamps are the arrival times of stream messages that are not appended yet, oldest first.
type stamps struct{ list.List }

// Stamp returns the arrival time for what a stream receiver has just read. The watermark
// stays before it until release is called, however long the receiver is delayed.
func (p *Producer) Stamp() (at time.Time, release func()) {
	s := p.s
	s.mu.Lock()
	defer s.mu.Unlock()
	at = s.o.Now()
	e := s.stamps.PushBack(at.UnixNano())
	return at, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.stamps.Remove(e)
	}
}

func (s *stamps) limit(watermark int64) int64 {
	if e := s.Front(); e != nil {
		oldest, _ := e.Value.(int64)
		return min(watermark, oldest-1)
	}
	return watermark
}
