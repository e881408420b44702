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
	out = all[:0]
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
	if len(holes) == 0 {
		return list
	}
	for _, s := range list {
		for _, hole := range holes.overlapping(s) {
			out, s.from = out.add(span{s.from, hole.from}), hole.to
		}
		out = out.add(s)
	}
	return out
}

func (list spans) length(limit span) (ms int64) {
	if len(list) > 1 {
		list = list.overlapping(limit)
	}
	for _, s := range list {
		s = s.within(limit)
		ms += max(s.to-s.from, 0)
	}
	return ms
}

// joined returns a copy in which neighbours are one span, unless a separator lies between them.
func (list spans) joined(separators ...spans) (out spans) {
	for i, s := range list {
		separates := func(by spans) bool { return by.length(span{list[i-1].to, s.from}) > 0 }
		if i > 0 && !slices.ContainsFunc(separators, separates) {
			s.from = list[i-1].to
		}
		out = out.add(s)
	}
	return out
}
