package retention

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

var now = time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC)

func TestFirstMatchingRuleDecides(t *testing.T) {
	syslog := []futago.Kind{futago.KindSyslog}
	cutoffs := EventLimits{Days: 30, Rules: []AgeRule{
		{EventClass{Kinds: syslog, Severities: []string{"err"}}, 0},
		{EventClass{Severities: []string{"debug"}}, 7},
		{EventClass{Kinds: syslog}, 90},
	}}.Cutoffs(now)
	for _, c := range []struct {
		kind     futago.Kind
		severity futago.Severity
		days     int
		expired  bool
	}{
		{futago.KindSyslog, futago.SeverityError, 10_000, false},
		{futago.KindSyslog, futago.SeverityDebug, 6, false},
		{futago.KindSyslog, futago.SeverityDebug, 8, true},
		{futago.KindSyslog, futago.SeverityInfo, 89, false},
		{futago.KindSyslog, futago.SeverityInfo, 91, true},
		{futago.KindInternal, futago.SeverityError, 29, false},
		{futago.KindInternal, futago.SeverityError, 31, true},
	} {
		if got := cutoffs.Expired(c.kind, c.severity, now.Add(-time.Duration(c.days)*Day).UnixNano()); got != c.expired {
			t.Errorf("%v %v of %d days: expired is %t, want %t", c.kind, c.severity, c.days, got, c.expired)
		}
	}
	if (EventLimits{}).Cutoffs(now).Expired(futago.KindSyslog, futago.SeverityDebug, 0) {
		t.Error("an event expires without a limit")
	}
}

func TestPurgeSelectsOnlyItsClass(t *testing.T) {
	cutoffs := EventClass{Severities: []string{"debug"}}.Before(100)
	if !cutoffs.Expired(futago.KindSyslog, futago.SeverityDebug, 99) || cutoffs.Expired(futago.KindSyslog, futago.SeverityDebug, 100) || cutoffs.Expired(futago.KindSyslog, futago.SeverityInfo, 0) {
		t.Errorf("got %v, want only debug events before 100", cutoffs)
	}
	for _, r := range []PurgeRequest{{}, {Before: now.AddDate(300, 0, 0)}, {Before: now, Severities: []string{"loud"}}} {
		if r.Validate() == nil {
			t.Errorf("%+v is accepted", r)
		}
	}
}

func TestMisdatedEventsAreYounger(t *testing.T) {
	q := Query{Younger: []Span{{First: 5, Last: 7, At: 100}}}
	for id, want := range map[uint64]int64{4: 1, 5: 100, 7: 100, 8: 1} {
		if got := q.Arrival(id, 1); got != want {
			t.Errorf("event %d arrived at %d, want %d", id, got, want)
		}
	}
	if got := q.Arrival(6, 200); got != 200 {
		t.Errorf("a later stamp became %d", got)
	}
}

func TestAgesOfRuns(t *testing.T) {
	for limits, want := range map[RunLimits][2]time.Duration{
		{}: {time.Hour, time.Hour}, {Days: 2}: {2 * Day, 2 * Day}, {SessionDays: 9}: {time.Hour, 9 * Day},
	} {
		if runs, sessions := limits.Ages(time.Hour); runs != want[0] || sessions != want[1] {
			t.Errorf("%+v keeps runs for %s and sessions for %s, want %s", limits, runs, sessions, want)
		}
	}
}

func TestInitialPolicyIsValid(t *testing.T) {
	for _, free := range []uint64{0, 100 << 30, 1<<64 - 1} {
		p := Initial(free)
		if err := p.validate(); err != nil || p.Events.MaxMiB == 0 || p.Runs.MaxMiB == 0 {
			t.Errorf("%d bytes give %+v, %v; want valid limits", free, p, err)
		}
	}
}

// wantErrors overlays each set of fields on a valid object. An empty error means that it stays valid.
func wantErrors[T any](t *testing.T, valid T, validate func(*T) error, cases map[string]string) {
	for fields, want := range cases {
		v := valid
		if err := json.Unmarshal([]byte("{"+fields+"}"), &v); err != nil {
			t.Fatal(err)
		}
		if err := validate(&v); (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", fields, err, want)
		}
	}
}

func TestInvalidPolicies(t *testing.T) {
	wantErrors(t, HistoryPolicy{Name: PolicyName}, (*HistoryPolicy).validate, map[string]string{
		`"events":{"days":36500}`:                      "",
		`"name":"other"`:                               "name:",
		`"archive":"relative"`:                         "archive:",
		`"events":{"days":-1}`:                         "events.days",
		`"runs":{"session_days":36501}`:                "runs.session_days",
		`"events":{"rules":[{"days":1},{"days":-1}]}`:  "events.rules[1].days",
		`"events":{"rules":[{"severities":["loud"]}]}`: "loud",
	})
}

func TestInvalidBackupSchedules(t *testing.T) {
	wantErrors(t, BackupSchedule{Directory: "/b", Passphrase: "twelve letters"}, (*BackupSchedule).validate, map[string]string{
		`"at":"02:30","time_zone":"Asia/Tokyo"`: "",
		`"directory":"b"`:                       "directory:",
		`"passphrase":"short"`:                  "passphrase:",
		`"passphrase":" twelve letters"`:        "passphrase:",
		`"every":"59s"`:                         "every:",
		`"at":"25:00"`:                          "at:",
		`"at":"02:30","every":"36h"`:            "multiple of 24h",
		`"time_zone":"UTC"`:                     "needs at",
		`"at":"02:30","time_zone":"Mars"`:       "not a known time zone",
		`"keep":1001`:                           "keep:",
	})
}
