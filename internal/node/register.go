package node

import (
	"cmp"
	"fmt"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// Registrar makes nodes of the hosts of agents that serve none, by rules. Any number of
// agents may go into one change. It is for one goroutine.
type Registrar struct {
	edit  *Edit
	rules []futago.RegistrationRule
	next  map[string]int  // number to try for an id, by its pattern
	fresh map[string]bool // names of hosts that were registered here
}

// Registrar adds to a change by rules that [Index.CheckRules] took.
func (e *Edit) Registrar(rules []futago.RegistrationRule) *Registrar {
	return &Registrar{edit: e, rules: rules, next: map[string]int{}, fresh: map[string]bool{}}
}

// Add registers an agent's host by the first rule that fits it, and returns the id of the
// new node; "" when no rule fits. It fails, and says why, for a host that a person has to
// look at: its name or its address is another node's, or its id is taken.
func (r *Registrar) Add(p *futago.AgentPoll) (futago.FacilityID, error) {
	for i := range r.rules {
		rule := &r.rules[i]
		addresses := slices.DeleteFunc(slices.Clone(p.Addresses), func(a netip.Addr) bool { return !rule.Subnet.Contains(a.Unmap()) })
		host := fitting(rule.HostName, p.HostNames)
		if len(addresses) == 0 || host == "" {
			continue
		}
		if called, at := r.edit.x.alike(p.HostNames, addresses); len(called)+len(at) > 0 {
			return "", invalid("%s", r.edit.x.why(p, called, at))
		}
		return r.add(rule, host, p, addresses)
	}
	return "", nil
}

// fitting returns the first of a host's names that fits a pattern, "" for none.
func fitting(pattern string, names []string) string {
	for _, name := range names {
		name = fold(name)
		short, _, _ := strings.Cut(name, ".")
		whole, _ := path.Match(strings.ToLower(pattern), name)
		first, _ := path.Match(strings.ToLower(pattern), short)
		if pattern == "" || whole || first {
			return name
		}
	}
	return ""
}

func (r *Registrar) add(rule *futago.RegistrationRule, host string, p *futago.AgentPoll, addresses []netip.Addr) (futago.FacilityID, error) {
	if r.fresh[host] {
		return "", invalid("another host called %s was registered at the same time", host)
	}
	if err := r.edit.joinable(rule.Scopes); err != nil {
		return "", fmt.Errorf("registration rule: %w", err)
	}
	id, err := r.id(rule, host)
	if err != nil {
		return "", err
	}
	n := futago.Node{ID: id, Platform: cmp.Or(rule.Platform, p.Platform), HostNames: p.HostNames, Addresses: addresses}
	if err := r.edit.PutNode(n); err != nil {
		return "", err
	}
	r.edit.join(id, rule.Scopes)
	r.fresh[host] = true
	return id, nil
}

// number is where the number stands in the pattern of an id.
var number = lazy.MustCompile(`\{n+\}`)

// id makes the id of a new node.
func (r *Registrar) id(rule *futago.RegistrationRule, host string) (futago.FacilityID, error) {
	short, _, _ := strings.Cut(host, ".")
	pattern := strings.ReplaceAll(cmp.Or(rule.ID, "{host}"), "{host}", short)
	place := number().FindString(pattern)
	for i := max(r.next[pattern], 1); ; i++ {
		id := futago.FacilityID(strings.Replace(pattern, place, fmt.Sprintf("%0*d", len(place)-len("{}"), i), 1))
		if place == "" {
			id = futago.FacilityID(pattern)
		}
		switch taken := r.edit.node(id) != nil || r.edit.scope(id) != nil; {
		case !taken:
			r.next[pattern] = i + 1
			return id, nil
		case place == "":
			return "", invalid("host %s would be node %s, which already exists", host, id).WithAction("register it by hand, or put a number into the rule's id: %s-{n}", id)
		}
	}
}

// CheckRules names the first wrong field of rules that are to be used with this repository.
func (x *Index) CheckRules(rules []futago.RegistrationRule) error {
	for i := range rules {
		if err := x.checkRule(&rules[i]); err != nil {
			return fmt.Errorf("rules[%d]: %w", i, err)
		}
	}
	return nil
}

func (x *Index) checkRule(r *futago.RegistrationRule) error {
	if !r.Subnet.IsValid() {
		return invalid("subnet is missing").WithAction(`write it like "192.0.2.0/24"; "0.0.0.0/0" is every IPv4 address`)
	}
	if _, err := path.Match(r.HostName, ""); err != nil {
		return invalid("host_name %q is not a valid pattern", r.HostName).WithAction(`write it like "web*" or "db[0-9]"`)
	}
	example := number().ReplaceAllString(strings.ReplaceAll(cmp.Or(r.ID, "{host}"), "{host}", "h"), "1")
	if err := checkID(futago.FacilityID(example)); err != nil || len(number().FindAllString(r.ID, -1)) > 1 {
		return invalid("id %q does not produce valid IDs", r.ID).WithAction(`write it like "{host}" or "web-{nnn}"`)
	}
	if r.Platform != "" {
		if err := checkPlatform(r.Platform); err != nil {
			return err
		}
	}
	return x.Edit().joinable(r.Scopes)
}
