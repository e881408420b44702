package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/situation"
)

// shareSituations lets live updates share one reading of each kind.
func (c *console) shareSituations() {
	c.situations = map[situation.Kind]*shared[*situation.Site]{}
	for _, kind := range situation.Kinds {
		read := func(ctx context.Context) (*situation.Site, error) {
			return situation.Read(ctx, c.o.Situations(ctx), kind)
		}
		c.situations[kind] = &shared[*situation.Site]{ask: read, now: c.o.Now, rest: 10}
	}
}

// readSingly is for how many objects of a kind a whole page reads only what belongs to each.
const readSingly = 4

// pageSituations reads the situations of a page's first objects one by one, and then each kind at most once.
type pageSituations struct {
	// single has those readings, and readOne makes one. It is nil for a live update, which shares its reading.
	single  map[situation.Kind]map[string]func() (*situation.Site, error)
	readOne func(kind situation.Kind, names ...string) (*situation.Site, error)

	// triggers, if set, are all that the page's single readings can need.
	triggers []futago.TriggerStatus

	sites     map[situation.Kind]func() (*situation.Site, error)
	attribute func([]situation.Condition) error
}

func (c *console) situationsFor(r *http.Request) *pageSituations {
	ctx, whole := r.Context(), r.Header.Get(partHeader) == ""
	s := &pageSituations{sites: map[situation.Kind]func() (*situation.Site, error){}}
	for kind, reading := range c.situations {
		s.sites[kind] = sync.OnceValues(func() (*situation.Site, error) {
			if whole { // it may follow a change
				reading.expire()
			}
			return reading.get(ctx)
		})
	}
	s.attribute = func(list []situation.Condition) error { return situation.Attribute(ctx, c.o.Situations(ctx), list) }
	if whole {
		s.single = map[situation.Kind]map[string]func() (*situation.Site, error){}
		s.readOne = func(kind situation.Kind, names ...string) (*situation.Site, error) {
			c.situations[kind].expire() // no live update may be older than the page
			from := c.o.Situations(ctx)
			if from.Triggers != nil && s.triggers != nil {
				from.Triggers = func(context.Context, record.Range) ([]futago.TriggerStatus, error) { return s.triggers, nil }
			}
			return situation.Read(ctx, from, kind, names...)
		}
	}
	return s
}

// useTriggers gives a unit's page the triggers that it has read, so that each is compiled once. They share one reading.
func (s *pageSituations) useTriggers(list []futago.TriggerStatus) {
	if s.readOne == nil || len(list) == 0 {
		return
	}
	names := make([]string, len(list))
	read := sync.OnceValues(func() (*situation.Site, error) { return s.readOne(situation.Triggers, names...) })
	s.triggers, s.single[situation.Triggers] = list, map[string]func() (*situation.Site, error){}
	for i := range list {
		names[i] = list[i].Name
		s.single[situation.Triggers][names[i]] = read
	}
}

// siteOf returns a reading that has an object.
func (s *pageSituations) siteOf(kind situation.Kind, name string) (*situation.Site, error) {
	read := s.single[kind][name]
	if read == nil && s.readOne != nil && len(s.single[kind]) < readSingly {
		read = sync.OnceValues(func() (*situation.Site, error) { return s.readOne(kind, name) })
		if s.single[kind] == nil {
			s.single[kind] = map[string]func() (*situation.Site, error){}
		}
		s.single[kind][name] = read
	}
	if read == nil {
		read = s.sites[kind]
	}
	return read()
}

// situationView is what the templates situation and situation-notes draw.
type situationView struct {
	// Of is the object's path in the API.
	Of         string
	Conditions []conditionView
	// Delivers says that it is a channel whose last message arrived.
	Delivers bool
	// Unread is why the conditions are not known.
	Unread *futago.Error
}

// Badges has the first of each sort of condition.
func (v situationView) Badges() []conditionView {
	return slices.CompactFunc(slices.Clone(v.Conditions), func(a, b conditionView) bool { return a.Is == b.Is })
}

// Has reports whether a condition holds, at least partly.
func (v situationView) Has(is situation.Word) bool {
	return slices.ContainsFunc(v.Conditions, func(c conditionView) bool { return c.Is == is })
}

type conditionView struct {
	situation.Condition
	MayEnd bool
	// Monitor names the one whose pause holds for a node.
	Monitor string
}

// Word is its name on every page.
func (c conditionView) Word() string {
	switch {
	case c.Is == situation.Maintenance:
		return "in maintenance"
	case c.Partly:
		return "partly " + string(c.Is)
	}
	return string(c.Is)
}

// Look is its colour.
func (c conditionView) Look() string {
	return cmp.Or(map[situation.Word]string{situation.Failing: "bad", situation.Waiting: "poor"}[c.Is], "held")
}

// Others is what else its end ends, as an attribute.
func (c conditionView) Others() string { return strings.Join(c.Also, ", ") }

func (p page) conditionOf(c situation.Condition) conditionView {
	plural, _, caused := strings.Cut(c.Object, "/")
	switch {
	case !caused:
		return conditionView{Condition: c}
	case c.Is == situation.Maintenance:
		return conditionView{Condition: c, MayEnd: p.Caller.Role == futago.RoleAdmin}
	case strings.HasPrefix(c.Object, situation.PausedUses):
		plural = "monitors"
	}
	return conditionView{Condition: c, MayEnd: p.Writes(plural)}
}

func (p page) situationOf(kind situation.Kind, name string, attributed bool) situationView {
	v := situationView{Of: string(kind) + "/" + name}
	if p.situations == nil || p.situations.sites[kind] == nil {
		return v
	}
	site, err := p.situations.siteOf(kind, name)
	if err != nil {
		v.Unread = asError(err)
		return v
	}
	conditions := site.Of(name)
	if attributed {
		_ = p.situations.attribute(conditions) // they hold without their authors
	}
	for _, c := range conditions {
		shown := p.conditionOf(c)
		if monitor, found := strings.CutPrefix(c.Object, string(situation.Monitors)+"/"); found && kind == situation.Nodes {
			shown.Monitor = monitor
		}
		v.Conditions = append(v.Conditions, shown)
	}
	v.Delivers = site.State(name) == string(alert.OK)
	return v
}

// Situation returns that of an object in a row or cell.
func (p page) Situation(kind, name string) situationView {
	return p.situationOf(situation.Kind(kind), name, false)
}

// SilenceOf returns the silences of a node that a row about something else names.
func (p page) SilenceOf(node string) situationView {
	all := p.Situation(string(situation.Nodes), node)
	others := func(c conditionView) bool { return c.Is != situation.Silenced }
	return situationView{Of: all.Of, Conditions: slices.DeleteFunc(all.Conditions, others)}
}

// marksOfNodes returns a page without a body, for the replies that mark nodes and are no pages.
func (c *console) marksOfNodes(r *http.Request, who Caller) page {
	return page{Caller: who, console: c, situations: c.situationsFor(r)}
}

// OwnSituation returns that of the page's own object. It also says who has paused it.
func (p page) OwnSituation(kind, name string) situationView {
	return p.situationOf(situation.Kind(kind), name, true)
}

// situationColumn lets a table's filter find the words of its rows' badges.
func situationColumn[T any](c *console, r *http.Request, kind situation.Kind, name func(T) string) column[T] {
	words := func(T) string { return "" }
	all := c.situationsFor(r)
	if all != nil && all.sites[kind] != nil {
		words = func(row T) string { return badgeWords(all.sites[kind], name(row)) }
	}
	return column[T]{Text: words, Translated: true, NotExported: true}
}

func badgeWords(read func() (*situation.Site, error), name string) string {
	site, err := read()
	if err != nil {
		return "situation unknown"
	}
	var words []string
	for _, c := range site.Of(name) {
		words = append(words, conditionView{Condition: c}.Word())
	}
	return strings.Join(words, ", ")
}

type silenceNotice struct {
	situation.Notice
	Shown conditionView
}

// SilenceNotices returns the silences that the overview reports.
func (p page) SilenceNotices() (list []silenceNotice) {
	if p.situations == nil {
		return nil
	}
	site, err := p.situations.sites[situation.Nodes]()
	if err != nil {
		return nil // the list of nodes reports it
	}
	for _, n := range site.Notices() {
		list = append(list, silenceNotice{n, p.conditionOf(n.Condition)})
	}
	return list
}

// nodesWith are the nodes that have one badge.
type nodesWith struct {
	Badge conditionView
	Nodes []futago.FacilityID
}

// HeldNodes names the reader's nodes by their badges, because a wall has no pointer that would show the title of a cell.
func (p page) HeldNodes() (list []nodesWith) {
	x, err := p.nodes()
	if err != nil {
		return nil // the overview reports it
	}
	for _, id := range x.Nodes(futago.ScopeAll) {
		for _, badge := range p.Situation(string(situation.Nodes), string(id)).Badges() {
			i := slices.IndexFunc(list, func(n nodesWith) bool { return n.Badge.Word() == badge.Word() })
			if i < 0 {
				i, list = len(list), append(list, nodesWith{Badge: badge})
			}
			list[i].Nodes = append(list[i].Nodes, id)
		}
	}
	slices.SortFunc(list, func(a, b nodesWith) int { return cmp.Compare(a.Badge.Word(), b.Badge.Word()) })
	for i := range list {
		list[i].Nodes = byName(list[i].Nodes, func(id futago.FacilityID) futago.FacilityID { return id })
	}
	return list
}
