package costliest

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

var residentPeak = regexp.MustCompile(`VmHWM: (\d+) kB`)

// BenchmarkPeak reports the peak memory of a leader with 1 GiB. Its alerts are at their limit,
// twenty clients list them, and another sends the largest body of mistakes.
func BenchmarkPeak(b *testing.B) {
	c := start(b)
	c.floodAlerts(b)
	mistakes := []byte(`{"id":"x","jobs":[` + strings.Repeat("0,", 4_000_000) + `0]}`)
	for b.Loop() {
		refusal := make(chan error)
		go func() {
			refusal <- c.Upload(b.Context(), "PUT", "/api/v1/jobs/x?dry_run=true", "", "application/json", mistakes, nil)
		}()
		c.listAlerts(b)
		err := <-refusal
		if code := futago.CodeOf(err); code != futago.CodeInvalid && code != futago.CodeUnavailable {
			b.Errorf("the mistakes got %v", err)
		}
	}
	peak := 0
	for _, match := range residentPeak.FindAllStringSubmatch(c.peak(c.status(b).Leader), -1) {
		kib, _ := strconv.Atoi(match[1]) // it has only digits
		peak = max(peak, kib)
	}
	b.ReportMetric(float64(peak>>10), "peak-MiB")
}
