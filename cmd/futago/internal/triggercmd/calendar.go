package triggercmd

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

const calendarsPath = "/api/v1/calendars"

func calendarPath(name string) string { return calendarsPath + "/" + url.PathEscape(name) }

type calendarsCmd struct{}

// Run lists the calendars.
func (*calendarsCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]futago.CalendarState) error {
		return c.Get(e.Ctx, calendarsPath, nil, out)
	}, func(t *aligned.Writer, list []futago.CalendarState) {
		if len(list) == 0 {
			cli.Row(t, "There is no calendar. futago calendar set creates one.")
			return
		}
		cli.Row(t, "CALENDAR", "TIME ZONE", "NOW", "DESCRIPTION")
		for _, c := range list {
			now := map[bool]string{true: "operates", false: "closed"}[c.Operates]
			if !c.ChangesAt.IsZero() {
				now += c.ChangesAt.Format(" until Mon 2006-01-02 15:04")
			}
			cli.Row(t, c.Name, c.TimeZone, now, cli.Printable(c.Description))
		}
	})
}

type CalendarCmd struct {
	List   calendarsCmd                       `cmd:"" help:"List the calendars."`
	Show   calendarShowCmd                    `cmd:"" default:"withargs" help:"Show a calendar as YAML, or the days of a month in it."`
	Set    cli.KindSetCmd[futago.Calendar]    `cmd:"" help:"Create or replace calendars from a YAML or JSON file."`
	Import calendarImportCmd                  `cmd:"" help:"Create or replace a list of holidays from iCalendar or CSV."`
	Remove cli.KindRemoveCmd[futago.Calendar] `cmd:"" help:"Remove a calendar that nothing refers to."`
}

type calendarShowCmd struct {
	Name  string `arg:"" help:"Name of the calendar."`
	Month string `help:"Show the days of this month." placeholder:"YYYY-MM"`
}

// Help shows how to change a calendar.
func (*calendarShowCmd) Help() string {
	return cli.Examples(
		"futago calendar show office --month 2027-01",
		"futago calendar show office > office.yaml",
		"editor office.yaml",
		"futago calendar set office.yaml",
	)
}

// Run shows the calendar, or a month.
func (c *calendarShowCmd) Run(e *cli.Env) error {
	if c.Month != "" {
		return cli.Call(e, func(cl *client.Client, out *[]futago.CalendarDay) error {
			return cl.Get(e.Ctx, calendarPath(c.Name)+"/days", url.Values{"month": {c.Month}}, out)
		}, showMonth)
	}
	return (&cli.KindShowCmd[futago.Calendar]{c.Name}).Run(e)
}

// showMonth writes the weeks, and below them what there is to say of some days.
func showMonth(t *aligned.Writer, days []futago.CalendarDay) {
	cli.Row(t, days[0].Date.UTC().Format("January 2006")+", * operates:")
	cli.Row(t, "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
	week := make([]any, (days[0].Date.UTC().Weekday()+6)%7)
	for i := range week {
		week[i] = ""
	}
	var remarks []remark
	for _, d := range days {
		day := d.Date.UTC().Day()
		mark := ""
		if len(d.Hours) > 0 {
			mark = "*"
		}
		if week = append(week, fmt.Sprintf("%2d%s", day, mark)); len(week) == 7 || day == len(days) {
			cli.Row(t, week...)
			week = nil
		}
		if hours := strings.Join(d.Hours, ", "); hours != "" && hours != "00:00-24:00" {
			remarks = note(remarks, hours, day)
		}
		for _, n := range d.Notes {
			remarks = note(remarks, cli.Printable(n), day)
		}
	}
	cli.Row(t)
	for _, r := range remarks {
		cli.Row(t, ranges(r.days), r.text)
	}
}

// remark is said of some days of a month.
type remark struct {
	text string
	days []int
}

func note(list []remark, text string, day int) []remark {
	i := slices.IndexFunc(list, func(r remark) bool { return r.text == text })
	if i < 0 {
		return append(list, remark{text, []int{day}})
	}
	list[i].days = append(list[i].days, day)
	return list
}

// ranges writes rising numbers like "4-8, 12".
func ranges(days []int) string {
	var out []string
	for i := 0; i < len(days); i++ {
		first := days[i]
		for i+1 < len(days) && days[i+1] == days[i]+1 {
			i++
		}
		if days[i] == first {
			out = append(out, fmt.Sprint(first))
		} else {
			out = append(out, fmt.Sprintf("%d-%d", first, days[i]))
		}
	}
	return strings.Join(out, ", ")
}
