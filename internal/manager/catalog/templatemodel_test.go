package catalog_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// The model says which checks should run. It knows nothing of origins, scopes or monitors' names.

// The nodes that use templates. One always has a value that needs copies, and one is in the site's scope.
const (
	copiedNode futago.FacilityID = "k"
	scopedNode futago.FacilityID = "c"
)

// sitesScope is a template's name, and that of a scope of the site's with a job, a route and these nodes.
const (
	sitesScope = "theirs"
	sitesNodes = "[a c]"
)

var modelNodes = []futago.FacilityID{"a", "b", copiedNode}

// definition is a template with one or two TCP checks. Its parameter sets the port of the first.
type definition struct {
	member, parameter string
	port              int
	// second is the port of the other check, or 0.
	second int
}

func (d definition) json(name string) string {
	monitors := fmt.Sprintf(`{"name":%q,"confirm":2,"tcp":{"port":%d}}`, d.member, d.port)
	if d.second != 0 {
		monitors += fmt.Sprintf(`,{"name":"second","confirm":2,"tcp":{"port":%d}}`, d.second)
	}
	return fmt.Sprintf(`{"name":%q,"down":%q,"monitors":[%s],"parameters":[{"name":%[4]q,"sets":["%[2]s.tcp.port"]},{"name":"confirm","sets":["%[2]s.confirm"]}]}`,
		name, d.member, monitors, d.parameter)
}

type modelUse struct {
	port   int // 0 without a value of its own
	paused bool
	// overridden says that the first check has an override for the node.
	overridden bool
}

type namedUse struct {
	definition
	use modelUse
}

type modelTemplate struct {
	definition
	uses map[futago.FacilityID]modelUse
	// shared, scoped and copied are the definitions that run for each sort of node, or nil.
	shared, scoped *definition
	copied         map[futago.FacilityID]*definition
	// named has the nodes' uses for a second service.
	named map[futago.FacilityID]*namedUse
	// standalone says that the site has a scope of its name.
	standalone bool
	// disabled says that the first shared check was disabled by hand.
	disabled bool
}

type model struct {
	templates map[string]*modelTemplate
	// others are the checks that no edit of a template may touch.
	others []string
}

func check(node futago.FacilityID, port int) string { return fmt.Sprint(node, " tcp ", port) }

const withOverride = " with an override"

func (t *modelTemplate) copies(node futago.FacilityID) bool {
	return node == copiedNode || t.standalone
}

func (t *modelTemplate) use(node futago.FacilityID, u modelUse) {
	t.uses[node] = u
	if t.copies(node) {
		t.copied[node] = cmp.Or(t.copied[node], new(t.definition))
	} else {
		t.shared = cmp.Or(t.shared, new(t.definition))
	}
}

func (t *modelTemplate) drop(node futago.FacilityID) {
	delete(t.uses, node)
	delete(t.copied, node)
}

func (t *modelTemplate) follow() {
	if t.shared != nil && t.shared.member != t.member {
		t.disabled = false
	}
	for _, running := range slices.AppendSeq([]*definition{t.shared, t.scoped}, maps.Values(t.copied)) {
		if running != nil {
			*running = t.definition
		}
	}
	for _, u := range t.named {
		u.definition = t.definition
	}
}

// hasSharingNodes reports whether a node uses the shared checks.
func (t *modelTemplate) hasSharingNodes() bool { return len(t.uses) > len(t.copied) }

func (d *definition) checks(node futago.FacilityID, u modelUse, firstDisabled bool) (list []string) {
	first := check(node, cmp.Or(u.port, d.port))
	if u.overridden {
		first += withOverride
	}
	if !firstDisabled {
		list = append(list, first)
	}
	if d.second != 0 {
		list = append(list, check(node, d.second))
	}
	return list
}

func (m *model) checks() []string {
	list := slices.Clone(m.others)
	for _, t := range m.templates {
		if t.scoped != nil {
			list = append(list, t.scoped.checks(scopedNode, modelUse{}, false)...)
		}
		for node, u := range t.named {
			if !u.use.paused {
				list = append(list, u.checks(node, u.use, false)...)
			}
		}
		for node, u := range t.uses {
			switch {
			case u.paused:
			case t.copies(node):
				list = append(list, t.copied[node].checks(node, u, false)...)
			default:
				list = append(list, t.shared.checks(node, u, t.disabled)...)
			}
		}
	}
	slices.Sort(list)
	return list
}
