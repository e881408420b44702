package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// sampleService is the monitor with the long history. It is created last.
const sampleService = "server-service"

// sampleScope has the hosts that the demo simulates.
const sampleScope = "SAMPLE-HOSTS"

// sampleSite returns two invented data centres, and the nodes that are monitored. Their
// addresses are on loopback, so a monitor that the user adds reaches no other machine.
func (d *demo) sampleSite() (site futago.Repository, monitored []futago.FacilityID) {
	for _, city := range []struct {
		name   string
		counts [4]int
	}{{"Tokyo", [4]int{12, 10, 4, 2}}, {"Osaka", [4]int{8, 6, 2, 1}}} {
		top := futago.FacilityID(strings.ToUpper(city.name))
		site.Scopes = append(site.Scopes, futago.Scope{ID: top, Name: city.name + " (sample data)", Description: "These hosts are simulated, and their history is sample data."})
		for r, role := range [][2]string{{"web", "web server"}, {"app", "application server"}, {"db", "database"}, {"spare", "spare host"}} {
			scope := futago.Scope{ID: top + futago.FacilityID("-"+strings.ToUpper(role[0])), Parent: top}
			for i := 1; i <= city.counts[r]; i++ {
				id := futago.FacilityID(fmt.Sprintf("%s-%s%02d", strings.ToLower(city.name[:3]), role[0], i))
				address, _ := netip.ParseAddr(fmt.Sprint(d.net, ".", 101+len(site.Nodes))) // the demo listens on this network
				site.Nodes = append(site.Nodes, futago.Node{
					ID: id, Name: fmt.Sprint(city.name, " ", role[1], " ", i), Description: "simulated", Platform: futago.PlatformLinux, Addresses: []netip.Addr{address},
				})
				scope.Nodes = append(scope.Nodes, id)
				if role[0] != "spare" {
					monitored = append(monitored, id)
				}
			}
			site.Scopes = append(site.Scopes, scope)
		}
	}
	site.Scopes = append(site.Scopes, futago.Scope{ID: sampleScope, Nodes: monitored})
	return site, monitored
}

// sampleObjects are REST paths with their documents.
var sampleObjects = [][2]string{
	{"dashboards/capacity", `{"name":"capacity","description":"Sample data","panels":[
		{"title":"Fullest disks","metric":"disk_used_percent","top":5}, {"title":"Highest memory","metric":"memory_used_percent","top":5}]}`},
	// The managers refuse samples that are older than they keep them.
	{"retention-policies/default", `{"name":"default","metrics":{"days":70}}`},
	{"monitors/server-cpu", `{"name":"server-cpu","description":"Sample data","on":"SAMPLE-HOSTS","every":"5m","cpu":{},
		"thresholds":{"used_percent":{"warning":85,"critical":97,"recover":70}}}`},
	{"monitors/server-memory", `{"name":"server-memory","description":"Sample data","on":"SAMPLE-HOSTS","every":"5m","memory":{},
		"thresholds":{"used_percent":{"warning":90,"critical":97,"recover":85}}}`},
	{"monitors/server-disk", `{"name":"server-disk","description":"Sample data","on":"SAMPLE-HOSTS","every":"5m","disk":{},
		"runbook":"Remove old dumps and logs. If usage keeps growing, extend the volume.","thresholds":{"used_percent":{"warning":80,"critical":90,"recover":78}}}`},
	// With confirm, the outages of its history raise no alert today.
	{"monitors/server-service", `{"name":"server-service","description":"Sample data","on":"SAMPLE-HOSTS","every":"2h","confirm":10,"command":{"run":["check_service"]}}`},
	{"jobs/stock-sync", `{"id":"stock-sync","name":"Copy stock levels to the shop","jobs":[
		{"id":"export","on":"db2","run":{"command":"echo exported 1204 items"}},
		{"id":"publish","on":"web1","when":{"job":"export"},"run":{"command":"echo published"}}]}`},
	{"jobs/billing", `{"id":"billing","name":"Daily billing (fails on purpose)","jobs":[
		{"id":"orders","on":"db2","run":{"command":"sleep 1; echo 5310 orders"}},
		{"id":"rates","on":"db2","run":{"command":"echo reading rates; echo ERROR: no exchange rate for JPY >&2; exit 3"}},
		{"id":"invoices","on":"db2","when":{"all":[{"job":"orders"},{"job":"rates"}]},"run":{"command":"echo written"}},
		{"id":"send","on":"web1","when":{"job":"invoices"},"run":{"command":"echo sent"}}]}`},
	{"triggers/stock-sync", `{"name":"stock-sync","start":{"unit":"stock-sync"},"schedule":{"cron":"15 */6 * * *"}}`},
	{"triggers/billing", `{"name":"billing","start":{"unit":"billing"},"schedule":{"cron":"0 17 * * *"}}`},
}

func (d *demo) hasSite() bool { return d.o.Rate > 0 && !d.o.Small }

// startSite adds the sample site. A resumed demo keeps the user's changes, and only resumes its results.
func (d *demo) startSite(ctx context.Context) error {
	if !d.hasSite() {
		return nil
	}
	site, monitored := d.sampleSite()
	fresh := !d.enrolled(sampleAgent)
	if fresh {
		fmt.Fprintln(d.o.Out, "Generating the history of a sample site …")
		if err := change(ctx, d, http.MethodPut, "repository", site); err != nil {
			return err
		}
	}
	simulated, err := d.connectSampleHosts(ctx, monitored)
	if err == nil && fresh {
		err = d.fillSite(ctx, simulated)
	}
	if err == nil {
		d.parts.Go(func() error { return simulated.run(ctx) })
	}
	return err
}

func (d *demo) fillSite(ctx context.Context, simulated *sampleHosts) error {
	silence := fmt.Sprintf(`{"name":"volume-extension","on":["osa-db02"],"comment":"Sample: the volume is being extended","until":%q}`, time.Now().Add(8*time.Hour).Format(time.RFC3339))
	for _, o := range append([][2]string{{"silences/volume-extension", silence}}, sampleObjects...) {
		if err := change(ctx, d, http.MethodPut, o[0], json.RawMessage(o[1])); err != nil {
			return err
		}
	}
	for _, unit := range []futago.JobID{"stock-sync", "billing"} {
		if err := change(ctx, d, http.MethodPost, "sessions", futago.JobStart{Unit: unit}); err != nil {
			return err
		}
	}
	return simulated.reportHistory(ctx)
}

// quickenRates shortens the intervals of the monitors that are unknown until their second check.
func (d *demo) quickenRates(ctx context.Context) error {
	const every = 5 * time.Second
	if !d.hasSite() {
		return nil
	}
	all, err := read[[]monitoring.Monitor](ctx, d, "monitors")
	for _, m := range all {
		if err == nil && m.On != sampleScope && m.Interval() > every && (m.CPU != nil || m.Network != nil || m.SNMP != nil && m.SNMP.Table == "interfaces") {
			// A problem must last as long as before.
			m.Every, m.Confirm = futago.Duration(every), m.Confirm*int(m.Interval()/every)
			err = change(ctx, d, http.MethodPut, "monitors/"+m.Name, m)
		}
	}
	return err
}

// aboutSamples reports whether a mail's subject names a monitor or the failing job unit of the sample site.
func aboutSamples(subject string) bool {
	return strings.Contains(subject, "] server-") || strings.Contains(subject, "[billing]")
}
