package store

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/store/internal/litedb"
)

func raiseToV4(tx *Tx) error {
	return tx.PutState(clusterversion.StateName, clusterversion.Encode(clusterversion.V4))
}

func TestSeriesByNodeOrLabel(t *testing.T) {
	s := open(t, t.TempDir())
	raise(t, s)
	stored := []samples.Series{
		{ID: 1, Name: "up", Node: "web", Key: `job="a"`},
		{ID: 2, Name: "up", Node: "web", Key: `node="web"`},
		{ID: 3, Name: "up", Node: "db", Key: `node="web"`},
		{ID: 4, Name: "up", Key: `exported_node="web"`},
		{ID: 5, Name: "up", Node: "db", Key: `node="mail"`},
		{ID: 6, Name: "up", Node: "db", Key: `job="web"`},
		{ID: 7, Name: "load", Node: "db", Key: `node="web"`},
	}
	amend(t, s, func(tx *Tx) error { return tx.WriteSamples(&samples.Change{Series: stored}) })
	check := func(t *testing.T) {
		for filter, want := range map[samples.Filter][]uint32{
			{NodeOrLabel: "web"}:                         {1, 2, 3, 4, 7},
			{NodeOrLabel: "web", Name: "up"}:             {1, 2, 3, 4},
			{NodeOrLabel: "web", Name: "up", Node: "db"}: {3},
			{Name: "up"}: {1, 2, 3, 4, 5, 6},
		} {
			var got []uint32
			noError(t, sampleReader{s}.Series(t.Context(), filter, func(found samples.Series) error {
				got = append(got, found.ID)
				return nil
			}))
			slices.Sort(got)
			if !slices.Equal(got, want) {
				t.Errorf("%+v selects %v, want %v", filter, got, want)
			}
		}
	}
	t.Run("without the index", check)
	amend(t, s, raiseToV4)
	t.Run("with the index", check)
}

func TestSeriesByNodeUseIndexes(t *testing.T) {
	s := open(t, t.TempDir())
	amend(t, s, raiseToV4)
	parameter := regexp.MustCompile(`\?\d`)
	for _, name := range []string{"", "up"} {
		sql := parameter.ReplaceAllString(seriesQuery(samples.Filter{NodeOrLabel: "web", Name: name}), "'$0'")
		var plan strings.Builder
		noError(t, s.read(t.Context(), func(ctx context.Context, c *litedb.Conn) error {
			return c.Query(ctx, func(r litedb.Row) error {
				plan.WriteString(r.Text(3) + "\n")
				return nil
			}, "EXPLAIN QUERY PLAN "+sql)
		}))
		for _, index := range []string{"series_by_node", "series_with_node_label"} {
			if !strings.Contains(plan.String(), "SEARCH series USING INDEX "+index) {
				t.Errorf("with the name %q, the plan lacks %s:\n%s", name, index, &plan)
			}
		}
	}
}

func TestVerdictsOfAMonitorUseTheirIndex(t *testing.T) {
	s := open(t, t.TempDir())
	amend(t, s, func(tx *Tx) error {
		return tx.PutState(clusterversion.StateName, clusterversion.Encode(clusterversion.V9))
	})
	stored := []samples.Series{
		{ID: 1, Name: verdictName, Node: "web", Monitor: "a", Type: "monitor"},
		{ID: 2, Name: verdictName, Node: "web", Monitor: "b", Type: "monitor"},
		{ID: 3, Name: verdictName, Node: "web", Monitor: "a"},
	}
	amend(t, s, func(tx *Tx) error { return tx.WriteSamples(&samples.Change{Series: stored}) })
	filter := samples.Filter{Name: verdictName, Monitor: "a", Own: true}
	var got []uint32
	noError(t, sampleReader{s}.Series(t.Context(), filter, func(found samples.Series) error {
		got = append(got, found.ID)
		return nil
	}))
	var plan string
	noError(t, s.read(t.Context(), func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(r litedb.Row) error {
			plan += r.Text(3)
			return nil
		}, "EXPLAIN QUERY PLAN "+regexp.MustCompile(`\?\d`).ReplaceAllString(seriesQuery(filter), "'$0'"))
	}))
	if !slices.Equal(got, []uint32{1}) || !strings.Contains(plan, "USING INDEX verdicts_by_monitor") {
		t.Errorf("got %v by %s", got, plan)
	}
}
