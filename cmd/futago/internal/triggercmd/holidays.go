package triggercmd

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/calendar/holidays"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type calendarImportCmd struct {
	Name     string `arg:"" help:"Name of the calendar to create or replace."`
	File     string `arg:"" help:"iCalendar, or CSV of dates and names such as the Japanese Cabinet Office's syukujitsu.csv."`
	TimeZone string `help:"Default: Asia/Tokyo for the Cabinet Office's list, otherwise the site's."`
	cli.DryRunFlag
}

// Run sets a calendar that operates on the holidays.
func (c *calendarImportCmd) Run(e *cli.Env) error {
	file, err := cli.ReadFile(c.File)
	if err != nil {
		return err
	}
	list, err := holidays.Read(file, time.Now())
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	for _, line := range list.Titles {
		fmt.Fprintf(e.Err, "Note: line %d has no date, and is skipped as a title.\n", line)
	}
	v := list.Calendar
	return cli.Call(e, func(cl *client.Client, out *futago.Calendar) error {
		v.Name, v.TimeZone = c.Name, cmp.Or(c.TimeZone, v.TimeZone, string(cli.SiteZone(e, cl)), "UTC")
		return cl.Do(e.Ctx, http.MethodPut, calendarPath(v.Name)+c.Request(e), cli.NewKey(), v, out)
	}, func(t *aligned.Writer, v futago.Calendar) {
		cli.Row(t, fmt.Sprintf("Calendar %s %s: %s in %s, until %s.%s", v.Name, c.Outcome("set"), countHolidays(v.Rules), v.TimeZone, v.Until, e.Did()))
	})
}

// countHolidays counts the days of imported rules, which have only dates and ranges of dates.
func countHolidays(rules []futago.CalendarRule) string {
	days := map[time.Time]bool{}
	for _, rule := range rules {
		for _, text := range rule.Days {
			from, to, _ := strings.Cut(text, "..")
			first, _ := time.Parse(time.DateOnly, from)
			last, _ := time.Parse(time.DateOnly, cmp.Or(to, from))
			for day := first; !day.After(last); day = day.AddDate(0, 0, 1) {
				days[day] = true
			}
		}
	}
	if len(days) == 1 {
		return "1 holiday"
	}
	return fmt.Sprintf("%d holidays", len(days))
}
