package jobtext

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/text/errplace"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/textfile"
)

// mapTexts returns a copy of a job net with its texts replaced, and the first error of f.
func mapTexts(j futago.Job, f func(text string, shell bool) (string, error)) (out futago.Job, first error) {
	out = j.MapTexts(func(text string, shell bool) string {
		text, err := f(text, shell)
		if err != nil && first == nil {
			first = errplace.InJob(j.ID, err)
		}
		return text
	})
	out.Jobs = slices.Clone(j.Jobs)
	for i := range out.Jobs {
		var err error
		out.Jobs[i], err = mapTexts(out.Jobs[i], f)
		first = cmp.Or(first, err)
	}
	return out, first
}

func variable(u *futago.JobUnit, name string) (v futago.JobVariable) {
	if i := slices.IndexFunc(u.Variables, func(v futago.JobVariable) bool { return v.Name == name }); i >= 0 {
		v = u.Variables[i]
	}
	return v
}

// Commands returns the compiled form of each command that has variables. The error names
// the first that cannot be compiled; the others are still returned.
func Commands(u *futago.JobUnit) (commands map[string]string, err error) {
	isNumber := func(name string) bool {
		v := variable(u, name)
		_, err := strconv.Atoi(*cmp.Or(v.Value, new("")))
		return strings.HasPrefix(name, "end.") || v.Job == "" && (v.Type == futago.JobTypeNumber || v.Ask == "" && err == nil)
	}
	_, err = mapTexts(u.Job, func(text string, shell bool) (string, error) {
		if !shell {
			return text, nil
		}
		compiled, err := compile(text, isNumber)
		if err != nil {
			return text, fmt.Errorf("%w; pass it with env, or add |raw if the value is trusted", err)
		}
		if compiled != "" {
			if commands == nil {
				commands = map[string]string{}
			}
			commands[text] = compiled
		}
		return text, nil
	})
	return commands, err
}

var (
	filtered   = lazy.MustCompile(`\{\{\s*(\w[\w.@-]*)\s*\|([^{}]*?)\s*\}\}`)
	dateFilter = lazy.MustCompile(`^\s*date([-+]\d{1,4})?:((?:%[YymdHMSj]|[\w./:-]|[年月日])+)$`)
	builtIn    = lazy.MustCompile(`^(session|trigger|job|end|node)\.`)
	conversion = lazy.MustCompile(`%.`)
	layouts    = map[string]string{"%Y": "2006", "%y": "06", "%m": "01", "%d": "02", "%H": "15", "%M": "04", "%S": "05", "%j": "002"}
)

// Check refuses a unit with an unknown filter, or a variable that cannot be inserted safely.
// It reports whether the unit formats dates.
func Check(u *futago.JobUnit) (dates bool, err error) {
	plain := *u
	plain.Job, err = mapTexts(u.Job, func(text string, _ bool) (string, error) {
		for _, m := range filtered().FindAllStringSubmatch(text, -1) {
			name, v, date := m[1], variable(u, m[1]), dateFilter.MatchString(m[2])
			switch {
			case m[2] == "raw" || !date && v.Name == "" && !builtIn.MatchString(name): // the latter is another program's template
			case !date:
				return text, fmt.Errorf("%s has an unknown filter; use |raw or one like |date:%%Y%%m%%d", m[0])
			case name == "session.day", name == "session.start", strings.HasPrefix(name, "trigger."), v.Name != "" && v.Job == "" && v.Type != futago.JobTypeSecret:
				dates, text = true, strings.Replace(text, m[0], "0", 1)
			default:
				return text, errors.New(m[0] + " needs a date that is known when the session starts")
			}
		}
		return text, nil
	})
	if err == nil {
		_, err = Commands(&plain)
	}
	return dates, err
}

// FormatDates replaces each {{NAME|date:FORMAT}} in the session's own copy of its unit. A
// format has only characters that are plain text everywhere.
func FormatDates(s *futago.JobSession) error {
	home, err := zone.Load(cmp.Or(s.Unit.TimeZone, "UTC"))
	if err != nil {
		return err
	}
	values := map[string]string{"session.day": s.Day, "session.start": s.StartedAt.Format(time.RFC3339)}
	for name, value := range s.Trigger.Values {
		values["trigger."+name] = value
	}
	s.Unit.Job, err = mapTexts(s.Unit.Job, func(text string, _ bool) (string, error) {
		for _, m := range filtered().FindAllStringSubmatch(text, -1) {
			f := dateFilter().FindStringSubmatch(m[2])
			if f == nil {
				continue
			}
			t, ok := textfile.Time(cmp.Or(values[m[1]], s.Given[m[1]], *cmp.Or(variable(&s.Unit, m[1]).Value, new(""))), home)
			if !ok {
				return text, fmt.Errorf("variable %s is not a date", m[1])
			}
			days, _ := strconv.Atoi(f[1])
			t = t.In(home).AddDate(0, 0, days)
			text = strings.Replace(text, m[0], conversion().ReplaceAllStringFunc(f[2], func(c string) string { return t.Format(layouts[c]) }), 1)
		}
		return text, nil
	})
	return err
}
