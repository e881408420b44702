package timeseries

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
)

// Lengths of time in milliseconds.
const (
	Hour = 3_600_000
	Day  = 24 * Hour
)

// Summary describes the samples of a period that starts at T.
type Summary struct {
	T                    int64
	Min, Max, Sum, Count float64
}

func (s *Summary) fields() [4]*float64 { return [4]*float64{&s.Min, &s.Max, &s.Sum, &s.Count} }

// Floor returns the start of the period of this length that contains t.
func Floor(t, period int64) int64 { return t - (t%period+period)%period }

// merge adds s to the last summary of a list, or starts the next period with it.
func merge(list []Summary, s Summary, period int64) []Summary {
	if n := len(list); n > 0 && s.T-list[n-1].T < period {
		last := &list[n-1]
		last.Min, last.Max, last.Sum, last.Count = min(last.Min, s.Min), max(last.Max, s.Max), last.Sum+s.Sum, last.Count+s.Count
		return list
	}
	s.T = Floor(s.T, period)
	return append(list, s)
}

// Summarise groups points that are sorted by time. It skips NaN, and so stale markers.
func Summarise(points []Point, period int64) (list []Summary) {
	for _, p := range points {
		if !math.IsNaN(p.V) {
			list = merge(list, Summary{p.T, p.V, p.V, p.V, 1}, period)
		}
	}
	return list
}

// regroup sorts summaries and merges those of one period, in place.
func regroup(all []Summary, period int64) []Summary {
	if byTime := func(a, b Summary) int { return cmp.Compare(a.T, b.T) }; !slices.IsSortedFunc(all, byTime) {
		slices.SortStableFunc(all, byTime)
	}
	list := all[:0]
	for _, s := range all {
		list = merge(list, s, period)
	}
	return list
}

// EncodeSummaries summarises sorted points by hour, as one chunk for each field.
func EncodeSummaries(points []Point) (b []byte) {
	hours, factor := Summarise(points, Hour), math.Pow10(decimals(points))
	for i := range hours { // removes the rounding errors of the additions, which would not compress
		if whole := math.Round(hours[i].Sum * factor); factor > 1 {
			hours[i].Sum = whole / factor
		}
	}
	column := make([]Point, len(hours))
	for field := range 4 {
		for i := range hours {
			column[i] = Point{hours[i].T / Hour, *hours[i].fields()[field]}
		}
		chunk := EncodeChunk(column)
		b = append(binary.AppendVarint(b, int64(len(chunk))), chunk...)
	}
	return b
}

func decodeSummaries(list []Summary, data []byte) ([]Summary, error) {
	d, first := decoder{rest: data}, len(list)
	buffer := make([]Point, 0, 32) // a summary has about a day
	for field := range 4 {
		column, err := decodeChunk(buffer, d.take(d.varint()))
		if field == 0 {
			list = append(list, make([]Summary, len(column))...)
		}
		if err != nil || d.err != nil || first+len(column) != len(list) {
			return nil, errMalformed
		}
		for i, p := range column {
			list[first+i].T, *list[first+i].fields()[field] = p.T*Hour, p.V
		}
	}
	return list, nil
}
