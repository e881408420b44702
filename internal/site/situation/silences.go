package situation

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
)

// silence is one that is in effect.
type silence struct {
	*alert.Silence
	// condition has only what the reader may see.
	condition Condition
	// reach names what it is about: its places, or else its units, its alerts or ALL.
	reach []string
}

// silences indexes those that are in effect.
type silences struct {
	all      []*silence
	unplaced []*silence
	byPlace  map[futago.FacilityID][]*silence
	// own has the nodes and scopes that the reader sees.
	own *node.Index
}

func (x *silences) read(ctx context.Context, from Source, nodes *node.Index, within record.Range) error {
	stored, err := listWithin(ctx, from.Silences, within)
	if err != nil || len(stored) == 0 {
		return err
	}
	var calendars []futago.CalendarState
	if slices.ContainsFunc(stored, func(s alert.Silence) bool { return s.Calendar != "" }) {
		if calendars, err = listOf(ctx, from.Calendars); err != nil {
			return err
		}
	}
	byName := map[string]*futago.CalendarState{}
	for i := range calendars {
		byName[calendars[i].Name] = &calendars[i]
	}
	operates := func(name string) bool { return byName[name] == nil || byName[name].Operates }
	readable, err := x.readOwn(ctx, from, nodes, within)
	if err != nil {
		return err
	}
	x.byPlace = map[futago.FacilityID][]*silence{}
	now := from.Now()
	for i := range stored {
		if s := &stored[i]; s.InEffect(now, operates) {
			x.add(newSilence(s, byName[s.Calendar], from.Whole || readable[s.Name]))
		}
	}
	return nil
}

// readOwn returns the names of the silences that a limited reader sees.
func (x *silences) readOwn(ctx context.Context, from Source, nodes *node.Index, within record.Range) (map[string]bool, error) {
	x.own = nodes
	if from.Whole {
		return map[string]bool{}, nil
	}
	own, err := listWithin(ctx, from.OwnSilences, within)
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	for i := range own {
		names[own[i].Name] = true
	}
	x.own, err = from.OwnNodes(ctx)
	return names, err
}

func newSilence(s *alert.Silence, window *futago.CalendarState, readable bool) *silence {
	c := Condition{Is: Silenced, Until: s.Until}
	if window != nil && !window.ChangesAt.IsZero() && (c.Until.IsZero() || window.ChangesAt.Before(c.Until)) {
		c.Until, c.Recurs = window.ChangesAt, true
	}
	if readable {
		c.By, c.Reason, c.Object = s.Author, s.Comment, alert.Silences.Plural+"/"+s.Name
	}
	var reach []string
	switch {
	case s.Subject != nil:
	case len(s.On) > 0:
		reach = texts(s.On)
	case len(s.Units) > 0:
		reach = s.Units
	case len(s.Alerts) > 0:
		reach = s.Alerts
	default:
		reach = []string{string(futago.ScopeAll)}
	}
	return &silence{s, c, reach}
}

func texts(ids []futago.FacilityID) []string {
	list := make([]string, len(ids))
	for i, id := range ids {
		list[i] = string(id)
	}
	return list
}

func (x *silences) add(s *silence) {
	x.all = append(x.all, s)
	if len(s.Places()) == 0 {
		x.unplaced = append(x.unplaced, s)
	}
	for _, place := range s.Places() {
		x.byPlace[place] = append(x.byPlace[place], s)
	}
}

// placedOn returns the silences that name a node or one of its scopes.
func (x *silences) placedOn(nodes *node.Index, node futago.FacilityID) []*silence {
	if len(x.byPlace) == 0 {
		return nil
	}
	list := slices.Clone(x.byPlace[node])
	for _, scope := range nodes.ScopesOf(node) {
		list = append(list, x.byPlace[scope]...)
	}
	slices.SortFunc(list, func(a, b *silence) int { return cmp.Compare(a.Name, b.Name) })
	return slices.Compact(list)
}

// maxSilences is how many silences one object's conditions have.
const maxSilences = 10

// coverers collects the silences that cover some of an object's alerts.
type coverers struct {
	// best has the highest coverage of each.
	best map[*silence]alert.Coverage
	// whole says that one of them has covered all that it was asked about.
	whole bool
}

func (f *coverers) add(s *silence, c alert.Coverage) {
	if c == alert.CoversNone {
		return
	}
	if f.best == nil {
		f.best = map[*silence]alert.Coverage{}
	}
	f.best[s] = max(f.best[s], c)
	f.whole = f.whole || c == alert.CoversAll
}

// conditions lists the widest and longest silences first. whole says that together they cover all
// of the object's alerts, and also returns what else one of them covers.
func (f *coverers) conditions(whole bool, also func(*silence) []string) (list []Condition) {
	ordered := slices.SortedFunc(maps.Keys(f.best), func(a, b *silence) int {
		return cmp.Or(cmp.Compare(f.best[b], f.best[a]), b.condition.Until.Compare(a.condition.Until), cmp.Compare(a.Name, b.Name))
	})
	for _, s := range ordered[:min(len(ordered), maxSilences)] {
		c := s.condition
		c.Partly = !whole || f.best[s] < alert.CoversAll
		if c.Object != "" {
			c.Also = also(s)
		}
		list = append(list, c)
	}
	return list
}

// besides returns the other entries of a list that selects an object, or else all that its silence is about.
func (s *silence) besides(list []string, name string) []string {
	if len(list) == 0 {
		return s.reach
	}
	return slices.DeleteFunc(slices.Clone(list), func(other string) bool { return other == name })
}

// Notice is a silence in effect, for the overview.
type Notice struct {
	Condition
	// On are its nodes and scopes that the reader sees. Without any, it applies everywhere.
	On []futago.FacilityID
	// Only are the alerts and job units to which it is limited, if the reader may see the silence.
	Only []string
}

// Notices returns the silences that affect the reader's nodes, the widest first. It leaves out
// those of single alerts, whose own rows show them.
func (s *Site) Notices() (list []Notice) {
	for _, x := range s.silences.all {
		n := Notice{Condition: x.condition, On: s.silences.visible(s.nodes, x.On)}
		if x.Subject != nil || len(x.On) > 0 && len(n.On) == 0 {
			continue
		}
		n.Partly = len(x.Alerts)+len(x.Priorities)+len(x.Keys)+len(x.Units)+len(x.Variables)+len(x.Labels)+len(x.Except) > 0
		if n.Object != "" {
			n.Only = slices.Concat(x.Alerts, x.Units)
		}
		list = append(list, n)
	}
	width := func(n Notice) (nodes int) {
		if len(n.On) == 0 {
			return math.MaxInt32
		}
		for _, place := range n.On {
			nodes += len(s.nodes.Nodes(place))
		}
		return nodes
	}
	slices.SortStableFunc(list, func(a, b Notice) int { return width(b) - width(a) })
	return list
}

// visible returns the places that the reader sees, and its own nodes in the other scopes.
func (x *silences) visible(nodes *node.Index, places []futago.FacilityID) (seen []futago.FacilityID) {
	ownNode := func(id futago.FacilityID) bool {
		_, found := x.own.Node(id)
		return found
	}
	for _, place := range places {
		_, ownScope := x.own.Scope(place)
		switch {
		case ownScope || ownNode(place):
			seen = append(seen, place)
		case x.own != nodes: // a scope that the reader does not see may have some of its nodes
			seen = append(seen, slices.DeleteFunc(slices.Clone(nodes.Nodes(place)), func(id futago.FacilityID) bool { return !ownNode(id) })...)
		}
	}
	return seen
}
