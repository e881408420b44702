package catalog_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

func everyObject(s *replicatest.Solo) (all []resource.Target) {
	for _, k := range kinds.All {
		docs, err := s.Records().Scan(s.Context(), k.Describe().Class, record.Range{OnlyNames: true})
		s.Must(err)
		for _, d := range docs {
			if k.Describe().Stores(d.Class, d.Name) {
				all = append(all, resource.Target{Class: d.Class, Name: d.Name})
			}
		}
	}
	return all
}

// usersOfAll lists the references to each object.
func usersOfAll(s *replicatest.Solo, c resource.Catalog, objects []resource.Target) (lines []string) {
	for _, o := range objects {
		links, err := c.Users(s.Context(), c.KindOf(record.Doc{Class: o.Class, Name: o.Name}), o.Name)
		s.Must(err)
		lines = append(lines, fmt.Sprint(o, links))
	}
	return lines
}

// brokenByReading returns the objects with a reference that matches nothing, from the documents alone.
func brokenByReading(s *replicatest.Solo, c resource.Catalog, objects []resource.Target) (broken []string) {
	provided := []resource.Target{{Class: resource.ClassFacility, Name: "ALL"}, {Class: resource.ClassFacility, Name: "linux"}}
	refs := map[string][]resource.Ref{}
	for _, o := range objects {
		k := c.KindOf(record.Doc{Class: o.Class, Name: o.Name})
		doc, err := s.Records().Get(s.Context(), o.Class, o.Name)
		s.Must(err)
		targets, err := k.JSON().Provides(o.Name, doc)
		s.Must(err)
		provided = append(provided, targets...)
		refs[k.Describe().Name+" "+o.Name], err = k.JSON().Refs(doc)
		s.Must(err)
	}
	for object, list := range refs {
		if slices.ContainsFunc(list, func(r resource.Ref) bool { return !slices.ContainsFunc(provided, r.Matches) }) {
			broken = append(broken, object)
		}
	}
	slices.Sort(broken)
	return broken
}

func TestFollowingEqualsFullLoad(t *testing.T) {
	var everBroken, everAdvised int
	for seed := range uint64(3) {
		s := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
		edits, budget := replicatest.NewEdits(s, seed), catalog.NewBudget(1<<30)
		for step := range 100 {
			did := edits.Step()
			compare := func(what, diff string) {
				t.Helper()
				if diff != "" {
					t.Fatalf("seed %d, step %d, %s after %s:\n%s", seed, step, what, did, diff)
				}
			}
			objects, indexed := everyObject(s), catalog.Of(s.Replica(), nil)
			scanning := indexed
			scanning.Find = func(context.Context, resource.Question) ([]resource.Target, error) { return slices.Clone(objects), nil }
			compare("users", gocmp.Diff(usersOfAll(s, scanning, objects), usersOfAll(s, indexed, objects)))

			links, err := indexed.Dangling(t.Context())
			s.Must(err)
			var broken []string
			for _, l := range links {
				broken = append(broken, l.Kind+" "+l.Object)
			}
			slices.Sort(broken)
			compare("broken references", gocmp.Diff(brokenByReading(s, indexed, objects), slices.Compact(broken)))

			advice := func(r *task.Replica) []string {
				st, err := catalog.Reviewed(t.Context(), r)
				s.Must(err)
				return st.Advice
			}
			whole := replicatest.Forgetful(s.Replica())
			compare("advice", gocmp.Diff(advice(whole), advice(s.Replica())))
			compare("budget", gocmp.Diff(catalog.Used(t, catalog.NewBudget(1<<30), whole), catalog.Used(t, budget, s.Replica())))
			compare("monitors of templates", gocmp.Diff(catalog.SharedMonitors(t, whole), catalog.SharedMonitors(t, s.Replica())))
			everBroken += len(links)
			everAdvised += len(advice(whole)) - min(len(links), 11)
		}
	}
	if everBroken == 0 || everAdvised == 0 {
		t.Errorf("the edits have left %d broken references and %d other findings", everBroken, everAdvised)
	}
}
