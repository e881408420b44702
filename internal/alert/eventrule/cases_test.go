package eventrule

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule/packs/packstest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/compiled"
)

// signalsOf applies events in the notation of the packs' samples, a second apart.
func signalsOf(set *Set, s *State, events ...string) (got []string) {
	for i, text := range events {
		o := Occurrence{Event: uint64(i + 1), Trap: packstest.Receive(text), At: minute(0).Add(time.Duration(i) * time.Second), Count: 1}
		for _, h := range set.Match(o, &compiled.Allowance{}) {
			s.Apply(h)
		}
		for _, sig := range must(s.Flush()).Signals {
			got = append(got, fmt.Sprintf("%d [%s] %s", i, sig.Key, sig.Priority))
		}
	}
	return got
}

func TestKeys(t *testing.T) {
	const slots = `<14>slot 1 down,<14>slot 2 down,`
	for name, c := range map[string]struct{ rule, events, want string }{
		"an unnamed group": {
			`event: {pattern: 'slot (?P<key>\d+) down'}, clear: {pattern: 'slot (\d+) (up|online)'}`, slots + `<14>slot 1 up`,
			"0 [1] warning,1 [2] warning,2 [1] ok",
		},
		"a misnamed group": {
			`event: {pattern: 'slot (?P<key>\d+) down'}, clear: {pattern: 'slot (?P<slot>[1-4]) up'}`, slots + `<14>slot 2 up`,
			"0 [1] warning,1 [2] warning,2 [2] ok",
		},
		"a choice of words": {
			`event: {pattern: 'slot (?P<key>\d+) down'}, clear: {pattern: 'system (re(boot|start)|cold\s+start)'}`, slots + `<14>system reboot`,
			"0 [1] warning,1 [2] warning,2 [1] ok,2 [2] ok",
		},
		"a rule without keys": {
			`event: {pattern: 'slot (\d+) down'}, clear: {pattern: 'slot (\d+) up'}`, `<14>slot 1 down,<14>slot 1 up`, "0 [] warning,1 [] ok",
		},
		"link traps without ifIndex": {
			`event: {trap: linkDown}, clear: {trap: linkUp}`, `S.3,S.3 M.2.2.1.2.3=p3,S.3 M.31.1.1.1.1.4=p4,S.4 M.2.2.1.8.3=1`,
			"0 [] warning,1 [3] warning,2 [4] warning,3 [3] ok,3 [] ok",
		},
		"another trap keeps its key": {`event: {trap: coldStart}`, `S.1 M.2.2.1.2.3=p3`, "0 [] warning"},
		"repeated messages": {
			`event: {tag: sshd, pattern: '^Failed from (?P<key>\S+)'}, count: {events: 6, within: 1m}`,
			`<14>sshd[1]: Failed from x,<14>sshd[1]: message repeated 5 times: [ Failed from x]`, "1 [x] warning",
		},
		"a wildcard in a tag": {`event: {tag: "post*d"}`, `<14>postfix/qmgr[1]: x,<14>postfix/smtpd[1]: x`, "1 [] warning"},
		"a program":           {`event: {tag: postfix}`, `<14>postfixer[1]: x,<14>postfix/smtpd[1]: x`, "1 [] warning"},
	} {
		set := must(NewSet(config(parseRules("{name: a, " + c.rule + "}")...)))
		if got := strings.Join(signalsOf(set, newState(), strings.Split(c.events, ",")...), ","); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestPortNames(t *testing.T) {
	c := config(parseRules(`{name: a, event: {trap: linkDown}, message: "interface ${ifIndex} is down"}`)...)
	c.Ports = func(_ futago.FacilityID, _, index string) (Port, bool) {
		name, found := map[string]string{"5": "port1"}[index]
		return Port{Name: name}, found
	}
	for event, want := range map[string]string{
		"S.3 M.2.2.1.1.5=5": "interface 5 is down (port1)", "S.3 M.2.2.1.2.6=eth0": "interface 6 is down (eth0)", "S.3 M.2.2.1.1.7=7": "interface 7 is down",
	} {
		if got := must(NewSet(c)).Match(Occurrence{Count: 1, Trap: packstest.Receive(event)}, &compiled.Allowance{})[0].Message; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAlertOnAnAddressThatJoinsANode(t *testing.T) {
	for on, want := range map[string]alert.Priority{"": alert.OK, "UNREGISTERED": alert.Removed} {
		c, s := config(parseRules(`{name: a, on: "`+on+`", event: {trap: linkDown}, clear: {trap: linkUp}}`)...), newState()
		signalsOf(must(NewSet(c)), s, "S.3 M.2.2.1.1.5=5")
		up := packstest.Receive("S.4 M.2.2.1.1.5=5")
		first := up.Source.Addr()
		up.Source = netip.MustParseAddrPort("192.0.2.2:1")
		c.Nodes = node.New([]futago.Node{{ID: "r1", Addresses: []netip.Addr{first, up.Source.Addr()}}}, nil)
		set := must(NewSet(c))
		s.FollowNodes(set)
		s.Sweep(set, minute(1))
		for _, h := range set.Match(Occurrence{Event: 2, Trap: up, Count: 1}, &compiled.Allowance{}) {
			s.Apply(h)
		}
		if got := s.signals; len(got) != 1 || got[0].Priority != want || got[0].Node != first.String() {
			t.Errorf("on %q: got %+v", on, got)
		}
	}
}

func TestWarnings(t *testing.T) {
	for fields, want := range map[string]string{
		`event: {pattern: gateway unreachable}, clear: {pattern: reachable}`:                  "never raise",
		`event: {severity: err}, clear: {severity: info}`:                                     "never raise",
		`event: {trap: linkDown}, clear: {trap: linkDown}`:                                    "never raise",
		`event: {pattern: 'gw \d+ (unreachable|down)'}, clear: {pattern: reachable}`:          "some of its events",
		`event: {pattern: 'slot (?P<key>\d+) down'}, clear: {pattern: 'slot (\d+) up'}`:       "",
		`event: {pattern: 'slot (?P<key>\S+) down'}, clear: {pattern: 'slot (\d+)/(\d+) up'}`: "all keys",
		`event: {pattern: '(?P<key>left|right) down'}, clear: {pattern: '(left|right) up'}`:   "all keys",
		`event: {pattern: 'slot (?P<slot>\d+) down'}, expire: 1h`:                             "share one alert",
		`event: {severity: err}`: "",
		`event: {pattern: 'slot (\d+) failed'}, clear: {pattern: 'slot (\d+) ok'}`:   "not the key",
		`event: {pattern: 'fan \d+ bad'}, clear: {pattern: 'fan (?P<key>\d+) good'}`: "ends no alert",
		`event: {kinds: [syslog], trap: coldStart}, expire: 1h`:                      "leave out SNMP traps",
		`event: {pattern: vpn down}, clear: {pattern: vpn up, exclude: up}`:          "clear can never match",
		`event: {pattern: vpn down}, clear: {kinds: [syslog], trap: coldStart}`:      "clear can never match",
		`event: {pattern: 'tunnel down', exclude: tunnel}, expire: 1h`:               "exclude also matches",
		`event: {pattern: 'tunnel \d+ down', exclude: 'tunnel 0'}, expire: 1h`:       "",
		`event: {pattern: '(?:.?){1000}q', exclude: '(?:.?){1000}q'}, expire: 1h`:    "", // too costly to compare
		`event: {pattern: '(?:.?){1000}q'}, clear: {pattern: '(?:.?){1000}q'}`:       "",
		`event: {pattern: 'Interface (?P<key>\S+), changed state to (administratively down|down|unreachable) after \d+ of \d+ probes from \S+'}, clear: {pattern: 'Interface (?P<key>\S+), changed state to .*'}`: "never raise",
		`event: {pattern: gateway unreachable}, clear: {pattern: '\breachable'}`:                   "",
		`event: {pattern: failed}, clear: {pattern: '^failed$'}`:                                   "",
		`event: {pattern: 'errors=\d+'}, clear: {pattern: errors=0}`:                               "",
		`event: {tag: a, pattern: unreachable}, clear: {tag: b, pattern: reachable}`:               "",
		`event: {pattern: unreachable}, clear: {pattern: reachable, exclude: unreachable}`:         "",
		`event: {pattern: '(?P<key>\d+) (down|lost)'}, clear: {pattern: '(reboot|restart)'}`:       "",
		`event: {pattern: 'by (?P<user>\w+)'}, message: "${user}", count: {events: 2, within: 1m}`: "",
	} {
		r := parseRules("{name: a, " + fields + "}")[0]
		isNote := want == "some of its events" || want == "share one alert"
		got := append(r.Faults(), r.Warnings()...)
		if want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.Contains(got[0], want)) || len(r.Warnings()) > 0 != isNote {
			t.Errorf("%s: got %q, want %q", fields, got, want)
		}
	}
}

func TestCountUsesPlausibleStamps(t *testing.T) {
	const zone = 9 * 3600
	set := must(NewSet(config(parseRules("{name: a, event: {pattern: x}, count: {events: 5, within: 10s}}")...)))
	for name, c := range map[string]struct {
		stamps, arrivals []int // seconds
		alerts           bool
	}{
		"a queue":                  {[]int{0, 5, 10, 15, 20, 25}, []int{60, 60, 60, 60, 60, 60}, false},
		"a queue in another zone":  {[]int{zone, zone + 5, zone + 10, zone + 15, zone + 20}, []int{0, 60, 60, 60, 60}, false},
		"a burst split by a stall": {[]int{0, 1, 2, 3, 4}, []int{0, 1, 40, 40, 40}, true},
		"a stopped clock":          {[]int{0, 0, 0, 0, 0, 0}, []int{100, 105, 110, 115, 120, 125}, false},
		"a burst without a clock":  {[]int{0, 0, 0, 0, 0}, []int{100, 101, 102, 103, 104}, true},
		"two zones in turn":        {[]int{0, zone, 0, zone, 0, zone}, []int{50, 50, 50, 50, 50, 50}, true},
		"a racing clock":           {[]int{0, 60, 120, 180, 240}, []int{0, 0, 0, 0, 0}, true},
	} {
		s := newState()
		for i, stamp := range c.stamps {
			o := Occurrence{Event: uint64(i + 1), Trap: trap("x"), At: minute(0).Add(time.Duration(c.arrivals[i]) * time.Second), Count: 1}
			o.Trap.Syslog.Timestamp = minute(0).Add(time.Duration(stamp) * time.Second)
			s.Apply(set.Match(o, &compiled.Allowance{})[0])
		}
		if (len(s.signals) > 0) != c.alerts {
			t.Errorf("%s: got %v, want an alert: %t", name, s.signals, c.alerts)
		}
	}
}

// contestRig has events with the seconds at which each manager has received them, or 0.
type contestRig struct {
	*State
	set      *Set
	receipts []Arrivals
}

func (r *contestRig) receive(event, slot int, second int64) {
	r.receipts[event].First[slot], r.receipts[event].Last[slot] = second*int64(time.Second), second*int64(time.Second)
}

func (r *contestRig) send(text string, slot int, second int64) {
	event := len(r.receipts)
	r.receipts = append(r.receipts, Arrivals{Creator: slot})
	r.receive(event, slot, second)
	r.Apply(r.set.Match(Occurrence{Event: uint64(event), Trap: trap(text), Count: 1, Arrivals: r.receipts[event]}, &compiled.Allowance{})[0])
}

func (r *contestRig) wait() {
	r.Sweep(r.set, minute(0))
	r.Sweep(r.set, minute(0).Add(receiptWait))
}

func TestOrderAcrossManagers(t *testing.T) {
	const a, b = 0, 1
	for name, c := range map[string]struct {
		play func(*contestRig)
		want string
	}{
		"times decide after a wait": {func(r *contestRig) { r.send("1 down", a, 10); r.send("1 up", b, 20); r.wait() }, "warning ok"},
		"a recovery waits":          {func(r *contestRig) { r.send("1 down", a, 10); r.send("1 up", b, 20) }, "warning"},
		"doubt keeps the fault":     {func(r *contestRig) { r.send("1 down", a, 10); r.send("1 up", b, 12); r.wait() }, "warning"},
		"a clock step is no order":  {func(r *contestRig) { r.send("1 down", a, 50); r.send("1 up", a, 10) }, "warning ok"},
		"a fault before a reboot":   {func(r *contestRig) { r.send("boot", a, 20); r.send("1 down", b, 10) }, "warning ok"},
		"a reboot before a fault":   {func(r *contestRig) { r.send("1 down", a, 20); r.send("boot", b, 10); r.wait() }, "warning"},
		"a copy ends the doubt": {func(r *contestRig) {
			r.send("1 down", a, 10)
			r.send("1 up", b, 11)
			r.receive(1, a, 11)
			r.Reconsider(r.Awaited())
		}, "warning ok"},
		"a late queue is found out": {func(r *contestRig) {
			r.send("1 down", b, 10)
			r.send("1 up", a, 60)
			r.wait()
			r.receive(0, a, 61)
			r.Reconsider(r.Awaited())
		}, "warning ok warning"},
	} {
		r := &contestRig{State: newState(), set: must(NewSet(config(parseRules(`{name: a, event: {pattern: "(?P<key>.) down"}, clear: {pattern: "(?P<key>.) up|boot"}}`)...)))}
		r.Skew, r.Receipts = 3*time.Second, func(event uint64) (Arrivals, bool) { return r.receipts[event], true }
		c.play(r)
		var got []string
		for _, sig := range r.signals {
			got = append(got, string(sig.Priority))
		}
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

func TestOrderIsBounded(t *testing.T) {
	set, s := must(NewSet(config(parseRules(`{name: a, event: {pattern: "(?P<key>\\d+) down"}, clear: {pattern: "(?P<key>\\d+) up"}}`)...))), newState()
	down := set.Match(Occurrence{Trap: trap("0 down"), Count: 1}, &compiled.Allowance{})[0]
	up := set.Match(Occurrence{Trap: trap("1 up"), Count: 1}, &compiled.Allowance{})[0]
	s.Apply(down)
	for i := range 3 * maxCourses {
		up.Key = fmt.Sprint(i + 1)
		s.Apply(up)
	}
	if _, kept := s.courses.get(down.Subject); !kept || len(s.courses.young)+len(s.courses.old) > 2*maxCourses+1 {
		t.Errorf("it has %d and %d courses, and that of the open alert: %t", len(s.courses.young), len(s.courses.old), kept)
	}
}

func TestUnregisteredNamesakesEndTheirAlertTogether(t *testing.T) {
	set := must(NewSet(config(parseRules(`{name: a, event: {pattern: down}, clear: {pattern: up}}`)...)))
	for name, c := range map[string]struct{ events, want string }{
		"two hosts":                       {"29 down,30 down,30 up,29 up", "3"},
		"one host with two addresses":     {"29 down,30 up", "1"},
		"repeated and foreign recoveries": {"29 down,30 down,30 up,30 up,31 up,29 up", "5"},
		"an alert that was resolved":      {"29 down,30 down,resolve,30 down,30 up", "4"},
		"a second outage":                 {"29 down,30 down,30 up,29 up,30 down,30 up", "3,5"},
	} {
		s := newState()
		var ends []string
		for i, event := range strings.Split(c.events, ",") {
			if event == "resolve" {
				s.NoteEnded([]alert.Subject{{Source: alert.FromRule, Name: "a", Node: "stranger"}})
				continue
			}
			sender, text, _ := strings.Cut(event, " ")
			trap := packstest.Receive("<14>k: " + text)
			trap.Host, trap.Source = "stranger", netip.MustParseAddrPort("198.51.100."+sender+":514")
			o := Occurrence{Event: uint64(i + 1), Trap: trap, At: minute(i), Count: 1}
			for _, h := range set.Match(o, &compiled.Allowance{}) {
				s.Apply(h)
			}
			if slices.ContainsFunc(must(s.Flush()).Signals, func(sig alert.Signal) bool { return sig.Priority == alert.OK }) {
				ends = append(ends, fmt.Sprint(i))
			}
		}
		if got := strings.Join(ends, ","); got != c.want {
			t.Errorf("%s: the events %s have ended the alert, want %s", name, got, c.want)
		}
	}
}

func TestPolledNameIsTheNodesOwn(t *testing.T) {
	c := config(parseRules(`{name: a, event: {pattern: down}}`)...)
	address := netip.MustParseAddr("198.51.100.7")
	router := futago.Node{ID: "lo", Addresses: []netip.Addr{address}, Inventory: &futago.Inventory{SystemName: "LO-RTR-01.example.net"}}
	c.Nodes = node.New([]futago.Node{router}, nil)
	set := must(NewSet(c))
	for host, want := range map[string]string{"lo-rtr-01": "", "behind": "behind"} {
		trap := packstest.Receive("<14>k: down")
		trap.Host, trap.Source = host, netip.AddrPortFrom(address, 514)
		hits := set.Match(Occurrence{Event: 1, Trap: trap, Count: 1}, &compiled.Allowance{})
		if len(hits) != 1 || hits[0].Node != "lo" || hits[0].Host != want {
			t.Errorf("%s: got %+v", host, hits)
		}
	}
}
