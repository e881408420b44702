package templates

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// checksOf returns the URL and the text of each check that runs on a node.
func (s *site) checksOf(id futago.FacilityID) (checks []string) {
	n, _ := s.Index.Node(id)
	for _, m := range s.Monitors {
		_, enabled := monitoring.NewPolicy(&m).ForNode(s.Index, id)
		own, err := m.UsedBy(id)
		if err != nil {
			s.t.Fatal(err)
		}
		if enabled && slices.Contains(s.Index.Nodes(m.On), id) {
			checks = append(checks, n.Variables["url"]+" "+own.HTTP.Contains)
		}
	}
	return checks
}

// Each site is checked as its own edits say. Site a begins with a copy of the monitor, as earlier releases made it.
func TestEditsConcernOneNode(t *testing.T) {
	type wish struct {
		url, contains string
		paused        bool
	}
	web := find(t, "web-site")
	for seed := range uint64(8) {
		s, r := newSite(t), rand.New(rand.NewPCG(seed, 0))
		s.add(web.Name, Request{Names: []string{"a"}, Values: map[string]string{"url": "http://a.test/", "contains": "old"}})
		wishes := map[futago.FacilityID]wish{"a": {url: "http://a.test/", contains: "old"}}
		for step := range 30 {
			id := []futago.FacilityID{"a", "b", "new"}[r.IntN(3)]
			w := wishes[id]
			request := Request{Names: []string{string(id)}, Action: []Action{Set, Set, Set, Pause, Resume, Drop}[r.IntN(6)]}
			switch request.Action {
			case Drop:
				w = wish{}
			case Pause, Resume:
				w.paused = request.Action == Pause && w.url != ""
			case Set:
				w.url = fmt.Sprintf("http://%s.test/?a&%d", id, step)
				request.Values = map[string]string{"url": w.url}
				switch r.IntN(3) {
				case 0:
					w.contains = fmt.Sprint(`"text" `, step)
					request.Values["contains"] = w.contains
				case 1:
					w.contains = ""
					request.Unset = []string{"contains"}
				}
				p, err := web.Plan(s.Site, request)
				if err != nil || p.Tests[0].HTTP.URL != w.url || p.Tests[0].HTTP.Contains != w.contains || p.Uses[0].Paused != w.paused {
					t.Fatalf("seed %d: want a test of %+v, got %+v, %v", seed, w, p, err)
				}
			}
			wishes[id] = w
			stored := s.add(web.Name, request)
			for id, w := range wishes {
				var want []string
				if w.url != "" && !w.paused {
					want = []string{w.url + " " + w.contains}
				}
				var shown wish
				uses, _ := UsesOf([]Available{*web}, s.Site, id) // the node may not exist yet
				for _, u := range uses {
					shown = wish{u.Values["url"], u.Values["contains"], u.Paused}
				}
				if !slices.Equal(s.checksOf(id), want) || shown != w {
					t.Fatalf("seed %d: after %+v (%s), %s has %q and shows %+v, want %+v", seed, request, stored, id, s.checksOf(id), shown, w)
				}
			}
		}
	}
}

func TestEditsThroughAScope(t *testing.T) {
	s, c := newSite(t), []string{"c"}
	s.add("http", Request{Names: []string{"osaka"}})
	token := map[string]string{"page": "http://c.test/?token=TOKSECRET"}
	for i, step := range []struct {
		Request
		want string
	}{
		{Request{Names: c, Action: Set, Values: map[string]string{"page": "http://c.test/"}}, "http-page-osaka@osaka"},
		{Request{Names: c, Action: Set, Values: token}, "contains a credential"},
		{Request{Names: []string{"a"}, Action: Set, Values: token}, "http-page-a@a"},
		{Request{Names: c, Action: Drop}, "because it is in scope osaka"},
		{Request{Names: []string{"osaka"}, Action: Set, Unset: []string{"page"}}, "cannot be unset"},
		{Request{Names: []string{"osaka"}, Action: Set, Replace: true}, "http-page-osaka@osaka"},
	} {
		got := s.add("http", step.Request)
		if !strings.Contains(got, step.want) {
			t.Errorf("step %d: got %s, want %s", i, got, step.want)
		}
	}
	uses, err := UsesOf(All(nil), s.Site, "c")
	if err != nil || len(uses) != 1 || uses[0].Values["page"] != "http://c.test/" {
		t.Errorf("the node lost its value: %+v, %v", uses, err)
	}
}

func TestEditNamesWhatHidesIt(t *testing.T) {
	s := newSite(t)
	request := Request{Names: []string{"a"}, Action: Set, Values: map[string]string{"url": "http://a.test/", "slow_ms": "900"}}
	s.add("web-site", request)
	s.Monitors[0].Overrides = []monitoring.Override{{On: "both", Disabled: true, Thresholds: monitoring.Thresholds{"latency_ms": {Warning: new(5.0)}}}}
	const want = "monitor web-page is disabled for node a; an override in monitor web-page replaces thresholds.latency_ms.warning of node a"
	got := s.add("web-site", request)
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
