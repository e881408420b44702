package winrm

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

func TestAuditAndForwardedRecords(t *testing.T) {
	const event = `<Event><System><EventRecordID>%d</EventRecordID><Level>0</Level><Keywords>%s</Keywords></System></Event>`
	logs := EventLogs(func(context.Context, string) ([]byte, error) {
		return fmt.Appendf(nil, event+event, 1, "0x8020000000000000", 2, "0x8010000000000000"), nil
	})
	events, _, err := logs.EventsAfter(t.Context(), "Security", Bookmark{})
	if err != nil || len(events) != 2 || events[0].Level != 0 || events[1].Level != levelWarning {
		t.Errorf("want only the audit failure as a warning, got %+v, %v", events, err)
	}
	if _, err := logs.LastEvent(t.Context(), "forwardedevents"); !errors.Is(err, errForwarded) {
		t.Errorf("want a collector's log refused, got %v", err)
	}
}

func TestProfileUnloadIsTemporary(t *testing.T) {
	root, err := parse([]byte(`<Fault><Detail><WSManFault Code="2147943418"/></Detail></Fault>`))
	if err != nil {
		t.Fatal(err)
	}
	if err := faultError(root.find("Fault")); !Temporary(err) || Uncertain(err) {
		t.Errorf("want a fault that is safe to retry, got %v", err)
	}
}
