package display

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/node"
)

// world is a site whose nodes web1 and web2 have one check each.
type world struct {
	now      time.Time
	verdicts []alert.Priority
	silences []alert.Silence
	failure  error
	reads    int
}

func (w *world) source() Source {
	return Source{
		Now:      func() time.Time { return w.now },
		Silences: func(context.Context) ([]alert.Silence, error) { return w.silences, nil },
		Calendars: func(context.Context) ([]futago.CalendarState, error) {
			nightly := futago.Calendar{Name: "nightly", TimeZone: "UTC", Rules: []futago.CalendarRule{{Hours: []string{"02:00-03:00"}}}}
			return []futago.CalendarState{{Calendar: nightly}, {Name: "always", TimeZone: "UTC", Rules: []futago.CalendarRule{{}}}}, nil
		},
		Nodes: func(context.Context) (*node.Index, error) {
			return node.New([]futago.Node{{ID: "web1"}, {ID: "web2"}, {ID: "db1"}}, []futago.Scope{{ID: "WEB", Nodes: []futago.FacilityID{"web1", "web2"}}}), nil
		},
		Statuses: func(context.Context, monitoring.Query) (page monitoring.Page, _ error) {
			w.reads++
			for i, p := range w.verdicts {
				up := map[alert.Priority]*bool{alert.OK: new(true), alert.Warning: new(true), alert.Critical: new(false)}[p]
				page.Statuses = append(page.Statuses, monitoring.Status{Monitor: "shop", Node: futago.FacilityID(fmt.Sprint("web", i+1)), At: w.now, Up: up, Items: []monitoring.Verdict{{Priority: p}}})
			}
			return page, w.failure
		},
		Availability: func(context.Context, report.Period, report.Query) (report.Availability, error) {
			return report.Availability{}, w.failure
		},
	}
}

func shop(current bool) *Visit {
	return &Visit{Services: []Service{{Name: "Shop", On: "WEB"}}, Current: current}
}

func TestStates(t *testing.T) {
	now := time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)
	silence := func(node futago.FacilityID, from time.Duration) []alert.Silence {
		return []alert.Silence{{On: []futago.FacilityID{node}, From: now.Add(from), Until: now.Add(from + time.Hour)}}
	}
	const ok, down = alert.OK, alert.Critical
	for _, c := range []struct {
		verdicts []alert.Priority
		silences []alert.Silence
		want     State
		windows  int
	}{
		{nil, nil, Unknown, 0},
		{[]alert.Priority{alert.NotMonitored, alert.NotMonitored}, nil, NotMonitored, 0},
		{[]alert.Priority{down, down}, []alert.Silence{{Until: now.Add(time.Hour)}}, Maintenance, 1},
		{[]alert.Priority{ok, alert.Warning}, nil, Operational, 0},
		{[]alert.Priority{ok}, nil, Unknown, 0},
		{[]alert.Priority{ok, alert.Unknown}, nil, Unknown, 0},
		{[]alert.Priority{ok, down}, nil, PartialOutage, 0},
		{[]alert.Priority{down, down}, silence("db1", 0), Outage, 0},
		{[]alert.Priority{ok, down}, silence("web2", 0), Maintenance, 1},
		{[]alert.Priority{down, ok}, silence("web2", 0), PartialOutage, 1},
		{[]alert.Priority{ok, down}, silence("web2", time.Hour), PartialOutage, 1},
		{[]alert.Priority{ok, ok}, silence("web2", -time.Hour), Operational, 0},
	} {
		w := &world{now: now, verdicts: c.verdicts, silences: c.silences}
		got := new(Board).Get(t.Context(), shop(true), w.source())
		if got.Services[0].State != c.want || len(got.Windows) != c.windows || got.Stale {
			t.Errorf("%v with %+v: got %+v", c.verdicts, c.silences, got)
		}
	}
}

func TestRecurringMaintenance(t *testing.T) {
	day := time.Date(2027, 1, 10, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		calendar        string
		at, from, until time.Duration
		want            string
	}{
		{"nightly", 150 * time.Minute, 0, 0, "in maintenance, 10 02:00-03:00, 11 02:00-03:00, 12 02:00-03:00"},
		{"nightly", 3 * time.Hour, 0, 0, "partial outage, 11 02:00-03:00, 12 02:00-03:00, 13 02:00-03:00"},
		{"nightly", 150 * time.Minute, 24 * time.Hour, 50*time.Hour + 30*time.Minute, "partial outage, 11 02:00-03:00, 12 02:00-02:30"},
		{"nightly", 0, 31 * 24 * time.Hour, 0, "partial outage"},
		{"always", 0, 0, 0, "partial outage"},
		{"removed", 0, 0, 0, "partial outage"},
	} {
		s := alert.Silence{On: []futago.FacilityID{"web2"}, Calendar: c.calendar}
		if c.from != 0 {
			s.From = day.Add(c.from)
		}
		if c.until != 0 {
			s.Until = day.Add(c.until)
		}
		w := &world{now: day.Add(c.at), verdicts: []alert.Priority{alert.OK, alert.Critical}, silences: []alert.Silence{s}}
		status := new(Board).Get(t.Context(), shop(true), w.source())
		got := string(status.Services[0].State)
		for _, window := range status.Windows {
			got += window.From.Format(", 02 15:04") + window.Until.Format("-15:04")
		}
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// Whatever is silenced, the page says no good word without evidence, and hides no outage that was not planned.
func TestRandomSites(t *testing.T) {
	now := time.Unix(1e9, 0)
	for seed := range uint64(2000) {
		r, w := rand.New(rand.NewPCG(seed, 0)), &world{now: now}
		minutes := func() time.Duration { return time.Duration(r.IntN(5)-3) * time.Minute }
		priorities := []alert.Priority{alert.OK, alert.OK, alert.OK, alert.Unknown, alert.Warning, alert.Critical}
		for range r.IntN(3) {
			w.verdicts = append(w.verdicts, priorities[r.IntN(len(priorities))])
		}
		for range r.IntN(3) {
			s := alert.Silence{On: []futago.FacilityID{futago.FacilityID(fmt.Sprint("web", 1+r.IntN(2)))}, Until: now.Add(time.Hour)}
			if r.IntN(2) == 0 {
				s.From = now.Add(minutes())
			}
			w.silences = append(w.silences, s)
		}
		unplanned := false
		for i, p := range w.verdicts {
			covers := func(s alert.Silence) bool { return string(s.On[0]) == fmt.Sprint("web", i+1) && !s.From.After(now) }
			unplanned = unplanned || p == alert.Critical && !slices.ContainsFunc(w.silences, covers)
		}
		healthy := len(w.verdicts) == 2 && !slices.Contains(w.verdicts, alert.Critical) && !slices.Contains(w.verdicts, alert.Unknown)
		got := new(Board).Get(t.Context(), shop(true), w.source()).Services[0].State
		if got == Operational && !healthy || healthy && got != Operational && got != Maintenance || unplanned && got != Outage && got != PartialOutage {
			t.Fatalf("seed %d: %s with %+v", seed, got, w)
		}
	}
}

func TestCacheAndStaleness(t *testing.T) {
	w, b := &world{now: time.Unix(1e9, 0), verdicts: []alert.Priority{alert.OK, alert.OK}}, &Board{}
	expect := func(current bool, want string) {
		t.Helper()
		s := b.Get(t.Context(), shop(current), w.source())
		if got := fmt.Sprint(s.Services[0].State, ", stale ", s.Stale, ", reads ", w.reads); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	expect(false, "unknown, stale true, reads 0")
	expect(true, "operational, stale false, reads 1")
	expect(true, "operational, stale false, reads 1")
	w.now, w.verdicts = w.now.Add(statesFor), []alert.Priority{alert.Critical, alert.Critical}
	expect(false, "operational, stale true, reads 1")
	w.failure = errors.New("no leader")
	expect(true, "operational, stale true, reads 2")
	expect(true, "operational, stale true, reads 2")
	w.now, w.failure = w.now.Add(statesFor), nil
	expect(true, "outage, stale false, reads 3")
}

func TestKeyOpensOneDisplay(t *testing.T) {
	signer, page := Signer{1}, Display{Name: "shop", LinkSerial: "g", Services: []Service{{}}}
	key := signer.key(&page)
	if !signer.Opens(&page, key) || new(Signer).Opens(&page, key) {
		t.Error("the key does not depend on the signer")
	}
	for _, other := range []Display{{Name: "shop", LinkSerial: "g"}, {Name: "shop", LinkSerial: "h", Services: page.Services}, {Name: "x", LinkSerial: "g", Services: page.Services}} {
		if signer.Opens(&other, key) {
			t.Errorf("it opens %+v", other)
		}
	}
}
