package story

import (
	"database/sql"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/timeline"
	"github.com/futago/futago/internal/task/tasktest"
)

const keptDays = 60

// dates are the times at which scenes are played: before month ends, changes of daylight saving time
// in Berlin and a leap day. After each half of them, the site rests for longer than it keeps anything.
var dates = [][]string{
	{"2027-01-31 22:58", "2027-03-28 00:58", "2028-02-29 23:58"},
	{"2029-10-28 01:59", "2029-12-31 23:58", "2030-01-31 22:58"},
}

// rest exceeds the longest retention, which is that of the journal of reports.
const rest = (report.MaxDays + 2) * retention.Day

// skip lets time pass in which nothing happens, and then lets retention catch up.
func (w *site) skip(length time.Duration) {
	w.Outage(length)
	time.Sleep(30 * time.Second)
}

// rows counts those of each table, and the documents of each class.
func (w *site) rows() map[string]int {
	path := filepath.Join(w.TempDir(), "copy.db")
	w.Must(os.WriteFile(path, w.Backup(), 0o600))
	db, err := sql.Open("sqlite", path)
	w.Must(err)
	defer db.Close()
	rows, err := db.QueryContext(w.Context(), `SELECT class, count(*) FROM docs GROUP BY class
		UNION SELECT 'runs', count(*) FROM runs UNION SELECT 'series', count(*) FROM series
		UNION SELECT 'sessions', count(*) FROM sessions UNION SELECT 'blocks', count(*) FROM sample_blocks`)
	w.Must(err)
	defer rows.Close()
	counts := map[string]int{}
	for rows.Next() {
		var name string
		var n int
		w.Must(rows.Scan(&name, &n))
		counts[name] = n
	}
	w.Must(rows.Err())
	return counts
}

// checkPast fails unless the timeline of a day has each alert that was told then, or says that it cannot.
func (w *site) checkPast(day time.Time, on futago.FacilityID) {
	w.Helper()
	services := w.Services()
	horizons, err := services.Objects.Horizons(w.Context())
	w.Must(err)
	source := timeline.Source{Nodes: w.Replica().Machine.Index(), Now: w.Now(), Alerts: services.Alerts.Alerts, Horizons: horizons}
	q := timeline.Query{From: day.Format(time.RFC3339), To: day.Add(time.Hour).Format(time.RFC3339), Kinds: []timeline.Kind{timeline.Alert}}
	kept := time.Since(day) < keptDays*retention.Day
	if kept {
		q.On = on // which has been removed
	}
	page, err := timeline.Read(w.Context(), source, q)
	w.Must(err)
	listed := slices.ContainsFunc(page.Entries, func(e timeline.Entry) bool { return e.Node == string(on) })
	if listed != kept || (page.Gap == nil) != kept {
		w.Errorf("%s, %s later: listed %t with the gap %v, want one of the two", on, time.Since(day), listed, page.Gap)
	}
	for _, history := range []retention.Name{retention.Events, retention.Sessions} {
		if (horizons.Gap(day, history) == nil) != kept {
			w.Errorf("%s, %s later: the horizons are %v", history, time.Since(day), horizons)
		}
	}
}

func TestSecondYear(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		w := newSite(s)
		s.Set(retention.Policies, `{"name":"default","events":{"days":%d},"alerts":{"days":%[1]d},"runs":{"days":%[1]d},"metrics":{"days":7,"summary_days":%[1]d}}`, keptDays)
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(scenes)), func(name string) bool { return name == "flapping" }) // it is long
		outages := map[time.Time]futago.FacilityID{}
		var sizes []map[string]int
		for _, half := range dates {
			for _, date := range half {
				day, err := time.Parse("2006-01-02 15:04", date)
				s.Must(err)
				w.skip(time.Until(day))
				suffix := day.Format("-060102")
				w.play(names, suffix, true)
				w.checkLedger()
				outages[day] = futago.FacilityID("outage" + suffix)
				for past, node := range outages {
					w.checkPast(past, node)
				}
			}
			s.Restore(s.Backup(), time.Hour)
			w.skip(rest)
			time.Sleep(2 * time.Minute)
			w.checkLedger()
			sizes = append(sizes, w.rows())
		}
		if sizes[0]["report journal"] > 0 {
			s.Errorf("one pass of retention has left %d expired rows of the journal", sizes[0]["report journal"])
		}
		for name, n := range sizes[1] {
			if n > sizes[0][name] {
				s.Errorf("%s has grown from %d to %d rows, although all is removed or expired", name, sizes[0][name], n)
			}
		}
	})
}

func TestSizeLimitThatShortensTheDays(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newSite(s)
		w.play([]string{"read-only", "pulled-fan"}, "", false)
		s.Set(retention.Policies, `{"name":"default","alerts":{"max_count":1}}`)
		w.ops.Await("history-shortened", alert.Warning)
		s.Transfer()
		time.Sleep(time.Minute)
		s.Set(retention.Policies, `{"name":"default"}`)
		w.ops.Await("history-shortened", alert.OK)
		w.mustTell["history-shortened"] = []string{"warning", "ok"}
		w.checkLedger()
	})
}
