package discovery

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/text/human"
)

// The subjects that show whether a node is down.
const (
	subjectPing   = "ping"
	subjectSystem = "snmp system"
)

// subjectOf is equal for checks that watch the same thing.
func subjectOf(c *monitoring.Check) string {
	switch {
	case c.Ping != nil && c.Ping.Host == "":
		return subjectPing
	case c.SNMP != nil && c.SNMP.Table != "" && c.SNMP.Process == "":
		return "snmp " + c.SNMP.Table
	case c.TCP != nil && c.TCP.Host == "":
		return fmt.Sprint("tcp ", c.TCP.Port, c.TCP.TLS)
	}
	doc, _ := json.Marshal(c) // it was decoded from JSON
	return string(doc)
}

// watched has the subjects of each found node.
type watched map[futago.FacilityID]map[string]bool

func (w watched) add(nodes []futago.FacilityID, subjects ...string) {
	for _, id := range nodes {
		for i := 0; w[id] != nil && i < len(subjects); i++ {
			w[id][subjects[i]] = true
		}
	}
}

func subjectsOf(t *templates.Template) (list []string) {
	for i := range t.Monitors {
		list = append(list, subjectOf(&t.Monitors[i].Check))
	}
	return list
}

// addTemplates proposes each template that suits a node and repeats none of its checks. The
// site's own come first, and then those with the most conditions.
func (p *proposer) addTemplates(skip []string) {
	w := watched{}
	for id := range p.rows {
		w[id] = map[string]bool{}
	}
	for i := range p.Monitors {
		w.add(p.Index.Nodes(p.Monitors[i].On), subjectOf(&p.Monitors[i].Check))
	}
	for _, c := range p.devices {
		c.readsSystem = w[c.node.ID][subjectSystem]
	}
	list := slices.Clone(p.Templates)
	for _, t := range list {
		w.add(t.Users(p.Site.Site), append(subjectsOf(&t.Template), "template "+t.Name)...)
	}
	rank := map[bool]int{true: 1}
	slices.SortStableFunc(list, func(a, b templates.Available) int {
		return cmp.Or(rank[a.Shipped]-rank[b.Shipped], len(b.Discover)-len(a.Discover))
	})
	traits := p.traits()
	for _, t := range list {
		subjects := subjectsOf(&t.Template)
		var nodes []futago.FacilityID
		for _, c := range p.devices {
			id := c.node.ID
			if w[id] != nil && !c.elsewhere && !slices.Contains(skip, t.Name) && t.Suits(traits[id]) && !slices.ContainsFunc(subjects, func(s string) bool { return w[id][s] }) {
				nodes = append(nodes, id)
			}
		}
		if len(nodes) > 0 && p.apply(&t, nodes) {
			w.add(nodes, subjects...)
		}
	}
	p.noteUnwatched(w)
}

func (p *proposer) traits() map[futago.FacilityID][]string {
	traits := map[futago.FacilityID][]string{}
	for _, c := range p.devices {
		traits[c.node.ID] = append([]string{string(c.node.Platform)}, c.Traits...)
	}
	for _, a := range p.Agents {
		for _, id := range slices.Concat(a.Serves, a.Facilities) {
			traits[id] = append(traits[id], "agent")
		}
	}
	return traits
}

func (p *proposer) apply(t *templates.Available, nodes []futago.FacilityID) bool {
	var request templates.Request
	for _, id := range nodes {
		request.Names = append(request.Names, string(id))
	}
	plan, err := t.Plan(p.Site.Site, request)
	if err != nil {
		p.out.Notes = append(p.out.Notes, fmt.Sprintf("Template %s is left out: %v", t.Name, err))
		return false
	}
	if plan.Repository != nil {
		p.change(nil, plan.Repository.Scopes...)
	}
	p.Monitors, p.writes.Monitors = slices.Concat(p.Monitors, plan.Monitors), append(p.writes.Monitors, plan.Monitors...)
	p.Dependencies, p.writes.Dependencies = slices.Concat(p.Dependencies, plan.Dependencies), append(p.writes.Dependencies, plan.Dependencies...)
	if len(plan.Warnings) > 0 {
		p.out.Notes = append(p.out.Notes, "Template "+t.Name+": "+human.Few(plan.Warnings))
	}
	for _, id := range nodes {
		p.rows[id].Templates = append(p.rows[id].Templates, t.Name)
	}
	return true
}

func (p *proposer) noteUnwatched(w watched) {
	const credential = "a scope with an SQL credential" // on the node, --credential would replace that for SNMP
	for _, c := range p.devices {
		id := c.node.ID
		switch {
		case w[id] == nil:
			continue
		case c.elsewhere && !slices.Contains(p.Index.Nodes(c.Via), id):
			p.note("stay as they are, because their nodes are checked by name, at another address or through another relay", string(id))
		case len(w[id]) == 0:
			p.note("get no monitor, because no template suits them", string(id))
		}
		if c.has("snmp") && c.Platform == futago.PlatformLinux && !c.has("interfaces") && !c.has("storage") {
			p.note("show no disks or interfaces by SNMP; widen the view in snmpd.conf, and scan again", string(id))
		}
		for _, needs := range [][3]string{{"5432", "postgresql", credential}, {"3306", "mariadb", credential}, {"5985", "windows-host", "WinRM settings"}} {
			if c.has("port-"+needs[0]) && !w[id]["template "+needs[1]] && !slices.Contains(p.rows[id].Templates, needs[1]) {
				p.note(fmt.Sprintf("have port %s open; give them %s and run futago monitor add %s", needs[0], needs[2], needs[1]), string(id))
			}
		}
	}
}
