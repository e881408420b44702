package situation_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/situation"
)

// largeSite has scopes of 1,000 nodes with ten monitors each, and one more monitor for each node.
// Every second node is paused, and every fiftieth has a silence.
func largeSite(size int) (from situation.Source, names map[situation.Kind][]string) {
	const perScope, monitorsPerScope = 1000, 10
	now := time.Date(2027, 1, 5, 3, 0, 0, 0, time.UTC)
	var nodes []futago.Node
	var monitors []monitoring.Monitor
	silences := []alert.Silence{{Name: "one-check", Alerts: []string{"shared-0-0"}, Until: now.Add(time.Hour)}}
	scopes, uses := make([]futago.Scope, size/perScope), make([][]monitoring.NodeUse, size/perScope)
	names = map[situation.Kind][]string{}
	for i := range size {
		id, scope, paused := futago.FacilityID(fmt.Sprint("n", i)), i/perScope, i%2 == 0
		nodes = append(nodes, futago.Node{ID: id})
		names[situation.Nodes] = append(names[situation.Nodes], string(id))
		scopes[scope].Nodes = append(scopes[scope].Nodes, id)
		uses[scope] = append(uses[scope], monitoring.NodeUse{Node: id, Paused: paused})
		monitors = append(monitors, monitoring.Monitor{Name: fmt.Sprint("own-", i), On: id, Disabled: paused})
		if i%50 == 0 {
			silences = append(silences, alert.Silence{Name: string(id), On: []futago.FacilityID{id}, Until: now.Add(time.Hour)})
		}
	}
	for i := range scopes {
		scopes[i].ID = futago.FacilityID(fmt.Sprint("S", i))
		for k := range monitorsPerScope {
			monitors = append(monitors, monitoring.Monitor{Name: fmt.Sprintf("shared-%d-%d", i, k), On: scopes[i].ID, Uses: uses[i]})
		}
	}
	for i := range monitors {
		names[situation.Monitors] = append(names[situation.Monitors], monitors[i].Name)
	}
	index := node.New(nodes, scopes)
	return situation.Source{
		Now: func() time.Time { return now }, Whole: true, Silences: listed(silences...), Monitors: listed(monitors...),
		Nodes: func(context.Context) (*node.Index, error) { return index, nil },
	}, names
}

func BenchmarkDescribe(b *testing.B) {
	for _, size := range []int{1000, 10_000} {
		from, names := largeSite(size)
		for _, kind := range []situation.Kind{situation.Nodes, situation.Monitors} {
			b.Run(fmt.Sprint(kind, "/", size), func(b *testing.B) {
				for b.Loop() {
					if _, err := situation.Describe(b.Context(), from, kind, names[kind]); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
