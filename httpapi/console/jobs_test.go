package console

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestChainsDoNotCross(t *testing.T) {
	first, last := &vertex{width: 80}, &vertex{width: 80}
	all, edges := []*vertex{first, last}, [][2]*vertex{}
	for chain := range 6 {
		before := first
		for range 1 + chain%3 {
			v := &vertex{width: 80}
			all, edges, before = append(all, v), append(edges, [2]*vertex{before, v}), v
		}
		edges = append(edges, [2]*vertex{before, last})
	}
	// Depth first, the edges of these would cross.
	a, b, x, y := &vertex{width: 80}, &vertex{width: 80}, &vertex{width: 80}, &vertex{width: 80}
	slices.Reverse(all)
	routes, _ := layOut(append(all, a, b, x, y), append(edges, [2]*vertex{a, x}, [2]*vertex{a, y}, [2]*vertex{b, x}))
	var segments [][]*vertex
	for _, route := range routes {
		for i := 1; i < len(route); i++ {
			segments = append(segments, route[i-1:i+1])
		}
	}
	if len(segments) < len(edges) {
		t.Fatalf("%d segments", len(segments))
	}
	for _, s := range segments {
		for _, other := range segments {
			if s[0].y == other[0].y && s[0].x < other[0].x && s[1].x > other[1].x {
				t.Errorf("two edges cross below layer %d", s[0].layer)
			}
		}
	}
}

// A draft in the editor may also have cycles, and jobs that wait for themselves.
func TestEveryJobHasItsOwnPlaceAndWholeName(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	id := func(n int) futago.JobID { return futago.JobID(strings.Repeat("extract-", n%5) + fmt.Sprint(n)) }
	for range 100 {
		net := futago.Job{Jobs: make([]futago.Job, 1+random.IntN(30))}
		for i := range net.Jobs {
			net.Jobs[i] = futago.Job{ID: id(i), When: &futago.JobCondition{}}
			for range random.IntN(3) {
				net.Jobs[i].When.All = append(net.Jobs[i].When.All, futago.JobCondition{Job: id(random.IntN(len(net.Jobs) + 1))})
			}
		}
		m := newJobMap(&net, func(futago.JobID) boxLook { return boxLook{} })
		for i, j := range net.Jobs {
			b := m.Boxes[i]
			if strings.Join(wrapID(j.ID), "") != string(j.ID) || b.X < m.Left || b.X+b.Width > m.Left+m.Width || b.Y < b.Height/2 || b.Y+b.Height/2 > m.Height {
				t.Fatalf("%+v is cut", b)
			}
			for _, o := range m.Boxes[:i] {
				if b.X < o.X+o.Width && o.X < b.X+b.Width && 2*max(b.Y-o.Y, o.Y-b.Y) < b.Height+o.Height {
					t.Fatalf("%+v overlaps %+v", b, o)
				}
			}
		}
	}
}

func TestResultsInWords(t *testing.T) {
	for want, j := range map[State]futago.SessionJob{
		{"succeeded", "good"}:              {Reason: futago.JobRan, Status: futago.JobNormal, Orders: 1},
		{"failed (exit 3)", "bad"}:         {Reason: futago.JobRan, Status: futago.JobAbnormal, Value: 3, Orders: 1},
		{"warning", "poor"}:                {Reason: futago.JobRan, Status: futago.JobWarning, Value: 1},
		{"did not run", "dim"}:             {Reason: futago.JobUnmet, Status: futago.JobNormal},
		{"stopped", "poor"}:                {Reason: futago.JobStopped, Status: futago.JobNormal},
		{"ended by hand, normal 0", "dim"}: {Reason: futago.JobSet, Status: futago.JobNormal},
	} {
		if got := endOf(&j); got != want || strings.ContainsAny(japanese().state(got.Word), "dn") {
			t.Errorf("got %v (%s), want %v", got, japanese().state(got.Word), want)
		}
	}
}

func TestSchedulesInWords(t *testing.T) {
	for cron, want := range map[string]string{
		"0 22 * * 1,3,7": "Mon, Wed, Sun at 22:00", "5 3 25 * *": "monthly on day 25 at 03:05",
		"0 22 1 * 1": "0 22 1 * 1", "0 22 * 2 *": "0 22 * 2 *", "0,30 22 * * *": "0,30 22 * * *", "@daily": "@daily",
	} {
		if got := scheduleWords(&futago.Schedule{Cron: cron}); !slices.Equal(got, []string{want, "UTC"}) {
			t.Errorf("%s: got %q, want %s", cron, got, want)
		}
	}
}

func TestDraftProblemsHaveAPlace(t *testing.T) {
	for yaml, want := range map[string]draftProblem{
		"id: u\njobs:\n- {id: a, on: n, run: {}}":           {Job: "a", Field: "run.command", Text: "the command is missing"},
		"jobs:\n- {id: a, run: {command: x}}":               {Job: "a", Field: "on", Text: "it has no target node"},
		"id: u\njobs:\n- {id: a, on: n, run: {typo: x}}":    {Line: 3, Text: `there is no field "typo" here`},
		"id: u\njobs:\n- id: a\n  start_within: a few days": {Line: 4, Text: `"a few days"`},
		"id: u\nname: a: b":                                 {Line: 2, Text: "not valid YAML"},
	} {
		_, err := unitDraft{YAML: yaml}.preview()
		if got := problemOf(err); got.Job != want.Job || got.Field != want.Field || got.Line != want.Line || !strings.Contains(got.Text, want.Text) {
			t.Errorf("%s: got %+v, want %+v", yaml, got, want)
		}
	}
}

func TestDraftKeepsCommandsAsTyped(t *testing.T) {
	for _, command := range []string{"true", "null", "007", "~", " a: b # c", "{{X}}", "one\n\ttwo \n", "echo 日本語　'\"", "2027-01-31"} {
		quoted, _ := json.Marshal(command)
		form, err := unitDraft{Unit: json.RawMessage(`{"id":"u","variables":[{"name":"X","value":""}],"jobs":[{"id":"1","on":"no","repeat":{"times":"3"},"run":{"command":` + string(quoted) + `}}]}`)}.preview()
		if err != nil {
			t.Fatalf("%q: %v", command, err)
		}
		if p, err := (unitDraft{YAML: form.YAML, Before: &form.YAML}).preview(); err != nil || p.Diff != "" || p.Unit.Jobs[0].Run.Command != command {
			t.Errorf("%q became %+v (%v)", command, p, err)
		}
	}
}

func TestJobScriptsAreTranslated(t *testing.T) {
	scripts := concatenate(staticFiles, "static", "jobs.js", "editor*.js", "trigger.js", "panel.js", "explore.js", "dashboard.js")
	translations := string(japaneseScript())
	texts := regexp.MustCompile(`\bt\(\s*"([^"]+)"|"([A-Z][a-z]+(?:[ ,][^"]*)?)"`).FindAllStringSubmatch(string(scripts), -1)
	if len(texts) == 0 {
		t.Fatal("found no texts")
	}
	for _, match := range texts {
		if text := match[1] + match[2]; !strings.Contains(translations, `"`+text+`":`) {
			t.Errorf("ja.tsv lacks %q", text)
		}
	}
}
