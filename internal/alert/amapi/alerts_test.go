package amapi_test

import (
	"bytes"
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/amapi"
	"github.com/futago/futago/internal/futago"
)

func TestListIsWrittenWhileItIsRead(t *testing.T) {
	const pages = 3
	var out bytes.Buffer
	read := 0
	list := func(_ context.Context, q alert.Query) (page alert.Page, _ error) {
		if q.Label != (alert.Label{Name: alert.LabelName, Value: "Disk"}) || (read > 0) != (out.Len() > 0) {
			t.Errorf("page %d has the label %v, and follows %d bytes", read, q.Label, out.Len())
		}
		for i := range futago.MaxPage { // the first repeats the last of the previous page
			page.Alerts = append(page.Alerts, alert.Alert{ID: uint64(read*(futago.MaxPage-1) + i), Name: "Disk"})
		}
		read++
		page.Next = uint64(pages - read)
		return page, nil
	}
	q := amapi.AlertQuery{Active: true, Filter: []string{`alertname="Disk"`}}
	if err := q.WriteAlerts(t.Context(), &out, list, time.Now()); err != nil {
		t.Fatal(err)
	}
	var got []amapi.Alert
	if err := json.Unmarshal(out.Bytes(), &got); err != nil || len(got) != pages*(futago.MaxPage-1)+1 {
		t.Errorf("got %d alerts, %v", len(got), err)
	}
}
