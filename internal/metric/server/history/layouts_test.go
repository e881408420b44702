package history

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/samples"
)

// Scrapes mostly repeat, while targets change, series are deleted and a day ends.
func TestKnownLayoutsChangeNothingInTheLog(t *testing.T) {
	written := func(forget bool) (log []byte) {
		r, random := newRig(t), rand.New(rand.NewPCG(3, 4))
		rarely := func() int { return random.IntN(12) / 11 }
		r.intercept = func(e entry.WriteSamples) error {
			log = fmt.Appendln(log, e.Change)
			return nil
		}
		r.Clock = r.Clock.Add(-3 * time.Minute)
		for range 200 {
			r.Clock = r.Clock.Add(2 * time.Second)
			var p exposition.Packer
			for i := range 4 + rarely() {
				labels := exposition.Labels{{Name: "job", Value: fmt.Sprint(i + rarely()*rarely())}}
				r.Must(p.Add(&exposition.Sample{Name: "x", Labels: labels, Value: random.Float64(), Timed: rarely()*rarely() == 1, Time: epoch.UnixMilli()}))
			}
			set := monitoring.SeriesSet{
				Series: s2.Encode(nil, p.Packed[:len(p.Packed)-rarely()]), Source: "s", Owner: "s", Node: futago.FacilityID(fmt.Sprint("n", rarely())),
				At: r.Clock.Add(time.Duration(rarely()) * time.Hour), Target: exposition.Labels{{Name: "job", Value: fmt.Sprint(rarely())}}, Honor: rarely() == 1,
				Report: func(int) exposition.Packed { return nil },
			}
			lost, err := r.appender.appendSets(t.Context(), []monitoring.SeriesSet{set}, r.Clock)
			r.Must(err)
			log = fmt.Appendln(log, lost)
			if forget {
				r.appender.census.layouts = layouts{}
			}
			if rarely() == 1 {
				var all []uint32
				r.Must(r.log.Series(t.Context(), samples.Filter{}, func(s samples.Series) error {
					all = append(all, s.ID)
					return nil
				}))
				r.Must(r.appender.delete(t.Context(), all))
			}
		}
		return log
	}
	if !bytes.Equal(written(false), written(true)) {
		t.Error("the entries differ")
	}
}
