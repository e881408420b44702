package catalog_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// sendIntent returns all that an intent tells its client and leaves behind, and whether its plan was narrow.
func sendIntent(s *replicatest.Solo, budget *catalog.Budget, in templates.TemplateIntent, wantsFields bool) (lines []string, wasNarrow bool) {
	editor := s.Editor()
	editor.Budget, editor.Request.Effect = budget, &effect.Recorder{WantsFields: wantsFields}
	out, refusal := editor.UseTemplate(s.Context(), in)
	reply, err := json.Marshal([]any{out, editor.Request.Notes, editor.Request.Effect.Report, catalog.LastUsed(budget)})
	s.Must(err)
	lines = []string{fmt.Sprint(refusal), string(reply)}
	for _, class := range []string{nodeuse.Monitors, nodeuse.Class, "report journal"} {
		docs, err := s.Records().Scan(s.Context(), class, record.Range{})
		s.Must(err)
		for _, d := range docs {
			lines = append(lines, d.Name+" "+string(d.Value))
		}
	}
	return lines, len(out.ChangedUses) > 0
}

func TestNarrowPlanEqualsWholePlan(t *testing.T) {
	narrowed := 0
	for seed := range uint64(2) {
		start := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
		converted, earlier := replicatest.NewSolo(t, start), replicatest.NewSolo(t, start)
		edits := replicatest.NewEdits(converted, seed)
		budgets := []*catalog.Budget{catalog.NewBudget(1 << 30), catalog.NewBudget(1 << 30)}
		for step := range 100 {
			in, wantsFields := edits.Intent(), step%3 == 0
			got, isNarrow := sendIntent(converted, budgets[0], in, wantsFields)
			want, isEarly := sendIntent(earlier, budgets[1], in, wantsFields)
			if diff := gocmp.Diff(want, got); diff != "" || isEarly {
				t.Fatalf("seed %d, step %d, %+v, narrow before the migration: %t\n%s", seed, step, in, isEarly, diff)
			}
			if isNarrow {
				narrowed++
			}
		}
		converted.Verify()
	}
	if narrowed < 50 {
		t.Errorf("only %d plans were narrow", narrowed)
	}
}

// addSites gives some web sites the same value of their own, in one request.
func (o *owners) addSites(count int, values futago.TemplateValues) {
	o.Helper()
	in := templates.TemplateIntent{Template: "web-site", Values: values}
	for n := range count {
		in.Names = append(in.Names, fmt.Sprint("w", n))
	}
	_, err := o.Editor().UseTemplate(o.Context(), in)
	o.Must(err)
}

func TestOwnValueIsLoggedAndAuditedAlone(t *testing.T) {
	o := newOwners(t)
	o.addSites(20, futago.TemplateValues{"url": "http://web.test/", "every": "10s"})
	in := templates.TemplateIntent{Template: "web-site", Names: []string{"w1"}, HTTP: login("open sesame")}
	out, err := o.Editor().UseTemplate(o.Context(), in)
	o.Must(err)
	if len(out.ChangedUses) != 1 {
		t.Fatalf("the audit trail gets %d changes", len(out.ChangedUses))
	}
	audited := string(out.ChangedUses[0].Before) + string(out.ChangedUses[0].After)
	if strings.Contains(audited, `"w2"`) || !strings.Contains(audited, `"password":"`+futago.Masked) {
		t.Errorf("the audit trail gets %s", audited)
	}
	logged := string(o.Entries[len(o.Entries)-1].Data)
	if strings.Contains(logged, `"w2"`) || !strings.Contains(logged, `"web-page/w1"`) {
		t.Errorf("the log gets %s", logged)
	}
}

func TestOwnValueCountsTowardsTheMonitorsLimit(t *testing.T) {
	o := newOwners(t)
	o.addSites(1000, futago.TemplateValues{"url": "http://web.test/"})
	full := o.monitor("web-page")
	for _, id := range o.Replica().Machine.Index().Nodes("web-site") {
		full.Uses = append(full.Uses, monitoring.NodeUse{Node: id, Paused: true})
	}
	o.Write(record.Configuration, func(b *record.Batch) error { return monitoring.Monitors.Records().Put(b, full.Name, full) })
	o.use("web-site", "last", templates.Set, futago.TemplateValues{"url": "http://web.test/"})
	err := o.setSite("last", templates.TemplateIntent{Values: futago.TemplateValues{"slow_ms": "900"}})
	if err == nil || !strings.Contains(err.Error(), "more than 1000 entries") {
		t.Errorf("a further use returned %v", err)
	}
}

func TestUsesGoWithTheirMonitorAndNode(t *testing.T) {
	o := newOwners(t)
	o.AddNodes("a", "b")
	const monitor = `{"name":%q,"on":"linux","ping":{},"uses":[{"node":%q,"paused":true},{"node":%q,"paused":true}]}`
	want := func(names, uses string) {
		t.Helper()
		docs, err := o.Records().Scan(o.Context(), nodeuse.Class, record.Range{})
		o.Must(err)
		monitors, err := monitoring.Monitors.All(o.Context(), o.Records())
		o.Must(err)
		var stored, shown []string
		for _, d := range docs {
			stored = append(stored, d.Name)
		}
		for _, m := range monitors {
			for _, u := range m.Uses {
				shown = append(shown, m.Name+"/"+string(u.Node))
			}
		}
		if strings.Join(stored, " ") != names || strings.Join(shown, " ") != uses {
			t.Errorf("stored %q and shown %q, want %q and %q", stored, shown, names, uses)
		}
	}
	o.Set(monitoring.Monitors, monitor, "m", "a", "b")
	o.Set(monitoring.Monitors, monitor, "m-2", "a", "b")
	want("m-2/a m-2/b m/a m/b", "m/a m/b m-2/a m-2/b")
	o.Set(monitoring.Monitors, monitor, "m", "b", "a") // it keeps its author's order
	want("m-2/a m-2/b", "m/b m/a m-2/a m-2/b")
	o.RemoveNode("a")
	want("m-2/b m/b", "m/b m-2/b")
	o.Remove(monitoring.Monitors, "m")
	want("m-2/b", "m-2/b")
	o.Verify()
}
