package templates

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/yamljson"
)

// Sites' monitors are compared with these files, so a change would count as their own edit.
func TestReleasedVersionsNeverChange(t *testing.T) {
	for version, want := range map[string]string{"1": "eccba473c430e450", "2": "58fa65cb6761308b", "3": "ee50f8b6491057ff"} {
		text, err := shippedFiles.ReadFile("shipped/" + version + ".yaml")
		if got := fmt.Sprintf("%.8x", sha256.Sum256(text)); err != nil || got != want {
			t.Errorf("version %s has the hash %s (%v); put the changed template into the file of the next version", version, got, err)
		}
	}
}

// Each shipped template can be updated from each of its versions, and keeps its parameters.
func TestEveryVersionUpdatesToTheNewest(t *testing.T) {
	for name, h := range shipped() {
		newest := &h[len(h)-1]
		for _, old := range h {
			s := newSite(t)
			s.plan(&old, Request{Names: []string{"osaka"}})
			installed := Lookup(Library{}.Available(s.Monitors), name)
			plan, err := installed.Upgrade(s.Site)
			after := newest.monitorsIn(plan.monitorsAfter(s.Monitors))["osaka"]
			if err != nil || len(plan.Warnings) > 0 || len(after) != len(newest.Monitors) {
				t.Errorf("%s from version %s: %d monitors, %q, %v", name, old.Version, len(after), plan.Warnings, err)
			}
			if slices.ContainsFunc(old.parameterNames(), func(p string) bool { return !newest.hasParameter(p) }) {
				t.Errorf("%s has lost a parameter of version %s", name, old.Version)
			}
		}
	}
}

func TestUpgradeKeepsWhatTheSiteHasChanged(t *testing.T) {
	var h history
	for i, doc := range []string{
		`{name: t, parameters: [{name: port, sets: [one.tcp.port]}], monitors: [{name: one, tcp: {port: 1}}]}`,
		`{name: t, parameters: [{name: port, sets: [one.tcp.port]}], monitors: [{name: one, confirm: 3, every: 2m, tcp: {port: 1}}, {name: two, ping: {}}]}`,
	} {
		definition, err := yamljson.ReadOne[Template]([]byte(doc))
		if err != nil {
			t.Fatal(err)
		}
		h = append(h, available(definition, fmt.Sprint(i+1), true))
	}
	s := newSite(t)
	installed := func(l Library) *Available { return &l.available(map[string]history{"t": h}, s.Monitors)[0] }
	recorded := Library{}
	if installed(recorded).Version != "2" {
		t.Error("a new site gets the newest version")
	}

	s.plan(&h[0], Request{Names: []string{"a"}, Action: Set, Values: map[string]string{"port": "9"}})
	s.Monitors[0].Description = "edited"
	s.Monitors[0].Confirm = 2
	s.plan(&h[0], Request{Names: []string{"b", "osaka"}, Action: Set})

	plan, err := installed(recorded).Upgrade(s.Site)
	if err != nil {
		t.Fatal(err)
	}
	s.Monitors = plan.monitorsAfter(s.Monitors)
	one := s.monitor("one")
	if one.Confirm != 2 || one.Every == 0 || one.Description != "edited" || one.UseOf("a").Values["tcp.port"] != "9" || s.monitor("two") == nil || s.monitor("two-osaka") == nil {
		t.Errorf("after the update: %+v", s.Monitors)
	}
	if again, err := installed(recorded).Upgrade(s.Site); err != nil || len(again.Monitors) > 0 {
		t.Errorf("a second upgrade writes %+v, %v", again.Monitors, err)
	}
}

func TestOriginsOfEarlierMonitors(t *testing.T) {
	ssh := find(t, "ssh").Template
	twin := ssh
	twin.Name = "our-ssh"
	s := newSite(t)
	shared, _ := ssh.Render("our-ssh", nil)
	onScope, _ := ssh.Render("osaka", nil)
	onScope[0].Name = "ssh-port-osaka"
	byHand := monitoring.Monitor{Name: "switch-ping", On: "both", Ping: &monitoring.Ping{}}
	s.Monitors = slices.Concat(shared, onScope, []monitoring.Monitor{byHand})
	got := s.InferOrigins([]Template{twin}).Monitors
	if got[0].From.Owner() != "our-ssh" || got[1].From.Owner() != "" || len(got[1].From.Candidates) != 2 || got[2].From != nil {
		t.Errorf("got %+v, %+v and %+v; want the scope's template, two candidates and no origin", got[0].From, got[1].From, got[2].From)
	}
}

func TestFilesUpdateAnEarlierShippedVersionOnlyAfterTheUpgrade(t *testing.T) {
	for _, isUpgraded := range []bool{false, true} {
		s := newSite(t)
		s.plan(&shipped()["snmp-health"][0], Request{Names: []string{"osaka"}})
		all := Library{}.Available(s.Monitors)
		f := Files{
			Stored:     NewSurvey(all, s.Site),
			Index:      s.Index,
			Available:  all,
			IsUpgraded: func() bool { return isUpgraded },
		}
		writes, err := f.Derive(&s.Site)
		if err != nil || (len(writes.Monitors) > 0) != isUpgraded {
			t.Errorf("upgraded %v: %d monitors are written, %v", isUpgraded, len(writes.Monitors), err)
		}
		for _, m := range writes.Monitors {
			if m.From.Version != Lookup(all, "snmp-health").Version {
				t.Errorf("monitor %s has version %s", m.Name, m.From.Version)
			}
		}
	}
}
