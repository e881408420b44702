package amapi_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/amapi"
	"github.com/futago/futago/internal/futago"
)

func TestParseMatchers(t *testing.T) {
	for text, want := range map[string]string{
		`team=ops`:                     `[{team ops}]`,
		`{a = "x,y", b=~ c|d , }`:      `[{a x,y} {b =~c|d}]`,
		`a!="say \"hi\"",b!~"\d+\\.x"`: `[{a !=say "hi"} {b !~\d+\.x}]`,
		`"my label"="*", empty=""`:     `[{my label =*} {empty =}]`,
		`{}`:                           `[]`,
		`team`:                         "",
		`a="b`:                         "",
		`a=~"("`:                       "",
	} {
		list, err := amapi.ParseMatchers(text)
		if (err != nil) != (want == "") || err == nil && fmt.Sprint(list) != want {
			t.Errorf("%s: got %v, %v", text, list, err)
		}
	}
}

func FuzzParseMatchers(f *testing.F) {
	f.Add(`{a = "x,\"y", b=~ c|d , }`, "c")
	f.Fuzz(func(t *testing.T, text, value string) {
		list, _ := amapi.ParseMatchers(text)
		var m alert.Matcher
		for _, x := range list {
			if m.Holds(x.Condition, value) == m.Holds(x.Condition.Negated(), value) {
				t.Errorf("%q and its negation agree on %q", x.Condition, value)
			}
		}
	})
}

func TestSilenceRoundTrip(t *testing.T) {
	now := time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)
	posted := amapi.Silence{StartsAt: now, EndsAt: now.Add(time.Hour), CreatedBy: "ann", Matchers: []amapi.Matcher{
		{Name: "job", Value: "db.*", IsRegex: true}, {Name: "job", Value: "db-test", IsEqual: new(false)},
	}}
	s, err := posted.Convert("s", now)
	if err != nil || alert.Silences.Validate(&s) != nil {
		t.Fatal(s, err)
	}
	found, err := amapi.Silences([]alert.Silence{s}, []string{`job=~"db.*"`, `job!="db-test"`}, now)
	if err != nil || len(found) != 1 || len(found[0].Matchers) != 2 || found[0].Status.State != "active" || found[0].CreatedBy != "ann" {
		t.Fatal(found, err)
	}
	amapi.Expire(&s, now)
	if state := amapi.SilenceOf(&s, now).Status.State; state != "expired" || alert.Silences.Validate(&s) != nil {
		t.Errorf("%s: %+v", state, s)
	}

	// Sending it back without its scope would widen it.
	s = alert.Silence{Name: "s", Until: now.Add(time.Hour), On: []futago.FacilityID{"WEB"}, Labels: alert.Matchers{"a": "b"}}
	scoped := amapi.SilenceOf(&s, now)
	everything := amapi.Silence{EndsAt: s.Until, Matchers: []amapi.Matcher{{Name: "a", Value: ".*", IsRegex: true}}}
	for _, refused := range []amapi.Silence{scoped, everything} {
		if _, err := refused.Convert("s", now); err == nil {
			t.Errorf("accepted %+v", refused)
		}
	}
}
