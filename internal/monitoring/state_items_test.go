package monitoring

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func TestNewItemsAreMergedWithTheKnownOnes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var s State
	seen := map[string]int{}
	for round := range 30 {
		var r Result
		for range round {
			r = append(r, Item{Key: strconv.Itoa(random.IntN(200))})
		}
		s.addItems(r)
		for _, item := range r {
			s.find(item.Key).streak++
			seen[item.Key]++
		}
		var keys []string
		for _, i := range s.items {
			keys = append(keys, i.last.Key)
			if i.streak != seen[i.last.Key] {
				t.Fatalf("round %d: item %s was seen %d times, want %d", round, i.last.Key, i.streak, seen[i.last.Key])
			}
		}
		if want := slices.Sorted(maps.Keys(seen)); !slices.Equal(keys, want) {
			t.Fatalf("round %d: keys %v, want %v", round, keys, want)
		}
	}
}
