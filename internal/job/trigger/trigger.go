package trigger

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/text/compiled"
)

// Trigger is ready to be asked, by one goroutine at a time. [New] makes it.
type Trigger struct {
	futago.Trigger
	schedule *calendar.Schedule
	pattern  *compiled.Pattern
	severity futago.Severity
	source   netip.Prefix
	late     time.Duration
	limit    futago.TriggerLimit // none when Sessions is 0
}

// New checks a trigger and makes it ready. Whether units and nodes exist is not looked at;
// calendars must have the schedule's. It fails with CodeInvalid and names the wrong field.
func New(t futago.Trigger, calendars map[string]*calendar.Calendar) (*Trigger, error) {
	x := &Trigger{Trigger: t, severity: futago.SeverityDebug, late: cmp.Or(t.Late, futago.DefaultTriggerLate).D()}
	whens := 0
	for _, set := range [...]bool{t.Schedule != nil, t.Event != nil, t.File != nil} {
		if set {
			whens++
		}
	}
	switch {
	case whens != 1:
		return nil, invalid("trigger %q specifies %d sources", t.Name, whens).WithAction("give it one of schedule, event and file")
	case !t.Start.Unit.Valid():
		return nil, invalid("start: the unit is missing").WithAction("name one (futago jobs)")
	case t.Late < 0 || t.Late > futago.MaxJobWait:
		return nil, invalid("late: %s is out of range", t.Late.D()).WithAction("use 1s to %s, or nothing for the default", futago.MaxJobWait.D())
	case t.IfBusy == batch.SkipIfBusy && t.Schedule == nil:
		return nil, invalid("if_busy: skip is valid only for schedules")
	case t.IfBusy != "" && t.IfBusy != batch.SkipIfBusy && (t.IfBusy != "wait" || !t.Alone):
		return nil, invalid("if_busy: can only be skip, or wait together with alone: true")
	case t.Temporary && (t.Schedule == nil || t.Schedule.At.IsZero()):
		return nil, invalid("temporary: is valid only with schedule.at")
	case len(t.OnlyOn) > batch.MaxNarrowed:
		return nil, invalid("only_on: has more than %d nodes", batch.MaxNarrowed)
	case t.Each && t.Schedule == nil:
		return nil, invalid("each: is valid only for schedules").WithAction("leave it out: each event and each file starts a session")
	}
	if t.Schedule == nil {
		x.limit = futago.DefaultTriggerLimit()
	}
	if t.Limit != nil {
		x.limit = *t.Limit
		if x.limit.Sessions < 1 || x.limit.Sessions > 1000 || x.limit.Within.D() < time.Second || x.limit.Within.D() > 24*time.Hour {
			return nil, invalid("limit: %d sessions within %s is out of range", x.limit.Sessions, x.limit.Within.D()).WithAction("use 1 to 1000 sessions, within 1s to 24h")
		}
	}
	var err error
	switch {
	case t.Schedule != nil:
		if x.schedule, err = calendar.NewSchedule(*t.Schedule, calendars); err != nil {
			return nil, fmt.Errorf("schedule: %w", err)
		}
	case t.Event != nil:
		if err := x.event(t.Event); err != nil {
			return nil, fmt.Errorf("event: %w", err)
		}
	default:
		x.late = cmp.Or(t.Late, futago.DefaultFileLate).D()
		if err := checkFile(t.File); err != nil {
			return nil, fmt.Errorf("file: %w", err)
		}
	}
	return x, x.checkTexts()
}

func invalid(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}

func (x *Trigger) event(e *futago.TriggerEvent) (err error) {
	if e.Severity != "" {
		if x.severity, err = futago.ParseSeverity(e.Severity); err != nil {
			return err
		}
	}
	if e.Source != "" {
		if x.source, err = futago.ParsePrefix(e.Source); err != nil {
			return err
		}
	}
	if x.pattern, err = compiled.Regexp(e.Pattern); err != nil {
		return invalid("pattern: %q is not valid", e.Pattern).WithAction("write a regular expression; it is compared with the message").Wrap(err)
	}
	for _, name := range x.pattern.SubexpNames() {
		if slices.Contains(eventValues, name) {
			return invalid("pattern: trigger.%s already exists", name).WithAction("give the group another name")
		}
	}
	return nil
}

func checkFile(f *futago.TriggerFile) error {
	// Agents of all systems get it, so that a drive letter will do.
	dir, name := path.Split(strings.ReplaceAll(f.Path, `\`, "/"))
	absolute := strings.HasPrefix(dir, "/") || len(dir) > 2 && dir[1] == ':' && dir[2] == '/'
	switch {
	case f.On == "":
		return invalid("on: a node or scope is required").WithAction("name a node or scope")
	case !absolute || name == "":
		return invalid("path: %q is not an absolute file path", f.Path).WithAction("begin it at the root, and end it with a name")
	case strings.ContainsAny(dir, "*?") || strings.Contains(f.Path, "\x00"):
		return invalid("path: %q has a pattern that cannot be used", f.Path).WithAction("use * and ?, only in the file name")
	case f.Settled < 0 || f.Settled.D() > 24*time.Hour:
		return invalid("settled: %s is out of range", f.Settled.D()).WithAction("use up to 24h")
	}
	return nil
}

// What triggers know, as trigger.NAME. Named groups of a pattern come to that.
var (
	scheduleValues = []string{"name", "due", "date", "time"}
	eventValues    = []string{"name", "event", "kind", "severity", "source", "host", "node", "message", "at"}
	fileValues     = []string{"name", "node", "path", "file", "size", "changed"}
)

// Knows returns the names of what it knows.
func (x *Trigger) Knows() []string {
	switch {
	case x.Schedule != nil:
		return scheduleValues
	case x.File != nil:
		return fileValues
	}
	names := slices.Clone(eventValues)
	for _, name := range x.pattern.SubexpNames() {
		if name != "" {
			names = append(names, name)
		}
	}
	return names
}

// checkTexts refuses variables in the texts of Start that nothing has a value for.
func (x *Trigger) checkTexts() error {
	if x.Temporary {
		return nil
	}
	for name, text := range x.Start.Variables {
		for _, p := range futago.ParseJobText(text) {
			known, ok := strings.CutPrefix(p.Variable, "trigger.")
			if p.Variable != "" && (!ok || !slices.Contains(x.Knows(), known)) {
				return invalid("start: variable %q contains {{%s}}, which this trigger does not know", name, p.Variable).
					WithAction("use one of trigger.%s", strings.Join(x.Knows(), ", trigger."))
			}
		}
	}
	return nil
}

// Variables returns what the unit is given when the trigger knows these values.
func (x *Trigger) Variables(values map[string]string) map[string]string {
	given := make(map[string]string, len(x.Start.Variables))
	if x.Temporary {
		maps.Copy(given, x.Start.Variables)
		return given
	}
	for name, text := range x.Start.Variables {
		var b strings.Builder
		for _, p := range futago.ParseJobText(text) {
			b.WriteString(p.Literal)
			b.WriteString(values[strings.TrimPrefix(p.Variable, "trigger.")])
		}
		given[name] = b.String()
	}
	return given
}

// Cause returns why the trigger starts a session, given what it knows.
func (x *Trigger) Cause(values map[string]string, due time.Time) futago.JobTrigger {
	return futago.JobTrigger{Kind: x.Kind(), By: x.Name, Values: values, Due: due, Nodes: slices.Sorted(slices.Values(x.OnlyOn))}
}

// Kind is that of [futago.JobTrigger].
func (x *Trigger) Kind() string {
	switch {
	case x.Schedule != nil:
		return "schedule"
	case x.Event != nil:
		return "event"
	default:
		return "file"
	}
}
