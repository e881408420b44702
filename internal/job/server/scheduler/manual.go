package scheduler

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// Manual is a start by an operator, with the values that a trigger would have supplied.
type Manual struct {
	futago.JobStart
	Cause     futago.JobTrigger
	Day, Note string
	LeftOut   bool
	nested    string           // the session of the nested run that it makes up
	schedule  *trigger.Trigger // whose run it makes up, if any
	change    batch.Change     // of the cancelled run that it replaces
}

// Unscheduled returns a start without a business day. Jobs that need a due time get now.
func Unscheduled(u *futago.JobUnit, start futago.JobStart, now time.Time) (Manual, error) {
	home, err := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	if err != nil {
		return Manual{}, err
	}
	values, used := dueValues("manual", now.In(home)), usageOf(&u.Job)
	maps.DeleteFunc(values, func(name, _ string) bool { return used["trigger."+name] < inText })
	return manual(u, start, values)
}

func dueValues(name string, due time.Time) map[string]string {
	return map[string]string{"name": name, "due": due.Format(time.RFC3339), "date": due.Format(time.DateOnly), "time": due.Format("15:04")}
}

// manual moves the given trigger.NAME variables into the trigger's values.
func manual(u *futago.JobUnit, start futago.JobStart, values map[string]string) (Manual, error) {
	m, used := Manual{JobStart: start, Cause: futago.JobTrigger{Kind: "manual", Values: values}}, usageOf(&u.Job)
	m.Variables = map[string]string{}
	for name, value := range start.Variables {
		switch short, ok := strings.CutPrefix(name, "trigger."); {
		case !ok:
			m.Variables[name] = value
		case used[name] == 0 && values[short] == "":
			return m, futago.Errorf(futago.CodeInvalid, "unit %q does not use %.80q", u.ID, name)
		case engine.Foreign(value) != value:
			return m, futago.Errorf(futago.CodeInvalid, "%s must be plain UTF-8 text of at most 4096 bytes", name)
		default:
			values[short] = value
		}
	}
	return m, nil
}

// checkValues refuses a start whose jobs would fail for lack of a trigger's value.
func (m *Manual) checkValues(u *futago.JobUnit) error {
	var missing []string
	for name, how := range usageOf(batch.Find(&u.Job, m.Job)) {
		short, ok := strings.CutPrefix(name, "trigger.")
		if _, given := m.Cause.Values[short]; ok && !given && how == required {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	if missing == nil {
		return nil
	}
	return futago.Errorf(futago.CodeInvalid, "unit %q needs a value for %s", u.ID, strings.Join(missing, ", ")).
		WithAction("use futago jobs run %s --set %s=VALUE", u.ID, strings.Join(missing, "=VALUE --set "))
}

// usage is how much the jobs depend on each built-in variable.
type usage map[string]int

const (
	inCondition = iota + 1
	inText      // of a job that is skipped, or that a variable may keep from running
	required
)

var builtInVariable = regexp.MustCompile(`\{\{\s*((?:trigger|session)\.[\w.-]+)\s*(?:\|[^{}]*)?\}\}`)

func usageOf(top *futago.Job) usage {
	used := usage{}
	if top != nil {
		used.add(top, required)
	}
	return used
}

func (u usage) add(j *futago.Job, how int) {
	if j.Skip {
		how = inText
	}
	j.When.Each(func(w *futago.JobCondition) {
		if w.Variable != "" {
			u[w.Variable], how = max(u[w.Variable], inCondition), inText
		}
	})
	j.MapTexts(func(text string, _ bool) string {
		for _, m := range builtInVariable.FindAllStringSubmatch(text, -1) {
			u[m[1]] = max(u[m[1]], how)
		}
		return text
	})
	for i := range j.Jobs {
		u.add(&j.Jobs[i], how)
	}
}
