package timeseries

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/klauspost/compress/snappy"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/futago/futago/internal/metric/exposition"
)

// timeSeries has a sample in field 2, or stands for a histogram in field 4.
func timeSeries(field protowire.Number, labels ...string) (b []byte) {
	for i := 0; i < len(labels); i += 2 {
		b = appendMessage(b, 1, appendMessage(appendMessage(nil, 1, []byte(labels[i])), 2, []byte(labels[i+1])))
	}
	sample := protowire.AppendFixed64(protowire.AppendTag(nil, 1, protowire.Fixed64Type), math.Float64bits(exposition.Stale()))
	return appendMessage(nil, 1, appendMessage(b, field, protowire.AppendVarint(protowire.AppendTag(sample, 2, protowire.VarintType), 7)))
}

func TestDecodeWrite(t *testing.T) {
	good := timeSeries(2, "z", "1", labelName, "a", "b", "2")
	for want, bad := range map[string][]byte{
		"<nil>": appendMessage(nil, 3, []byte("metadata")), "no metric name": timeSeries(2, "b", "1"), "twice": timeSeries(2, labelName, "a", "b", "1", "b", "2"),
		"UTF-8": timeSeries(2, labelName, "a", "b", "\xff"), "native histogram": timeSeries(4, labelName, "h"),
	} {
		w, err := DecodeWrite(snappy.Encode(nil, append(bad, good...)))
		got := ""
		_ = w.Series.Each(func(s *exposition.Sample) error {
			got += fmt.Sprint(s.Name, s.Labels, s.Time, exposition.IsStale(s.Value))
			return nil
		})
		if err != nil || got != "a[{b 2} {z 1}] 7 true" || !strings.Contains(fmt.Sprint(w.Refused), want) {
			t.Errorf("%s: got %s, %v, %v", want, got, w.Refused, err)
		}
	}
	for _, body := range [][]byte{good, snappy.Encode(nil, good[:len(good)-1]), protowire.AppendVarint(nil, 1<<30)} {
		if _, err := DecodeWrite(body); err == nil {
			t.Errorf("%q was accepted", body)
		}
	}
}

func FuzzDecodeWrite(f *testing.F) {
	f.Add(timeSeries(2, labelName, "a", "b.c", "\"\n"))
	f.Fuzz(func(t *testing.T, request []byte) {
		w, _ := DecodeWrite(snappy.Encode(nil, request))
		if err := w.Series.Each(func(*exposition.Sample) error { return nil }); err != nil {
			t.Fatal(err)
		}
	})
}
