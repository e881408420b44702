package console

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/text/textfile"
)

// zoneCookie holds the time zone in which console.js shows times.
const zoneCookie = "futago-zone"

// localNow returns the time in the reader's zone. Without JavaScript that is UTC, like the pages.
func (c *console) localNow(r *http.Request) time.Time {
	if cookie, err := r.Cookie(zoneCookie); err == nil {
		if location, err := zone.Load(cookie.Value); err == nil {
			return c.o.Now().In(location)
		}
	}
	return c.o.Now().UTC()
}

// siteNow returns the time in the site's zone, so that every reader gets the same month. A site without one has the reader's.
func (c *console) siteNow(r *http.Request) time.Time {
	site, _ := c.o.Services.Calendars.TimeZone(r.Context()) // the page reports a replica that cannot be read
	location, err := zone.Load(string(site))
	if site == "" || err != nil {
		return c.localNow(r)
	}
	return c.o.Now().In(location)
}

// parseTime reads a time in the zone of now, or a duration that reaches back from now.
func parseTime(s string, now time.Time) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}
	if t, ok := textfile.TimeOrAgo(s, now, now.Location()); ok {
		return t.UTC(), nil
	}
	return time.Time{}, futago.Errorf(futago.CodeInvalid, "%q is not a valid time", s).
		WithAction("write it like 2026-11-22 03:00, 2026-11-22T03:00:00+09:00, or 15m for fifteen minutes ago")
}

// parsePeriod reads the fields From and To. They accept times as pages show them: a recent
// one has no date, and the period includes the day, minute, second or millisecond in To.
func parsePeriod(fromText, toText string, now time.Time) (from, to time.Time, err error) {
	from, errFrom := parseTime(withDate(fromText, now), now)
	to, errTo := parseTime(withDate(toText, now), now)
	if err := cmp.Or(errFrom, errTo); err != nil {
		return from, to, err
	}
	to = endOfUnit(withDate(toText, now), to.In(now.Location())).UTC()
	if !to.IsZero() && from.After(to) {
		return from, to, futago.Errorf(futago.CodeInvalid, "the period ends before it begins")
	}
	return from, to, nil
}

// endOfUnit returns the end of the day, minute, second or millisecond that a text names, and that begins at t.
func endOfUnit(text string, t time.Time) time.Time {
	text = textfile.Dates(textfile.Fold(text))
	switch {
	case hasLayout(text, time.DateOnly):
		return t.AddDate(0, 0, 1)
	case hasLayout(text, "2006-01-02 15:04"):
		return t.Add(time.Minute)
	case !hasLayout(text, time.DateTime):
		return t
	case strings.Contains(text, "."):
		return t.Add(time.Millisecond)
	}
	return t.Add(time.Second)
}

func hasLayout(text, layout string) bool {
	_, err := time.Parse(layout, text)
	return err == nil
}

// withDate gives a time of day the date of its latest occurrence.
func withDate(s string, now time.Time) string {
	if !hasLayout(s, time.TimeOnly) && !hasLayout(s, "15:04") {
		return s
	}
	today := now.Format("2006-01-02 ") + s
	if t, _ := textfile.TimeOrAgo(today, now, now.Location()); t.After(now.Add(time.Minute)) {
		return now.AddDate(0, 0, -1).Format("2006-01-02 ") + s
	}
	return today
}

// ServerTime lets the script compute ages without trusting the browser's clock.
func (p page) ServerTime() time.Time { return p.console.o.Now() }

// listedHistories has the history that each list with a period reads.
var listedHistories = map[string]retention.Name{
	"/events": retention.Events, "/alerts": retention.Alerts, "/sessions": retention.Sessions, "/audit": retention.Changes,
}

// historyList is the body of a page that searches a history.
type historyList interface{ foundNothing() bool }

func (b eventsBody) foundNothing() bool { return len(b.Events) == 0 && b.Older == "" }
func (b auditBody) foundNothing() bool  { return len(b.Entries) == 0 && b.More == "" }

func (b alertsBody) foundNothing() bool {
	return b.Query.Resolved && b.Table != nil && len(b.Table.Rows) == 0 && b.Older == ""
}

func (b sessionsBody) foundNothing() bool {
	return len(b.Open)+len(b.Failed)+len(b.Well)+len(b.Skipped) == 0 && b.Older == ""
}

// gap says whether the period of a list begins before its history is complete. empty says that it has found nothing.
func (c *console) gap(r *http.Request, empty bool) *futago.Fact {
	history, listed := listedHistories[r.URL.Path]
	if !listed {
		return nil
	}
	from, to, _ := parsePeriod(typed(r.URL.Query().Get("from")), typed(r.URL.Query().Get("to")), c.localNow(r)) // the page reports the error
	return service.Gap(r.Context(), c.o.Services.Objects, history, service.Search{From: from, To: to, Empty: empty})
}
