package supervise_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
)

func TestBackoff(t *testing.T) {
	b := supervise.Backoff{First: time.Second, Max: 5 * time.Second, Good: time.Minute, Failures: 9, Window: 10 * time.Minute}
	now := controllerlink.Instant(time.Hour)
	run := func(d time.Duration) (time.Duration, error) {
		started := now
		now = now.After(d)
		pause, err := b.Ended(started, now)
		now = now.After(pause)
		return pause, err
	}
	var got []time.Duration
	for _, d := range []time.Duration{time.Hour, time.Second, time.Second, time.Second, time.Second, time.Second, time.Second, time.Minute} {
		pause, err := run(d)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, pause/time.Second)
	}
	if d := cmp.Diff([]time.Duration{0, 0, 1, 2, 4, 5, 5, 0}, got); d != "" {
		t.Errorf("pauses in seconds: %s", d)
	}
	_, err := run(time.Second)
	const want = "it exited 9 times within 1m24s; find the cause in its log, then restart it"
	if err == nil || err.Error() != want {
		t.Errorf("%v, not: %s", err, want)
	}
	b.Reset()
	if pause, err := run(time.Second); pause != 0 || err != nil {
		t.Errorf("after a reset: %s, %v", pause, err)
	}
}

func TestBackoff_Rules(t *testing.T) {
	seconds := func(t *rapid.T, name string, most int) time.Duration {
		return time.Duration(rapid.IntRange(1, most).Draw(t, name)) * time.Second
	}
	rapid.Check(t, func(t *rapid.T) {
		b := supervise.Backoff{
			First: seconds(t, "first", 10), Max: seconds(t, "max", 100), Good: seconds(t, "good", 100),
			Failures: rapid.IntRange(0, 5).Draw(t, "failures"), Window: seconds(t, "window", 500),
		}
		now := controllerlink.Instant(time.Hour)
		var ends []controllerlink.Instant
		last, bad := time.Duration(0), 0
		for range rapid.IntRange(1, 100).Draw(t, "runs") {
			started := now
			now = now.After(seconds(t, "run", 120))
			ends = append(ends, now)
			pause, err := b.Ended(started, now)
			tooMany := b.Failures > 0 && len(ends) >= b.Failures && now.Sub(ends[len(ends)-b.Failures]) <= b.Window
			if tooMany != (err != nil) {
				t.Fatalf("%d ends, %v: %v", len(ends), b, err)
			}
			if err != nil {
				b.Reset()
				ends, last, bad = nil, 0, 0
				continue
			}
			if now.Sub(started) >= b.Good {
				bad = 0
			} else {
				bad++
			}
			switch {
			case bad <= 1 && pause != 0:
				t.Fatalf("a pause of %s after a good run", pause)
			case bad > 1 && (pause < min(b.First, b.Max) || pause > b.Max || bad > 2 && pause < last):
				t.Fatalf("a pause of %s after one of %s", pause, last)
			}
			last = pause
			now = now.After(pause)
		}
		if !slices.IsSorted(ends) {
			t.Fatal("time went back")
		}
	})
}

// The default must try long enough for what mends itself, and not for ever.
func TestDefaultBackoff(t *testing.T) {
	b := supervise.DefaultBackoff()
	begin := controllerlink.Instant(time.Hour)
	now := begin
	for range 1000 {
		pause, err := b.Ended(now, now.After(50*time.Millisecond))
		if err != nil {
			if d := now.Sub(begin); d < 5*time.Minute || d > b.Window {
				t.Errorf("it gives up after %s", d)
			}
			return
		}
		now = now.After(50*time.Millisecond + pause)
	}
	t.Error("it never gives up")
}
