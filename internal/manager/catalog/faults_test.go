package catalog_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/loss"
	"github.com/futago/futago/internal/site/configdir"
)

func (d declared) try(k resource.Kind, c resource.Change) error {
	_, err := d.send(func(editor catalog.Editor) error {
		_, err := editor.Change(d.Context(), k, func(context.Context) (resource.Change, error) { return c, nil })
		return err
	})
	return err
}

func (d declared) trySet(k resource.Kind, fields string) error {
	return d.try(k, resource.Change{Set: []json.RawMessage{json.RawMessage(`{"name":"x",` + fields + `}`)}})
}

func TestOnlyANewFaultIsRefused(t *testing.T) {
	const until = `"until":"2090-01-01T00:00:00Z"`
	for _, c := range []struct {
		kind                         resource.Kind
		faulty, advice, edit, mended string
	}{
		{
			monitoring.Monitors, `"on":"n","command":{"run":["/bin/echo","FAILED","|","grep","-q","OK"]}`, "[sh, -c, COMMAND]",
			`"every":"5m"`, `"on":"n","command":{"run":["cut","-d","|","-f","1","/tmp/state"]}`,
		},
		{
			monitoring.Monitors, `"on":"n","disk":{},"thresholds":{"free_bytes":{"warning":1,"critical":2}}`, "below: true",
			`"every":"5m"`, `"on":"n","disk":{},"thresholds":{"free_bytes":{"warning":1,"critical":2,"below":false}}`,
		},
		{
			templates.Templates, `"monitors":[{"name":"m","command":{"run":["a","&&","b"]}}]`, "[sh, -c, COMMAND]",
			`"description":"d"`, `"monitors":[{"name":"m","command":{"run":["sh","-c","a && b"]}}]`,
		},
		{
			eventrule.Rules, `"event":{"pattern":"peer unreachable"},"clear":{"pattern":"reachable"}`, "narrow clear",
			`"order":3`, `"event":{"pattern":"peer unreachable"},"clear":{"pattern":"peer reachable"}`,
		},
		{
			eventrule.Rules, `"event":{"trap":"1.3.6.1.4.1.32473.0.1"},"clear":{"trap":"1.3.6.1.4.1.32473.0.2"}`, `key: ""`,
			`"order":3`, `"event":{"trap":"1.3.6.1.4.1.32473.0.1"},"clear":{"trap":"1.3.6.1.4.1.32473.0.2"},"key":""`,
		},
		{alert.Silences, `"on":[],` + until, "all: true", `"comment":"c"`, `"all":true,` + until},
	} {
		d := declared{owners: newOwners(t)}
		d.AddNodes("n")
		err := d.trySet(c.kind, c.faulty)
		if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), c.advice) {
			t.Errorf("%s: got %v, want a refusal with %q", c.faulty, err, c.advice)
		}
		d.Write(record.Configuration, func(b *record.Batch) error {
			b.Writes = []record.Doc{{Class: c.kind.Describe().Class, Name: "x", Value: json.RawMessage(`{"name":"x",` + c.faulty + `}`)}}
			return nil
		})
		d.Must(d.trySet(c.kind, c.faulty+","+c.edit))
		d.Must(d.trySet(c.kind, c.mended))
		if d.trySet(c.kind, c.faulty) == nil {
			t.Errorf("%s: an edit has brought the fault back", c.faulty)
		}
	}
}

func TestBlankFilePrunesNothing(t *testing.T) {
	d := declared{owners: newOwners(t)}
	d.AddNodes("n")
	d.Must(d.trySet(monitoring.Monitors, `"on":"n","ping":{}`))
	api := d.connect()
	for _, text := range []string{"", "# generated\n---\n\n"} {
		_, err := configdir.PlanFiles(t.Context(), api, map[string][]byte{"monitors.yaml": []byte(text)}, true)
		if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "write []") {
			t.Errorf("%q: got %v", text, err)
		}
	}
	d.applyTwice(api, map[string][]byte{"routes.yaml": nil, "monitors.yaml": []byte("[]")}, true)
	d.stores(monitoring.Monitors, "x", "")
	if got := string(d.export(api)["monitors.yaml"]); got != "[]\n" {
		t.Errorf("the export has %q", got)
	}
}

func TestFailingDestinationKeepsItsBacklog(t *testing.T) {
	const receiver = `"syslog":{"address":"127.0.0.1:514"}`
	removal := resource.Change{Remove: "x"}
	d := declared{owners: newOwners(t)}
	d.Must(d.trySet(destination.Destinations, receiver))
	d.stores(destination.Destinations, "x", `"details":true`)
	d.Must(d.try(destination.Destinations, removal))

	d.Must(d.trySet(destination.Destinations, receiver))
	failing := alert.Alert{ID: 1, Source: alert.FromSystem, Name: destination.FailedAlert, Key: "x", Priority: alert.Warning}
	d.Write(alert.Sequence, func(b *record.Batch) error { return alert.Live.Put(b, alert.DocName(1), failing) })
	if err := d.try(destination.Destinations, removal); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("got %v, want a refusal", err)
	}
	api := d.connect()
	plan, err := configdir.PlanFiles(t.Context(), api, map[string][]byte{"destinations.yaml": []byte("[]")}, true)
	d.Must(err)
	if err := plan.Apply(t.Context()); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("apply has returned %v, want a refusal", err)
	}
	d.applyTwice(api, map[string][]byte{"destinations.yaml": []byte(`{"name":"renamed",` + receiver + `}`)}, true)

	d.Must(d.trySet(destination.Destinations, `"syslog":{"address":"127.0.0.1:515"}`))
	d.forces = true
	d.applyTwice(api, map[string][]byte{"destinations.yaml": []byte("[]")}, true)
	d.stores(destination.Destinations, "x", "")
}

func TestBacklogOfAFailureWithoutAnAlertNeedsForce(t *testing.T) {
	const ofEvents = `"syslog":{"address":"127.0.0.1:514"}`
	d := declared{owners: newOwners(t)}
	d.Must(d.trySet(destination.Destinations, ofEvents))
	d.Must(d.trySet(destination.Destinations, `"remote_write":{"url":"http://127.0.0.1:1/write"}`))
	d.Write("destinations", func(b *record.Batch) error {
		return destination.Cursors.Put(b, "x", destination.Cursor{Samples: true, Problem: "connection refused"})
	})

	if err := d.try(destination.Destinations, resource.Change{Remove: "x"}); !loss.IsRefusal(err) {
		t.Errorf("a removal has returned %v, want a refusal", err)
	}
	if err := d.trySet(destination.Destinations, ofEvents); !loss.IsRefusal(err) {
		t.Errorf("a change to events has returned %v, want a refusal", err)
	}
	d.Must(d.trySet(destination.Destinations, `"remote_write":{"url":"http://127.0.0.1:2/write"}`))

	api := d.connect()
	files := map[string][]byte{"destinations.yaml": []byte(`{"name":"x",` + ofEvents + `}`)}
	plan, err := configdir.PlanFiles(t.Context(), api, files, false)
	d.Must(err)
	if err := plan.Refusal(); !loss.IsRefusal(err) {
		t.Errorf("the plan has returned %v, want a refusal", err)
	}
	d.forces = true
	d.applyTwice(api, files, false)
	d.stores(destination.Destinations, "x", `"syslog"`)
}
