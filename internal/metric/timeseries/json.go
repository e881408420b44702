package timeseries

import (
	"bufio"
	"math"
	"strconv"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
)

// writeList writes a matrix, a vector or a listing. Native histograms are not stored, so all points are floats.
func writeList[T promql.Series | promql.Sample | string](out *bufio.Writer, list []T, appendJSON func([]byte, *T) []byte) {
	var b []byte
	_ = out.WriteByte('[')
	for i := range list {
		if i > 0 {
			_ = out.WriteByte(',')
		}
		b = appendJSON(b[:0], &list[i])
		if _, err := out.Write(b); err != nil {
			return
		}
	}
	_ = out.WriteByte(']')
}

func appendSampleJSON(b []byte, s *promql.Sample) []byte {
	b = append(appendMetricJSON(b, s.Metric), `,"value":`...)
	return append(appendPointJSON(b, s.T, s.F), "}\n"...)
}

func appendSeriesJSON(b []byte, s *promql.Series) []byte {
	b = append(appendMetricJSON(b, s.Metric), `,"values":[`...)
	for i, p := range s.Floats {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendPointJSON(b, p.T, p.F)
	}
	return append(b, "]}\n"...)
}

func appendMetricJSON(b []byte, metric labels.Labels) []byte {
	doc, _ := metric.MarshalJSON() // strings always encode
	return append(append(b, `{"metric":`...), doc...)
}

// appendPointJSON uses an exponent where Prometheus's API does. The MarshalJSON methods of
// package promql never do, and that API uses them only for scalars and strings.
func appendPointJSON(b []byte, ms int64, v float64) []byte {
	notation := byte('e')
	if size := math.Abs(v); size == 0 || size >= 1e-6 && size < 1e21 {
		notation = 'f'
	}
	b = strconv.AppendFloat(append(b, '['), float64(ms)/1000, 'f', -1, 64)
	b = strconv.AppendFloat(append(b, `,"`...), v, notation, -1, 64)
	return append(b, `"]`...)
}
