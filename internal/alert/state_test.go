package alert_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/resource/yamljson"
)

// world drives the state machine as the leader does.
type world struct {
	*alert.State
	t      *testing.T
	log    recordtest.Memory
	config alert.Config
	now    time.Time
	broken map[string]alert.Attempt
	reply  func(alert.Delivery) alert.Attempt // instead of broken
	sent   []alert.Message
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newWorld(t *testing.T, config string) *world {
	c := must(yamljson.ReadOne[struct {
		Routes       []alert.Route      `json:"routes"`
		Silences     []alert.Silence    `json:"silences"`
		Dependencies []alert.Dependency `json:"dependencies"`
	}]([]byte(config)))
	w := &world{t: t, now: time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC), config: alert.Config{
		Routes: c.Routes, Silences: c.Silences, Dependencies: c.Dependencies, Checks: alert.PingEverywhere{},
		Calendars: must(calendar.Compile([]futago.Calendar{{Name: "nine", TimeZone: "UTC", Rules: []futago.CalendarRule{{Hours: []string{"09:00-10:00"}}}}})),
		Nodes:     node.New([]futago.Node{{ID: "a"}, {ID: "b", Variables: map[string]string{"team": "db-east"}}, {ID: "gw"}, {ID: "gw2"}}, []futago.Scope{{ID: "site", Nodes: []futago.FacilityID{"a", "gw"}}}),
	}}
	w.failover()
	return w
}

func (w *world) failover() { w.State = must(alert.Load(w.t.Context(), &w.log, "x")) }

func (w *world) commit() (more bool) {
	more = w.Plan(w.now, &w.config)
	b, changed, err := w.Flush()
	if b.MinVersion() > w.Version {
		w.t.Fatalf("version %d cannot store %+v", w.Version, b)
	}
	if err == nil && changed {
		err = w.log.Write(w.t.Context(), b)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return more
}

func (w *world) settle() {
	for w.Sweep(w.now); w.commit() || len(w.Ready(w.now)) > 0; {
		ready := w.Ready(w.now)
		slices.SortFunc(ready, func(a, b alert.Delivery) int { return strings.Compare(a.Channel, b.Channel) })
		for _, d := range ready {
			a := w.broken[d.Channel]
			if w.reply != nil {
				a = w.reply(d)
			}
			a.Channel, a.Number, a.Routine, a.Only = d.Channel, d.Number, d.Number == 0, d.Only
			if a.Error == "" {
				w.sent = append(w.sent, d.Message)
			}
			a.Over = d.Over()
			w.Record(w.now, a)
		}
	}
}

// step performs words like "a=critical", "5m" and "acknowledge", and returns what was sent.
func (w *world) step(words string) string {
	for word := range strings.FieldsSeq(words) {
		if node, p, ok := strings.Cut(word, "="); ok {
			s := alert.Signal{Source: alert.FromMonitor, Name: "ping", Node: node, Priority: alert.Priority(p), NoData: p == "nodata"}
			if p == "confirm" {
				s.Kind = alert.Confirm
			}
			if p == "again" {
				s.Priority, s.Kind = alert.Critical, alert.Again
			}
			s.Node, s.Key, _ = strings.Cut(node, "#")
			if node, name, ok := strings.Cut(s.Node, ":"); ok {
				s.Node, s.Name = node, name
			}
			w.Accept(w.now, alert.Input{Signals: []alert.Signal{s}})
		} else if d, err := time.ParseDuration(word); err == nil {
			w.now = w.now.Add(d)
		} else {
			w.Operate(w.now, alert.Request{ID: word + w.now.String(), By: "admin", Action: word, IDs: []uint64{1}, For: futago.Duration(time.Hour)})
		}
	}
	w.settle()
	var got []string
	for _, m := range w.sent {
		var alerts []string
		for _, n := range m.Alerts {
			alerts = append(alerts, n.Node+n.Key+"="+string(n.Priority))
		}
		got = append(got, m.Channel+":"+strings.Join(alerts, ","))
	}
	w.sent = nil
	return strings.Join(got, " ")
}

// play checks lines of the form "words > messages".
func (w *world) play(script string, failover bool) {
	w.t.Helper()
	for line := range strings.SplitSeq(script, ";") {
		words, want, _ := strings.Cut(line, ">")
		if got := w.step(words); got != strings.TrimSpace(want) {
			w.t.Fatalf("%q sent %q", line, got)
		}
		if failover {
			w.failover()
		}
	}
}

const atOnce = "routes: [{name: r, channels: ops, group_wait: 0s}]\n"

func TestNotifications(t *testing.T) {
	for name, c := range map[string]struct{ config, script string }{
		"once":            {atOnce, "a=ok; a=warning > ops:a=warning; a=warning; 9h; a=critical > ops:a=critical; a=ok > ops:a=ok; a=ok"},
		"in order":        {atOnce, "a=critical a=ok a=warning > ops:a=critical ops:a=ok ops:a=warning"},
		"no data":         {atOnce, "a=nodata > ops:a=unknown; a=critical > ops:a=critical; a=nodata > ops:a=critical; 9h; a=ok > ops:a=ok"},
		"manual":          {atOnce, "a=critical > ops:a=critical; resolve > ops:a=removed"},
		"grouping":        {"routes: [{name: r, channels: ops}]", "a=warning; 29s b=critical; 1s > ops:b=critical,a=warning; a=ok b=ok; 30s > ops:a=ok,b=ok"},
		"group by":        {"routes: [{name: r, channels: ops, group_by: node}]", "a=warning b=warning; 30s > ops:a=warning ops:b=warning"},
		"clock goes back": {"routes: [{name: r, channels: ops}]", "a=warning; -9h > ops:a=warning"},
		"two routes":      {"routes: [{name: q, channels: ops}, {name: r, channels: ops, group_wait: 0s}]", "a=warning > ops:a=warning; 1h"},
		"selection": {
			"routes: [{name: r, channels: ops, group_wait: 0s, on: site, priorities: critical}]",
			"b=critical a=warning; a=critical > ops:a=critical; a=warning > ops:a=warning; a=ok b=ok > ops:a=ok",
		},
		"peak": {
			"routes: [{name: r, channels: ops}]",
			"a=warning; 30s > ops:a=warning; a=critical; 1s a=warning; 29s > ops:a=critical; 1s > ops:a=warning; 1h a=critical a=ok; 30s > ops:a=critical ops:a=ok; 1h",
		},
		"peak before the first message": {
			"routes: [{name: r, channels: ops}]",
			"a=warning a=critical a=warning; 30s > ops:a=critical ops:a=warning; b=critical b=warning b=ok; 30s > ops:b=critical ops:b=ok; 1h",
		},
		"peak on its own route": {
			"routes: [{name: r, channels: pager, priorities: critical}]",
			"a=warning b=warning; a=critical a=warning b=critical b=ok; 30s > pager:a=critical,b=critical pager:a=warning pager:b=ok; 1h",
		},
		"peak at a limit": {
			"routes: [{name: r, channels: ops, group_wait: 0s, limit: {messages: 1, within: 1h}}]",
			"a=warning > ops:a=warning; b=critical > ops:b=critical; a=critical; a=warning; 1h > ops:a=critical; 1h > ops:a=warning",
		},
		"peak in a silence": {
			atOnce + "silences: [{name: s, calendar: nine}]", "a=warning > ops:a=warning; 1h a=critical a=warning; 1h",
		},
		"peak beyond a silence": {
			atOnce + "silences: [{name: s, priorities: warning}]", "a=warning; a=critical a=warning > ops:a=critical; 1h; a=ok > ops:a=ok",
		},
		"occurrences in a silence": {
			atOnce + "silences: [{name: s, calendar: nine}]",
			"a=again > ops:a=critical; 1h a=again; a=again; 1h > ops:a=critical ops:a=critical; 23h b=again; b=again; 1h > ops:b=critical ops:b=critical",
		},
		"info": {
			"routes: [{name: r, channels: ops, group_wait: 0s}, {name: i, channels: log, priorities: info, group_wait: 0s, repeat: 1m}]",
			"a=critical > ops:a=critical; a=info a=info > log:a=info log:a=info; 1h; a=ok > ops:a=ok",
		},
		"again": {
			"routes: [{name: r, channels: ops}]",
			"a=again; a=again; 30s > ops:a=critical ops:a=critical; 1h; a=again a=ok; 30s > ops:a=critical ops:a=ok",
		},
		"keys and variables": {
			`routes: [{name: r, channels: ops, group_wait: 0s, keys: ["/var*", 'C:\']}, {name: v, channels: db, group_wait: 0s, variables: {team: "db-*"}}]`,
			`a=warning a#/=warning; a#/var/log=warning > ops:a/var/log=warning; a#C:\=warning > ops:aC:\=warning; b=warning > db:b=warning`,
		},
		"exclusions": {
			"routes: [{name: r, channels: ops, group_wait: 0s, except: [{on: site, priorities: warning}, {keys: tmp}]}]",
			"a=warning b#tmp=critical; b=warning > ops:b=warning; a=critical > ops:a=critical",
		},
		"calendar": {
			"routes: [{name: r, channels: ops, group_wait: 0s, calendar: nine}]",
			"a=critical b=critical; b=ok; 1h > ops:a=critical; 2h a=ok > ops:a=ok",
		},
		"escalation": {
			"routes: [{name: r, channels: ops, group_wait: 0s, escalate: [{after: 10m, channels: pager}]}]",
			"a=critical b=critical > ops:a=critical ops:b=critical; acknowledge; 599s; 1s > pager:b=critical; a=ok > ops:a=ok; b=ok > ops:b=ok pager:b=ok",
		},
		"acknowledgement": {
			"routes: [{name: r, channels: ops, group_wait: 0s, repeat: 10m}]",
			"a=warning > ops:a=warning; 10m > ops:a=warning; acknowledge; 59m; 1m > ops:a=warning; acknowledge; a=critical > ops:a=critical; 10m > ops:a=critical",
		},
		"rate limit": {
			"routes: [{name: r, channels: ops, group_wait: 0s, limit: {messages: 1, within: 1h}}]",
			"a=warning > ops:a=warning; b=critical > ops:b=critical; gw=critical; a=ok; 59m; 1m > ops:gw=critical,a=ok",
		},
		"limit of another route": {
			"routes: [{name: q, channels: ops, group_wait: 0s, limit: {messages: 1, within: 1h}}, {name: r, channels: ops, group_wait: 0s, on: b}]",
			"a=warning > ops:a=warning; b=warning > ops:b=warning",
		},
		"reminders of another route": {
			"routes: [{name: q, channels: ops, group_wait: 0s}, {name: r, channels: ops, group_wait: 0s, priorities: critical, repeat: 5s}]",
			"a=critical b=warning > ops:a=critical ops:b=warning; 4s; 1s > ops:a=critical; 5s > ops:a=critical",
		},
		"escalation after maintenance": {
			"routes: [{name: r, channels: ops, group_wait: 0s, escalate: [{after: 10m, channels: pager}, {after: 20m, channels: boss}]}]\nsilences: [{name: s, calendar: nine}]",
			"55m a=critical > ops:a=critical; 5m b=critical; 1h > ops:b=critical; 299s; 1s > pager:a=critical; 5m > pager:b=critical; 5m > boss:a=critical",
		},
		"escalation after worsening": {
			"routes: [{name: q, channels: ops, group_wait: 0s}, {name: r, priorities: critical, channels: ops, escalate: [{after: 10m, channels: boss}]}]",
			"a=warning > ops:a=warning; 1h; a=critical > ops:a=critical; 599s; 1s > boss:a=critical",
		},
		"host down": {
			atOnce + "dependencies: [{name: d, on: ALL, parents: ALL, alerts: ping}]",
			"a:http=critical b:http=critical; 30s a=critical > ops:a=critical; 30s > ops:b=critical; 1h; a=ok > ops:a=ok; 30s a:http=ok; 1h",
		},
		"maintenance": {
			atOnce + "silences: [{name: s, calendar: nine}]",
			"gw=critical > ops:gw=critical; 1h a=critical b=critical; b=ok gw=ok > ops:gw=ok; 1h > ops:a=critical",
		},
		"dead router": {
			atOnce + "dependencies: [{name: d, on: ALL, parents: gw}]",
			"a=critical b=critical; 30s gw=critical > ops:gw=critical; 1h; gw=ok > ops:gw=ok; 30s a=ok b=confirm; 30s > ops:b=critical",
		},
		"slow check behind a parent": {
			atOnce + "dependencies: [{name: d, on: ALL, parents: gw, wait: 0s}]",
			"a=critical b=critical gw=critical > ops:gw=critical; b=confirm; gw=ok > ops:gw=ok; 1h; a=ok a=confirm; b=confirm > ops:b=critical",
		},
		"parent down in a silence": {
			atOnce + "dependencies: [{name: d, on: a, parents: gw}]\nsilences: [{name: s, calendar: nine}]",
			"1h a=critical gw=critical; gw=ok; 1h; a=confirm > ops:a=critical",
		},
		"redundant parents": {
			atOnce + "dependencies: [{name: d, on: a, parents: [gw, gw2]}]",
			"a=critical gw=critical > ops:gw=critical; a=ok; 1m > ops:a=critical ops:a=ok",
		},
		"dependency cycle": {
			atOnce + "dependencies: [{name: d, on: a, parents: b}, {name: e, on: b, parents: a}]",
			"a=critical b=critical; 1m > ops:a=critical; 1h; a=ok > ops:a=ok; b=confirm; 1m > ops:b=critical",
		},
	} {
		for _, failover := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/failover=", failover), func(t *testing.T) { newWorld(t, c.config).play(c.script, failover) })
		}
	}
}

func TestJobSignals(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: ops, group_wait: 0s, units: 'night*'}]")
	for _, key := range []string{"nightly/dump", "nightly/dump", "daily"} {
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{{
			Source: alert.FromSystem, Name: "job-failed", Key: key, Priority: alert.Critical,
			Kind: alert.Again, Detail: strings.Repeat("line\n", 2000) + "the end",
		}}})
		w.settle()
	}
	if len(w.sent) != 2 {
		t.Fatalf("sent %+v", w.sent)
	}
	if d := w.sent[0].Alerts[0].Detail; !strings.HasSuffix(d, "the end") || len(d) > alert.MaxDetail {
		t.Errorf("got the detail %q", d)
	}
}

func TestOccurrencesBeyondTheLimitAreCounted(t *testing.T) {
	w, got := newWorld(t, "routes: [{name: r, channels: [ops, fix], group_wait: 0s}]\nsilences: [{name: s, calendar: nine}]"), map[string][]string{}
	w.config.Traits = map[string]alert.Traits{"ops": {}, "fix": {Job: true}}
	w.reply = func(d alert.Delivery) (accepted alert.Attempt) {
		got[d.Channel] = append(got[d.Channel], d.Alerts[0].Message)
		return accepted
	}
	w.play("1h"+strings.Repeat("; a=again", 14), true)
	w.step("1h")
	if len(got["fix"]) != 1 || len(got["ops"]) != 11 || !strings.Contains(got["ops"][0], "without a notification: 3,") {
		t.Errorf("got %q", got)
	}
}

// An event can have any text, including the state machine's own.
func TestTextIsNotState(t *testing.T) {
	w := newWorld(t, atOnce)
	signal := func(p alert.Priority, text string) {
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Source: alert.FromRule, Priority: p, Message: text}}})
		w.step("")
	}
	for range 6 {
		signal(alert.OK, "expired: no further occurrence was reported")
		signal(alert.Critical, "healthy, but flapping: down")
	}
	w.shows(1, "resolved after 0s")
	if a := must(alert.Get(t.Context(), &w.log, 6)); !a.Flapping || a.Quiet() {
		t.Errorf("got %+v", a)
	}
	signal(alert.OK, "up")
	w.failover()
	w.step("5m")
	w.shows(6, "resolved after 5m0s")
}

func TestFlapping(t *testing.T) {
	newWorld(t, atOnce).play(strings.Repeat("a=critical a=ok 10s > ops:a=critical ops:a=ok;", 5)+
		"a=critical a=ok > ops:a=critical; 4m a=warning; 1h a=ok; 299s; 1s > ops:a=ok", false)
}

func TestFailingChannel(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: [mail, ops], group_wait: 0s}]")
	w.broken = map[string]alert.Attempt{"mail": {Error: "refused", Failure: busy(time.Minute)}}
	w.play("a=critical > ops:a=critical; 59s; 1s a=ok > ops:a=ok; 1m > ops:mail=critical", true)
	if why := fmt.Sprint(must(alert.Explain(t.Context(), &w.log, 1)).History); !strings.Contains(why, "x-1 is being retried; attempt 3 failed: refused") {
		t.Error(why)
	}
	w.broken = nil
	w.play("1m > mail:a=critical mail:a=ok ops:mail=ok", true)

	w.broken = map[string]alert.Attempt{"mail": {Error: "too large", Failure: refusal}}
	w.play("b=critical > ops:b=critical; 1s; 2s; 57s > ops:mail=critical", true)
	w.broken = nil
	w.play("1m > mail:b=critical ops:mail=ok", true)
}

// TestStorm sends the largest valid inputs, with failovers between any two commits.
func TestStorm(t *testing.T) {
	const alerts = 1000
	w, random := newWorld(t, "routes: [{name: r, channels: [x, y], group_wait: 0s}]"), rand.New(rand.NewPCG(1, 1))
	for _, p := range []alert.Priority{alert.Critical, alert.OK} {
		var in alert.Input
		for i := range alerts {
			in.Signals = append(in.Signals, alert.Signal{Key: fmt.Sprint(i), Priority: p, Message: strings.Repeat("<\xff", 1000)})
			if len(in.Signals) == alert.MaxSignals {
				w.Accept(w.now, in)
				w.commit()
				in.Signals = nil
				if random.IntN(2) == 0 {
					w.failover()
				}
			}
		}
	}
	w.settle()
	told := map[string]alert.Priority{}
	for _, m := range w.sent {
		for _, n := range m.Alerts {
			told[m.Channel+n.Key] += n.Priority
		}
	}
	for key, got := range told {
		if got != alert.Critical+alert.OK {
			t.Fatalf("%s was told %s", key, got)
		}
	}
	listed := 0
	for q := (alert.Query{Resolved: true, Limit: 400}); listed == 0 || q.Cursor != 0; {
		page := must(alert.List(t.Context(), &w.log, w.config.Nodes, q, nil))
		listed, q.Cursor = listed+len(page.Alerts), page.Next
	}
	if len(told) != 2*alerts || listed != alerts {
		t.Errorf("%d notified and %d listed of %d alerts", len(told)/2, listed, alerts)
	}
}

func TestList(t *testing.T) {
	w := newWorld(t, atOnce)
	w.step("a=critical gw=warning b=critical gw2=warning gw2=ok")
	page := must(alert.List(t.Context(), &w.log, w.config.Nodes, alert.Query{On: "site"}, nil))
	if len(page.Alerts) != 2 || page.Alerts[0].Node != "a" {
		t.Errorf("got %+v", page.Alerts)
	}
	if got := fmt.Sprint(page.Scopes[0]); got != "{ALL critical map[critical:2 unknown:1 warning:1]}" {
		t.Error(got)
	}
	for want, evidence := range map[alert.Priority]alert.Evidence{alert.OK: {"gw2": alert.OK}, alert.Unknown: {"gw2": alert.Unknown}, alert.NotMonitored: {"a": alert.OK}} {
		page := must(alert.List(t.Context(), &w.log, w.config.Nodes, alert.Query{}, evidence))
		if page.Nodes["gw2"] != want || page.Nodes["a"] != alert.Critical || page.Scopes[0].Nodes[want] != 1 {
			t.Errorf("%s: got %v and %v", want, page.Nodes, page.Scopes)
		}
	}
}
