package node

import (
	"hash/maphash"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
)

const shards = 256

// shardSeed only places keys. No result depends on it.
var shardSeed = maphash.MakeSeed()

// table is a copy-on-write map: a fork shares each shard until it first writes to it.
type table[K comparable, V any] struct {
	shards [shards]map[K]V
	owned  [shards]bool
}

// fork returns a writable copy. The original must not be written afterwards.
func (t *table[K, V]) fork() *table[K, V] {
	if t == nil {
		return &table[K, V]{}
	}
	return &table[K, V]{shards: t.shards}
}

func (t *table[K, V]) get(key K) (v V) {
	if t == nil {
		return v
	}
	return t.shards[maphash.Comparable(shardSeed, key)%shards][key]
}

// writable returns this table's own copy of the key's shard.
func (t *table[K, V]) writable(key K) map[K]V {
	i := maphash.Comparable(shardSeed, key) % shards
	if !t.owned[i] {
		own := make(map[K]V, len(t.shards[i]))
		maps.Copy(own, t.shards[i])
		t.shards[i], t.owned[i] = own, true
	}
	return t.shards[i]
}

// idList is sorted and has no duplicates.
type idList = []futago.FacilityID

// listChange collects the changes of one idList, which is then copied only once.
type listChange struct{ add, remove idList }

func (c listChange) with(id futago.FacilityID, add bool) listChange {
	if add {
		c.add = append(c.add, id)
	} else {
		c.remove = append(c.remove, id)
	}
	return c
}

// apply removes, then adds. It does not modify old.
func (c listChange) apply(old idList) idList {
	slices.Sort(c.add)
	slices.Sort(c.remove)
	if slices.Equal(c.add, c.remove) {
		return old
	}
	if len(c.remove) > 0 {
		old = slices.DeleteFunc(slices.Clone(old), func(id futago.FacilityID) bool { return contains(c.remove, id) })
	}
	out := make(idList, 0, len(old)+len(c.add))
	for _, id := range slices.Compact(c.add) {
		at, found := slices.BinarySearch(old, id)
		out, old = append(out, old[:at]...), old[at:]
		if !found {
			out = append(out, id)
		}
	}
	return slices.Clip(append(out, old...))
}

func contains(list idList, id futago.FacilityID) bool {
	_, found := slices.BinarySearch(list, id)
	return found
}

// listChanges collects changes to a table of lists.
type listChanges[K comparable] map[K]listChange

func (c listChanges[K]) note(key K, id futago.FacilityID, add bool) { c[key] = c[key].with(id, add) }

func (c listChanges[K]) apply(old *table[K, idList]) *table[K, idList] {
	if len(c) == 0 {
		return old
	}
	t := old.fork()
	for key, change := range c {
		shard := t.writable(key)
		if list := change.apply(shard[key]); len(list) > 0 {
			shard[key] = list
		} else {
			delete(shard, key)
		}
	}
	return t
}
