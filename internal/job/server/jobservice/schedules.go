package jobservice

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// quartzSyntax finds ?, L, W and # in the day columns.
var quartzSyntax = regexp.MustCompile(`(?i)[?#l]|\dw`)

func usesQuartzSyntax(cron string) bool {
	f := strings.Fields(cron)
	return len(f) == 5 && quartzSyntax.MatchString(f[2]+" "+f[4])
}

// cronWarnings explains the parts of a valid expression that do not mean what they seem to.
func cronWarnings(cron string) (list []string) {
	f := strings.Fields(cron)
	if len(f) != 5 {
		return nil
	}
	for i, c := range []struct {
		size   int
		period string
	}{{60, "hour"}, {24, "day"}, {1, "month"}, {12, "year"}, {7, "week"}} {
		span, step, _ := strings.Cut(f[i], "/")
		if n, _ := strconv.Atoi(step); n > 0 && c.size%n != 0 && !strings.Contains(span, "-") {
			list = append(list, fmt.Sprintf("%s restarts every %s, so the interval is not always %d", f[i], c.period, n))
		}
	}
	if f[0] == "*" && f[1] != "*" && !strings.Contains(f[1], "-") {
		list = append(list, "it is due every minute of those hours; write 0 as the minute for once")
	}
	if !strings.ContainsAny(f[2][:1]+f[4][:1], "*?") {
		list = append(list, fmt.Sprintf("it is due on day %s and also on every %s; to use only one of the two fields, write ? in the other", f[2], weekdayNames(f[4])))
	}
	if day, _ := strconv.Atoi(f[2]); day > 28 && f[3] == "*" {
		list = append(list, fmt.Sprintf("months without day %d are skipped; L is the last day", day))
	}
	if usesQuartzSyntax(cron) && strings.ContainsAny(f[4][:1], "01234567") {
		list = append(list, "weekday 1 is Monday as in crontab, not Sunday as in Quartz; write the name")
	}
	return list
}

func (w *surroundings) definition(name string) (c futago.Calendar) {
	if i := slices.IndexFunc(w.definitions, func(c futago.Calendar) bool { return c.Name == name }); i >= 0 {
		c = w.definitions[i]
	}
	return c
}

// ended names a calendar or holiday list of a trigger that does not cover a time, or returns "".
func (w *surroundings) ended(t futago.Trigger, at time.Time) string {
	var names []string
	if t.Schedule != nil {
		names = append(names, t.Schedule.Calendar)
	}
	if i := slices.IndexFunc(w.units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit }); i >= 0 {
		names = append(names, named(&w.units[i].Job, calendarOf)...)
	}
	for i := 0; i < len(names); i++ {
		c := w.definition(names[i])
		if c.Until != 0 && futago.DateOf(at) > c.Until {
			return fmt.Sprintf("calendar %s has ended: it covers nothing after %s", c.Name, c.Until)
		}
		for _, h := range c.Holidays {
			if !slices.Contains(names, h) {
				names = append(names, h)
			}
		}
	}
	return ""
}

// warnings returns what is doubtful about a schedule that does run.
func (w *surroundings) warnings(st futago.TriggerStatus, now time.Time) []string {
	if st.Schedule == nil {
		return nil
	}
	list := cronWarnings(st.Schedule.Cron)
	if st.Next.IsZero() && !st.Disabled && !st.Temporary && st.Problem == "" {
		list = append(list, "it is not due within ten years")
	}
	name := w.zone.Or(cmp.Or(st.Schedule.TimeZone, w.definition(st.Schedule.Calendar).TimeZone))
	ours, _ := zone.Load(name)
	if hosts, _ := time.LoadLocation(name); ours != nil && hosts != nil {
		if day := tzdata.Disagreement(ours, hosts, now); !day.IsZero() {
			list = append(list, fmt.Sprintf("this host's rules for %s differ from Futago's on %s; see futago tzdata", name, day.Format(time.DateOnly)))
		}
	}
	return list
}

// weekdayNames spells out the numbers in a list or range of weekdays.
func weekdayNames(field string) string {
	if strings.ContainsAny(field, "#/L") {
		return field
	}
	var pairs []string
	for n := range 8 {
		pairs = append(pairs, strconv.Itoa(n), time.Weekday(n%7).String())
	}
	return strings.NewReplacer(pairs...).Replace(field)
}
