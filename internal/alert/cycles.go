package alert

// vertex is an alert, which leads to its causes, or a cause, which leads to its alerts.
type vertex struct {
	alert *Alert
	cause *cause
}

func (p *policy) leadsTo(v vertex) (next []vertex) {
	switch {
	case v.alert != nil:
		for _, c := range p.blockingOf(v.alert).causes {
			next = append(next, vertex{cause: c})
		}
	case !v.cause.everywhere:
		for _, part := range v.cause.parts {
			for _, a := range part {
				next = append(next, vertex{alert: a})
			}
		}
	}
	p.work += 8 * int64(1+len(next))
	return next
}

// components finds the strongly connected components of a graph on demand, by Tarjan's algorithm.
type components struct {
	marks map[vertex]*mark
	stack []*mark
}

type mark struct {
	low  int // once done, the number of its component
	done bool
}

// of returns the same number for vertices that lead to each other.
func (c *components) of(v vertex, next func(vertex) []vertex) int { return c.visit(v, next).low }

func (c *components) visit(v vertex, next func(vertex) []vertex) *mark {
	if m := c.marks[v]; m != nil {
		return m
	} else if c.marks == nil {
		c.marks = map[vertex]*mark{}
	}
	number, depth := len(c.marks), len(c.stack)
	m := &mark{low: number}
	c.marks[v], c.stack = m, append(c.stack, m)
	for _, w := range next(v) {
		if other := c.visit(w, next); !other.done {
			m.low = min(m.low, other.low)
		}
	}
	if m.low == number {
		for _, member := range c.stack[depth:] {
			member.low, member.done = number, true
		}
		c.stack = c.stack[:depth]
	}
	return m
}
