package console

import (
	"cmp"
	"slices"
)

// Distances in a graph, in pixels.
const (
	vertexGap = 12
	layerGap  = 17
	wrapWidth = 760 // of a row of unconnected vertices
)

// maxSegments bounds the work of a layout. An edge has one segment for each layer that it descends.
const maxSegments = 2000

// vertex is a box, or, without a width, a point where an edge passes a layer.
type vertex struct {
	width, height float64
	x, y          float64 // of its centre
	layer, place  int
	above, below  []*vertex
}

// layOut arranges a graph from top to bottom by Sugiyama's method. It returns the vertices
// along each edge; an edge that closes a cycle has none. It fails if the graph is too large.
func layOut(all []*vertex, edges [][2]*vertex) (routes [][]*vertex, ok bool) {
	assignLayers(all, edges)
	routes = make([][]*vertex, len(edges))
	segments := 0
	for i, e := range edges {
		if e[0].layer >= e[1].layer {
			continue
		}
		segments += e[1].layer - e[0].layer
		if segments > maxSegments {
			return nil, false
		}
		routes[i] = []*vertex{e[0]}
		for last := e[0]; last != e[1]; {
			next := e[1]
			if next.layer > last.layer+1 {
				next = &vertex{layer: last.layer + 1}
			}
			last.below, next.above = append(last.below, next), append(next.above, last)
			routes[i], last = append(routes[i], next), next
		}
	}
	connected, single := firstOrder(all)
	connected.untangle()
	rows := slices.Concat(connected, single)
	rows.position()
	return routes, true
}

func assignLayers(all []*vertex, edges [][2]*vertex) {
	before, seen := map[*vertex][]*vertex{}, map[*vertex]bool{}
	for _, e := range edges {
		before[e[1]] = append(before[e[1]], e[0])
	}
	var layerOf func(*vertex) int
	layerOf = func(v *vertex) int {
		if !seen[v] {
			seen[v] = true
			for _, p := range before[v] {
				v.layer = max(v.layer, layerOf(p)+1)
			}
		}
		return v.layer
	}
	for _, v := range all {
		layerOf(v)
	}
}

type layers [][]*vertex

// firstOrder is depth first, which keeps chains and trees apart.
func firstOrder(all []*vertex) (connected, single layers) {
	seen, used := map[*vertex]bool{}, float64(wrapWidth)
	var visit func(*vertex)
	visit = func(v *vertex) {
		if seen[v] {
			return
		}
		for len(connected) <= v.layer {
			connected = append(connected, nil)
		}
		seen[v], v.place, connected[v.layer] = true, len(connected[v.layer]), append(connected[v.layer], v)
		for _, next := range v.below {
			visit(next)
		}
	}
	for _, v := range all {
		switch {
		case v.above != nil:
		case v.below != nil:
			visit(v)
		default:
			used += v.width + vertexGap
			if used > wrapWidth {
				single, used = append(single, nil), v.width
			}
			single[len(single)-1] = append(single[len(single)-1], v)
		}
	}
	return connected, single
}

// tangle counts the crossings of edges to two sets of vertices, which should lie left and right.
func tangle(left, right []*vertex) (n int) {
	for _, a := range left {
		for _, b := range right {
			if a.place > b.place {
				n++
			}
		}
	}
	return n
}

func (l layers) crossings() (n int) {
	for _, row := range l {
		for i, left := range row {
			for _, right := range row[i+1:] {
				n += tangle(left.below, right.below)
			}
		}
	}
	return n
}

// untangle sorts each layer by its neighbours, downwards and upwards in turn, and keeps the best order.
func (l layers) untangle() {
	best, fewest := slices.Clone(l), l.crossings()
	for sweep := 0; sweep < 16 && fewest > 0; sweep++ {
		for i := range l {
			if sweep%2 == 1 {
				i = len(l) - 1 - i
			}
			key := func(v *vertex) float64 {
				near, place := [][]*vertex{v.above, v.below}[sweep%2], func(n *vertex) float64 { return float64(n.place) }
				return meanOf(near, v, place) - meanOf(boxes(near), v, place)/1000 // in a tie, towards its long edges
			}
			row := slices.Clone(l[i])
			if sweep%3 == 2 { // tries ties the other way round
				slices.Reverse(row)
			}
			slices.SortStableFunc(row, func(a, b *vertex) int { return cmp.Compare(key(a), key(b)) })
			l.set(i, row)
		}
		if n := l.crossings(); n < fewest {
			best, fewest = slices.Clone(l), n
		}
	}
	for i, row := range best {
		l.set(i, row)
	}
}

func (l layers) set(i int, row []*vertex) {
	l[i] = row
	for place, v := range row {
		v.place = place
	}
}

func meanOf(list []*vertex, otherwise *vertex, value func(*vertex) float64) (mean float64) {
	if len(list) == 0 {
		return value(otherwise)
	}
	for _, v := range list {
		mean += value(v)
	}
	return mean / float64(len(list))
}

func (l layers) position() {
	top := 0.0
	for _, row := range l {
		height, fan := 0.0, 0
		for _, v := range row {
			height, fan = max(height, v.height), max(fan, len(v.above))
			for _, p := range v.above {
				fan = max(fan, len(p.below))
			}
		}
		if fan > 2 { // flat edges need more space
			top += layerGap / 2
		}
		for _, v := range row {
			v.y, v.height = top+height/2, height
		}
		top += height + layerGap
	}
	l.widenChains()
	for _, row := range l {
		align(row, func(v *vertex) []*vertex { return v.above })
	}
	for _, row := range slices.Backward(l) {
		align(row, func(v *vertex) []*vertex { return v.below })
	}
	for _, row := range l {
		align(row, func(v *vertex) []*vertex { return v.above })
	}
}

// widenChains gives a box and its only successor the same width, so that parallel chains are straight.
func (l layers) widenChains() {
	all := slices.Concat(l...)
	for range 2 {
		for _, v := range all {
			if next := boxes(v.below); v.width > 0 && len(next) == 1 && len(boxes(next[0].above)) == 1 {
				v.width = max(v.width, next[0].width)
				next[0].width = v.width
			}
		}
		slices.Reverse(all)
	}
}

func boxes(list []*vertex) []*vertex {
	return slices.DeleteFunc(slices.Clone(list), func(v *vertex) bool { return v.width == 0 })
}

// align moves a row's vertices as close to their neighbours as their order and widths allow.
// Those that would overlap move as one block.
func align(row []*vertex, neighbours func(*vertex) []*vertex) {
	type block struct {
		first         int
		shift, weight float64
	}
	var blocks []block
	packed, right := make([]float64, len(row)), 0.0
	for i, v := range row {
		packed[i], right = right+v.width/2, right+v.width+vertexGap
		near, weight := neighbours(v), 1.0
		if v.width == 0 || len(near) == 0 { // long edges give way
			weight = 0.001
		}
		b := block{i, meanOf(near, v, func(n *vertex) float64 { return n.x }) - packed[i], weight}
		for n := len(blocks) - 1; n >= 0 && blocks[n].shift > b.shift; n-- {
			last := blocks[n]
			b, blocks = block{last.first, (b.shift*b.weight + last.shift*last.weight) / (b.weight + last.weight), b.weight + last.weight}, blocks[:n]
		}
		blocks = append(blocks, b)
	}
	for i, v := range row {
		if len(blocks) > 1 && blocks[1].first == i {
			blocks = blocks[1:]
		}
		v.x = packed[i] + blocks[0].shift
	}
}
