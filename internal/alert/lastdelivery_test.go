package alert_test

import (
	"maps"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

func TestDeliveredGoesByTheLastMessage(t *testing.T) {
	var batch record.Batch
	var number uint64
	finish := func(channel string, d alert.Delivery) {
		number++
		d.Number, d.Channel = number, channel
		if err := alert.Sent.Put(&batch, alert.DocName(number), d); err != nil {
			t.Fatal(err)
		}
	}
	finish("rare", alert.Delivery{})
	finish("broken", alert.Delivery{})
	finish("broken", alert.Delivery{Error: "refused"})
	finish("repaired", alert.Delivery{Error: "refused"})
	finish("repaired", alert.Delivery{})
	finish("partial", alert.Delivery{Partial: true, Parts: []string{"mai@example.com"}})
	finish("split", alert.Delivery{Split: &alert.Split{}})
	finish("skipped", alert.Delivery{Parts: []string{alert.Notice{ID: 1}.Skipped()}})
	for range 600 {
		finish("busy", alert.Delivery{})
	}
	var log recordtest.Memory
	batch.Sequence = "alerts"
	if err := log.Write(t.Context(), batch); err != nil {
		t.Fatal(err)
	}
	got, err := alert.Delivered(t.Context(), &log, []string{"rare", "broken", "repaired", "partial", "split", "skipped", "new"})
	want := map[string]bool{"rare": true, "broken": false, "repaired": true, "partial": false}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}
