package timeseries

import (
	"bufio"
	"encoding/json"
	"math"
	"strconv"
	"strings"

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
	b = append(b, `{"metric":{`...)
	first := len(b)
	metric.Range(func(l labels.Label) {
		if len(b) > first {
			b = append(b, ',')
		}
		b = append(appendTextJSON(b, l.Name), ':')
		b = appendTextJSON(b, l.Value)
	})
	return append(b, '}')
}

// appendTextJSON leaves every text that needs an escape to encoding/json.
func appendTextJSON(b []byte, text string) []byte {
	escaped := func(r rune) bool {
		return r < ' ' || r > '~' || r == '"' || r == '\\' || r == '<' || r == '>' || r == '&'
	}
	if strings.ContainsFunc(text, escaped) {
		doc, _ := json.Marshal(text) // strings always encode
		return append(b, doc...)
	}
	b = append(append(b, '"'), text...)
	return append(b, '"')
}

// appendPointJSON uses an exponent where Prometheus's API does. The MarshalJSON methods of
// package promql never do, and that API uses them only for scalars and strings.
func appendPointJSON(b []byte, ms int64, v float64) []byte {
	notation := byte('e')
	if size := math.Abs(v); size == 0 || size >= 1e-6 && size < 1e21 {
		notation = 'f'
	}
	b = append(b, '[')
	if ms%1000 == 0 {
		b = strconv.AppendInt(b, ms/1000, 10)
	} else {
		b = strconv.AppendFloat(b, float64(ms)/1000, 'f', -1, 64)
	}
	b = strconv.AppendFloat(append(b, `,"`...), v, notation, -1, 64)
	return append(b, `"]`...)
}
