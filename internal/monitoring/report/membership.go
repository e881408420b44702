package report

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/node"
)

// maxMoves bounds the memberships that the journal records for one change.
const maxMoves = 2000

// Move is a node that joins or leaves a scope.
type Move struct {
	Node  futago.FacilityID `json:"node"`
	Scope futago.FacilityID `json:"scope"`
	Left  bool              `json:"left,omitempty"`
}

// Moves returns those of a change. A new node has no past, and a new scope has that of its members.
func Moves(before *node.Index, c futago.RepositoryChange) (moves []Move) {
	changed := slices.Clone(c.Remove)
	for i := range c.Scopes {
		changed = append(changed, c.Scopes[i].ID)
	}
	if len(changed) == 0 {
		return nil
	}
	after := before.Updated(c, 0, time.Time{})
	var nodes []futago.FacilityID
	for _, id := range changed {
		nodes = append(nodes, before.Nodes(id)...)
		nodes = append(nodes, after.Nodes(id)...)
	}
	slices.Sort(nodes)
	for _, node := range slices.Compact(nodes) {
		_, existed := before.Node(node)
		if existed && len(moves) < maxMoves {
			moves = append(moves, movesOf(node, before, after)...)
		}
	}
	return moves
}

func movesOf(node futago.FacilityID, before, after *node.Index) (moves []Move) {
	was, is := before.ScopesOf(node), after.ScopesOf(node)
	for _, scope := range slices.Concat(was, is) {
		left := !slices.Contains(is, scope)
		if !left && slices.Contains(was, scope) {
			continue
		}
		_, existed := before.Scope(scope)
		_, stays := after.Scope(scope)
		if existed && stays {
			moves = append(moves, Move{node, scope, left})
		}
	}
	return moves
}

// pastMove is a move with its time in milliseconds.
type pastMove struct {
	Move
	at int64
}

// absences returns the times outside a scope of each node that has joined or left it.
func (p *past) absences(scope futago.FacilityID) map[futago.FacilityID]spans {
	absent := map[futago.FacilityID]spans{}
	for _, m := range p.moves {
		if m.Scope != scope {
			continue
		}
		times, later := absent[m.Node]
		if !later && m.Left {
			times = spans{p.period}
		}
		until := spans{{p.period.from, m.at}}
		if m.Left {
			absent[m.Node] = times.without(until)
		} else {
			absent[m.Node] = union(times, until)
		}
	}
	return absent
}

// withFormerMembers extends a scope's source to the nodes that have left it.
func (b *builder) withFormerMembers(within timeseries.Source) timeseries.Source {
	b.absent = b.past.absences(b.On)
	member := within.Visible
	within.Visible = func(id futago.FacilityID) bool {
		_, moved := b.absent[id]
		return member(id) || moved && b.visible(id)
	}
	return within
}
