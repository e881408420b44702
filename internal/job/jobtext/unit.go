package jobtext

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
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

// FormatDates fills the session's values into the default values of its own copy of its unit, and replaces each
// {{NAME|date:FORMAT}} there. A format has only characters that are plain text everywhere.
func FormatDates(s *futago.JobSession) error {
	home, err := zone.Load(cmp.Or(s.Unit.TimeZone, "UTC"))
	if err != nil {
		return err
	}
	f := filler{s, home, map[string]string{
		"session.id": s.ID, "session.day": s.Day, "session.start": s.StartedAt.UTC().Format(time.RFC3339), "session.trigger": s.Trigger.Kind,
	}}
	for name, value := range s.Trigger.Values {
		f.values["trigger."+name] = value
	}
	if err := f.fillDefaults(); err != nil {
		return err
	}
	s.Unit.Job, err = mapTexts(s.Unit.Job, func(text string, _ bool) (string, error) { return f.formatDates(text) })
	return err
}

// filler has what is known when a session starts.
type filler struct {
	session *futago.JobSession
	home    *time.Location
	values  map[string]string
}

func (f filler) formatDates(text string) (string, error) {
	s := f.session
	for _, m := range filtered().FindAllStringSubmatch(text, -1) {
		filter := dateFilter().FindStringSubmatch(m[2])
		if filter == nil {
			continue
		}
		t, ok := textfile.Time(cmp.Or(f.values[m[1]], s.Given[m[1]], *cmp.Or(variable(&s.Unit, m[1]).Value, new(""))), f.home)
		if !ok {
			return text, fmt.Errorf("variable %s is not a date", m[1])
		}
		days, _ := strconv.Atoi(filter[1])
		t = t.In(f.home).AddDate(0, 0, days)
		text = strings.Replace(text, m[0], conversion().ReplaceAllStringFunc(filter[2], func(c string) string { return t.Format(layouts[c]) }), 1)
	}
	return text, nil
}

// fillDefaults fills the values of the session and its trigger into the default values that are used.
func (f filler) fillDefaults() error {
	s := f.session
	s.Unit.Variables = slices.Clone(s.Unit.Variables)
	for i, v := range s.Unit.Variables {
		value, given := s.Given[v.Name]
		if !s.SafeDefaults || v.Value == nil || v.Type == futago.JobTypeSecret || !strings.Contains(*v.Value, "{{") || given && value != *v.Value {
			continue
		}
		filled, err := f.fill(*v.Value)
		if err != nil {
			return futago.Errorf(futago.CodeInvalid, "variable %q: %v", v.Name, err)
		}
		s.Unit.Variables[i].Value = &filled
		if given { // a form sends the default back
			s.Given = maps.Clone(s.Given)
			s.Given[v.Name] = filled
		}
	}
	return nil
}

func (f filler) fill(text string) (string, error) {
	text, err := f.formatDates(text)
	var out strings.Builder
	for _, p := range futago.ParseJobText(text) {
		value, known := f.values[p.Variable]
		switch {
		case p.Variable == "":
			value = p.Literal
		case !known && strings.HasPrefix(p.Variable, "trigger."):
			return "", fmt.Errorf("variable %s has no value", p.Variable)
		case !known: // another program's template
			value = "{{" + p.Variable + "}}"
		}
		out.WriteString(value)
	}
	return out.String(), err
}
