package exposition

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"strings"
	"unicode/utf8"
)

const (
	// MaxSamples limits one scrape, one result of a recording rule and one remote write request.
	MaxSamples = 200_000
	// MaxSeriesBytes limits the name and labels of one series.
	MaxSeriesBytes = 16 << 10

	// separator follows the metric name. It does not occur in UTF-8.
	separator = "\xff"
	staleBits = 0x7ff0000000000002
)

// Stale returns the value that ends a series. It is a NaN, so arithmetic destroys it.
func Stale() float64 { return math.Float64frombits(staleBits) }

// IsStale reports whether a value is [Stale].
func IsStale(v float64) bool { return math.Float64bits(v) == staleBits }

// Sample is one value of a series.
type Sample struct {
	Name   string
	Labels Labels
	Value  float64
	// Time counts only if Timed is set. It is in milliseconds since 1970.
	Time  int64
	Timed bool
}

// Packed is a list of samples, each of which omits the start that its name and labels share
// with the previous one's. A sample of the node exporter takes about 25 bytes.
type Packed []byte

// Packer builds a [Packed].
type Packer struct {
	Packed Packed
	Count  int

	last, next []byte
}

// Add appends a sample. It keeps no reference to it.
func (p *Packer) Add(s *Sample) error {
	key := s.Labels.Append(append(append(p.next[:0], s.Name...), separator...))
	switch {
	case s.Name == "":
		return errors.New("a series has no metric name")
	case len(key) > MaxSeriesBytes:
		return fmt.Errorf("the labels of %.60q exceed %d KiB", s.Name, MaxSeriesBytes>>10)
	case !utf8.ValidString(s.Name) || !utf8.Valid(key[len(s.Name)+1:]):
		return fmt.Errorf("the name or a label of %.60q is not valid UTF-8", s.Name)
	}
	shared := 0
	for shared < min(len(key), len(p.last)) && key[shared] == p.last[shared] {
		shared++
	}
	head := uint64(len(key)-shared) << 1
	if s.Timed {
		head |= 1
	}
	b := append(binary.AppendUvarint(binary.AppendUvarint(p.Packed, uint64(shared)), head), key[shared:]...)
	b = binary.AppendUvarint(b, bits.ReverseBytes64(math.Float64bits(s.Value))) // round numbers end in zeros
	if s.Timed {
		b = binary.AppendUvarint(b, uint64(s.Time))
	}
	p.Packed, p.Count, p.last, p.next = b, p.Count+1, key, p.last
	return nil
}

// ErrDamaged says that bytes are not a [Packed].
var ErrDamaged = errors.New("the packed samples are damaged")

// Each visits the samples until visit fails. A visitor may change a sample, but its Labels are
// only valid during the call.
func (p Packed) Each(visit func(*Sample) error) error {
	var key []byte
	var s Sample
	damaged := false
	number := func() uint64 {
		v, n := binary.Uvarint(p)
		damaged, p = damaged || n <= 0, p[max(n, 0):]
		return v
	}
	for len(p) > 0 {
		shared, head := number(), number()
		if damaged || shared > uint64(len(key)) || head>>1 > uint64(len(p)) || shared+head>>1 > MaxSeriesBytes {
			return ErrDamaged
		}
		key, p = append(key[:shared], p[:head>>1]...), p[head>>1:]
		s.Value, s.Timed, s.Time = math.Float64frombits(bits.ReverseBytes64(number())), head&1 == 1, 0
		if s.Timed {
			s.Time = int64(number())
		}
		end := bytes.IndexByte(key, separator[0])
		if damaged || end < 1 || !utf8.Valid(key[:end]) || !utf8.Valid(key[end+1:]) {
			return ErrDamaged
		}
		var labels string
		var err error
		s.Name, labels, _ = strings.Cut(string(key), separator)
		if s.Labels, err = ParseLabels(s.Labels, labels); err != nil || s.Labels.Get(Name) != "" {
			return ErrDamaged
		}
		if err := visit(&s); err != nil {
			return err
		}
	}
	return nil
}

// Split appends the values to one list, and the rest to another. That layout is equal for two lists
// of the same series. Split reports false if a sample has its own time or is cut short, and checks nothing else.
func (p Packed) Split(layout []byte, values []float64) (_ []byte, _ []float64, ok bool) {
	for len(p) > 0 {
		_, sharedBytes := binary.Uvarint(p)
		head, headBytes := binary.Uvarint(p[max(sharedBytes, 0):])
		start := sharedBytes + headBytes
		if min(sharedBytes, headBytes) <= 0 || head&1 == 1 || head>>1 > uint64(len(p)-start) {
			return layout, values, false
		}
		end := start + int(head>>1)
		value, valueBytes := binary.Uvarint(p[end:])
		if valueBytes <= 0 {
			return layout, values, false
		}
		layout = append(layout, p[:end]...)
		values = append(values, math.Float64frombits(bits.ReverseBytes64(value)))
		p = p[end+valueBytes:]
	}
	return layout, values, true
}
