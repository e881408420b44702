package units

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/agent/internal/crashloop"
	"github.com/futago/futago/internal/failover/owned"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// fakeHost has units whose properties and journal a test changes as systemd would.
type fakeHost struct {
	units     map[string]unitgraph.Unit
	runs      map[string][]Run
	noJournal bool
	ofGroups  []string
	now       time.Duration
	finished  time.Duration
}

func newHost() *fakeHost {
	return &fakeHost{units: map[string]unitgraph.Unit{}, runs: map[string][]Run{}, now: time.Hour, finished: time.Second}
}

func (h *fakeHost) Show(_ context.Context, names ...string) (shown []unitgraph.Unit, _ error) {
	for _, name := range names {
		u := maps.Clone(h.units[name])
		if u == nil {
			u = unitgraph.Unit{"Id": name, "LoadState": "not-found", "ActiveState": "inactive", "SubState": "dead"}
		}
		shown = append(shown, u)
	}
	return shown, nil
}

func (h *fakeHost) Unsettled(context.Context) (names []string, _ error) {
	for name, u := range h.units {
		if u.Failed() || u["ActiveState"] == "activating" {
			names = append(names, name)
		}
	}
	return names, nil
}

func (h *fakeHost) Invocations(context.Context) (map[string]string, error) {
	all := map[string]string{}
	for name, u := range h.units {
		if u.Active() {
			all[name] = u["InvocationID"]
		}
	}
	return all, nil
}

func (h *fakeHost) Runs(_ context.Context, unit string) []Run {
	if h.noJournal {
		return nil
	}
	return h.runs[unit]
}

func (h *fakeHost) Boot(context.Context) (began, finished time.Duration, _ error) {
	return 0, h.finished, nil
}
func (h *fakeHost) Owned() owned.Resources { return owned.Resources{Units: h.ofGroups} }
func (h *fakeHost) Now() time.Duration     { return h.now }

// set changes properties, which are separated by semicolons. A time of "now" is the present.
func (h *fakeHost) set(name, properties string) {
	if h.units[name] == nil {
		h.units[name] = unitgraph.Unit{"Id": name, "Names": name, "LoadState": "loaded", "Type": "simple", "RemainAfterExit": "no", "NRestarts": "0", "Result": "success"}
	}
	h.now += time.Millisecond
	text := strings.ReplaceAll(properties+";StateChangeTimestampMonotonic=now", "=now", fmt.Sprint("=", h.now.Microseconds()))
	maps.Copy(h.units[name], unitgraph.Properties(strings.ReplaceAll(text, ";", "\n")))
}

func (h *fakeHost) begin(name, state string) {
	id := fmt.Sprint("run", len(h.runs[name]))
	h.runs[name] = append(h.runs[name], Run{ID: id, Began: h.now})
	h.set(name, state+";Result=success;ExecMainStatus=0;InactiveExitTimestampMonotonic=now;InvocationID="+id)
}

func (h *fakeHost) start(name string) {
	h.begin(name, "ActiveState=active;SubState=running;ActiveEnterTimestampMonotonic=now")
}

func (h *fakeHost) startJob(name string) {
	h.begin(name, "ActiveState=activating;SubState=start;Type=oneshot")
}

func (h *fakeHost) run(name string) *Run { return &h.runs[name][len(h.runs[name])-1] }

func (h *fakeHost) exit(name string, code int) {
	h.set(name, fmt.Sprint("ExecMainExitTimestampMonotonic=now;ExecMainCode=1;ExecMainStatus=", code))
	h.run(name).Ended = h.now
	if code == 0 {
		h.set(name, "ActiveState=inactive;SubState=dead")
		return
	}
	h.set(name, "ActiveState=failed;SubState=failed;Result=exit-code")
	h.run(name).FailedAt, h.run(name).Ending = h.now, Ending{Result: "exit-code", Status: code}
}

func (h *fakeHost) stop(name string, code int) {
	h.set(name, "ActiveExitTimestampMonotonic=now")
	h.exit(name, code)
	h.run(name).Stopped = true
}

// restart is what Restart=always does.
func (h *fakeHost) restart(name string, code int) {
	h.exit(name, code)
	h.run(name).Restarted, h.run(name).Stopped = true, true
	h.set(name, fmt.Sprint("NRestarts=", h.units[name].Number("NRestarts")+1))
	h.start(name)
}

// expecting returns a function that lets a minute pass, and then matches the verdicts of a check.
func expecting(t *testing.T, h *fakeHost, fields string, check func(context.Context) (monitoring.Result, error)) func(want string) {
	m := monitoringtest.Parse(t, fields)
	first := m.SystemdUnits != nil
	var state monitoring.State
	return func(want string) {
		t.Helper()
		h.now += time.Minute
		r, err := check(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if first { // a healthy first result, so that nothing counts as already failed
			state.Observe(monitoring.NewPolicy(m), monitoring.Result{{}})
			first = false
		}
		state.Observe(monitoring.NewPolicy(m), r)
		var lines []string
		for _, v := range state.Verdicts() {
			if v.Key != "" || m.Systemd != nil {
				lines = append(lines, strings.TrimSpace(fmt.Sprint(v.Key, " ", v.Priority, ": ", v.Message)))
			}
		}
		if got := strings.Join(lines, "\n"); (want == "") != (got == "") || !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func watchAll(t *testing.T, h *fakeHost) func(string) {
	return expecting(t, h, "systemd_units: {}", NewAll(h).Check)
}

func watch(t *testing.T, h *fakeHost, unit string) func(string) {
	return expecting(t, h, "systemd: {unit: "+unit+"}", NewNamed(h, unit).Check)
}

func TestFailedUnits(t *testing.T) {
	for _, noJournal := range []bool{false, true} {
		h := newHost()
		h.noJournal = noJournal
		expect := watchAll(t, h)
		h.set("sshd.socket", "Accept=yes")
		h.set("run-u1.service", "Transient=yes")
		for _, name := range []string{"user@1000.service", "sshd@1-a.service", "run-u1.service", "java.service", "gone.service", `my\x2dapp@a.service`} {
			h.start(name)
			if name == "java.service" {
				h.stop(name, 143)
			} else {
				h.exit(name, 2)
			}
		}
		h.set("gone.service", "LoadState=not-found")
		expect(`my\x2dapp@a.service warning: my\x2dapp@a.service has failed: exit code 2; read its log with journalctl -e -u 'my\x2dapp@a.service'`)
		h.start(`my\x2dapp@a.service`)
		expect("")
	}
}

func TestFailureLastsWhileAJobRunsAgain(t *testing.T) {
	h := newHost()
	expect := watchAll(t, h)
	h.startJob("dump.service")
	expect("")
	h.exit("dump.service", 1)
	expect("dump.service warning: dump.service has failed: exit code 1")
	h.startJob("dump.service")
	expect("dump.service warning")
	h.exit("dump.service", 0)
	expect("")

	h.set("dump.service", "TriggeredBy=dump.timer")
	h.startJob("dump.service")
	h.exit("dump.service", 4)
	h.startJob("dump.service") // no check has seen it failed
	expect("dump.service warning: dump.service has failed: exit code 4")
	h.exit("dump.service", 0)
	h.startJob("dump.service")
	expect("")
}

func TestCrashes(t *testing.T) {
	h := newHost()
	h.start("app.service")
	h.start("worker.service")
	all, named := watchAll(t, h), watch(t, h, "app.service")
	for range 3 { // three crashes that are too far apart
		h.restart("app.service", 1)
		for range 6 {
			h.restart("worker.service", 0)
			all("")
		}
	}
	h.now += crashloop.Window
	h.restart("app.service", 1)
	h.restart("app.service", 1)
	all("")
	named("ok")
	h.restart("app.service", 7)
	named("critical: app.service keeps failing and being restarted: exit code 7")
	for range 8 {
		all("app.service warning: app.service has run since 20")
	}
	all("")
	named("ok")
	watch(t, h, "app.service")("ok")
}

func TestCrashesWithoutAJournal(t *testing.T) {
	h := newHost()
	h.noJournal = true
	h.start("app.service")
	expect := watchAll(t, h)
	expect("")
	for range 4 {
		h.restart("app.service", 1)
		h.restart("app.service", 1)
		if h.units["app.service"].Number("NRestarts") == 2 { // the first sight of a count proves nothing
			expect("")
		}
	}
	expect("app.service warning: app.service keeps failing and being restarted;")
}

func TestUnitOfAGroup(t *testing.T) {
	h := newHost()
	h.ofGroups = []string{"postgresql"}
	h.set("postgresql@15.service", "PartOf=postgresql.service")
	h.start("postgresql@15.service")
	h.exit("postgresql@15.service", 1)
	watchAll(t, h)("postgresql@15.service not monitored")
}

func TestNothingEndsDuringABoot(t *testing.T) {
	h := newHost()
	h.now, h.finished = 0, 0
	check := NewAll(h)
	for _, want := range []bool{true, true, true, false} {
		h.now += time.Minute
		r, err := check.Check(t.Context())
		if err != nil || r[0].Partial != want {
			t.Errorf("after %s: %+v, %v", h.now, r, err)
		}
		h.finished = 2 * time.Minute
	}
}

func TestNamedUnitWithMembers(t *testing.T) {
	const server = "postgresql@15.service"
	h := newHost()
	h.set("postgresql.service", "ActiveState=active;SubState=exited;Type=oneshot;Wants="+server+";ConsistsOf=postgresql@unused.service "+server)
	h.set("postgresql@unused.service", "ActiveState=inactive")
	h.start(server)
	expect := watch(t, h, "postgresql.service")
	expect("ok: postgresql.service is active (exited, loaded)")
	h.exit(server, 1)
	expect("critical: postgresql@15.service has failed: exit code 1")
	h.start(server)
	expect("ok")
	h.stop(server, 0)
	expect("critical: postgresql@15.service is not running")
	watch(t, h, "postgres.service")("critical: this host has no unit postgres.service")
}

func TestNamedJobOfATimer(t *testing.T) {
	h := newHost()
	h.set("dump.timer", "ActiveState=active;SubState=waiting;Type=;Triggers=dump.service")
	h.set("dump.service", "TriggeredBy=dump.timer;UnitFileState=static")
	h.startJob("dump.service")
	service, timer := watch(t, h, "dump.service"), watch(t, h, "dump.timer")
	both := func(want string) {
		t.Helper()
		service(want)
		timer(want)
	}
	h.noJournal = true
	both("unknown")
	h.noJournal = false
	h.exit("dump.service", 0)
	both("ok")
	h.startJob("dump.service")
	both("ok")
	h.exit("dump.service", 3)
	both("critical: dump.service has failed: exit code 3")
	h.startJob("dump.service")
	both("critical")
	h.exit("dump.service", 0)
	both("ok")
	h.set("dump.timer", "ActiveState=inactive")
	service("critical: nothing starts dump.service, because dump.timer is not active")
	timer("critical")
}

func TestNamedServiceOfASocket(t *testing.T) {
	h := newHost()
	h.set("multi-user.target", "ActiveState=active")
	h.set("app.socket", "ActiveState=active;Triggers=app.service")
	h.set("app.service", "ActiveState=inactive;SubState=dead;TriggeredBy=app.socket")
	expect := watch(t, h, "app.service")
	expect("ok: app.service has not failed, and waits for app.socket")
	h.set("app.service", "UnitFileState=enabled;WantedBy=multi-user.target")
	expect("critical: app.service is inactive (dead, loaded)")
	h.set("app.service", "ActiveState=activating;SubState=auto-restart;UnitFileState=static")
	expect("critical")
}

const journalSample = `{"MESSAGE_ID":"` + messageExited + `","INVOCATION_ID":"a","__MONOTONIC_TIMESTAMP":"5","EXIT_CODE":"killed","EXIT_STATUS":"9"}
{"MESSAGE_ID":"` + messageExited + `","INVOCATION_ID":"a","__MONOTONIC_TIMESTAMP":"6","EXIT_CODE":"exited","EXIT_STATUS":"2"}
{"MESSAGE_ID":"` + messageFailed + `","INVOCATION_ID":"a","__MONOTONIC_TIMESTAMP":"7","UNIT_RESULT":"signal"}
{"MESSAGE_ID":"` + messageRestarted + `","INVOCATION_ID":"a","__MONOTONIC_TIMESTAMP":"8"}
{"MESSAGE":[1,2],"__MONOTONIC_TIMESTAMP":"8"}
{"MESSAGE_ID":"` + messageStopped + `","INVOCATION_ID":"b","__MONOTONIC_TIMESTAMP":"9"}
`

func TestParseRuns(t *testing.T) {
	got := parseRuns([]byte(journalSample))
	first := Run{ID: "a", Began: 5 * time.Microsecond, Ended: 8 * time.Microsecond, FailedAt: 7 * time.Microsecond, Ending: Ending{"signal", 9, true}, Restarted: true}
	if len(got) != 2 || got[0] != first || got[1] != (Run{ID: "b", Began: 9 * time.Microsecond, Ended: 9 * time.Microsecond, Stopped: true}) {
		t.Errorf("got %+v", got)
	}
}

func FuzzParseRuns(f *testing.F) {
	f.Add([]byte(journalSample))
	f.Fuzz(func(t *testing.T, out []byte) {
		for _, run := range parseRuns(out) {
			if run.ID == "" {
				t.Errorf("a run has no ID: %+v", run)
			}
			run.describe()
		}
	})
}
