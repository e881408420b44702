package timeseries

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/klauspost/compress/snappy"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
)

// Limits of a remote write request, as sent and decompressed.
const (
	MaxWriteBytes   = 8 << 20
	maxDecodedBytes = 32 << 20
	maxWriteLabels  = 256 // of one series
)

// Write is a decoded request of Prometheus remote write 1.0, without its metadata and exemplars.
type Write struct {
	Series exposition.Packed
	// Refused, if set, reports the series that were left out.
	Refused error
}

var errProtobuf = errors.New("it is not a valid WriteRequest")

// DecodeWrite reads the body of a request.
func DecodeWrite(body []byte) (Write, error) {
	if n, err := snappy.DecodedLen(body); err == nil && n > maxDecodedBytes {
		return Write{}, futago.Errorf(futago.CodeInvalid, "the request exceeds %d MiB when decompressed", maxDecodedBytes>>20).WithAction("lower max_samples_per_send")
	}
	request, err := snappy.Decode(nil, body)
	if err != nil {
		return Write{}, futago.Errorf(futago.CodeInvalid, "the body is not compressed in Snappy's block format")
	}
	var d writeDecoder
	err = eachField(request, func(number protowire.Number, series []byte, _ uint64) error {
		if number != 1 {
			return nil
		}
		return d.series(series)
	})
	if err != nil {
		return Write{}, futago.Errorf(futago.CodeInvalid, "the request was refused: %v", err)
	}
	w := Write{Series: d.Packed}
	if d.refused > 0 {
		w.Refused = futago.Errorf(futago.CodeInvalid, "%d series were refused and the others stored; the first reason: %v", d.refused, d.reason)
	}
	return w, nil
}

type writeDecoder struct {
	exposition.Packer
	sample  exposition.Sample
	refused int
	reason  error
}

// series adds the samples of a TimeSeries. It fails only if the whole request must.
func (d *writeDecoder) series(message []byte) error {
	s := &d.sample
	*s = exposition.Sample{Labels: s.Labels[:0], Timed: true}
	var invalid error
	histogram := false
	err := eachField(message, func(number protowire.Number, field []byte, _ uint64) error {
		histogram = histogram || number == 4
		if number != 1 {
			return nil
		}
		l, err := decodeLabel(field)
		switch {
		case l.Name == "" || l.Name == labelName && s.Name != "" || len(s.Labels) == maxWriteLabels:
			invalid = fmt.Errorf("a series has a label without a name, two metric names, or more than %d labels", maxWriteLabels)
		case l.Name == labelName:
			s.Name = l.Value
		default:
			s.Labels = append(s.Labels, l)
		}
		return err
	})
	if err != nil {
		return err
	}
	invalid = cmp.Or(invalid, s.Labels.Sort())
	if invalid == nil {
		err = eachField(message, func(number protowire.Number, field []byte, _ uint64) error {
			if number != 2 || invalid != nil {
				return nil //nolint:nilerr // only this series is refused, below
			} else if d.Count == exposition.MaxSamples {
				return fmt.Errorf("it has more than %d samples", exposition.MaxSamples)
			}
			err := decodeSample(field, s)
			invalid = d.Add(s)
			return err
		})
	}
	if histogram && invalid == nil {
		invalid = fmt.Errorf("%.60q is a native histogram, which is not supported", s.Name)
	}
	if invalid != nil {
		d.refused, d.reason = d.refused+1, cmp.Or(d.reason, invalid)
	}
	return err
}

func decodeLabel(message []byte) (l exposition.Label, _ error) {
	err := eachField(message, func(number protowire.Number, text []byte, _ uint64) error {
		switch int(number) {
		case 1:
			l.Name = string(text)
		case 2:
			l.Value = string(text)
		}
		return nil
	})
	return l, err
}

func decodeSample(message []byte, s *exposition.Sample) error {
	s.Value, s.Time = 0, 0
	return eachField(message, func(number protowire.Number, _ []byte, n uint64) error {
		switch int(number) {
		case 1:
			s.Value = math.Float64frombits(n)
		case 2:
			s.Time = int64(n)
		}
		return nil
	})
}

// eachField visits the fields of a protocol buffer with their bytes or their number.
func eachField(b []byte, visit func(field protowire.Number, data []byte, n uint64) error) error {
	for len(b) > 0 {
		field, kind, size := protowire.ConsumeTag(b)
		if size < 0 {
			return errProtobuf
		}
		var data []byte
		var n uint64
		b = b[size:]
		switch kind {
		case protowire.BytesType:
			data, size = protowire.ConsumeBytes(b)
		case protowire.VarintType:
			n, size = protowire.ConsumeVarint(b)
		case protowire.Fixed64Type:
			n, size = protowire.ConsumeFixed64(b)
		default:
			size = protowire.ConsumeFieldValue(field, kind, b)
		}
		if size < 0 {
			return errProtobuf
		}
		if err := visit(field, data, n); err != nil {
			return err
		}
		b = b[size:]
	}
	return nil
}
