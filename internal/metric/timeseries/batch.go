// Package timeseries encodes and reads the metric history, and runs PromQL on it. It is
// the only importer of Prometheus's engine and storage, which promise no stable Go API.
package timeseries

import (
	"encoding/binary"
	"math"

	"github.com/futago/futago/internal/futago"
)

// Point is a value at a time, in milliseconds since 1970.
type Point struct {
	T int64
	V float64
}

// Sample is a point of a stored series.
type Sample struct {
	Series uint32
	Point
}

var errMalformed error = futago.Errorf(futago.CodeCorrupt, "stored samples cannot be decoded")

// scaled returns v times factor, if that is a whole number from which v is restored exactly.
func scaled(v, factor float64) (n int64, exact bool) {
	f := math.Round(v * factor)
	if !(math.Abs(f) < 1<<53) {
		return 0, false
	}
	return int64(f), math.Float64bits(float64(int64(f))/factor) == math.Float64bits(v)
}

// appendValue writes hundredths as an even varint, relative to base, and any other value
// as the varint 1 and eight bytes. It returns the base for a following value.
func appendValue(b []byte, v float64, base int64) (_ []byte, next int64) {
	if n, exact := scaled(v, 100); exact {
		return binary.AppendVarint(b, (n-base)*2), n
	}
	return binary.LittleEndian.AppendUint64(binary.AppendVarint(b, 1), math.Float64bits(v)), base
}

// decoder returns zeros after its first error.
type decoder struct {
	rest []byte
	err  error
}

func (d *decoder) fail() { d.rest, d.err = nil, errMalformed }

func (d *decoder) varint() int64 {
	v, n := binary.Varint(d.rest)
	if n <= 0 {
		d.fail()
		return 0
	}
	d.rest = d.rest[n:]
	return v
}

func (d *decoder) take(n int64) (b []byte) {
	if n < 0 || n > int64(len(d.rest)) {
		d.fail()
		return nil
	}
	b, d.rest = d.rest[:n], d.rest[n:]
	return b
}

func (d *decoder) value(base int64) (v float64, next int64) {
	if n := d.varint(); n != 1 {
		return float64(base+n/2) / 100, base + n/2
	}
	if b := d.take(8); d.err == nil {
		v = math.Float64frombits(binary.LittleEndian.Uint64(b))
	}
	return v, base
}

// EncodeBatch writes each sample's series and time relative to the previous sample's.
func EncodeBatch(list []Sample) []byte {
	b, last := make([]byte, 0, 8*len(list)), Sample{}
	for _, s := range list {
		b = binary.AppendVarint(binary.AppendVarint(b, int64(s.Series)-int64(last.Series)), s.T-last.T)
		b, _ = appendValue(b, s.V, 0)
		last = s
	}
	return b
}

// DecodeBatch appends the samples of a batch to a list.
func DecodeBatch(list []Sample, data []byte) ([]Sample, error) {
	if len(data) > 0 && data[0] == compressedMark {
		return decodeCompressed(list, data[1:])
	}
	d, s := decoder{rest: data}, Sample{}
	for len(d.rest) > 0 {
		s.Series += uint32(d.varint())
		s.T += d.varint()
		s.V, _ = d.value(0)
		list = append(list, s)
	}
	return list, d.err
}
