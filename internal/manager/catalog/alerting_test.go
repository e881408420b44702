package catalog_test

import (
	"context"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

func (o *owners) change(k resource.Kind, c resource.Change) string {
	o.Helper()
	warnings, err := o.request(func(editor catalog.Editor) error {
		_, err := editor.Change(o.Context(), k, func(context.Context) (resource.Change, error) { return c, nil })
		return err
	})
	o.Must(err)
	return warnings
}

func TestRemovedChannelNamesItsOpenAlerts(t *testing.T) {
	o := newOwners(t)
	o.Write("test", func(b *record.Batch) error {
		a := alert.Alert{ID: 7, Notified: []alert.Notified{{Channel: "pager"}}}
		a.Priority = alert.Critical
		return alert.Live.Put(b, "7", a)
	})
	for channel, want := range map[string]string{"pager": "will not be told of their end: 7", "chat": ""} {
		o.Set(notify.Channels, `{"name":%q,"webhook":{"url":"http://127.0.0.1:9/"}}`, channel)
		o.warned(o.change(notify.Channels, resource.Change{Remove: channel}), want)
	}
}
