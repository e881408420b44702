package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
)

const (
	maxScheduleDays = 31
	drawnStarts     = 300    // of one trigger
	pageStarts      = 10_000 // of all triggers
	listedStarts    = 3      // of one trigger among others, besides those that were changed
	axisWidth       = 1000
)

type scheduleBody struct {
	Days    int
	Trigger string // if set, the only one
	Any     bool
	Axis    []axisMark
	T       *table[*triggerRow]
	Starts  []futago.PlannedStart
	Later   string

	From, Until time.Time
}

type axisMark struct {
	Percent float64
	Text    string
}

// triggerRow is a trigger with its starts on the time axis.
type triggerRow struct {
	futago.TriggerStatus
	// Count includes the starts that will not run.
	Count, NotRun int
	// Due, Changed and Off are SVG paths of ticks.
	Due, Changed, Off strings.Builder
	// Rest is where the starts begin that are too many to draw, or 0.
	Rest int
}

// scheduleWords returns a schedule in words if it is a common one, followed by its zone and calendar.
func scheduleWords(s *futago.Schedule) []string {
	text := s.Cron
	if !s.At.IsZero() {
		return []string{s.At.Format("2006-01-02 15:04 -07:00")}
	}
	if fields := strings.Fields(s.Cron); s.Every != 0 {
		text = strings.TrimSuffix("every "+length(s.Every)+" from "+s.From, " from ")
	} else if len(fields) == 5 {
		days := cronDays(fields[2], fields[3], fields[4])
		if at, err := time.Parse("4 15", fields[0]+" "+fields[1]); err == nil && days != "" {
			text = days + at.Format(" at 15:04")
		}
	}
	return append([]string{text}, strings.Fields(cmp.Or(strings.TrimSpace(s.TimeZone+" "+s.Calendar), "UTC"))...)
}

// cronDays names the days that the schedule form's presets write, and returns "" for others.
func cronDays(day, month, weekdays string) string {
	switch _, err := strconv.Atoi(day); {
	case month == "*" && weekdays == "*" && err == nil:
		return "monthly on day " + day
	case month != "*" || day != "*":
		return ""
	case weekdays == "*":
		return "daily"
	case weekdays == "1-5" || weekdays == "mon-fri":
		return "Monday to Friday"
	}
	names := strings.Split(weekdays, ",")
	for i, name := range names {
		n, err := strconv.ParseUint(name, 10, 3)
		if err != nil {
			return ""
		}
		names[i] = time.Weekday(n % 7).String()[:3]
	}
	return strings.Join(names, ", ")
}

// drawn is how many starts of each trigger the axis has.
func (b *scheduleBody) drawn() int { return min(drawnStarts, pageStarts/max(len(b.T.Rows), 1)) }

func (b *scheduleBody) position(t time.Time) float64 {
	return t.Sub(b.From).Seconds() / b.Until.Sub(b.From).Seconds()
}

func (b *scheduleBody) markAxis() {
	hours, layout := 3, "15:04"
	if b.Days > 1 {
		hours, layout = 24*(1+b.Days/8), "01-02"
	}
	for h := 0; h <= 24*(b.Days+1); h += hours {
		t := time.Date(b.From.Year(), b.From.Month(), b.From.Day(), h, 0, 0, 0, b.From.Location())
		if at := b.position(t); at > 0.03 && at < 0.97 {
			b.Axis = append(b.Axis, axisMark{100 * at, t.Format(layout)})
		}
	}
}

// place draws and lists starts. It returns where the next page begins.
func (b *scheduleBody) place(starts []futago.PlannedStart) (next time.Time) {
	rows := map[string]*triggerRow{}
	for _, row := range b.T.Rows {
		rows[row.Name] = row
	}
	for _, s := range starts {
		row, x := rows[s.Trigger], 2+int((axisWidth-4)*b.position(s.At))
		if row == nil || row.Rest > 0 {
			continue
		}
		if row.Count == b.drawn() {
			row.Rest = x
			continue
		}
		path := &row.Due
		if s.Problem != "" {
			path, row.NotRun = &row.Off, row.NotRun+1
		} else if s.Change != "" {
			path = &row.Changed
		}
		fmt.Fprintf(path, "M%d 2v14", x)
		row.Count++
		switch {
		case b.Trigger != "" && row.Count > paged:
			next = cmp.Or(next, s.At)
		case b.Trigger != "" || row.Count <= listedStarts || s.Change != "":
			s.ChangeFact = runfact.ChangeIn(s, b.From.Location(), "2006-01-02 15:04")
			b.Starts = append(b.Starts, s)
		}
	}
	return cmp.Or(next, b.Until)
}

func (c *console) schedulePage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader := c.o.Services.Jobs
	v, now := r.URL.Query(), c.localNow(r)
	days, _ := strconv.Atoi(v.Get("days")) // else one
	from, errFrom := parseTime(typed(v.Get("from")), now)
	all, err := reader.Triggers(r.Context(), record.Range{})
	if err = cmp.Or(errFrom, err); err != nil {
		return err
	}
	b := scheduleBody{Days: min(max(days, 1), maxScheduleDays), Trigger: typed(v.Get("trigger")), Any: len(all) > 0}
	b.From = cmp.Or(from, now).In(now.Location())
	b.Until = b.From.Add(time.Duration(b.Days) * 24 * time.Hour)
	var rows []*triggerRow
	for _, t := range byName(all, func(t futago.TriggerStatus) string { return t.Name }) {
		if b.Trigger == "" || b.Trigger == t.Name {
			rows = append(rows, &triggerRow{TriggerStatus: t})
		}
	}
	slices.SortStableFunc(rows, func(x, y *triggerRow) int { return cmp.Compare(min(len(y.Problem), 1), min(len(x.Problem), 1)) })
	b.T = newTable(r, rows, "",
		column[*triggerRow]{Key: "trigger", Title: "Trigger", Text: func(t *triggerRow) string { return t.Name }},
		column[*triggerRow]{Key: "unit", Title: "Unit", Text: func(t *triggerRow) string { return string(t.Start.Unit) }},
		column[*triggerRow]{Title: "When"},
		timeColumn(r, "next_start", "Next start", -1, func(t *triggerRow) time.Time { return t.Next }),
		column[*triggerRow]{Title: "Timeline"},
		column[*triggerRow]{Title: "Planned", Class: "n"},
		column[*triggerRow]{Key: "problem", Translated: true, Text: func(t *triggerRow) string { return t.Problem }})
	if wantsCSV(r) {
		return b.T.writeCSV(w, "triggers")
	}
	limit := batch.PlanLimit{Each: b.drawn() + 1}
	for _, row := range b.T.Rows {
		limit.Triggers = append(limit.Triggers, row.Name)
	}
	plan, err := reader.PlanTriggers(r.Context(), b.From, b.Until, limit)
	if err != nil {
		return err
	}
	b.markAxis()
	v.Set("days", strconv.Itoa(b.Days))
	v.Set("from", b.place(plan.Starts).UTC().Format(time.RFC3339))
	b.Later = link("/schedule", v)
	return c.show(w, r, "schedule", page{Title: "Schedule", Nav: "/schedule", Caller: who, Body: b})
}
