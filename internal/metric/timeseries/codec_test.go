package timeseries

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func randomPoints(r *rand.Rand) (points []Point) {
	odd := []float64{math.Copysign(0, -1), math.MaxFloat64, -math.MaxFloat64, math.SmallestNonzeroFloat64, 1 << 53, 1<<53/100 - 1, 0.1 + 0.2, -1e-7}
	factor, oddShare, at := math.Pow10(r.IntN(9)), r.IntN(3), r.Int64N(1<<41)
	for range 1 + r.IntN(1200) {
		at += 1 + r.Int64N(1<<r.IntN(30))
		v := float64(r.Int64N(1<<r.IntN(50))-1000) / factor
		if r.IntN(100) < oddShare {
			v = odd[r.IntN(len(odd))]
		}
		points = append(points, Point{at, v})
	}
	return points
}

func samePoint(a, b Point) bool { return a.T == b.T && math.Float64bits(a.V) == math.Float64bits(b.V) }

func TestEncodingsAreLossless(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for round := range 300 {
		want := randomPoints(r)
		if got, err := decodeChunk(nil, EncodeChunk(want)); err != nil || !slices.EqualFunc(got, want, samePoint) {
			t.Fatalf("round %d: the chunk differs: %v", round, err)
		}
		var batch []Sample
		for _, i := range r.Perm(len(want)) {
			batch = append(batch, Sample{7, want[i]}, Sample{r.Uint32() | 8, want[i]})
		}
		decoded, err := DecodeBatch(nil, EncodeBatch(batch))
		if err != nil || !slices.Equal(decoded, batch) {
			t.Fatalf("round %d: the batch differs: %v", round, err)
		}
		compressed, err := DecodeBatch(decoded[:1:1], CompressBatch(batch))
		if err != nil || !slices.Equal(compressed[1:], batch) {
			t.Fatalf("round %d: the compressed batch differs: %v", round, err)
		}
		h := Head{series: map[uint32]*run{}}
		for _, s := range decoded {
			h.add(s)
		}
		h.add(Sample{7, Point{want[0].T, 42}}) // a second value for one time
		if got := normalise(decodeRun(nil, h.series[7].encoded)); !slices.EqualFunc(got, want, samePoint) || h.First != want[0].T || h.Last != want[len(want)-1].T {
			t.Fatalf("round %d: the head differs", round)
		}
	}
}

func TestDecimalsCompress(t *testing.T) {
	r, points := rand.New(rand.NewPCG(1, 2)), make([]Point, 120)
	for i := range points {
		points[i] = Point{1e12 + int64(i)*60_000, float64(2000+r.IntN(1000)) / 100}
	}
	if size := len(EncodeChunk(points)); size > 300 {
		t.Errorf("120 percentages take %d bytes", size)
	}
}

func TestCheckQuery(t *testing.T) {
	for query, valid := range map[string]bool{
		`predict_linear(disk_free_bytes[6h], 86400) < 0`: true, `1`: true, `max_over_time(x[1d:1m])`: true,
		``: false, `x[5m]`: false, `"text"`: false, `sum(`: false, `max_over_time(vector(1)[100y:1ms])`: false,
		`max_over_time(max_over_time(x[1s:1ms])[1y:1d])`: false,
	} {
		if err := CheckQuery(query); (err == nil) != valid {
			t.Errorf("%s: %v", query, err)
		}
	}
}

// scrapes returns those of ten exporters, whose series are mostly constant.
func scrapes() (list []Sample) {
	r := rand.New(rand.NewPCG(1, 2))
	for id := range uint32(4700) {
		s := Sample{id + 1, Point{T: 1_800_000_000_000 + int64(id/470)*50, V: float64(id % 470 / 10)}}
		if id%5 == 0 {
			s.V = float64(r.IntN(1e9))
		}
		list = append(list, s)
	}
	return list
}

func TestCompressedBatch(t *testing.T) {
	list := scrapes()
	plain, compressed := EncodeBatch(list), CompressBatch(list)
	if len(compressed) > len(plain)/2 {
		t.Errorf("%d bytes became %d", len(plain), len(compressed))
	}
	if got, err := DecodeBatch(nil, compressed); err != nil || !slices.Equal(got, list) {
		t.Errorf("the batch differs: %v", err)
	}
	if got, err := DecodeBatch(nil, compressed[:len(compressed)-1]); err == nil || len(got) > 0 {
		t.Errorf("a truncated batch gives %d samples and %v", len(got), err)
	}
}

func FuzzDecode(f *testing.F) {
	points := []Point{{1000, 1.5}, {2000, math.Pi}, {2 * Hour, 3}}
	f.Add(EncodeChunk(points))
	f.Add(EncodeSummaries(points))
	f.Add(EncodeBatch([]Sample{{1, points[0]}, {2, points[1]}}))
	f.Add(CompressBatch(scrapes()[:leastCompressed]))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = decodeChunk(nil, data)
		_, _ = decodeSummaries(nil, data)
		if list, err := DecodeBatch(nil, data); err == nil && len(list) > 0 && list[0].Series != 0 {
			if again, err := DecodeBatch(nil, EncodeBatch(list)); err != nil || len(again) != len(list) {
				t.Errorf("%d samples became %d: %v", len(list), len(again), err)
			}
		}
	})
}

func TestOpenIteratorsAreBounded(t *testing.T) {
	q := querier{pool: &pool{limit: 1 << 40}}
	points := make([]Point, maxPoints/2+1)
	first := q.open(points, nil, nil)
	if next := q.open(points, nil, first); next.Err() != nil {
		t.Errorf("one series after another: %v", next.Err())
	}
	if both := q.open(points, nil, nil); both.Err() == nil || len(both.points) != 0 {
		t.Error("two series at once were accepted")
	}
}
