package discovery

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/text/human"
)

// ScanSelection narrows a proposal.
type ScanSelection struct {
	Only           []string `json:"only,omitempty" query:"only,explode" maxItems:"1000" doc:"Only these hosts, by node ID or range."`
	Skip           []string `json:"skip,omitempty" query:"skip,explode" maxItems:"1000" doc:"Not these hosts."`
	SkipTemplates  []string `json:"skip_templates,omitempty" query:"skip_templates,explode" maxItems:"300"`
	NoDependencies bool     `json:"no_dependencies,omitempty" query:"no_dependencies"`
}

// ScanProposal is the difference between a scan's findings and the current configuration.
type ScanProposal struct {
	Scan      Scan                `json:"scan"`
	Nodes     []ProposedNode      `json:"nodes"`
	Unchanged int                 `json:"unchanged" doc:"Nodes that answered and need no change."`
	Silent    []futago.FacilityID `json:"silent,omitempty" doc:"Nodes in the ranges of a complete scan that did not answer. They are never removed."`
	Notes     []string            `json:"notes,omitempty"`
}

// ProposedNode is a new node, or what an existing one gains.
type ProposedNode struct {
	ID        futago.FacilityID   `json:"id"`
	New       bool                `json:"new"`
	Address   netip.Addr          `json:"address"`
	Via       futago.FacilityID   `json:"via,omitempty"`
	Platform  futago.Platform     `json:"platform"`
	Inventory *futago.Inventory   `json:"inventory,omitempty"`
	Traits    []string            `json:"traits"`
	Changes   []string            `json:"changes,omitempty" doc:"Of its settings."`
	Templates []string            `json:"templates,omitempty"`
	Parents   []futago.FacilityID `json:"parents,omitempty" doc:"The nodes that it would depend on."`
}

// Site is the configuration that a proposal builds on. Secrets may be masked.
type Site struct {
	templates.Site
	Templates   []templates.Available
	Credentials []monitoring.Credential
}

// Writes is what accepting stores. If that is interrupted in the order of these fields, the
// next proposal has the rest.
type Writes struct {
	Repository   futago.Repository
	Dependencies []alert.Dependency
	Monitors     []monitoring.Monitor
}

// proposer's Site includes what it has proposed so far.
type proposer struct {
	Site
	scan *Scan
	// targets are the addresses of a complete scan. An incomplete one shows of none that it is silent.
	targets map[Target]bool
	devices []*candidate
	byID    map[futago.FacilityID]*candidate
	rows    map[futago.FacilityID]*ProposedNode
	scopes  map[futago.FacilityID]futago.Scope
	notes   map[string][]string // the hosts of each remark
	out     ScanProposal
	writes  Writes
}

// Propose compares a scan's hosts with the configuration.
func Propose(site Site, scan *Scan, hosts []sweep.FoundHost, selection ScanSelection) (ScanProposal, Writes, error) {
	p := &proposer{
		Site: site, scan: scan, byID: map[futago.FacilityID]*candidate{}, rows: map[futago.FacilityID]*ProposedNode{},
		scopes: map[futago.FacilityID]futago.Scope{}, notes: map[string][]string{}, out: ScanProposal{Scan: *scan, Nodes: []ProposedNode{}},
	}
	if scan.State == Complete {
		all, _ := scan.Settings.Targets() // a stored scan is valid
		p.targets = make(map[Target]bool, len(all))
		for _, t := range all {
			p.targets[t] = true
		}
	}
	p.identify(hosts)
	if err := p.narrow(selection); err != nil {
		return p.out, Writes{}, err
	}
	p.findSilent(hosts)
	p.addNodes()
	p.addTemplates(selection.SkipTemplates)
	p.settleNodes()
	if !selection.NoDependencies {
		p.addDependencies()
	}
	p.summarise()
	p.writes.Repository.Scopes = slices.Collect(maps.Values(p.scopes))
	return p.out, p.writes, nil
}

// note adds a host to a remark that continues "These hosts".
func (p *proposer) note(remark, host string) { p.notes[remark] = append(p.notes[remark], host) }

func (p *proposer) summarise() {
	for _, c := range p.devices {
		if row := p.rows[c.node.ID]; row != nil && (row.New || len(row.Changes)+len(row.Templates)+len(row.Parents) > 0) {
			p.out.Nodes = append(p.out.Nodes, *row)
		} else if !c.omitted {
			p.out.Unchanged++
		}
	}
	for _, remark := range slices.Sorted(maps.Keys(p.notes)) {
		p.out.Notes = append(p.out.Notes, "These hosts "+remark+": "+human.Few(p.notes[remark]))
	}
	answered := func(credential string) bool {
		return p.scan.Probed == 0 || slices.ContainsFunc(p.devices, func(c *candidate) bool { return c.has("snmp") && c.Credential == credential })
	}
	if unused := slices.DeleteFunc(slices.Clone(p.scan.Settings.Credentials), answered); len(unused) > 0 {
		p.out.Notes = append(p.out.Notes, "No host answered SNMP with credential "+human.Few(unused))
	} else if len(p.scan.Settings.Credentials) == 0 && (!answered("") || slices.ContainsFunc(p.devices, func(c *candidate) bool { return !c.known && !c.has("snmp") })) {
		p.out.Notes = append(p.out.Notes, "SNMP was tried only with the community public; to try others, scan with a credential")
	}
}

func (p *proposer) narrow(s ScanSelection) error {
	for _, text := range slices.Concat(s.Only, s.Skip) {
		if !slices.ContainsFunc(p.devices, func(c *candidate) bool { return c.is(text) }) {
			return invalidf("scan %d found no host %.64q", p.scan.ID, text).WithAction("see futago discover show %d", p.scan.ID)
		}
	}
	for _, name := range s.SkipTemplates {
		if _, err := templates.Find(p.Templates, name); err != nil {
			return err
		}
	}
	for _, c := range p.devices {
		c.omitted = len(s.Only) > 0 && !slices.ContainsFunc(s.Only, c.is) || slices.ContainsFunc(s.Skip, c.is)
	}
	return nil
}

func (p *proposer) findSilent(hosts []sweep.FoundHost) {
	silent := maps.Clone(p.targets)
	for i := range hosts {
		delete(silent, Target{hosts[i].Address, hosts[i].Via})
	}
	for _, n := range p.Index.Members(futago.ScopeAll) {
		if len(n.Addresses) > 0 && !n.Unmanaged && p.byID[n.ID] == nil && silent[Target{n.Addresses[0], monitoring.ViaOf(p.Index, n)}] {
			p.out.Silent = append(p.out.Silent, n.ID)
		}
	}
}

// change has later steps see some nodes and scopes.
func (p *proposer) change(nodes []futago.Node, scopes ...futago.Scope) {
	for _, s := range scopes {
		p.scopes[s.ID] = s
	}
	p.Index = p.Index.Updated(futago.RepositoryChange{Nodes: nodes, Scopes: scopes}, 0, time.Time{})
}

func (p *proposer) addNodes() {
	var added []futago.Node
	scope, _ := p.Index.Scope(p.scan.Settings.Scope)
	scope.ID, scope.Nodes = p.scan.Settings.Scope, slices.Clone(scope.Nodes)
	for _, c := range p.devices {
		if !c.known && !c.omitted {
			added, scope.Nodes = append(added, c.node), append(scope.Nodes, c.node.ID)
		}
	}
	p.change(added)
	p.change(p.settlePlatforms())
	if scope.ID != "" && len(added) > 0 {
		slices.Sort(scope.Nodes)
		p.change(nil, scope)
	}
	for _, c := range p.devices {
		if n := &c.node; !c.omitted && !n.Unmanaged {
			p.rows[n.ID] = &ProposedNode{ID: n.ID, New: !c.known, Address: c.Address, Via: c.Via, Platform: n.Platform, Inventory: c.Inventory, Traits: c.Traits, Changes: c.changes}
		}
	}
}

// settlePlatforms gives the nodes that had no platform the one that the scan found, and returns them.
func (p *proposer) settlePlatforms() (changed []futago.Node) {
	for _, c := range p.devices {
		checked := c.known && !c.omitted && !c.elsewhere && !c.node.Unmanaged
		if checked && c.node.Platform == futago.PlatformOther && c.Platform != futago.PlatformOther {
			c.node.Platform, c.changes = c.Platform, append(c.changes, "platform "+string(c.Platform))
			changed = append(changed, c.node)
		}
	}
	return changed
}

// settleNodes gives the nodes what they do not inherit from their scopes, which include those of templates.
func (p *proposer) settleNodes() {
	set := monitoring.CredentialSet{}
	for i := range p.Credentials {
		set[p.Credentials[i].Name] = &p.Credentials[i]
	}
	for _, c := range p.devices {
		n, row := &c.node, p.rows[c.node.ID]
		if row == nil || c.elsewhere {
			continue
		}
		if !c.known {
			n.Via = ""
			if monitoring.ViaOf(p.Index, n) != c.Via {
				n.Via = cmp.Or(c.Via, relayid.Leader)
			}
		}
		// A monitor of the table system knows better than a scan, which may be old.
		inventory := monitoring.UpdatedInventory(n.Inventory, c.Inventory)
		if inventory != nil && (n.Inventory == nil || *n.Inventory != *inventory && !c.readsSystem) {
			n.Inventory = inventory
			if c.known {
				row.Changes = append(row.Changes, "inventory")
			}
		}
		row.Changes = append(row.Changes, p.settleSNMP(c, set)...)
		if row.New || len(row.Changes) > 0 {
			p.writes.Repository.Nodes = append(p.writes.Repository.Nodes, *n)
		}
	}
}

// settleSNMP makes a node sign in as the scan did, unless the site has already said how.
func (p *proposer) settleSNMP(c *candidate, set monitoring.CredentialSet) (changes []string) {
	n := &c.node
	if !c.has("snmp") && c.readsSystem {
		p.note("are monitored by SNMP, but did not answer it", string(n.ID))
	}
	if !c.has("snmp") || monitoring.HasOwnSNMP(n) {
		return nil
	}
	current, err := set.For(&monitoring.Check{SNMP: &monitoring.SNMP{}}, n, monitoring.CredentialsOf(p.Index, n))
	own := *cmp.Or(n.SNMP, &futago.SNMPAccess{})
	switch chosen := current != nil || err != nil; {
	case current != nil && current.Name == c.Credential:
	case c.known && chosen:
		p.note("answered another SNMP credential than their node has, which stays as it is", string(n.ID))
		return nil
	case c.Credential != "":
		n.Credentials, changes = append([]string{c.Credential}, n.Credentials...), []string{"credential " + c.Credential}
	case chosen:
		own.Community, changes = "public", []string{"community public"}
	}
	if c.Credential == "" && c.SNMPVersion == "1" && own.Version == "" {
		own.Version, changes = "1", append(changes, "SNMP version 1")
	}
	if port := p.scan.Settings.SNMPPort; port != 0 && own.Port == 0 {
		own.Port, changes = port, append(changes, fmt.Sprint("SNMP port ", port))
	}
	if own != (futago.SNMPAccess{}) {
		n.SNMP = &own
	}
	return changes
}
