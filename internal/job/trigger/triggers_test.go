package trigger_test

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/text/compiled"
)

var noon = time.Date(2027, 1, 29, 12, 0, 0, 0, time.UTC)

type tester interface {
	Helper()
	Fatal(args ...any)
}

func ready(t tester, x futago.Trigger) *trigger.Trigger {
	t.Helper()
	calendars, err := calendar.Compile([]futago.Calendar{{Name: "office", TimeZone: "Asia/Tokyo", Rules: []futago.CalendarRule{{Days: []string{"mon-fri"}, Hours: []string{"09:00-17:00"}}}}})
	if err != nil {
		t.Fatal(err)
	}
	x.Name, x.Start.Unit = "x", "u"
	r, err := trigger.New(x, calendars)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// played is a trigger that goes through times.
type played struct {
	t       tester
	x       *trigger.Trigger
	state   futago.TriggerState
	running bool
	started []string
	reports []string
}

// keep brings the state through the log, where there is no monotonic clock.
func (p *played) keep(s trigger.Step) {
	if s.Start != nil {
		p.started = append(p.started, s.Start["due"])
		s.State.Session = fmt.Sprint("s", len(p.started))
	}
	p.reports = append(p.reports, s.Reports...)
	b, err := json.Marshal(s.State)
	if err == nil {
		p.state = futago.TriggerState{}
		err = json.Unmarshal(b, &p.state)
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

// at looks at the schedule as a leader does; forget has it lose what the log has not.
func (p *played) at(now time.Time, forget bool) {
	for range 10_000 {
		before := p.state
		s := p.x.Due(p.state, trigger.Now{Time: now, Running: p.running})
		if !s.Worth() {
			s = p.x.Tell(s.State, trigger.Now{Time: now, Running: p.running})
		}
		p.keep(s)
		if !s.Worth() {
			if forget {
				p.state = before
			}
			return
		}
	}
	p.t.Fatal("it does not end")
}

// TestDue_Clocks: whatever clocks do and whoever leads, a due time starts one session at
// the most; and one exactly, where somebody looks in time.
func TestDue_Clocks(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		every := rapid.SampledFrom([]int{1, 7, 60}).Draw(rt, "every")
		p := &played{t: rt, state: futago.TriggerState{Seen: noon}, x: ready(rt, futago.Trigger{
			Each: true, Schedule: &futago.Schedule{Every: futago.Duration(time.Duration(every) * time.Minute)},
		})}
		now, jumped := noon, false
		for range rapid.IntRange(1, 40).Draw(rt, "looks") {
			if rapid.IntRange(0, 5).Draw(rt, "jump") == 0 {
				now, jumped = now.Add(time.Duration(rapid.IntRange(-200, 200).Draw(rt, "by"))*time.Minute), true
			} else {
				now = now.Add(time.Duration(rapid.IntRange(0, 599).Draw(rt, "seconds")) * time.Second)
			}
			p.at(now, rapid.Bool().Draw(rt, "switch"))
		}
		sorted := slices.Clone(p.started)
		slices.Sort(sorted)
		if len(slices.Compact(sorted)) != len(p.started) {
			rt.Fatalf("some have started twice: %v", p.started)
		}
		if jumped {
			return
		}
		var want []string
		for _, due := range p.x.Plan(noon.Add(1), now.Add(1), 1<<20) {
			want = append(want, due.Format(time.RFC3339))
		}
		if d := cmp.Diff(want, p.started); d != "" {
			rt.Fatal(d)
		}
	})
}

func TestDue(t *testing.T) {
	quarter := futago.Schedule{Cron: "*/15 * * * *"}
	for _, tt := range []struct {
		name    string
		trigger futago.Trigger
		looks   string // so long after noon
		running string // from this look on
		started string
		reports []string
	}{
		{"in time", futago.Trigger{Schedule: &quarter}, "14m59s 15m 15m1s 30m2s", "", "12:15, 12:30", nil},
		{"late, and once", futago.Trigger{Schedule: &futago.Schedule{Cron: "* * * * *"}}, "5m30s", "", "12:05", []string{"it was due 5 times from 2027-01-29 12:01 UTC to 2027-01-29 12:05 UTC, but could not be started in time: one session covers all of them"}},
		{"late, and each", futago.Trigger{Schedule: &futago.Schedule{Cron: "* * * * *"}, Each: true}, "3m30s", "", "12:01, 12:02, 12:03", nil},
		{"too late", futago.Trigger{Schedule: &quarter}, "71m", "", "", []string{"it was due 4 times from 2027-01-29 12:15 UTC to 2027-01-29 13:00 UTC, but could not be started in time: no session was started"}},
		{"some too late", futago.Trigger{Schedule: &quarter, Late: futago.Duration(time.Minute)}, "30m50s", "", "12:30", []string{"it was due at 2027-01-29 12:15 UTC, but could not be started in time: no session was started"}},
		{"an hour ahead and back: what was lost can start, what has started cannot", futago.Trigger{Schedule: &quarter}, "76m 14m 16m 76m 91m", "", "13:15, 12:15, 13:30", []string{
			"it was due 4 times from 2027-01-29 12:15 UTC to 2027-01-29 13:00 UTC, but could not be started in time: no session was started",
			"it was due 3 times from 2027-01-29 12:30 UTC to 2027-01-29 13:00 UTC, but could not be started in time: no session was started",
		}},
		{"office hours of Tokyo", futago.Trigger{Schedule: &futago.Schedule{Every: futago.Duration(time.Hour), Calendar: "office"}, Late: futago.Duration(100 * time.Hour), Each: true}, "59h 61h30m", "", "09:00, 10:00", nil},
		{"alone", futago.Trigger{Schedule: &quarter, Alone: true}, "15m 30m 31m 45m 50m", "30m", "12:15", []string{
			"skipping starts: session s1 has not ended. Further skipped starts are counted",
			"2 due times were skipped since 2027-01-29 12:30 UTC: session s1 has not ended",
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p := &played{t: t, x: ready(t, tt.trigger), state: futago.TriggerState{Seen: noon}}
			for look := range strings.FieldsSeq(tt.looks) {
				after, err := time.ParseDuration(look)
				if err != nil {
					t.Fatal(err)
				}
				p.running = p.running || look == tt.running
				p.at(noon.Add(after), false)
			}
			var started []string
			for _, s := range p.started {
				due, err := time.Parse(time.RFC3339, s)
				if err != nil {
					t.Fatal(err)
				}
				started = append(started, due.Format("15:04"))
			}
			if got := strings.Join(started, ", "); got != tt.started {
				t.Errorf("started %s, want %s", got, tt.started)
			}
			for i := range p.reports {
				p.reports[i] = strings.TrimPrefix(p.reports[i], "trigger x: ")
			}
			if d := cmp.Diff(tt.reports, p.reports); d != "" {
				t.Error(d)
			}
		})
	}
}

// storm has a trigger hear of so many events, one a second.
func (p *played) storm(from time.Time, events int) {
	for i := range events {
		at := from.Add(time.Duration(i) * time.Second)
		p.keep(p.x.OnEvent(p.state, uint64(i+1), at, map[string]string{"due": fmt.Sprint(i)}, trigger.Now{Time: at}))
	}
}

// TestDue_Unknown: after a restore, nobody knows what was started since the backup.
func TestDue_Unknown(t *testing.T) {
	p := &played{t: t, x: ready(t, futago.Trigger{Schedule: &futago.Schedule{Cron: "* * * * *"}})}
	if next := p.x.Next(p.state); next.IsZero() || next.After(noon) {
		t.Errorf("it is looked at %s", next)
	}
	p.at(noon, false)
	if len(p.started)+len(p.reports) > 0 || !p.state.Seen.Equal(noon) {
		t.Errorf("%+v", p)
	}
	p.at(noon.Add(time.Minute), false)
	if len(p.started) != 1 {
		t.Errorf("started for %s", p.started)
	}
}

func TestOnEvent_Storm(t *testing.T) {
	p := &played{t: t, x: ready(t, futago.Trigger{Event: &futago.TriggerEvent{}, Limit: &futago.TriggerLimit{Sessions: 2, Within: futago.Duration(time.Minute)}})}
	p.storm(noon, 50)
	now := trigger.Now{Time: noon.Add(61 * time.Second)}
	if next := p.x.Next(p.state); !next.Equal(noon.Add(62 * time.Second)) {
		t.Errorf("it wants to report at %s", next)
	}
	p.keep(p.x.Tell(p.state, now)) // not yet
	now.Time = now.Add(time.Second)
	p.keep(p.x.Tell(p.state, now))
	p.keep(p.x.OnEvent(p.state, 51, now.Time, map[string]string{"due": "50"}, now))
	p.keep(p.x.OnEvent(p.state, 52, now.Add(-time.Hour), map[string]string{"due": "old"}, now))
	if got := strings.Join(p.started, " "); got != "0 1 50" {
		t.Errorf("started by %s", got)
	}
	if d := cmp.Diff([]string{
		"trigger x: skipping starts: it has started 2 sessions within 1m0s. Further skipped starts are counted",
		"trigger x: 48 events were skipped since 2027-01-29 12:00 UTC: it has started 2 sessions within 1m0s",
		"trigger x: skipping starts: it could not be started within 10m0s. Further skipped starts are counted",
	}, p.reports); d != "" {
		t.Error(d)
	}
	if p.state.Event != 52 || p.state.LeftOut.Count != 1 || !p.x.Next(futago.TriggerState{}).IsZero() {
		t.Errorf("%+v", p.state)
	}
}

// TestOnFile: files are not left out, but wait.
func TestOnFile(t *testing.T) {
	x := ready(t, futago.Trigger{File: &futago.TriggerFile{On: "h", Path: "/in/*.csv"}, Alone: true})
	f := futago.FileFound{Path: `C:\in\a.csv`, Facility: "h", Size: 7, ModTime: noon}
	now := trigger.Now{Time: noon, Running: true}
	if s, err := x.OnFile(futago.TriggerState{Session: "s1"}, time.Hour, x.FileValues(&f), now); futago.CodeOf(err) != futago.CodeUnavailable || s.Worth() {
		t.Errorf("while one runs: %+v, %v", s, err)
	}
	now.Running = false
	s, err := x.OnFile(futago.TriggerState{}, time.Hour, x.FileValues(&f), now)
	want := map[string]string{"name": "x", "node": "h", "path": `C:\in\a.csv`, "file": "a.csv", "size": "7", "changed": "2027-01-29T12:00:00Z"}
	if d := cmp.Diff(want, s.Start); d != "" || err != nil {
		t.Errorf("%v, %s", err, d)
	}
	if s, err := x.OnFile(futago.TriggerState{}, 25*time.Hour, nil, now); err != nil || s.Start != nil || s.State.LeftOut.Count != 1 {
		t.Errorf("after a day: %+v, %v", s, err)
	}
}

func TestMatch(t *testing.T) {
	syslog := func(severity futago.Severity, message string) *futago.Trap {
		return &futago.Trap{Kind: futago.KindSyslog, Severity: severity, Message: message, Source: netip.MustParseAddrPort("[::ffff:192.0.2.7]:514"), Host: "web1"}
	}
	own := func(topic string) *futago.Trap {
		return &futago.Trap{Kind: futago.KindInternal, Message: "job failed", Own: &futago.InternalField{Topic: topic}}
	}
	for _, tt := range []struct {
		name string
		rule futago.TriggerEvent
		trap *futago.Trap
		want bool
	}{
		{"all", futago.TriggerEvent{}, syslog(7, "x"), true},
		{"all but its own", futago.TriggerEvent{}, own("jobs"), false},
		{"its own where they are wanted", futago.TriggerEvent{Kinds: []futago.Kind{futago.KindInternal}}, own("jobs"), true},
		{"never those of triggers", futago.TriggerEvent{Kinds: []futago.Kind{futago.KindInternal}}, own(trigger.Topic), false},
		{"severe enough", futago.TriggerEvent{Severity: "err"}, syslog(futago.SeverityError, "x"), true},
		{"not severe enough", futago.TriggerEvent{Severity: "err"}, syslog(futago.SeverityWarning, "x"), false},
		{"another kind", futago.TriggerEvent{Kinds: []futago.Kind{futago.KindSNMPTrap}}, syslog(0, "x"), false},
		{"from the network", futago.TriggerEvent{Source: "192.0.2.0/24"}, syslog(0, "x"), true},
		{"from another one", futago.TriggerEvent{Source: "198.51.100.1"}, syslog(0, "x"), false},
		{"another message", futago.TriggerEvent{Pattern: "^y"}, syslog(0, "x"), false},
	} {
		if got := ready(t, futago.Trigger{Event: &tt.rule}).Match(&compiled.Allowance{}, 1, noon, tt.trap) != nil; got != tt.want {
			t.Errorf("%s: %v", tt.name, got)
		}
	}
	x := ready(t, futago.Trigger{Event: &futago.TriggerEvent{Pattern: `disk (?P<disk>\w+)( on (?P<where>\w+))?`}, Start: futago.JobStart{
		Variables: map[string]string{"DISK": "/dev/{{trigger.disk}}", "PLAIN": "{ }"},
	}})
	values := x.Match(&compiled.Allowance{}, 7, noon, syslog(3, "disk sda\x00 fails"))
	want := map[string]string{
		"name": "x", "event": "7", "kind": "syslog", "severity": "err", "source": "192.0.2.7", "host": "web1", "node": "", "message": "disk sda fails",
		"at": "2027-01-29T12:00:00Z", "disk": "sda", "where": "",
	}
	if d := cmp.Diff(want, values); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(map[string]string{"DISK": "/dev/sda", "PLAIN": "{ }"}, x.Variables(values)); d != "" {
		t.Error(d)
	}
	// Who has seen how an order contains a secret must not have it opened by an event.
	if got := x.Match(&compiled.Allowance{}, 8, noon, syslog(3, "disk sda {{sealed:AAAA}}"))["message"]; got != "disk sda {{ sealed:AAAA}}" {
		t.Errorf("a secret would be put into %q", got)
	}
}

func TestNew_Refuses(t *testing.T) {
	u := futago.JobStart{Unit: "u"}
	daily, file := &futago.Schedule{Cron: "@daily"}, &futago.TriggerFile{On: "h", Path: "/in/x"}
	for want, x := range map[string]futago.Trigger{
		"specifies 0 sources":                                {Start: u},
		"specifies 2 sources":                                {Start: u, Schedule: daily, File: file},
		"the unit is missing":                                {Schedule: daily},
		"late: -1m0s":                                        {Start: u, Schedule: daily, Late: futago.Duration(-time.Minute)},
		"each: is valid only for schedules":                  {Start: u, File: file, Each: true},
		"0 sessions within 1m0s":                             {Start: u, Schedule: daily, Limit: &futago.TriggerLimit{Within: futago.Duration(time.Minute)}},
		`schedule: calendar: "home" does not exist`:          {Start: u, Schedule: &futago.Schedule{Cron: "@daily", Calendar: "home"}},
		`event: unknown severity "bad"`:                      {Start: u, Event: &futago.TriggerEvent{Severity: "bad"}},
		`event: "web1" is not a valid address`:               {Start: u, Event: &futago.TriggerEvent{Source: "web1"}},
		"event: pattern: \"(\" is not valid":                 {Start: u, Event: &futago.TriggerEvent{Pattern: "("}},
		"trigger.message already exists":                     {Start: u, Event: &futago.TriggerEvent{Pattern: "(?P<message>x)"}},
		"file: on: a node or scope is required":              {Start: u, File: &futago.TriggerFile{Path: "/x"}},
		`"in/x" is not an absolute file path`:                {Start: u, File: &futago.TriggerFile{On: "h", Path: "in/x"}},
		`"/in/" is not an absolute file path`:                {Start: u, File: &futago.TriggerFile{On: "h", Path: "/in/"}},
		"has a pattern that cannot be used":                  {Start: u, File: &futago.TriggerFile{On: "h", Path: "/*/x"}},
		"{{trigger.path}}, which this trigger does not know": {Start: futago.JobStart{Unit: "u", Variables: map[string]string{"A": "{{trigger.path}}"}}, Schedule: daily},
		"{{DAY}}, which this trigger does not know":          {Start: futago.JobStart{Unit: "u", Variables: map[string]string{"A": "{{DAY}}"}}, Schedule: daily},
	} {
		if _, err := trigger.New(x, nil); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestFits(t *testing.T) {
	run := func(text string) *futago.JobCommand { return &futago.JobCommand{Command: text} }
	unit := futago.JobUnit{
		Job:       futago.Job{ID: "u", Jobs: []futago.Job{{ID: "a", On: "h", Run: run("{{DAY}}")}, {ID: "b", On: "h", Run: run("{{trigger.path}}")}}},
		Variables: []futago.JobVariable{{Name: "DAY", Ask: "Which day", Type: futago.JobTypeDate}},
	}
	for _, tt := range []struct {
		job  futago.JobID
		day  string
		want string
	}{
		{"a", "{{trigger.date}}", ""},
		{"a", "2027-01-31", ""},
		{"a", "today", `"today" is not a valid date`},
		{"a", "", "variable \"DAY\" is missing: Which day"},
		{"", "2027-01-31", `job "b" contains {{trigger.path}}`},
		{"b", "2027-01-31", `job "b" contains {{trigger.path}}`},
		{"c", "2027-01-31", `unit "u" has no job "c"`},
	} {
		x := futago.Trigger{Schedule: &futago.Schedule{Cron: "@daily"}, Start: futago.JobStart{Job: tt.job}}
		if tt.day != "" {
			x.Start.Variables = map[string]string{"DAY": tt.day}
		}
		err := ready(t, x).Fits(unit)
		if tt.want == "" && err != nil || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)) {
			t.Errorf("%+v: %v", tt, err)
		}
	}
	if unit.Variables[0].Type != futago.JobTypeDate {
		t.Error("the unit has changed")
	}
}
