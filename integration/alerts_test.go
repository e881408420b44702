package integration_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

var (
	alertSeeds  = flag.Int("alertseeds", 1, "number of seeds of TestAlertsUnderFaults")
	alertRounds = flag.Int("alertrounds", 10, "number of leader kills in BenchmarkAlertLatency")
)

// pager is a webhook receiver on host d1.
type pager struct {
	url string
	mu  sync.Mutex
	got []page
}

type page struct {
	alert.Message
	GroupLabels struct{ Key string } // from Alertmanager
	arrived     time.Time
}

func newPager(r *rig.Rig) *pager {
	l, err := r.Lab.Host("d1").Listen(r.TB.Context(), "tcp", r.Lab.Host("d1").AddrPort(9000).String())
	if err != nil {
		r.TB.Fatal(err)
	}
	p := &pager{url: "http://" + l.Addr().String()}
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		m := page{arrived: time.Now()}
		if json.NewDecoder(r.Body).Decode(&m) == nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.got = append(p.got, m)
		}
	})}}
	server.Start()
	r.TB.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	return p
}

func (p *pager) pages() []page {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.got)
}

// told returns a channel's notices by key, counting a repeated message once.
func (p *pager) told(channel string) map[string][]alert.Notice {
	all, seen := map[string][]alert.Notice{}, map[string]bool{}
	for _, m := range p.pages() {
		for _, n := range m.Alerts {
			if m.Channel == channel && !seen[m.ID] && n.Name == "link" {
				all[n.Key] = append(all[n.Key], n)
			}
		}
		seen[m.ID] = true
	}
	return all
}

const linkRule = `{"name":"link","priority":"critical","event":{"pattern":"port (?P<key>[0-9]+) down"},"clear":{"pattern":"port (?P<key>[0-9]+) up"}}`

func sendPort(r *rig.Rig, port int, state string, hosts ...string) {
	for _, h := range hosts {
		c, err := r.Lab.Host("d1").DialContext(r.TB.Context(), "udp4", r.Lab.Host(h).AddrPort(514).String())
		if err == nil {
			_, err = fmt.Fprintf(c, "<27>switch: port %d %s", port, state)
			_ = c.Close()
		}
		if err != nil {
			r.TB.Fatal(err)
		}
	}
}

// 1,000 alerts are raised and cleared while leaders are killed and cut off.
func TestAlertsUnderFaults(t *testing.T) {
	t.Parallel()
	for seed := *first; seed < *first+*alertSeeds; seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			t.Parallel()
			alertsUnderFaults(t, rand.New(rand.NewPCG(uint64(seed), 14)))
		})
	}
}

func alertsUnderFaults(t *testing.T, random *rand.Rand) {
	const alerts, acknowledged, escalated, escalateAfter = 1000, 1000, 1001, 10 * time.Second
	f := newFleet(t, rig.Options{}, "e1")
	f.staff(nil, "e1")
	p := newPager(f.Rig)
	put := func(kind, docs string) { f.do(http.MethodPost, "/api/v1/"+kind, json.RawMessage("["+docs+"]"), nil) }
	put("channels", fmt.Sprintf(`{"name":"ops","webhook":{"url":%[1]q}},{"name":"boss","webhook":{"url":%[1]q}}`, p.url))
	put("routes", fmt.Sprintf(`{"name":"all","channels":["ops"],"group_wait":"0s","escalate":[{"after":"%s","channels":["boss"]}]}`, escalateAfter))
	put("rules", linkRule)
	put("monitors", fmt.Sprintf(`{"name":"web","on":"e1","every":"1s","http":{"url":%q}}`, p.url))
	put("monitors", `{"name":"memory","on":"e1","every":"1s","memory":{}}`)
	await := func(channel string, port, notices int) []alert.Notice {
		f.require(time.Minute, fmt.Sprint("port ", port, " on ", channel), func() error {
			if got := p.told(channel)[fmt.Sprint(port)]; len(got) < notices {
				return fmt.Errorf("got %+v", got)
			}
			return nil
		})
		return p.told(channel)[fmt.Sprint(port)]
	}
	sendPort(f.Rig, acknowledged, "down", "a", "b")
	f.do(http.MethodPost, "/api/v1/alerts/operations", alert.Operation{Action: alert.ActionAck, IDs: []uint64{await("ops", acknowledged, 1)[0].ID}}, nil)
	sendPort(f.Rig, escalated, "down", "a", "b")

	for round := range 5 {
		f.AwaitFull(time.Minute)
		leader, strike, cut := f.leads("a", "b"), random.IntN(300), random.IntN(2) == 0
		for i := range 400 {
			switch {
			case i == strike && cut: // it still reaches the webhook, and receives traps
				f.must(f.Lab.Cut(leader, peer(leader)))
				f.must(f.Lab.Cut(leader, "w"))
			case i == strike:
				f.must(f.Kill9(leader, rig.Manager))
			}
			sendPort(f.Rig, round*200+i%200, []string{"down", "up"}[i/200], "a", "b")
			time.Sleep(2 * time.Millisecond)
		}
		await("ops", round*200+199, 2)
		if cut {
			f.must(f.Lab.Heal(leader, peer(leader)))
			f.must(f.Lab.Heal(leader, "w"))
		}
	}
	f.AwaitFull(time.Minute)
	await("boss", escalated, 1)
	sendPort(f.Rig, escalated, "up", "a", "b")
	await("ops", escalated, 2)

	told := p.told("ops")
	for port := range alerts {
		if n := told[fmt.Sprint(port)]; len(n) != 2 || n[0].Priority != alert.Critical || n[1].Priority != alert.OK || n[0].ID != n[1].ID {
			t.Fatalf("port %d: got %+v", port, n)
		}
	}
	if n := p.told("boss")[fmt.Sprint(acknowledged)]; n != nil {
		t.Errorf("the acknowledged alert escalated: %+v", n)
	}
	last, seen, repeats := map[string]alert.Message{}, map[string]bool{}, 0
	for _, m := range p.pages() {
		for i := range m.Alerts {
			m.Alerts[i].EndedAt = time.Time{} // a repeat says if the problem has ended meanwhile
			if _, path, found := strings.Cut(m.Alerts[i].Link, "/alerts/"); found {
				m.Alerts[i].Link = path // and links to the manager that sends it
			}
		}
		if seen[m.ID] {
			repeats++
			if !reflect.DeepEqual(last[m.Channel], m.Message) {
				t.Errorf("message %s was repeated after it was recorded, or with other content:\n%+v\n%+v", m.ID, last[m.Channel], m.Message)
			}
		}
		last[m.Channel], seen[m.ID] = m.Message, true
		for _, n := range m.Alerts {
			if n.NoData || n.Name == "agent-connection" || n.Reason == "escalation" && m.At.Sub(n.Since) < escalateAfter {
				t.Errorf("false alert %+v", n)
			}
		}
	}
	terms := int(f.term(f.leads("a", "b")))
	t.Logf("%d messages and %d repeats in %d terms", len(seen), repeats, terms)
	if repeats > len(last)*terms {
		t.Error("more than one repeat per channel and leader change")
	}
	f.must(sameDatabases(f.Rig))
}

// BenchmarkAlertLatency measures from a syslog message to its webhook, on the default
// timing profile. Run it with -benchtime 1x.
func BenchmarkAlertLatency(b *testing.B) {
	r := rig.New(b, rig.Options{
		Binary: rig.Binary(b), Settings: rig.Settings(nil),
		Configure: func(_ string, c *config.Config) { c.Timing = config.Default().Timing },
	})
	p := newPager(r)
	for _, o := range [][2]string{
		{"channels/ops", fmt.Sprintf(`{"name":"ops","webhook":{"url":%q}}`, p.url)},
		{"routes/all", `{"name":"all","alerts":["link"],"channels":["ops"],"group_wait":"0s"}`},
		{"rules/link", linkRule},
	} {
		r.Await(time.Minute, o[0], func() error {
			return r.Client("a").Do(b.Context(), http.MethodPut, "/api/v1/"+o[0], "", json.RawMessage(o[1]), nil)
		})
	}
	port := 0
	measure := func(name string, rounds int, send func() time.Time) {
		var took []time.Duration
		for range rounds {
			port++
			start := send()
			r.Await(time.Minute, "the webhook", func() error {
				for _, m := range p.pages() {
					if m.Alerts[0].Key+m.GroupLabels.Key == fmt.Sprint(port) {
						took = append(took, m.arrived.Sub(start))
						return nil
					}
				}
				return futago.Errorf(futago.CodeNotFound, "no message for port %d", port)
			})
		}
		slices.Sort(took)
		b.ReportMetric(took[rounds/2].Seconds()*1000, name+"-p50-ms")
		b.ReportMetric(took[rounds-1].Seconds()*1000, name+"-max-ms")
	}
	trap := func() time.Time {
		defer sendPort(r, port, "down", "a", "b")
		return time.Now()
	}
	measure("steady", 100, trap)
	measure("alertmanager", 100, alertmanagerPeer(r, p, &port))
	measure("leader-killed", *alertRounds, func() time.Time {
		r.AwaitFull(time.Minute)
		pid, err := r.Manager(r.Leader())
		if err != nil {
			b.Fatal(err)
		}
		defer func() { _ = syscall.Kill(pid, syscall.SIGKILL) }()
		return trap()
	})
}

// alertmanagerPeer starts one Alertmanager, and returns a function that posts an alert to it.
func alertmanagerPeer(r *rig.Rig, p *pager, port *int) func() time.Time {
	host, dir := r.Lab.Host("d1"), r.TB.TempDir()
	settings := fmt.Sprintf("route: {receiver: x, group_by: [key], group_wait: 0s}\nreceivers: [{name: x, webhook_configs: [{url: %q}]}]", p.url)
	err := os.WriteFile(dir+"/config", []byte(settings), 0o600)
	if err == nil {
		_, err = host.Start(r.TB.Context(), lab.Proc{Path: "/usr/bin/prometheus-alertmanager", Args: []string{"--config.file=" + dir + "/config", "--storage.path=" + dir, "--cluster.listen-address="}})
	}
	if err != nil {
		r.TB.Fatal(err)
	}
	c := http.Client{Transport: &http.Transport{DialContext: host.DialContext}}
	return func() (start time.Time) {
		r.Await(time.Minute, "Alertmanager", func() error {
			start = time.Now()
			req, _ := http.NewRequestWithContext(r.TB.Context(), http.MethodPost, "http://127.0.0.1:9093/api/v2/alerts", strings.NewReader(fmt.Sprintf(`[{"labels":{"key":"%d"}}]`, *port)))
			req.Header.Set("Content-Type", "application/json")
			res, err := c.Do(req)
			if err != nil {
				return err
			}
			return res.Body.Close()
		})
		return start
	}
}
