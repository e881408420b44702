package node_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
)

func TestRegistrar(t *testing.T) {
	x := plant()
	rules := []futago.RegistrationRule{
		{Subnet: netip.MustParsePrefix("10.1.0.0/16"), HostName: "web*", ID: "auto-{nnn}", Scopes: ids{"WEB"}},
		{Subnet: netip.MustParsePrefix("10.0.0.0/8"), Platform: futago.PlatformOther},
		{Subnet: netip.MustParsePrefix("192.0.2.0/24")},
	}
	if err := x.CheckRules(rules); err != nil {
		t.Fatal(err)
	}
	e := x.Edit()
	r := e.Registrar(rules)
	for _, c := range []struct {
		poll futago.AgentPoll
		want futago.FacilityID
		err  string
	}{
		{hostPoll("Web7.example.com", "172.17.0.1", "10.1.0.7"), "auto-001", ""},
		{hostPoll("web8", "10.1.0.8"), "auto-002", ""},
		{hostPoll("web7.example.com", "10.1.0.7"), "", "at the same time"},
		{hostPoll("mail.example.com", "10.1.0.9", "10.2.0.9"), "mail", ""},
		{hostPoll("web9", "10.2.0.7"), "web9", ""},
		{hostPoll("stranger", "198.51.100.1"), "", ""},
		{hostPoll("new", "192.0.2.12"), "", "node web2 has an address of this host"},
		{hostPoll("web1", "10.1.0.10"), "", "node web1 has the name of this host"},
		// Another host's address outside the rule's subnet says nothing.
		{hostPoll("new2", "192.0.2.12", "10.2.0.8"), "new2", ""},
		{hostPoll("SHOP", "10.2.0.11"), "shop", ""},
	} {
		c.poll.Platform = futago.PlatformLinux
		got, err := r.Add(&c.poll)
		if got != c.want || (err != nil) != (c.err != "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%v: %q, %v; want %q", c.poll.HostNames, got, err, c.want)
		}
	}
	c, err := e.Change()
	if err != nil {
		t.Fatal(err)
	}
	after := apply(x, c)
	if d := cmp.Diff(ids{"auto-001", "auto-002", "web1", "web2"}, after.Nodes("WEB")); d != "" {
		t.Error(d)
	}
	n, _ := after.Node("auto-001")
	if d := cmp.Diff(newNode("auto-001", futago.PlatformLinux, "Web7.example.com", "10.1.0.7"), n, sameAddresses); d != "" {
		t.Error(d)
	}
	// From then on it is served.
	if got, problem := after.Agent(hostPoll("web7", "10.1.0.7")); len(got) != 1 || problem != "" {
		t.Errorf("serves %v (%s)", got, problem)
	}
	// Numbers go on where they stopped; an id that is taken is nobody else's.
	next := after.Edit().Registrar(append(rules, futago.RegistrationRule{Subnet: netip.MustParsePrefix("198.51.100.0/24"), ID: "mail"}))
	p := hostPoll("web20", "10.1.0.20")
	if id, err := next.Add(&p); id != "auto-003" || err != nil {
		t.Errorf("got %q, %v", id, err)
	}
	p = hostPoll("post", "198.51.100.9")
	if id, err := next.Add(&p); err == nil || !strings.Contains(err.Error(), "mail-{n}") {
		t.Errorf("got %q, %v", id, err)
	}
}

func TestCheckRules(t *testing.T) {
	for name, c := range map[string]struct {
		spoil func(*futago.RegistrationRule)
		want  string
	}{
		"no subnet":      {func(r *futago.RegistrationRule) { r.Subnet = netip.Prefix{} }, "subnet is missing"},
		"pattern":        {func(r *futago.RegistrationRule) { r.HostName = "web[" }, "is not a valid pattern"},
		"id":             {func(r *futago.RegistrationRule) { r.ID = "web {n}" }, "does not produce valid IDs"},
		"two numbers":    {func(r *futago.RegistrationRule) { r.ID = "{n}{n}" }, "does not produce valid IDs"},
		"unknown place":  {func(r *futago.RegistrationRule) { r.ID = "{hostname}" }, "does not produce valid IDs"},
		"platform":       {func(r *futago.RegistrationRule) { r.Platform = "amiga" }, "amiga"},
		"scope":          {func(r *futago.RegistrationRule) { r.Scopes = ids{"NEW"} }, "futago scope set NEW"},
		"built-in scope": {func(r *futago.RegistrationRule) { r.Scopes = ids{"linux"} }, "cannot be set"},
	} {
		rule := futago.RegistrationRule{Subnet: netip.MustParsePrefix("10.0.0.0/8"), HostName: "*", ID: "x-{host}-{nn}", Scopes: ids{"SHOP"}}
		if err := plant().CheckRules([]futago.RegistrationRule{rule}); err != nil {
			t.Fatal(err)
		}
		c.spoil(&rule)
		if err := plant().CheckRules([]futago.RegistrationRule{rule}); err == nil || !strings.Contains(err.Error(), "rules[0]: ") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
