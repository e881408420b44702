package report

import (
	"cmp"
	"slices"
	"sort"
)

// span is a time in milliseconds since 1970, without its end.
type span struct{ from, to int64 }

func (s span) within(limit span) span { return span{max(s.from, limit.from), min(s.to, limit.to)} }

// spans are sorted, and neither overlap nor touch.
type spans []span

// add appends a span that begins no earlier than the last one.
func (list spans) add(s span) spans {
	if s.from >= s.to {
		return list
	}
	if n := len(list); n > 0 && s.from <= list[n-1].to {
		list[n-1].to = max(list[n-1].to, s.to)
		return list
	}
	return append(list, s)
}

func union(lists ...spans) (out spans) {
	all := slices.Concat(lists...)
	slices.SortFunc(all, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for _, s := range all {
		out = out.add(s)
	}
	return out
}

func (list spans) overlapping(s span) spans {
	list = list[sort.Search(len(list), func(i int) bool { return list[i].to > s.from }):]
	return list[:sort.Search(len(list), func(i int) bool { return list[i].from >= s.to })]
}

func (list spans) without(holes spans) (out spans) {
	for _, s := range list {
		for _, hole := range holes.overlapping(s) {
			out, s.from = out.add(span{s.from, hole.from}), hole.to
		}
		out = out.add(s)
	}
	return out
}

func (list spans) length(limit span) (ms int64) {
	for _, s := range list.overlapping(limit) {
		s = s.within(limit)
		ms += s.to - s.from
	}
	return ms
}
