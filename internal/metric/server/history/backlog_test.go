package history

import (
	"strconv"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

func TestBacklogKeepsEverySampleInOrder(t *testing.T) {
	const total = maxQueued + 3*batchSamples + 7
	nth := func(i int) monitoring.Sample {
		s := sample("n1", strconv.Itoa(i%1000), time.UnixMilli(int64(i/1000)), float64(i)/10)
		s.Unit = "MB"
		return s
	}
	rec := NewRecorder(t.Context(), task.Env{}, nil, newRig(t).appender.counter)
	for i := range total {
		rec.Add(nth(i))
	}
	if len(rec.queue) > batchSamples || rec.backlog.bytes > 20*total {
		t.Errorf("%d samples are uncompressed, and the others take %d bytes", len(rec.queue), rec.backlog.bytes)
	}
	list, last := rec.takeOldest()
	rec.backlog.insert(0, list) // as after a failed commit
	count := 0
	for !last {
		list, last = rec.takeOldest()
		for _, s := range list {
			if s != nth(count) {
				t.Fatalf("sample %d is %#v", count, s)
			}
			count++
		}
	}
	if count != total || rec.backlog.bytes != 0 {
		t.Errorf("got %d of %d samples, and %d bytes remain", count, total, rec.backlog.bytes)
	}
}
