package catalog_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

type budgeted struct {
	site
	*catalog.Budget
}

func newBudgeted(t *testing.T, memory int64) budgeted {
	t.Helper()
	return budgeted{newSite(t), catalog.NewBudget(memory)}
}

func (b budgeted) editor() catalog.Editor {
	e := b.Editor()
	e.Budget = b.Budget
	return e
}

// setEach sets n objects, with their numbers in place of #.
func (b budgeted) setEach(k resource.Kind, n int, doc string) error {
	var c resource.Change
	for i := range n {
		c.Set = append(c.Set, []byte(strings.ReplaceAll(doc, "#", fmt.Sprint(i))))
	}
	return b.change(b.editor(), &resource.Request{}, k, c)
}

func (b budgeted) addNodes(n int) error {
	_, err := b.editor().ChangeRepository(b.Context(), func(e *node.Edit) (err error) {
		for i := 0; i < n && err == nil; i++ {
			err = e.PutNode(futago.Node{ID: futago.FacilityID(fmt.Sprint("n", i)), Platform: futago.PlatformLinux})
		}
		return err
	})
	return err
}

func (b budgeted) refused(cause string, change func() error) {
	b.Helper()
	before := b.stored()
	if err := change(); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), cause) || !reflect.DeepEqual(before, b.stored()) {
		b.Errorf("got %v, want a refusal for %q that changes nothing", err, cause)
	}
}

func (b budgeted) use(budget *catalog.Budget) (u *futago.Budget) {
	for range 2 { // the first may return before it has read everything
		for u = nil; u == nil; time.Sleep(time.Millisecond) {
			u = budget.Use(b.Context(), b.Replica())
		}
	}
	return u
}

func TestPairsAreLimited(t *testing.T) {
	b := newBudgeted(t, 64<<30)
	const monitor = `{"name":"m#","on":"linux","ping":{}}`
	b.Must(b.addNodes(498))
	b.refused("250008 pairs", func() error { return b.setEach(monitoring.Monitors, 500, monitor) })
	b.Must(b.setEach(monitoring.Monitors, 499, monitor))
	b.refused("pairs", func() error { return b.addNodes(501) })
}

func TestBudgetFollowsTheSmallerManager(t *testing.T) {
	b := newBudgeted(t, 1<<30)
	large := `{"name":"m#","on":"x-web1","ping":{},"description":"` + strings.Repeat("x", 100_000) + `"}`
	b.Must(b.setEach(monitoring.Monitors, 10, large))
	b.SetPeer(8 << 20)
	b.refused("MiB of it for monitors, and its budget is 2 MiB", func() error { return b.setEach(monitoring.Monitors, 11, large) })
	b.refused("memory", func() error { return b.addNodes(1) })
	if lines := catalog.Exceeded(b.use(b.Budget)); len(lines) != 1 {
		t.Errorf("the status says %q", lines)
	}
	b.Must(b.setEach(monitoring.Monitors, 10, large))
	b.Must(b.setEach(monitoring.Monitors, 1, `{"name":"m#","on":"x-web1","ping":{}}`))
	b.Must(b.change(b.editor(), &resource.Request{}, monitoring.Monitors, resource.Change{Remove: "m1"}))
}

func TestWorkIsLimited(t *testing.T) {
	b := newBudgeted(t, 64<<30)
	b.refused("every event", func() error {
		return b.setEach(eventrule.Rules, 100, `{"name":"r#","event":{"pattern":"(?:.?){1000}"}}`)
	})
	b.Must(b.setEach(eventrule.Rules, 100, `{"name":"r#","event":{"pattern":"app#(?:.?){1000}"}}`))
	exclusion := `{"alerts":["*"` + strings.Repeat(`,"*"`, 99) + `]}`
	b.refused("for each alert", func() error {
		return b.setEach(alert.Routes, 10, `{"name":"r#","channels":["x-hook"],"except":[`+exclusion+strings.Repeat(","+exclusion, 99)+`]}`)
	})
}

func TestCostlyPatterns(t *testing.T) {
	b, pattern := newBudgeted(t, 64<<30), strings.Repeat(".{1000}", 6)
	for k, doc := range map[resource.Kind]string{
		monitoring.Monitors: `{"name":"o","on":"x-web1","http":{"steps":[{"url":"http://web.test/","reject":%q}]}}`,
		eventrule.Rules:     `{"name":"o","event":{"tag":"t"},"clear":{"exclude":%q}}`,
		kinds.Triggers:      `{"name":"o","start":{"unit":"x-other"},"event":{"pattern":%q}}`,
		kinds.JobUnits:      `{"id":"o","variables":[{"name":"v","job":"j","pattern":%q}]}`,
	} {
		b.refused("steps for each character", func() error { return b.setEach(k, 1, fmt.Sprintf(doc, pattern)) })
	}
	b.refused("patterns of this change", func() error {
		return b.setEach(eventrule.Rules, 200, `{"name":"r#","event":{"tag":"t","pattern":"#(?:.?){1000}(?:.?){1000}"}}`)
	})
	b.Write(record.Configuration, func(batch *record.Batch) error { // as an earlier release did
		return monitoring.Monitors.Records().Put(batch, "old", monitoring.Monitor{Name: "old", On: "x-web1", Include: monitoring.Pattern(pattern)})
	})
	b.Must(b.setEach(monitoring.Monitors, 1, `{"name":"old","on":"x-web1","disabled":true,"ping":{},"include":"`+pattern+`"}`))
}

func TestEndedSilencesDoNotCount(t *testing.T) {
	b := newBudgeted(t, 1<<30)
	const ended, active = `{"name":"alert-#","all":true,"until":"2026-12-30T00:00:00Z"}`, `{"name":"s#","all":true,"until":"2027-01-02T00:00:00Z"}`
	b.Must(b.setEach(alert.Silences, 2000, ended))
	b.Must(b.setEach(alert.Silences, 1998, active))
	b.refused("2001 silences", func() error { return b.setEach(alert.Silences, 1, strings.Replace(active, "s#", "alert-#", 1)) })
}

// Every kind is charged, and a ledger sees the changes that were made without it.
func TestLedgerFollowsEveryKind(t *testing.T) {
	b := newBudgeted(t, 1<<30)
	for _, k := range kinds.All {
		plural := k.Describe().Plural
		if objects[plural] != "" && b.use(b.Budget).MemoryByKind[plural] == 0 {
			t.Errorf("%s cost nothing", plural)
		}
	}
	b.Must(b.addNodes(3))
	b.Must(b.setEach(monitoring.Monitors, 3, `{"name":"m#","on":"linux","ping":{}}`))
	for o := range b.stored() {
		if o.kind.Describe().Only == "" && b.remove(&resource.Request{Force: true}, o.kind, o.name) == nil {
			if kept, fresh := b.use(b.Budget), b.use(catalog.NewBudget(1<<30)); !reflect.DeepEqual(kept, fresh) {
				t.Fatalf("after removing %s: %+v, want %+v", o.name, kept, fresh)
			}
		}
	}
}

func TestLimitedRolesLeaveAReserve(t *testing.T) {
	b := newBudgeted(t, 64<<30)
	if err := b.addNodes(monitoring.MaxPairs/100 - 10); err != nil {
		t.Fatal(err)
	}
	if err := b.setEach(monitoring.Monitors, 79, `{"name":"m#","on":"REGISTERED","ping":{}}`); err != nil {
		t.Fatal(err)
	}
	set := func(name string, limited bool) error {
		doc := fmt.Appendf(nil, `{"name":%q,"on":"REGISTERED","ping":{}}`, name)
		var c resource.Change
		c.Set = append(c.Set, doc)
		return b.change(b.editor(), &resource.Request{Limited: limited}, monitoring.Monitors, c)
	}
	if err := set("last", true); err != nil {
		t.Fatal(err)
	}
	b.refused("last fifth", func() error { return set("reserved", true) })
	if err := set("reserved", false); err != nil {
		t.Errorf("an operator cannot use the reserve: %v", err)
	}
	if err := set("last", true); err != nil {
		t.Errorf("a change that costs nothing: %v", err)
	}
	const dependency = `{"name":"d#","on":["n0"],"parents":["n1"]}`
	for _, half := range []string{"a#", "b#"} {
		if err := b.setEach(alert.Dependencies, 800, strings.Replace(dependency, "#", half, 1)); err != nil {
			t.Fatal(err)
		}
	}
	var c resource.Change
	c.Set = append(c.Set, []byte(strings.Replace(dependency, "#", "", 1)))
	b.refused("limited role is 1600", func() error { return b.change(b.editor(), &resource.Request{Limited: true}, alert.Dependencies, c) })
}

func TestDisableAndSilenceAboveTheBudget(t *testing.T) {
	b := newBudgeted(t, 1<<30)
	for k, fields := range map[resource.Kind]string{
		eventrule.Rules: `"name":"o","event":{"tag":"t"}`,
		kinds.Triggers:  `"name":"o","start":{"unit":"x-other"},"schedule":{"cron":"0 0 * * *"}`,
	} {
		b.SetPeer(1 << 30)
		b.Must(b.setEach(k, 1, `{`+fields+`}`))
		b.SetPeer(1 << 10)
		b.Must(b.setEach(k, 1, `{"disabled":true,`+fields+`}`))
	}
	for revision := 2; revision <= 11; revision++ { // the CLI sends the revision that it has read
		const trigger = `{"name":"o","disabled":%t,"start":{"unit":"x-other"},"schedule":{"cron":"0 0 * * *"},"revision":%d}`
		b.Must(b.setEach(kinds.Triggers, 1, fmt.Sprintf(trigger, revision%2 == 1, revision)))
	}
	const silence = `{"name":"s#","on":["x-web1"],"until":"2027-01-02T00:00:00Z"}`
	b.Must(b.setEach(alert.Silences, 100, silence))
	b.refused("memory", func() error { return b.setEach(alert.Silences, 1000, silence) })
	b.refused("memory", func() error { return b.addNodes(1) })
}
