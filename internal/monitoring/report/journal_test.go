package report

import (
	"cmp"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

func TestJournalIsReadInPart(t *testing.T) {
	minutes := func(n int) futago.Duration { return futago.Duration(time.Duration(n) * time.Minute) }
	shared := pace{minutes(1), minutes(2), map[futago.FacilityID]futago.Duration{"a.example": minutes(3), "a": minutes(4)}, []futago.FacilityID{"a", "b"}}
	whole := replaced{
		At: time.Unix(1000, 0).UTC(), Silences: map[string]*alert.Silence{"new": nil, "old": {Name: "old"}}, Nodes: []futago.FacilityID{"gone"},
		Monitors: map[string]pace{"shared": shared, "other": {Every: minutes(5)}}, Moves: []Move{{}},
		Uses: map[string]map[futago.FacilityID]ownPace{"shared": {"a": {Paused: true}}},
	}
	doc, err := json.Marshal(whole)
	if err != nil {
		t.Fatal(err)
	}
	for node, want := range map[futago.FacilityID]pace{
		"":          shared,
		"a.example": {minutes(1), minutes(2), map[futago.FacilityID]futago.Duration{"a.example": minutes(3)}, nil},
		"b":         {minutes(1), minutes(2), nil, []futago.FacilityID{"b"}},
	} {
		whole.Monitors = map[string]pace{"shared": want}
		got, err := interest{[]string{"shared"}, node}.decode(doc)
		if err != nil || !reflect.DeepEqual(got, whole) {
			t.Errorf("for %q: got %+v, %v", node, got, err)
		}
	}
}

// The journal gives each node the pace that it had, whether an entry has all nodes or only those that changed.
func TestJournalKeepsEachNodesPace(t *testing.T) {
	nodes := []futago.FacilityID{"a", "b", "c"}
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		log := &recordtest.Memory{}
		var history []monitoring.Monitor // one for each second
		m := monitoring.Monitor{Name: "m", Every: futago.Duration(time.Hour), Timeout: futago.Duration(time.Second), Ping: &monitoring.Ping{}}
		for second := range int64(40) {
			version := []clusterversion.Version{clusterversion.V8, clusterversion.V9, clusterversion.V9}[rng.IntN(3)]
			changesAll := rng.IntN(6) == 0
			m.Uses = slices.Clone(m.Uses)
			if changesAll {
				m.Every += futago.Duration(time.Minute)
			} else {
				m.SetUse(monitoring.NodeUse{Node: nodes[rng.IntN(3)], Paused: rng.IntN(2) == 0, Values: map[string]string{"every": []string{"", "2m", "3m"}[rng.IntN(3)]}})
			}
			b, err := record.Begin(t.Context(), log, record.Configuration)
			err = errors.Join(err, monitoring.Monitors.Records().Put(&b, m.Name, m), Journal(t.Context(), log, &b, version, time.Unix(second, 0), nil))
			if err = errors.Join(err, log.Write(t.Context(), b)); err != nil {
				t.Fatal(err)
			}
			entry := string(b.Writes[len(b.Writes)-1].Value)
			if len(b.Writes) == 2 && strings.Contains(entry, `"monitors"`) != (changesAll || version < clusterversion.V9) {
				t.Fatalf("seed %d, version %d: the journal has %s", seed, version, entry)
			}
			history = append(history, m)
		}
		for _, node := range nodes {
			in := []interest{{}, {[]string{"m"}, node}}[seed%2]
			p, err := loadPast(t.Context(), log, span{0, 40_000}, objects{monitors: []monitoring.Monitor{m}, journal: in})
			if err != nil {
				t.Fatal(err)
			}
			for second := range history {
				at, want := int64(second)*1000, paceOf(&history[second])
				every, _ := p.paces["m"].on(node).at(at)
				paused := p.paces["m"].paused(node).length(span{at, at + 1000}) > 0
				if every != cmp.Or(want.Nodes[node], want.Every).D().Milliseconds() || paused != slices.Contains(want.Paused, node) {
					t.Fatalf("seed %d, %s at %d s: every %d ms, paused %v; want %+v", seed, node, second, every, paused, want)
				}
			}
		}
	}
}
