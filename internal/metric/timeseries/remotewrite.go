package timeseries

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/klauspost/compress/snappy"
	"github.com/prometheus/prometheus/model/labels"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/futago/futago/internal/replica/samples"
)

// maxCachedSeries bounds the memory of a [RemoteWriter].
const maxCachedSeries = 250_000

// RemoteWriter encodes samples as requests of Prometheus remote write 1.0. It is for one goroutine.
type RemoteWriter struct {
	Reader samples.Reader
	// Labels are added to every series that lacks them.
	Labels map[string]string

	encoded map[uint32][]byte
}

// OwnLabel reports whether series can have a label of this name.
func OwnLabel(name string) bool {
	return slices.Contains([]string{labelName, labelNode, labelMonitor, "key", "metric"}, name)
}

func appendMessage(b []byte, field protowire.Number, message []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, field, protowire.BytesType), message)
}

func appendLabels(b []byte, all labels.Labels) []byte {
	all.Range(func(l labels.Label) {
		b = appendMessage(b, 1, appendMessage(appendMessage(nil, 1, []byte(l.Name)), 2, []byte(l.Value)))
	})
	return b
}

func appendPoint(b []byte, p Point) []byte {
	b = protowire.AppendFixed64(protowire.AppendTag(b, 1, protowire.Fixed64Type), math.Float64bits(p.V))
	return protowire.AppendVarint(protowire.AppendTag(b, 2, protowire.VarintType), uint64(p.T))
}

// EncodeOne returns the compressed body of a request with one sample, whose series need not be stored.
func EncodeOne(name string, with map[string]string, p Point) []byte {
	all := labels.NewBuilder(labels.FromMap(with)).Set(labelName, name).Labels()
	series := appendMessage(appendLabels(nil, all), 2, appendPoint(nil, p))
	return snappy.Encode(nil, appendMessage(nil, 1, series))
}

// labelFields returns the labels as fields of a TimeSeries, or nil for a series that has expired.
func (w *RemoteWriter) labelFields(ctx context.Context, id uint32) (b []byte, err error) {
	if b, found := w.encoded[id]; found {
		return b, nil
	}
	err = w.Reader.Series(ctx, samples.Filter{ID: id}, func(s samples.Series) error {
		all := labels.NewBuilder(withNode(labelsOf(&s), s.Node))
		for name, value := range w.Labels {
			if all.Get(name) == "" {
				all.Set(name, value)
			}
		}
		b = appendLabels(b, all.Labels())
		return nil
	})
	if w.encoded == nil || len(w.encoded) >= maxCachedSeries {
		w.encoded = map[uint32][]byte{}
	}
	if err == nil {
		w.encoded[id] = b
	}
	return b, err
}

// Encode returns the compressed body of one request.
func (w *RemoteWriter) Encode(ctx context.Context, list []Sample) ([]byte, error) {
	bySeries := map[uint32][]Point{}
	for _, s := range list {
		bySeries[s.Series] = append(bySeries[s.Series], s.Point)
	}
	var request, series, sample []byte
	for _, id := range slices.Sorted(maps.Keys(bySeries)) {
		fields, err := w.labelFields(ctx, id)
		if err != nil {
			return nil, err
		} else if fields == nil {
			continue
		}
		series = append(series[:0], fields...)
		for _, p := range normalise(bySeries[id]) {
			sample = appendPoint(sample[:0], p)
			series = appendMessage(series, 2, sample)
		}
		request = appendMessage(request, 1, series)
	}
	return snappy.Encode(nil, request), nil
}
