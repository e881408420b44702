package hinemos

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

var builtInScopes = map[string]futago.FacilityID{
	"REGISTERED": futago.ScopeRegistered, "UNREGISTERED": futago.ScopeUnregistered, "OS": futago.ScopeAll, "OWNER": futago.ScopeAll,
	"LINUX": "linux", "WINDOWS": "windows", "NW_EQUIPMENT": "network", "OTHER": "other",
}

func facilityID(id string) futago.FacilityID {
	if node.BuiltIn(futago.FacilityID(id)) {
		return futago.FacilityID(derive(id))
	}
	return futago.FacilityID(objectName(id))
}

func placeID(id string) futago.FacilityID { return cmp.Or(builtInScopes[id], facilityID(id)) }

func (c *converter) exists(id futago.FacilityID) bool {
	_, node := c.index.Node(id)
	_, scope := c.index.Scope(id)
	return node || scope
}

// place returns a node or scope that must exist.
func (c *converter) place(id string) futago.FacilityID {
	if !c.exists(placeID(id)) {
		c.fail("node or scope %q is not imported, and not in Futago", id)
	}
	return placeID(id)
}

func (c *converter) convertRepository() {
	edit := c.Nodes.Edit()
	nodes := c.byID("node", "facilityId", c.items("RepositoryNode", "NodeInfo"))
	c.adopt(nodes, "facilityId", slices.Concat(c.items("HostnameList", "HostnameInfo"), c.items("NodeVariableList", "NodeVariableInfo"), c.items("NoteList", "NoteInfo")))
	c.each(nodes, func(id string, e *element) {
		if n := c.node(id, e); c.ok(nil) && c.ok(edit.PutNode(n)) {
			c.Repository.Nodes, c.nodeSources = append(c.Repository.Nodes, n), append(c.nodeSources, e)
			c.placeOwners[n.ID] = e.word("ownerRoleId")
		}
	})
	c.reindex()
	list := c.items("RepositoryScope", "ScopeInfo")
	for i := 0; i < len(list); i++ {
		for _, inner := range list[i].all("ScopeInfo") {
			list = append(list, inner)
			if inner.child("parentFacilityId") == nil {
				inner.set("parentFacilityId", list[i].word("facilityId"))
			}
		}
	}
	scopes := c.byID("scope", "facilityId", list)
	c.adopt(scopes, "scopeFacilityId", c.items("RepositoryScopeNode", "ScopeNodeInfo"))
	for _, id := range sortedKeys(scopes) {
		c.scope(id, scopes, edit)
	}
	c.reindex()
}

// adopt makes the rows of other files children of the item that they name.
func (c *converter) adopt(items map[string]*element, field string, rows []*element) {
	for _, row := range rows {
		if e := items[row.word(field)]; e != nil {
			e.children, c.labels[row] = append(e.children, row), c.labels[e]
		} else {
			c.labels[row] = row.name + " of " + row.word(field)
			c.try(row, func() { c.fail("the export lacks what it belongs to") })
		}
	}
}

// reindex combines the cluster's nodes and scopes with the imported ones.
func (c *converter) reindex() {
	imported := func(id futago.FacilityID) bool { _, ok := c.placeOwners[id]; return ok }
	all := c.Nodes.Repository()
	nodes := append(slices.DeleteFunc(slices.Clone(all.Nodes), func(n futago.Node) bool { return imported(n.ID) }), c.Repository.Nodes...)
	scopes := append(slices.DeleteFunc(slices.Clone(all.Scopes), func(s futago.Scope) bool { return imported(s.ID) }), c.Repository.Scopes...)
	c.index = node.New(nodes, scopes)
	for i := range nodes {
		for name := range nodes[i].Variables {
			c.nodeVariables[name] = true
		}
	}
}

// scope converts a pending scope after its parent.
func (c *converter) scope(id string, pending map[string]*element, edit *node.Edit) {
	e := pending[id]
	delete(pending, id)
	if e == nil {
		return
	}
	parent := e.word("parentFacilityId")
	c.scope(parent, pending, edit)
	c.try(e, func() {
		s, _ := c.Nodes.Scope(facilityID(id))
		stored := s.Nodes
		s.ID, s.Name, s.Description = futago.FacilityID(c.named(id, string(facilityID(id)))), e.word("facilityName"), oneLine(e.raw("description"))
		s.Parent, s.Nodes = "", nil
		if parent != "" && parent != "_ROOT_" {
			s.Parent = facilityID(parent)
			if !slices.ContainsFunc(c.Repository.Scopes, func(p futago.Scope) bool { return p.ID == s.Parent }) {
				c.fail("its parent %q is not imported", parent)
			}
		}
		for _, member := range e.all("ScopeNodeInfo") {
			if n, ok := c.index.Node(facilityID(member.word("nodeFacilityId"))); ok {
				s.Nodes = append(s.Nodes, n.ID)
			} else {
				c.leaveOut("its member %s is not imported", member.word("nodeFacilityId"))
			}
		}
		s.Nodes = keepStored(c, "members", s.Nodes, stored)
		slices.Sort(s.Nodes)
		if c.ok(nil) && c.ok(edit.PutScope(s)) {
			c.Repository.Scopes, c.placeOwners[s.ID] = append(c.Repository.Scopes, s), e.word("ownerRoleId")
		}
	})
}

func oneLine(text string) string {
	return strings.TrimSpace(strings.NewReplacer("\r", "", "\n", " ", "\t", " ").Replace(text))
}

// distinct drops repeated and zero values.
func distinct[T comparable](list []T) []T {
	var zero T
	seen := map[T]bool{zero: true}
	return slices.DeleteFunc(list, func(v T) bool {
		drop := seen[v]
		seen[v] = true
		return drop
	})
}

// keepStored appends what only the cluster has, because agents and monitors may depend on it.
func keepStored[T comparable](c *converter, what string, imported, stored []T) []T {
	imported = distinct(imported)
	all := distinct(slices.Concat(imported, stored))
	if len(all) > len(imported) {
		c.approximate("it keeps the %s that it has only in Futago: %v", what, all[len(imported):])
	}
	return all
}

func (c *converter) node(id string, e *element) futago.Node {
	n, _ := c.Nodes.Node(facilityID(id))
	n = node.MaskedNode(n)
	n.ID, n.Name, n.Description = futago.FacilityID(c.named(id, string(facilityID(id)))), e.word("facilityName"), oneLine(e.raw("description"))
	n.Unmanaged, n.JobPriority, n.JobSlots = !e.enabled("validFlg"), e.number("jobPriority", 16), e.number("jobMultiplicity", 0)
	n.Platform = futago.Platform(builtInScopes[e.word("platformFamily")])
	if n.Platform == "" {
		n.Platform = futago.PlatformOther
		c.approximate("the platform %q becomes other", e.word("platformFamily"))
	}
	e.ignore("agentAwakePort") // that of Hinemos's agent, which may still run
	c.addresses(&n, e)
	c.access(&n, e)
	variables := map[string]string{}
	maps.Copy(variables, n.Variables)
	for _, v := range e.all("NodeVariableInfo") {
		name, value := v.word("nodeVariableName"), v.raw("nodeVariableValue")
		if isSecret(name, value) && !futago.IsCredentialName(nodeVariableName(name)) { // such a name has it sealed
			c.leaveOut("the variable %s, because it holds a credential and everyone can read a node's variables; give the jobs a secret variable instead", name)
			continue
		}
		variables[c.named(name, nodeVariableName(name))] = value
	}
	if name := e.word("characterSet"); encoding(name) != "" {
		variables["charset"] = encoding(name)
	} else if name != "" {
		c.leaveOut("the character set %s is not supported", name)
	}
	notes := []string{e.word("administrator"), e.word("contact"), join(" ", e.word("osName"), e.word("osRelease"), e.word("osVersion")), e.word("hardwareType")}
	for _, note := range e.ordered("NoteInfo", "noteId") {
		notes = append(notes, strings.ReplaceAll(note.word("note"), "\r", ""))
	}
	n.Variables, n.Notes = variables, cmp.Or(join("\n", notes...), n.Notes)
	return n
}

func (c *converter) addresses(n *futago.Node, e *element) {
	var addresses []netip.Addr
	for _, field := range []string{"ipAddressV4", "ipAddressV6"} {
		if a, err := netip.ParseAddr(e.word(field)); err == nil {
			addresses = append(addresses, a.WithZone("").Unmap())
		} else if e.word(field) != "" {
			c.leaveOut("%s is not a valid address", field)
		}
	}
	if e.number("ipAddressVersion", 4) == 6 {
		slices.Reverse(addresses)
	}
	names := []string{e.word("nodeName")}
	for _, h := range e.all("HostnameInfo") {
		names = append(names, h.word("hostname"))
	}
	for i, name := range names {
		if a, err := netip.ParseAddr(name); err == nil {
			addresses, names[i] = append(addresses, a), ""
		} else if strings.ContainsAny(name, " /,") {
			names[i] = ""
			c.leaveOut("%q is not a valid host name", name)
		}
	}
	n.Addresses, n.HostNames = keepStored(c, "addresses", addresses, n.Addresses), keepStored(c, "host names", names, n.HostNames)
}

func (c *converter) access(n *futago.Node, e *element) {
	s := &futago.SNMPAccess{
		Version: [...]string{"1", "2c", "2c", "3"}[e.within("snmpVersion", 1, 0, 3)], Port: e.port("snmpPort"),
		Timeout: e.duration("snmpTimeout", time.Millisecond), Retries: e.number("snmpRetryCount", 0),
	}
	if community, level := e.raw("snmpCommunity"), strings.ToLower(e.word("snmpSecurityLevel")); s.Version == "3" {
		s.User = (&futago.SNMPUser{Name: e.word("snmpUser")})
		if strings.HasPrefix(level, "auth_") {
			s.User.Auth, s.User.AuthPass = e.word("snmpAuthProtocol"), futago.Secret(e.raw("snmpAuthPassword"))
		}
		if level == "auth_priv" {
			s.User.Priv, s.User.PrivPass = e.word("snmpPrivProtocol"), futago.Secret(e.raw("snmpPrivPassword"))
		}
		if err := s.User.Validate(); err != nil {
			c.leaveOut("its SNMP settings: %v", err)
			s = n.SNMP
		}
	} else if community != "public" {
		s.Community = futago.Secret(community)
	}
	e.ignore("snmpUser", "snmpAuth*", "snmpPriv*") // unused at this version or level
	n.SNMP = s
	if e.word("winrmUser") == "" {
		e.ignore("winrm*")
		return
	}
	w := *cmp.Or(n.WinRM, &futago.WinRMAccess{})
	w.User, w.Password = e.word("winrmUser"), futago.Secret(e.raw("winrmUserPassword"))
	w.Port, w.TLS = e.port("winrmPort"), strings.EqualFold(e.word("winrmProtocol"), "https")
	n.WinRM = &w
	if w.TLS && w.CA+w.Fingerprint == "" {
		c.approximate("Futago verifies WinRM's certificate; set winrm.ca or winrm.fingerprint unless the managers trust it")
	}
}

// encoding returns Futago's name of a character set, or "".
func encoding(java string) string {
	return map[string]string{
		"utf8": "utf-8", "usascii": "utf-8", "ms932": "shift_jis", "sjis": "shift_jis", "shiftjis": "shift_jis", "windows31j": "shift_jis", "cp932": "shift_jis",
		"eucjp": "euc-jp", "iso88591": "iso-8859-1",
	}[strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(java))]
}

func nodeVariableName(name string) string {
	if slices.Contains([]string{"id", "name", "address", "platform"}, name) {
		return derive(name)
	}
	return objectName(name)
}

// nodeProperties become variables of the nodes once a setting uses them.
var nodeProperties = map[string]string{
	"NODE_NAME": "nodeName", "IP_ADDRESS_V4": "ipAddressV4", "IP_ADDRESS_V6": "ipAddressV6", "IP_ADDRESS_VERSION": "ipAddressVersion",
	"OS_NAME": "osName", "OS_RELEASE": "osRelease", "OS_VERSION": "osVersion", "CHARSET": "characterSet", "PLATFORM_FAMILY": "platformFamily",
	"SNMP_PORT": "snmpPort", "ADMINISTRATOR": "administrator", "CONTACT": "contact",
}

// nodeVariable returns Futago's name of a node's property or variable.
func (c *converter) nodeVariable(name string) string {
	if own := map[string]string{"FACILITY_ID": "id", "FACILITY_NAME": "name", "IP_ADDRESS": "address"}[name]; own != "" {
		return "node." + own
	}
	if field := nodeProperties[name]; field != "" && !c.nodeVariables["#"+name] {
		for i, e := range c.nodeSources {
			c.Repository.Nodes[i].Variables[name] = oneLine(e.raw(field))
			c.nodeVariables[name], c.nodeVariables["#"+name] = true, true // the latter: it is up to date
		}
	}
	if !c.nodeVariables[nodeVariableName(name)] {
		c.fail("the variable #[%s] is not defined in the export, or has no counterpart", name)
	}
	return "node." + nodeVariableName(name)
}

// nodeText translates the node variables in a monitor's setting.
func (c *converter) nodeText(text string) string {
	return substitute(text, func(name string) string { return "{{" + c.nodeVariable(strings.TrimSuffix(name, ":original")) + "}}" })
}
