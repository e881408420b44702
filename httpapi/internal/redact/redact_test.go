package redact

import (
	"testing"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

func TestCaptures(t *testing.T) {
	value := map[string]string{"V": "x"}
	whole := futago.SessionTree{Jobs: []futago.SessionTree{{Runs: []futago.SessionRun{{Node: "web1", Output: value}, {Node: "db2", Output: value}}}}}
	got := Captures(whole, func(node futago.FacilityID) bool { return node == "web1" }).Jobs[0].Runs
	if got[0].Output == nil || got[1].Output != nil || whole.Jobs[0].Runs[1].Output == nil {
		t.Errorf("got %+v from %+v", got, whole)
	}
}

func TestInputs(t *testing.T) {
	value := map[string]string{"message": "of another scope"}
	role := &access.Role{Scopes: []futago.FacilityID{"WEB"}}
	for _, c := range []struct {
		trigger futago.JobTrigger
		shown   bool
	}{{futago.JobTrigger{Kind: "event"}, false}, {futago.JobTrigger{Run: "a~b~1"}, false}, {futago.JobTrigger{Kind: "manual"}, true}} {
		c.trigger.Values = value
		got := Inputs(role, futago.SessionStart{Trigger: c.trigger, Given: value}, "")
		if (got.Given["message"] != futago.Masked) != c.shown || (got.Trigger.Values != nil) != c.shown || value["message"] == futago.Masked {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
	continued := futago.SessionStart{ID: "second", Work: "first", Trigger: futago.JobTrigger{Kind: "manual", Values: value}, Given: value}
	if got := Inputs(role, continued, ""); got.Given["message"] != futago.Masked || got.Trigger.Values != nil {
		t.Errorf("got %+v, want a continuation without the values of its event", got)
	}
	day := futago.SessionStart{ID: "s", Work: "w", Unit: "u", Given: map[string]string{"V": "42"}}
	day.Trigger = futago.JobTrigger{Kind: "manual", Values: map[string]string{"due": "2027-01-05T17:00:00Z"}}
	whole, part := Inputs(role, day, "u"), Inputs(role, day, "c")
	if whole.Given["V"] != "42" || part.Given["V"] != futago.Masked {
		t.Errorf("got %v for a day and %v for a part, which may have a value of another run", whole.Given, part.Given)
	}
}
