package cli

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

func TestMonitorReach(t *testing.T) {
	nodes := node.New([]futago.Node{{ID: "blog"}, {ID: "db"}, {ID: "shop"}, {ID: "wiki"}},
		[]futago.Scope{{ID: "WEB", Nodes: []futago.FacilityID{"blog", "shop", "wiki"}}})
	const (
		web    = `"on":"WEB","http":{"url":"{{node.url}}"}`
		paused = web + `,"uses":[{"node":"blog","paused":true}]`
		limit  = web + `,"thresholds":{"certificate_days":{"warning":14`
	)
	for _, c := range []struct{ name, before, after, want string }{
		{"added", "", web, "blog shop wiki"},
		{"removed", web, "", "blog shop wiki"},
		{"unchanged", web, web, ""},
		{"unchanged but for the inferred direction", limit + `,"below":true}}`, limit + `}}`, ""},
		{"shared field", paused, paused + `,"every":"5s"`, "shop wiki"},
		{"one pause", web, paused, "blog"},
		{"one value", web, web + `,"uses":[{"node":"shop","values":{"every":"5s"}}]`, "shop"},
		{"one override", web, web + `,"overrides":[{"on":"wiki","thresholds":{"latency_ms":{"warning":5}}}]`, "wiki"},
		{"narrowed", web, strings.Replace(web, "WEB", "shop", 1), "blog wiki"},
		{"invalid", web, `"on":"WEB","include":"(","thresholds":{"none":{}}`, "blog shop wiki"},
	} {
		change := decodeMonitorChange("m", []byte("{"+c.before+"}"), []byte("{"+c.after+"}"))
		got := strings.Join(change.reach(nodes), " ")
		if got != c.want {
			t.Errorf("%s: reaches %q, want %q", c.name, got, c.want)
		}
	}
}
