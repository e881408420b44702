package kmsg

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/host/controllerlink"
)

// No message is lost without being counted, and none but burst of a class is
// handed on at once within a period.
func TestLimiter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := newLimiter(period)
		now := controllerlink.Instant(1)
		taken, told := map[Class]uint64{}, map[Class]uint64{}
		var passed []controllerlink.Instant // of disks
		expire := func() {
			if next := l.next(); next != 0 && next <= now && len(l.expire(next-1)) > 0 {
				t.Fatal("something is returned too early")
			}
			for _, e := range l.expire(now) {
				told[e.Class] += 1 + e.More
			}
		}
		for range rapid.IntRange(1, 300).Draw(t, "messages") {
			now = now.After(period / 100 * time.Duration(rapid.IntRange(0, 20).Draw(t, "pause")))
			e := Event{Class: rapid.SampledFrom([]Class{Disk, Disk, Disk, Lockup}).Draw(t, "class"), At: now}
			expire()
			taken[e.Class]++
			if !l.take(e) {
				continue
			}
			told[e.Class]++
			if e.Class == Disk {
				passed = append(passed, now)
			}
		}
		for i := burst; i < len(passed); i++ {
			// Two periods touch each other at the worst.
			if j := i - 2*burst; j >= 0 && passed[i].Sub(passed[j]) < period {
				t.Fatalf("%d within %s", 2*burst+1, passed[i].Sub(passed[j]))
			}
		}
		now = now.After(period)
		expire()
		if l.next() != 0 {
			t.Fatal("something is still held back")
		}
		for c, n := range taken {
			if told[c] != n {
				t.Fatalf("%s: told of %d, had %d", c, told[c], n)
			}
		}
	})
}
