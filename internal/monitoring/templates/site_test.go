package templates

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

func (s *site) monitor(name string) *monitoring.Monitor {
	i := slices.IndexFunc(s.Monitors, func(m monitoring.Monitor) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	return &s.Monitors[i]
}

func TestSiteMonitor(t *testing.T) {
	s := newSite(t)
	s.add("web-site", Request{Names: []string{"a"}, Values: map[string]string{"url": "https://a/", "contains": "x"}}) // a copy, as earlier releases made it
	s.add("web-site", Request{Names: []string{"b"}, Values: map[string]string{"url": "https://b/"}, Action: Set})
	s.add("web-site", Request{Names: []string{"c"}, Values: map[string]string{"url": "https://c/"}, Action: Set})
	s.Monitors = append(s.Monitors,
		monitoring.Monitor{Name: "web-page-b", On: "b", Ping: &monitoring.Ping{}},
		monitoring.Monitor{Name: "web-page-c", On: "d", HTTP: &monitoring.HTTP{}})
	for node, want := range map[futago.FacilityID]string{"a": "web-page-a", "b": "web-page", "c": "web-page", "d": "", "gone": ""} {
		got := NewSurvey(Library{}.Available(s.Monitors), s.Site).SiteMonitor(node)
		if got != want {
			t.Errorf("node %s has %q, want %q", node, got, want)
		}
	}
}

func TestSiteSettingsInFilesAndAfterAMove(t *testing.T) {
	s := newSite(t)
	settings := &monitoring.HTTPSettings{User: "u", Password: futago.Masked}
	s.add("web-site", Request{Names: []string{"a"}, Values: map[string]string{"url": "https://a/"}, Action: Set, HTTP: settings})
	survey := NewSurvey([]Available{*find(t, "web-site")}, s.Site)

	exported := *s.monitor("web-page")
	Export{survey}.Monitor(&exported)
	silent := exported
	silent.Uses = nil
	(&Files{Stored: survey}).Revise(&silent, nil)
	for what, m := range map[string]monitoring.Monitor{"an export": exported, "a file without uses": silent} {
		own := m.UseOf("a").HTTP
		if own == nil || own.Server != "https://a" || own.Password != futago.Masked {
			t.Errorf("%s has %+v", what, own)
		}
	}

	got := s.add("web-site", Request{Names: []string{"a"}, Values: map[string]string{"url": "https://other/"}, Action: Set})
	if !strings.Contains(got, "are only for https://a") {
		t.Errorf("a move to another server gives no warning: %s", got)
	}
}
