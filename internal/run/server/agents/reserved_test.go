package agents

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// Nodes A2 and X2 are another site's, with the names and addresses of A and of X, which moves between hosta and hostb.
func TestTokenReservesItsNodes(t *testing.T) {
	type nodes = []futago.FacilityID
	for name, c := range map[string]struct {
		tokens  map[string]nodes // of offline agents, by host name
		want    nodes
		problem string
	}{
		"no token":                      {nil, nodes{"A", "X", "A2", "X2"}, ""},
		"the other site has tokens":     {map[string]nodes{"hosta": {"A2", "X2"}, "hostb": {"X2"}}, nodes{"A", "X"}, ""},
		"only the pair's other host":    {map[string]nodes{"hosta": {"A2", "X2"}, "hostb": {"B", "X"}}, nodes{"A", "X"}, ""},
		"a host of another name":        {map[string]nodes{"renamed": {"A2"}}, nodes{"A", "X", "X2"}, ""},
		"a third site, or a new system": {map[string]nodes{"hosta": {"A", "X", "A2", "X2"}}, nil, "futago agents remove token-hosta"},
	} {
		w := &enrolledWorld{world: newWorld()}
		for _, twin := range []futago.Node{w.nodes[0], w.nodes[2]} {
			twin.ID += "2"
			w.nodes = append(w.nodes, twin)
		}
		for host, named := range c.tokens {
			w.enrolled = append(w.enrolled, futago.Agent{ID: "token-" + host, Name: host, KnownAs: []string{host}, Facilities: named})
		}
		l := w.list()
		l.o.Index = w
		h := newHost(t, w.world, l, "hosta", "192.0.2.1", "192.0.2.9")
		got, problem := l.mayServe(h.Agent, h.poll)
		if !slices.Equal(got, c.want) || !strings.Contains(problem, c.problem) || (problem == "") != (c.problem == "") {
			t.Errorf("%s: it serves %v: %s", name, got, problem)
		}
	}
}
