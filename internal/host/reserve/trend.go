package reserve

import (
	"math"
	"time"
)

const (
	sampleEvery = time.Hour
	samplesKept = 25
	maxForecast = 3650 // days
)

// Trend forecasts when a disk is full, from hourly samples of the last day.
type Trend struct{ samples []sample }

type sample struct {
	at    time.Time
	spare int64
}

// Observe records the spare bytes. It returns the days until none are left, rounded up,
// or 0 in the first hour and if the disk is not filling.
func (t *Trend) Observe(now time.Time, spare int64) (days int) {
	if n := len(t.samples); n == 0 || now.Sub(t.samples[n-1].at) >= sampleEvery {
		t.samples = append(t.samples[max(n+1-samplesKept, 0):], sample{now, spare})
	}
	first, last := t.samples[0], t.samples[len(t.samples)-1]
	if last.spare >= first.spare || spare <= 0 {
		return 0
	}
	perDay := float64(first.spare-last.spare) / last.at.Sub(first.at).Hours() * 24
	if left := math.Ceil(float64(spare) / perDay); left <= maxForecast {
		return int(left)
	}
	return 0
}
