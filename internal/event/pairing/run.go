package pairing

// run is the newest occurrences, as long as they are unpaired, from one manager and in the order
// of arrival. The other manager mostly delivers the same sequence, so each of its copies pairs
// with the run's first occurrence, which then never enters a queue.
//
// A run changes no decision. It is not saved, and ending it is always correct.
type run struct {
	from, to uint64 // sequence numbers; to is excluded
	slot     uint8
	latest   int64 // arrival
}

func (r *run) has(seq uint64) bool { return r.from <= seq && seq < r.to }

// awaits reports whether a manager's copies could pair with the run.
func (r *run) awaits(slot int) bool { return r.from < r.to && int(r.slot) != slot }

// extendRun adds the newest occurrence to the run, or starts another with it.
func (l *Ledger) extendRun(seq uint64) {
	o, r := l.at(seq), &l.run
	if r.from == r.to || o.slot != r.slot || o.at < r.latest {
		l.endRun()
		r.from, r.slot = seq, o.slot
	}
	r.to, r.latest = seq+1, o.at
}

// endRun moves the run's occurrences to their queues.
func (l *Ledger) endRun() {
	for r := &l.run; r.from < r.to; r.from++ {
		l.enqueue(r.from)
	}
}

// pairInRun is the first try of Pair: an equal stamp and a near arrival. It returns 0 if that
// fails, or if a later occurrence of the run could be the one to pair with.
func (l *Ledger) pairInRun(c *Copy, b Backlog) (event uint64, err error) {
	same, near := around(c.stamp, 0), around(c.At, c.Within)
	event, err = l.takeOld(c, same, near, b)
	if event != 0 || err != nil {
		return event, err
	}
	// The earliest arrival pairs, and of equal ones the oldest. In the run, that is its first.
	first := l.at(l.run.from)
	seq, queued := l.firstIn(l.queue(queueKey{c.identity, l.run.slot}), same, near)
	if queued && l.at(seq).at <= first.at {
		return l.take(seq), nil
	}
	if first.identity != c.identity || first.stamp != c.stamp || !near.has(first.at) {
		return 0, nil
	}
	l.touch(l.run.from)
	first.unpaired--
	if first.unpaired == 0 {
		l.run.from++
	}
	return first.event, nil
}
