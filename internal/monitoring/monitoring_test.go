package monitoring_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestInvalidMonitors(t *testing.T) {
	for fields, want := range map[string]string{
		`every: 1s`:                                          "exactly one check",
		`ping: {}, cpu: {}`:                                  "exactly one check",
		`ping: {}, every: 999ms`:                             "every:",
		`ping: {}, timeout: 6m`:                              "timeout:",
		`tcp: {port: 1, banner: "("}`:                        "tcp.banner: error parsing",
		`http: {url: "ftp://x"}`:                             "http.url:",
		`http: {url: "http://u:p@x"}`:                        "credentials",
		`ping: {host: "{{address}}"}`:                        "{{node.address}}",
		`snmp: {get: sysUpTime..0}`:                          "valid OID",
		`snmp: {get: 1.3.6, table: cpu}`:                     "exactly one",
		`log: {path: app.log}`:                               "absolute",
		`log: {path: "/**/app.log"}`:                         "one * for each level",
		`log: {path: /a, journal: {}}`:                       "cannot be combined",
		`log: {journal: {unit: --help}}`:                     "journal.unit",
		`redis: {socket: /run/s}`:                            "must be _agent",
		`unit: a.service, ping: {}`:                          "via: _agent",
		`ping: {}, uses: [{node: n1, values: {via: relay}}]`: "via",
		`command: {run: []}`:                                 "needs a program",

		`http: {steps: [{url: "http://x"}, {url: "http://x/{{t}}"}]}`:      "http.steps[1].url: variable",
		`http: {url: "http://x", headers: {A: "b\r\nC: d"}}`:               "valid header",
		`sql: {driver: mysql, user: u, query: "SELECT {{node.id}}"}`:       "pass them in args",
		`cpu: {}, thresholds: {used_percent: {warning: 9, critical: 8}}`:   "beyond critical",
		`cpu: {}, thresholds: {used_percent: {warning: 80, recover: 85}}`:  "healthy side",
		`cpu: {}, overrides: [{thresholds: {used_procent: {warning: 1}}}]`: "overrides[0].thresholds",
	} {
		list, err := yamljson.Read[monitoring.Monitor]([]byte("{name: m, on: n1, " + fields + "}"))
		if err == nil {
			err = list[0].Validate()
		}
		if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", fields, err, want)
		}
	}
}

// observe feeds results like "a:7,b:failed" and returns the changes, with "-" for none.
func observe(s *monitoring.State, p *monitoring.Policy, results string) string {
	var out []string
	for result := range strings.FieldsSeq(results) {
		var r monitoring.Result
		for text := range strings.SplitSeq(result, ",") {
			colon := strings.Index(text, ":") + 1
			item := monitoring.Item{Key: text[:colon], Outcome: monitoring.Outcome(text[colon:])}
			if v, ok := monitoring.ParseNumber(text[colon:]); ok {
				item = monitoring.Item{Key: item.Key}.With("value", v)
			}
			r = append(r, item)
		}
		changes := "-"
		for _, v := range s.Observe(p, p.Select(r)) {
			if !v.Claims {
				changes += "," + v.Key + string(v.Priority)
			}
		}
		out = append(out, strings.TrimPrefix(changes, "-,"))
	}
	return strings.Join(out, " ")
}

func policy(t *testing.T, fields string) *monitoring.Policy {
	m := monitoringtest.Parse(t, "command: {run: [x]}, thresholds: {value: {warning: 80, critical: 90, recover: 70}}, "+fields)
	p, _ := monitoring.NewPolicy(m).ForNode(node.New([]futago.Node{{ID: "n1", Platform: futago.PlatformLinux}}, nil), "n1")
	return p
}

func TestStateChanges(t *testing.T) {
	for name, c := range map[string]struct{ fields, results, want string }{
		"recovery threshold":          {"", "80 81 85 91 75 70 75", "- warning - critical warning ok -"},
		"a failure has no hysteresis": {"", "failed 75", "critical ok"},
		"a failure is not a recovery": {"", "95 failed failed 75 70", "critical critical - ok,warning ok"},
		"confirmation":                {"confirm: 3", "95 95 75 95 85 95 10", "- - - - - critical ok"},
		"confirmation across gaps":    {"confirm: 3", "95 95 no-data no-data 95 75 1", "- - unknown - critical warning ok"},
		"confirmation after a gap":    {"confirm: 2", "no-data no-data 95 no-data 95 1", "- unknown - - critical ok"},
		"no data is not a recovery":   {"", "95 no-data no-data pending 75 1", "critical unknown - - warning ok"},
		"an outage keeps items":       {"", "a:95,b:1 failed a:95,b:1 b:1", "a:critical critical ok a:removed"},
		"unused ports":                {"failure: warning", "a:down,b:pending a:down,b:down a:1,b:1 a:down,b:1", "- b:warning b:ok a:warning"},
		"overrides": {
			`exclude: ^d, overrides: [{on: linux, key: "a:", thresholds: {value: {warning: 94}}}, {key: "b:", disabled: true}, {on: n2, key: "c:", disabled: true}]`,
			"a:95,b:95,c:95,d:95", "a:warning,c:critical",
		},
	} {
		if got := observe(&monitoring.State{}, policy(t, c.fields), c.results); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestNewLeaderContinues(t *testing.T) {
	p, s := policy(t, "confirm: 2"), &monitoring.State{}
	v := p.Judge(monitoring.Result{monitoring.Item{}.With("value", 85)})[0]
	s.Adopt(p, &alert.Alert{Priority: v.Priority, Message: v.Message, Fact: v.Fact, Exceeded: []string{"value"}})
	if got := observe(s, p, "pending 75 85"); got != "- - -" {
		t.Errorf("after the failover: %s", got)
	}
	s.Reconcile(func(string, alert.Concern) bool { return false })
	if got := observe(s, p, "85 85 1"); got != "warning - ok" {
		t.Errorf("after a manual resolution: %s", got)
	}
}

func TestNewLeaderRestoresThresholds(t *testing.T) {
	p := policy(t, "confirm: 1")
	for name, c := range map[string]struct {
		stored string
		want   string // after a value between recover and warning
	}{
		"exceeded":          {`{"priority":"warning","message":"reworded","exceeded":["value"]}`, "-"},
		"quoted by a check": {`{"priority":"critical","message":"value is missing","exceeded":[]}`, "ok"},
	} {
		var a alert.Alert
		if err := json.Unmarshal([]byte(c.stored), &a); err != nil {
			t.Fatal(err)
		}
		var s monitoring.State
		s.Adopt(p, &a)
		if got := observe(&s, p, "75"); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestSecondMetricReachesTheAlert(t *testing.T) {
	limit := monitoring.Threshold{Warning: new(80.0), Recover: new(70.0)}
	m := monitoringtest.Parse(t, `command: {run: [x]}`)
	m.Thresholds = monitoring.Thresholds{"a": limit, "b": limit}
	p, s := monitoring.NewPolicy(m), new(monitoring.State)
	p.Confirm = 1
	see := func(a, b float64) []monitoring.Verdict {
		return s.Observe(p, monitoring.Result{monitoring.Item{}.With("a", a).With("b", b)})
	}
	see(85, 0)
	changes := see(85, 85)
	if len(changes) != 1 || !slices.Equal(changes[0].Exceeded, []string{"a", "b"}) {
		t.Fatalf("got %+v", changes)
	}
	s = new(monitoring.State)
	s.Adopt(p, &alert.Alert{Concern: changes[0].Concern, Priority: changes[0].Priority, Exceeded: changes[0].Exceeded})
	if got := see(0, 75); len(got) != 1 || got[0].Priority != alert.Warning {
		t.Errorf("b has not recovered, but the new leader signals %+v", got)
	}
}

func TestNodeVariables(t *testing.T) {
	n := &futago.Node{ID: "n1", Addresses: []netip.Addr{netip.IPv6Loopback()}, Variables: map[string]string{"v": "a b; {{node.id}}"}}
	m := monitoringtest.Parse(t, `command: {run: [x, "{{node.v}}", "{{node.address}}", "{{.State}}{{end}}"]}`)
	if c, err := m.For(n); err != nil || !slices.Equal(c.Command.Run, []string{"x", "a b; {{node.id}}", "::1", "{{.State}}{{end}}"}) {
		t.Errorf("got %q, %v", c.Command.Run, err)
	}
	if _, err := m.For(&futago.Node{ID: "n2"}); err == nil {
		t.Error("a node without the variable was accepted")
	}
	if c, _ := monitoringtest.Parse(t, `prometheus: {url: "http://{{node.address}}:1", metric: x}`).For(n); c.Prometheus.URL != "http://[::1]:1" {
		t.Errorf("got %s", c.Prometheus.URL)
	}
}

func TestKeysStayDistinct(t *testing.T) {
	long := strings.Repeat("<", 300)
	r := monitoring.Result{{Key: "a"}, {Key: "a"}, {Key: "a #2"}, {Key: long + "1"}, {Key: long + "2"}, {Key: "\xff"}, {Key: "\xfe"}}
	seen := map[string]bool{}
	for _, i := range r.Bounded() {
		if seen[i.Key] || (alert.Subject{Key: i.Key}).Clipped().Key != i.Key {
			t.Errorf("key %q is repeated, or its alert would have another", i.Key)
		}
		seen[i.Key] = true
	}
}

func TestPanicIsAResult(t *testing.T) {
	check := monitoring.Checker(func(context.Context) monitoring.Result { panic("bad reply") })
	monitoringtest.Expect(t, monitoringtest.Parse(t, "ping: {}"), check.Run(t.Context(), time.Second), "^unknown .*bad reply")
}

func TestSchedulesAreSpreadAndIndependent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		var scheduler monitoring.Scheduler
		perSecond, calls := [60]int{}, 0
		for i := range 6000 {
			s := scheduler.Add(fmt.Sprint("ping/node", i), time.Minute, time.Minute, func(due time.Time) {
				mu.Lock()
				perSecond[due.Second()]++
				calls++
				mu.Unlock()
				if !due.Equal(time.Now()) {
					t.Errorf("a check is %s late", time.Since(due))
				}
				if i%2 == 0 {
					<-t.Context().Done()
				}
			})
			defer s.Stop()
		}
		time.Sleep(3 * time.Minute)
		synctest.Wait()
		if most := slices.Max(perSecond[:]); calls != 3000+3*3000 || most > 300 {
			t.Errorf("%d calls, up to %d at one second of the minute", calls, most)
		}
	})
}

func TestEndOfAnOutageMentionsFailingItems(t *testing.T) {
	for value, want := range map[float64]alert.Priority{95: "partly ok", 1: alert.OK} {
		p, s := policy(t, ""), &monitoring.State{}
		observe(s, p, "a:95 no-data")
		changes := s.Observe(p, monitoring.Result{monitoring.Item{Key: "a:"}.With("value", value)})
		end := changes[len(changes)-1]
		if got := (alert.Notice{Priority: end.Priority, Message: end.Message, Fact: end.Fact}).Label(); end.Key != "" || got != want {
			t.Errorf("at %v: %s of %+v", value, got, end)
		}
	}
}

func TestFormatNumberOnAnOldAgent(t *testing.T) {
	p := monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [x], format: number}"))
	if v := p.Judge(monitoring.Result{{Message: "5000"}})[0]; !v.NoData {
		t.Errorf("%+v", v)
	}
}

func TestScheduleAdvancesAndStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // which fails if a worker remains
		var scheduler monitoring.Scheduler
		var calls atomic.Int32
		s := scheduler.Add("slow", time.Hour, 0, func(time.Time) {
			calls.Add(1)
			time.Sleep(time.Second)
		})
		expect := func(want int32, when string) {
			t.Helper()
			synctest.Wait()
			if got := calls.Load(); got != want {
				t.Errorf("%d calls %s, want %d", got, when, want)
			}
		}
		expect(1, "at the start")
		if s.Advance() {
			t.Error("a call in progress was advanced")
		}
		time.Sleep(2 * time.Second)
		if !s.Advance() {
			t.Error("a waiting schedule was not advanced")
		}
		expect(2, "after Advance")
		s.Stop()
		time.Sleep(3 * time.Hour)
		expect(2, "after Stop")
	})
}
