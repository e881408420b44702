package report

import (
	"encoding/binary"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/futago/futago/internal/metric/timeseries"
)

// outcome is what became of one check in a period, by the configuration of that time.
type outcome struct {
	up, down spans
	// brief are the failures with fewer results than the monitor's confirm.
	brief spans
	// closed is outside the monitor's calendar.
	closed, maintenance spans
	// estimated says that the order of results within some hour was no longer known.
	estimated bool
	// omitted says that a day had too many changes to store, so its samples must be read.
	omitted bool
}

func (o *outcome) lists() [5]*spans {
	return [...]*spans{&o.up, &o.down, &o.brief, &o.closed, &o.maintenance}
}

// extend adds a later period.
func (o *outcome) extend(later *outcome) {
	for i, list := range o.lists() {
		for _, s := range *later.lists()[i] {
			*list = list.add(s)
		}
	}
	o.estimated = o.estimated || later.estimated
	o.omitted = o.omitted || later.omitted
}

// A stored day lists checks by rising series. Each has the difference to the previous series and
// its flags, as varints. Each list that a flag announces follows: its length, and then each span as
// its distance from the previous one and its length, in milliseconds.
const (
	flagAllUp     = 1 << 5 // after one for each list
	flagEstimated = 1 << 6
	flagOmitted   = 1 << 7

	// A check beyond maxCheckBytes is omitted, as is each one with lists once a row has maxRowBytes.
	maxCheckBytes = 2 << 10
	maxRowBytes   = 96 << 10
)

var errMalformedDay = errors.New("a stored day of availability is malformed")

// dayRow has the outcomes of one shard's checks on one day in UTC.
type dayRow struct {
	// Day counts from 1970.
	Day    int64  `json:"day"`
	Checks []byte `json:"checks"`
}

func (d *dayRow) span() span { return span{d.Day * timeseries.Day, (d.Day + 1) * timeseries.Day} }

func (d *dayRow) encode(checks map[uint32]*outcome) {
	d.Checks = nil
	var previous uint32
	for _, series := range slices.Sorted(maps.Keys(checks)) {
		flags, lists := checks[series].encode(d.span())
		tooLarge := len(lists) > maxCheckBytes || (len(lists) > 0 && len(d.Checks) > maxRowBytes)
		if tooLarge || checks[series].omitted {
			flags, lists = flagOmitted, nil
		}
		if flags != 0 {
			d.Checks = binary.AppendUvarint(d.Checks, uint64(series-previous))
			d.Checks = append(binary.AppendUvarint(d.Checks, flags), lists...)
			previous = series
		}
	}
}

func (o *outcome) encode(day span) (flags uint64, lists []byte) {
	if o.estimated {
		flags = flagEstimated
	}
	for i, list := range o.lists() {
		switch {
		case list == &o.up && slices.Equal(o.up, spans{day}):
			flags |= flagAllUp
		case len(*list) > 0:
			flags |= 1 << i
			lists = binary.AppendUvarint(lists, uint64(len(*list)))
			at := day.from
			for _, s := range *list {
				lists = binary.AppendUvarint(lists, uint64(s.from-at))
				lists = binary.AppendUvarint(lists, uint64(s.to-s.from))
				at = s.to
			}
		}
	}
	return flags, lists
}

// varints reads numbers. Once one is malformed, it returns zeros.
type varints struct {
	rest []byte
	err  error
}

func (v *varints) next() int64 {
	n, size := binary.Uvarint(v.rest)
	if size <= 0 || n > math.MaxUint32 {
		v.rest, v.err = nil, errMalformedDay
		return 0
	}
	v.rest = v.rest[size:]
	return int64(n)
}

// extend adds the part of the day within a period to the outcomes that have a place in checks.
func (d *dayRow) extend(checks map[uint32]*outcome, period span) error {
	in, day := varints{rest: d.Checks}, d.span()
	period = period.within(day)
	var series uint32
	var unwanted outcome
	for len(in.rest) > 0 && period.from < period.to {
		series += uint32(in.next())
		flags, o := in.next(), checks[series]
		if o == nil {
			o = &unwanted
		}
		if flags&flagAllUp != 0 {
			o.up = o.up.add(period)
		}
		if flags != flagAllUp {
			o.decode(&in, flags, day.from, period)
		}
	}
	return in.err
}

func (o *outcome) decode(in *varints, flags, start int64, period span) {
	o.estimated = o.estimated || flags&flagEstimated != 0
	o.omitted = o.omitted || flags&flagOmitted != 0
	for i, list := range o.lists() {
		if flags&(1<<i) == 0 {
			continue
		}
		at := start
		for left := in.next(); left > 0 && in.err == nil; left-- {
			from := at + in.next()
			at = from + in.next()
			*list = list.add(span{from, at}.within(period))
		}
	}
}
