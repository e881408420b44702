package history

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/replica/record"
)

const (
	pageSeries = 8192
	// maxPages is how many pages one entry writes. The rest follow with the next.
	maxPages = 1000
)

// releasedPage has a bit for each of pageSeries consecutive series IDs.
type releasedPage struct {
	Number uint32 `json:"number"`
	Bits   []byte `json:"bits"`
}

// classReleased is written with the series that take the released ones' place.
const classReleased record.Class[releasedPage] = "released series"

// releasedSeries are those that have recent samples and no longer count against the limit. They
// are in the log, because a census of the series' rows would otherwise count them again.
type releasedSeries struct {
	pages   map[uint32][]byte
	unsaved map[uint32]bool
}

func newReleasedSeries() releasedSeries {
	return releasedSeries{pages: map[uint32][]byte{}, unsaved: map[uint32]bool{}}
}

func readReleasedSeries(ctx context.Context, r record.Reader) (releasedSeries, error) {
	s := newReleasedSeries()
	pages, err := classReleased.Scan(ctx, r, record.Range{})
	for _, p := range pages {
		if len(p.Bits) == pageSeries/8 {
			s.pages[p.Number] = p.Bits
		}
	}
	return s, err
}

func (s releasedSeries) has(id uint32) bool {
	bits := s.pages[id/pageSeries]
	return bits != nil && bits[id%pageSeries/8]&(1<<(id%8)) != 0
}

func (s releasedSeries) set(id uint32, released bool) {
	if s.has(id) == released {
		return
	}
	number := id / pageSeries
	if s.pages[number] == nil {
		s.pages[number] = make([]byte, pageSeries/8)
	}
	s.pages[number][id%pageSeries/8] ^= 1 << (id % 8)
	s.unsaved[number] = true
}

// replace has the next entries turn the stored pages into those of s.
func (s releasedSeries) replace(stored releasedSeries) {
	for number, bits := range stored.pages {
		s.unsaved[number] = !slices.Equal(bits, s.pages[number])
	}
	maps.DeleteFunc(s.unsaved, func(_ uint32, differs bool) bool { return !differs })
}

// save adds the changed pages to an entry.
func (s releasedSeries) save(b *record.Batch) error {
	numbers := slices.Sorted(maps.Keys(s.unsaved))
	for _, number := range numbers[:min(len(numbers), maxPages)] {
		delete(s.unsaved, number)
		name, bits := strconv.FormatUint(uint64(number), 10), s.pages[number]
		if !slices.ContainsFunc(bits, func(b byte) bool { return b != 0 }) {
			delete(s.pages, number)
			classReleased.Delete(b, name)
			continue
		}
		err := classReleased.Put(b, name, releasedPage{number, bits})
		if err != nil {
			return err
		}
	}
	return nil
}
