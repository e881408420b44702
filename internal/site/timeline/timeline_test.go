package timeline

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
)

var noon = time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)

func site() Source {
	nodes := []futago.Node{{ID: "web1"}, {ID: "web2"}, {ID: "db1"}}
	return Source{Nodes: node.New(nodes, []futago.Scope{{ID: "WEB", Nodes: []futago.FacilityID{"web1", "web2"}}}), Reader: "mai", Now: noon}
}

func read(t *testing.T, s Source, q Query) Page {
	t.Helper()
	page, err := Read(t.Context(), s, q)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

// withRuns serves runs, which are in the order of their IDs, in short pages.
func withRuns(s Source, runs []futago.Run) Source {
	s.Runs = func(_ context.Context, q futago.RunQuery) (page futago.RunPage, _ error) {
		for _, r := range slices.Backward(runs) {
			if q.Before != 0 && r.ID >= q.Before || q.Facility != "" && r.Facility != q.Facility {
				continue
			}
			if len(page.Runs) == min(q.Limit, 30) {
				page.Next = page.Runs[len(page.Runs)-1].ID
				break
			}
			page.Runs = append(page.Runs, r)
		}
		return page, nil
	}
	return s
}

// Following Older yields each entry of the period once, wherever the period lies in the history.
func TestPagesCoverThePeriod(t *testing.T) {
	for seed := range uint64(50) {
		r := rand.New(rand.NewPCG(seed, 0))
		var runs []futago.Run
		at, id := noon.Add(-48*time.Hour), uint64(0)
		for i := range 1000 {
			at, id = at.Add(time.Duration(r.IntN(3))*time.Minute), id+1+r.Uint64N(1<<20)
			runs = append(runs, futago.Run{ID: id, Name: fmt.Sprint(i), Facility: []futago.FacilityID{"web1", "web2", "db1"}[r.IntN(3)], Batch: futago.RunBatch{OrderedAt: at}})
		}
		from := noon.Add(-49*time.Hour + time.Duration(r.IntN(20*60))*time.Minute)
		to := from.Add(time.Duration(r.IntN(180)) * time.Minute)
		q := Query{On: []futago.FacilityID{"", "WEB", "db1"}[seed%3], From: from.Format(time.RFC3339), To: to.Format(time.RFC3339), Limit: 1 + r.IntN(20)}
		var got, want []string
		for _, run := range slices.Backward(runs) {
			chosen := q.On == "" || (q.On == "db1") == (run.Facility == "db1")
			if chosen && !run.Batch.OrderedAt.Before(from) && run.Batch.OrderedAt.Before(to) {
				want = append(want, run.Name)
			}
		}
		for more := true; more; {
			page := read(t, withRuns(site(), runs), q)
			for _, e := range page.Entries {
				got = append(got, e.Run)
			}
			more, q.To = !page.Older.IsZero(), page.Older.Format(time.RFC3339Nano)
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Fatalf("seed %d: got %q, want %q", seed, got, want)
		}
	}
}

func TestUnreadEntriesAreReported(t *testing.T) {
	runs := make([]futago.Run, 30*maxPages+1)
	for i := range runs {
		runs[i] = futago.Run{ID: uint64(i + 1), Batch: futago.RunBatch{OrderedAt: noon.Add(-time.Hour)}}
	}
	if page := read(t, withRuns(site(), runs), Query{}); !slices.Equal(page.Incomplete, []Kind{Job}) {
		t.Errorf("got %v", page.Incomplete)
	}
}

func withAudit(s Source, newestFirst ...access.Entry) Source {
	s.Shown = func(c access.Change) (access.Change, bool) { return c, true }
	s.Audit = func(_ context.Context, q access.Query) (page access.Page, _ error) {
		for i, e := range newestFirst {
			if q.About != nil {
				e.Changes = slices.DeleteFunc(slices.Clone(e.Changes), func(c access.Change) bool {
					return !slices.ContainsFunc(SubjectsOf(c), func(subject string) bool { return slices.Contains(q.About, subject) })
				})
			}
			if uint64(i) >= q.Before && !e.At.Before(q.From) && (q.To.IsZero() || e.At.Before(q.To)) && (q.Who == "" || q.Who == e.Who) {
				page.Entries, page.Next = append(page.Entries, e), uint64(i+1)
			}
			if len(page.Entries) == q.Limit {
				return page, nil
			}
		}
		return access.Page{Entries: page.Entries}, nil
	}
	return s
}

func TestChangesOfANode(t *testing.T) {
	request := access.Entry{At: noon.Add(-time.Minute), Who: "mai"}
	for object, sides := range map[string][2]string{
		"nodes/web1":      {`{"id":"web1"}`, `{"id":"web1","notes":"x"}`},
		"nodes/db1":       {"", `{"id":"db1"}`},
		"monitors/shared": {`{"name":"shared","on":"WEB"}`, `{"name":"shared","on":"WEB","every":"5s"}`},
		"monitors/moved":  {`{"name":"moved","on":"web1"}`, `{"name":"moved","on":"db1"}`},
		"monitors/other":  {"", `{"name":"other","on":"db1"}`},
		"silences/own":    {"", `{"name":"own","subject":{"node":"web1"}}`},
		"silences/other":  {"", `{"name":"other","subject":{"node":"db1"}}`},
		"routes/rest":     {"", `{"name":"rest","except":[{"on":["db1"]}]}`},
		"routes/db":       {"", `{"name":"db","on":["db1"]}`},
		"users/ken":       {"", `{"name":"ken"}`},
		"dashboards/any":  {"", `{"name":"any"}`},
		"displays/web":    {"", `{"name":"web","on":"WEB"}`},
		"channels/mail":   {`{"name":"mail"}`, ""},
	} {
		c := access.Change{Object: object}
		for i, side := range []*json.RawMessage{&c.Before, &c.After} {
			if sides[i] != "" {
				*side = []byte(sides[i])
			}
		}
		request.Changes = append(request.Changes, c)
	}
	var got []string
	for _, e := range read(t, withAudit(site(), request), Query{On: "web1"}).Entries {
		got = append(got, fmt.Sprint(e.Kind, " ", e.Subject, " ", e.State))
		if e.Subject == "monitors/shared" && !slices.Contains(e.Diff, "+every: 5s") {
			t.Errorf("the diff is %q", e.Diff)
		}
	}
	slices.Sort(got)
	want := "change channels/mail removed, change displays/web added, change monitors/moved changed, change monitors/shared changed, change nodes/web1 changed, " +
		"change routes/rest added, silence silences/own added"
	if strings.Join(got, ", ") != want {
		t.Errorf("got %q", got)
	}
}

func TestCommentsOnEvents(t *testing.T) {
	comment := func(ago time.Duration, text string) []eventnote.Entry {
		return []eventnote.Entry{{At: noon.Add(-ago), By: "ken", Comment: text, Request: text}}
	}
	notes := []eventnote.Note{
		{Event: 9, History: comment(time.Minute, "both")},
		{Event: 8, History: comment(time.Minute, "both")},
		{Event: 7, History: comment(time.Minute, "")},
		{Event: 6, History: comment(time.Minute, "hidden")},
		{Event: 5, History: comment(2*time.Minute, "elsewhere")},
		{Event: 4, History: append(comment(48*time.Hour, "earlier"), comment(time.Hour, "later")...)},
	}
	s := site()
	s.Notes = func(context.Context, record.Range) ([]eventnote.Note, error) { return notes, nil }
	s.Event = func(_ context.Context, id uint64) (futago.Event, error) {
		switch id {
		case 6:
			return futago.Event{}, futago.Errorf(futago.CodeForbidden, "not yours")
		case 5:
			return futago.Event{ID: id, Facilities: []futago.FacilityID{"db1"}}, nil
		}
		return futago.Event{ID: id, Facilities: []futago.FacilityID{"web1"}}, nil
	}
	for on, want := range map[futago.FacilityID]string{"": "9 web1 both, 5 db1 elsewhere, 4 web1 later", "WEB": "9 web1 both, 4 web1 later", "web2": ""} {
		var got []string
		for _, e := range read(t, s, Query{On: on, Kinds: []Kind{Note}}).Entries {
			got = append(got, fmt.Sprint(e.Event, " ", e.Node, " ", strings.TrimPrefix(e.Text, "comment by ken: ")))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("on %q: got %q", on, got)
		}
	}
}

func TestLastShift(t *testing.T) {
	ago := func(hours int, who, outcome string) access.Entry {
		return access.Entry{At: noon.Add(-time.Duration(hours) * time.Hour), Who: who, Outcome: outcome}
	}
	s := withAudit(site(), ago(3, "mai", access.SignedIn), ago(13, "ken", access.Done), ago(20, "mai", access.Refused), ago(64, "mai", access.Done), ago(70, "mai", access.SignedIn))
	if page := read(t, s, Query{From: LastShift}); noon.Sub(page.From) != 64*time.Hour {
		t.Errorf("it begins at %s", page.From)
	}
	s.Reader = "new"
	if page := read(t, s, Query{From: LastShift}); noon.Sub(page.From) != defaultPeriod {
		t.Errorf("a newcomer's begins at %s", page.From)
	}
}

func TestAroundAnAlert(t *testing.T) {
	start := noon.Add(-5 * time.Hour)
	lines := func(at time.Time) []alert.Entry {
		return []alert.Entry{{At: at, Text: "raised", Priority: alert.Critical}, {At: at, Text: "sent", Delivery: 1}, {At: at.Add(2 * time.Hour), Text: "taken", Request: "r"}}
	}
	own := alert.Alert{ID: 1, Node: "web1", Since: start, History: lines(start)}
	near, far := alert.Alert{ID: 2, History: lines(start.Add(-time.Minute))}, alert.Alert{ID: 3, History: lines(start.Add(-20 * time.Minute))}
	s := site()
	s.Alert = func(context.Context, uint64) (alert.Alert, error) { return own, nil }
	s.Alerts = func(context.Context, alert.Query) (alert.Page, error) {
		return alert.Page{Alerts: []alert.Alert{own, near, far}}, nil
	}
	for limit, want := range map[int]string{0: "1 taken, 1 sent, 1 raised, 2 raised, 3 raised []", 4: "1 taken, 1 sent, 1 raised, 2 raised [alert]"} {
		page := read(t, s, Query{Alert: 1, Limit: limit})
		var got []string
		for _, e := range page.Entries {
			got = append(got, fmt.Sprint(e.Alert, " ", e.Text))
		}
		if text := fmt.Sprint(strings.Join(got, ", "), " ", page.Incomplete); text != want {
			t.Errorf("limit %d: got %s, want %s", limit, text, want)
		}
	}
}

func TestBadQueries(t *testing.T) {
	for _, q := range []Query{{From: "soon"}, {From: "1h", To: "2h"}, {Kinds: []Kind{"x"}}, {Severity: "loud"}, {Alert: 1, On: "web1"}} {
		if _, err := Read(t.Context(), site(), q); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%+v: %v", q, err)
		}
	}
	if _, err := Read(t.Context(), site(), Query{On: "web9"}); futago.CodeOf(err) != futago.CodeNotFound {
		t.Error(err)
	}
}

// A departure is recorded as a change of the scope or of the node, by the route that was used.
func TestChangesOfAFormerScope(t *testing.T) {
	ago := func(minutes int) time.Time { return noon.Add(-time.Duration(minutes) * time.Minute) }
	change := func(minutesAgo int, object, before, after string) access.Entry {
		c := access.Change{Object: object, Before: []byte(before), After: []byte(after)}
		return access.Entry{At: ago(minutesAgo), Who: "mai", Changes: []access.Change{c}}
	}
	for _, departure := range []access.Entry{
		change(20, "scopes/WEB", `{"id":"WEB","nodes":["db1","web1","web2"]}`, `{"id":"WEB","nodes":["web1","web2"]}`),
		change(20, "nodes/db1", `{"id":"db1","scopes":["WEB"]}`, `{"id":"db1","scopes":[]}`),
	} {
		s := withAudit(site(),
			change(10, "monitors/later", `{"name":"later","on":"WEB"}`, `{"name":"later","on":"WEB","every":"5s"}`),
			departure,
			change(30, "monitors/earlier", `{"name":"earlier","on":"WEB"}`, `{"name":"earlier","on":"WEB","every":"5s"}`))
		s.Silences = func(context.Context, record.Range) ([]alert.Silence, error) {
			return []alert.Silence{{Name: "work", On: []futago.FacilityID{"WEB"}, From: ago(40), Until: ago(5)}}, nil
		}
		for _, limit := range []int{1, 100} {
			var got []string
			for q, more := (Query{On: "db1", Limit: limit}), true; more; {
				page := read(t, s, q)
				for _, e := range page.Entries {
					got = append(got, e.Subject)
				}
				q.To, more = page.Older.Format(time.RFC3339), !page.Older.IsZero()
			}
			if want := []string{departure.Changes[0].Object, "monitors/earlier", "silences/work"}; !slices.Equal(got, want) {
				t.Errorf("pages of %d have %q, want %q", limit, got, want)
			}
		}
	}
}

func TestRetryNamesItsOperator(t *testing.T) {
	var head futago.SessionHead
	head.ID, head.Unit, head.StartedAt, head.Trigger.By = "s1", "weekly", noon.Add(-time.Hour), "mai"
	head.Whole = futago.SessionJob{
		State: futago.JobEnded, Status: futago.JobNormal, EndedAt: noon.Add(-time.Minute),
		RetriedBy: "ken", RetriedAt: noon.Add(-2 * time.Minute),
	}
	s := site()
	s.Sessions = func(context.Context, futago.SessionQuery) (futago.SessionPage, error) {
		return futago.SessionPage{Sessions: []futago.SessionHead{head}}, nil
	}
	var got []string
	for _, e := range read(t, s, Query{}).Entries {
		got = append(got, e.State+" "+e.Who)
	}
	if !slices.Equal(got, []string{"succeeded ken", "retried ken"}) {
		t.Errorf("got %q", got)
	}
}

func TestRunsOfWideJobsAreNotRead(t *testing.T) {
	const jobs, width = 50, 300
	at := site().Now.Add(-time.Minute)
	runs := []futago.Run{{ID: 1, Name: "by hand", Batch: futago.RunBatch{OrderedAt: at, First: 1}}}
	for job := range uint64(jobs) {
		batch := futago.RunBatch{OrderedAt: at, First: futago.RunID(job+1, 0), Order: futago.RunOrder{Session: "s"}}
		for i := range uint64(width) {
			runs = append(runs, futago.Run{ID: batch.First + i, Batch: batch})
		}
	}
	s, count := withRuns(site(), runs), 0
	all := s.Runs
	s.Runs = func(ctx context.Context, q futago.RunQuery) (futago.RunPage, error) {
		page, err := all(ctx, q)
		count += len(page.Runs)
		return page, err
	}
	s.Sessions = func(context.Context, futago.SessionQuery) (futago.SessionPage, error) {
		return futago.SessionPage{}, nil
	}
	page := read(t, s, Query{})
	if !slices.ContainsFunc(page.Entries, func(e Entry) bool { return e.Run == "by hand" }) || count > 2*jobs {
		t.Errorf("got %+v from %d runs", page.Entries, count)
	}
}
