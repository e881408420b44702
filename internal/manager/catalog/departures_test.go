package catalog_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

const tree = `{"nodes":[{"id":"a","platform":"linux"},{"id":"b"},{"id":"c"}],
	"scopes":[{"id":"TOP","nodes":["c"]},{"id":"MID","parent":"TOP"},{"id":"LOW","parent":"MID","nodes":["a","b","c"]},{"id":"SPARE"}]}`

func newTree(t *testing.T) site {
	s := site{replicatest.NewSolo(t, siteTime)}
	s.Must(s.merge(&resource.Request{}, tree))
	s.Must(s.set(&resource.Request{}, monitoring.Monitors, `[{"name":"ping","on":"TOP","ping":{}},{"name":"os","on":"linux","ping":{}}]`))
	return s
}

func (s site) merge(r *resource.Request, text string) error {
	_, err := editorFor(s.Editor(), r).ChangeRepository(s.Context(), func(e *node.Edit) error {
		return e.Import(decode[futago.Repository](s, text), false)
	})
	return err
}

func TestRemovingAChildScopeThatIsUsedThroughItsParent(t *testing.T) {
	const effect = `this takes nodes a and b out of scope "TOP", so monitor "ping" no longer applies there`
	s := newTree(t)
	err := s.remove(&resource.Request{}, kinds.Scopes, "LOW")
	if futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(fmt.Sprint(err), effect) {
		t.Errorf("without force: %v", err)
	}
	for _, r := range []*resource.Request{{Force: true, DryRun: true}, {Force: true}} {
		s.Must(s.remove(r, kinds.Scopes, "LOW"))
		if !slices.Equal(r.Notes, []string{effect}) {
			t.Errorf("with force: %q", r.Notes)
		}
	}
	s.Must(s.remove(&resource.Request{}, kinds.Scopes, "MID")) // it has no nodes
}

func TestNodesThatLeaveAUsedScopeAreReported(t *testing.T) {
	for change, want := range map[string]string{
		`{"scopes":[{"id":"LOW","parent":"MID","nodes":["a"]}]}`:                                           `this takes node b out of scope "TOP", so monitor "ping" no longer applies there`,
		`{"scopes":[{"id":"MID","parent":"SPARE"}]}`:                                                       `this takes nodes a and b out of scope "TOP", so monitor "ping" no longer applies there`,
		`{"nodes":[{"id":"a","platform":"windows"}]}`:                                                      `this takes node a out of scope "linux", so monitor "os" no longer applies there`,
		`{"scopes":[{"id":"LOW","parent":"TOP","nodes":["a","b"]}]}`:                                       ``,
		`{"scopes":[{"id":"LOW","parent":"MID","nodes":["a"]},{"id":"MID","parent":"TOP","nodes":["b"]}]}`: ``,
	} {
		s, r := newTree(t), &resource.Request{}
		s.Must(s.merge(r, change))
		if strings.Join(r.Notes, "\n") != want {
			t.Errorf("%s: %q", change, r.Notes)
		}
	}
	s, r := newTree(t), &resource.Request{}
	s.Must(s.remove(r, kinds.Nodes, "b"))
	if len(r.Notes) > 0 {
		t.Errorf("a removed node: %q", r.Notes)
	}
}

func TestRemovingTheLastNodeOfAUsedScope(t *testing.T) {
	s, r := newTree(t), &resource.Request{}
	s.Must(s.remove(r, kinds.Nodes, "b"))
	s.Must(s.remove(r, kinds.Nodes, "c"))
	s.Must(s.remove(r, kinds.Nodes, "a"))
	if want := `this leaves scope "TOP" without nodes for monitor "ping"`; !slices.Equal(r.Notes, []string{want}) {
		t.Errorf("got %q", r.Notes)
	}
}
