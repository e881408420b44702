package trigger

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/text/compiled"
)

// Topic is that of the reports about triggers, which never start anything: a storm would
// feed itself.
const Topic = "triggers"

// Match returns what the trigger knows of an event, nil when it is not for it, or when the pattern
// exceeds its allowance of time. Whether the event is from the right nodes is not looked at.
func (x *Trigger) Match(a *compiled.Allowance, id uint64, at time.Time, t *futago.Trap) map[string]string {
	own := t.Kind == futago.KindInternal
	switch {
	case own && t.Own != nil && t.Own.Topic == Topic,
		len(x.Event.Kinds) == 0 && own,
		len(x.Event.Kinds) > 0 && !slices.Contains(x.Event.Kinds, t.Kind),
		trapview.Refused(t),
		t.Severity > x.severity,
		x.source.IsValid() && !x.source.Contains(t.Source.Addr().Unmap().WithZone("")):
		return nil
	}
	text, found := x.find(a, t)
	if found == nil {
		return nil
	}
	values := map[string]string{
		"name": x.Name, "event": strconv.FormatUint(id, 10), "kind": t.Kind.String(), "severity": t.Severity.String(),
		"source": "", "host": engine.Foreign(t.Host), "message": engine.Foreign(t.Message), "at": at.UTC().Format(time.RFC3339), "node": "",
	}
	if a := t.Source.Addr(); a.IsValid() {
		values["source"] = a.Unmap().String()
	}
	for i, name := range x.pattern.SubexpNames() {
		if name != "" {
			values[name] = ""
			if from := found[2*i]; from >= 0 {
				values[name] = engine.Foreign(text[from:found[2*i+1]])
			}
		}
	}
	return values
}

// find tries the pattern on the message, then on the message with its tag.
func (x *Trigger) find(a *compiled.Allowance, t *futago.Trap) (text string, found []int) {
	found, complete := a.Find(x.Name, x.pattern, t.Message)
	if found != nil || !complete || t.Syslog == nil {
		return t.Message, found
	}
	if text = trapview.Unpadded(t); text != t.Message {
		if found, complete = a.Find(x.Name, x.pattern, text); found != nil || !complete {
			return text, found
		}
	}
	text = trapview.Line(t)
	if found, complete = a.Find(x.Name, x.pattern, text); found != nil || !complete || t.Syslog.ProcID == "" {
		return text, found
	}
	text = t.Syslog.App + ": " + strings.TrimPrefix(t.Message, " ")
	found, _ = a.Find(x.Name, x.pattern, text)
	return text, found
}

func (x *Trigger) dueValues(due time.Time) map[string]string {
	return map[string]string{
		"name": x.Name, "due": due.Format(time.RFC3339), "date": due.Format(time.DateOnly), "time": due.Format("15:04"),
	}
}

// FileValues returns what a trigger knows of a file.
func (x *Trigger) FileValues(f *futago.FileFound) map[string]string {
	name := f.Path[strings.LastIndexAny(f.Path, `/\`)+1:]
	return map[string]string{
		"name": x.Name, "node": string(f.Facility), "path": engine.Foreign(f.Path), "file": engine.Foreign(name),
		"size": strconv.FormatInt(f.Size, 10), "changed": f.ModTime.UTC().Format(time.RFC3339),
	}
}

// Plan returns what the schedule has due, from one time until another, and at most so many.
func (x *Trigger) Plan(from, until time.Time, most int) (times []time.Time) {
	if x.schedule == nil || x.Disabled {
		return nil
	}
	for t := range x.schedule.Due(from, until) {
		if times = append(times, t); len(times) == most {
			break
		}
	}
	return times
}

// After returns when the schedule is due next after a time, zero when it is not within ten years.
func (x *Trigger) After(t time.Time) time.Time {
	if x.schedule == nil || x.Disabled {
		return time.Time{}
	}
	return x.schedule.Next(t)
}
