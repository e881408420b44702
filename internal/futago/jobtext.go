package futago

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// JobText is a piece of a text: literal, or a variable that stands there.
//
// In texts of a job, {{NAME}} stands for the value of a variable: one of the unit;
// session.id, session.day, session.start or session.trigger; trigger.NAME, which the
// trigger gave; job.id; end.JOB, the end value of another job; node.id, node.name,
// node.address, node.platform or node.NAME, a variable of the node. What does not look like this is
// left as it is. In a command the value is one word for the shell, whatever it contains;
// {{NAME|raw}} puts the bare text there.
type JobText struct {
	Literal  string
	Variable string
	Raw      bool
}

// WithSecrets returns a copy of the unit in which f has replaced the value of each secret
// variable that has one. It ends with the first error of f.
func (u JobUnit) WithSecrets(f func(v *JobVariable) (string, error)) (JobUnit, error) {
	u.Variables = slices.Clone(u.Variables)
	for i := range u.Variables {
		v := &u.Variables[i]
		if v.Type != JobTypeSecret || v.Value == nil {
			continue
		}
		s, err := f(v)
		if err != nil {
			return u, err
		}
		v.Value = &s
	}
	return u, nil
}

// ParseJobText splits a text into its pieces.
func ParseJobText(text string) (pieces []JobText) {
	from := 0 // what is before has its piece
	for at := 0; ; {
		length := strings.Index(text[at:], "}}")
		if length < 0 {
			break
		}
		open := strings.LastIndex(text[at:at+length], "{{") + at
		end := at + length
		at = end + len("}}")
		if open < from || !strings.HasPrefix(text[open:end], "{{") {
			continue
		}
		name, raw := strings.CutSuffix(strings.TrimSpace(text[open+len("{{"):end]), "|raw")
		if name = strings.TrimSpace(name); !variableName(name) {
			continue
		}
		if open > from {
			pieces = append(pieces, JobText{Literal: text[from:open]})
		}
		pieces = append(pieces, JobText{Variable: name, Raw: raw})
		from = at
	}
	if from < len(text) {
		pieces = append(pieces, JobText{Literal: text[from:]})
	}
	return pieces
}

// variableName reports whether a name can stand between braces: an id, as all that
// follows a dot there may be one.
func variableName(s string) bool {
	return JobID(s).Valid() || strings.HasPrefix(s, "node.") && JobID(strings.ReplaceAll(s, "@", "_")).Valid()
}

// Valid reports whether the id can be used.
func (id JobID) Valid() bool {
	for i, c := range []byte(id) {
		letter := 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9'
		if !letter && (i == 0 || c != '.' && c != '_' && c != '-') {
			return false
		}
	}
	return id != "" && len(id) <= 64
}

// MapTexts returns a copy of the job, without its net, in which each text that may contain
// variables is replaced by what f makes of it. Shell says that a shell will read the text.
func (j *Job) MapTexts(f func(text string, shell bool) string) Job {
	plain := func(s *string) { *s = f(*s, false) }
	values := func(m map[string]string) map[string]string {
		m = maps.Clone(m)
		for _, k := range slices.Sorted(maps.Keys(m)) {
			m[k] = f(m[k], false)
		}
		return m
	}
	c := *j
	c.Jobs, c.On = nil, f(j.On, false)
	switch {
	case j.Run != nil:
		r := *j.Run
		if r.Script == "" {
			r.Command = f(r.Command, true)
		}
		r.StopCommand = f(r.StopCommand, true)
		plain(&r.User)
		plain(&r.Directory)
		plain(&r.OutputFile)
		r.Env, c.Run = values(r.Env), &r
	case j.File != nil:
		r := *j.File
		plain(&r.Path)
		c.File = &r
	case j.Transfer != nil:
		r := *j.Transfer
		r.From = FacilityID(f(string(r.From), false))
		plain(&r.Path)
		plain(&r.Directory)
		c.Transfer = &r
	case j.HTTP != nil:
		r := *j.HTTP
		plain(&r.URL)
		plain(&r.Body)
		r.Headers, c.HTTP = values(r.Headers), &r
	case !j.Balancer.IsZero():
		plain(&c.Balancer.Drain)
		plain(&c.Balancer.Enable)
	case j.Approval != nil:
		r := *j.Approval
		plain(&r.Question)
		c.Approval = &r
	case j.Start != nil:
		r := *j.Start
		r.Variables, c.Start = values(r.Variables), &r
	}
	return c
}

// Has reports whether n is one of the values.
func (v JobValues) Has(n int) bool {
	for part := range strings.SplitSeq(string(v), ",") {
		if low, high, ok := bounds(part); ok && low <= n && n <= high {
			return true
		}
	}
	return false
}

func (v JobValues) validate() error {
	if v == "" {
		return nil
	}
	for part := range strings.SplitSeq(string(v), ",") {
		if low, high, ok := bounds(part); !ok || low > high {
			return Errorf(CodeInvalid, "%q is not a valid list of values", string(v)).WithAction(`write them like "0", "1..3, 7" or "10.."`)
		}
	}
	return nil
}

// bounds reads one part of some values.
func bounds(part string) (low, high int, ok bool) {
	from, to, several := strings.Cut(strings.TrimSpace(part), "..")
	low, high = math.MinInt, math.MaxInt
	var errLow, errHigh error
	if from != "" {
		low, errLow = strconv.Atoi(from)
	}
	switch {
	case !several:
		high = low
	case to != "":
		high, errHigh = strconv.Atoi(to)
	}
	return low, high, errLow == nil && errHigh == nil && (from != "" || to != "")
}

// On returns the time on a day, given by its midnight or any later time of it, in that
// time's zone. It fails with CodeInvalid.
func (t ClockTime) On(day time.Time) (time.Time, error) {
	h, m, _ := strings.Cut(string(t), ":")
	hour, errHour := strconv.ParseUint(h, 10, 8)
	minute, errMinute := strconv.ParseUint(m, 10, 8)
	if len(t) != len("00:00") || len(m) != 2 || errHour != nil || errMinute != nil || hour > 47 || minute > 59 {
		return time.Time{}, Errorf(CodeInvalid, "%q is not a valid time of day", string(t)).
			WithAction(`write it like "22:30"; "26:30" is half past two in the following night`)
	}
	return time.Date(day.Year(), day.Month(), day.Day(), int(hour), int(minute), 0, 0, day.Location()), nil
}
