package kinds

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// Sites declares the one object that has the site's time zone.
var Sites = resource.Declare(resource.Declaration[sitezone.Site]{
	Name: "site", Plural: "sites", Class: string(sitezone.Class), Write: futago.RoleAdmin, Limit: 1, Since: clusterversion.V9,
	Doc:     "The site, named default, has the time zone of whatever names none.",
	Example: "name: default\ntime_zone: Asia/Tokyo",
	Validate: func(s *sitezone.Site) error {
		if s.Name != sitezone.SiteName {
			return futago.Errorf(futago.CodeInvalid, "name: must be %q", sitezone.SiteName)
		}
		if _, err := zone.Load(s.TimeZone); err != nil {
			return fmt.Errorf("time_zone: %q is not a known time zone", s.TimeZone)
		}
		return nil
	},
	CheckAll: func(ctx context.Context, c resource.Catalog, before, after []sitezone.Site, _ int) ([]string, error) {
		was := append(before, sitezone.Site{TimeZone: "UTC"})[0].TimeZone
		if len(after) == 0 || after[0].TimeZone == was {
			return nil, nil
		}
		names, err := schedulesWithoutZone(ctx, c.Reader)
		if len(names) == 0 {
			return nil, err
		}
		return []string{fact.Text(jobfact.MovesWithSite.New(after[0].TimeZone, strings.Join(names, ", ")))}, err
	},
	Columns: []string{"time zone"},
	Row:     func(s *sitezone.Site) []string { return []string{s.TimeZone} },
})

// schedulesWithoutZone names the objects whose times follow the site's zone.
func schedulesWithoutZone(ctx context.Context, r record.Reader) (names []string, _ error) {
	triggers, errTriggers := Triggers.All(ctx, r)
	calendars, errCalendars := Calendars.All(ctx, r)
	backups, errBackups := retention.BackupSchedules.All(ctx, r)
	monitors, errMonitors := monitoring.Monitors.All(ctx, r)
	units, errUnits := JobUnits.All(ctx, r)
	note := func(follows bool, kind resource.Info, name string) {
		if follows {
			names = append(names, kind.Name+" "+name)
		}
	}
	for _, t := range triggers {
		note(t.Schedule != nil && t.Schedule.TimeZone == "" && t.Schedule.Calendar == "", Triggers.Info, t.Name)
	}
	for _, c := range calendars {
		note(c.TimeZone == "", Calendars.Info, c.Name)
	}
	for _, b := range backups {
		note(b.At != "" && b.TimeZone == "", retention.BackupSchedules.Info, b.Name)
	}
	for _, m := range monitors {
		note(m.Call != nil && m.Call.Cron != "" && m.Call.TimeZone == "", monitoring.Monitors.Info, m.Name)
	}
	for i := range units {
		note(units[i].TimeZone == "" && readsClock(&units[i]), JobUnits.Info, string(units[i].ID))
	}
	return names, cmp.Or(errTriggers, errCalendars, errBackups, errMonitors, errUnits)
}

// readsClock reports whether a unit uses its business day or a time of day.
func readsClock(u *futago.JobUnit) bool {
	reads := slices.Contains(work.Uses(u), work.DayInput)
	eachJob(&u.Job, func(j *futago.Job) {
		j.When.Each(func(w *futago.JobCondition) { reads = reads || w.Time != "" })
		reads = reads || slices.ContainsFunc(j.Deadlines, func(d futago.JobDeadline) bool { return d.Time != "" })
	})
	return reads
}
