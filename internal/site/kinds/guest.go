package kinds

import (
	"cmp"
	"strings"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// Guests declares the wanted probes of virtual machines. A probe is code in a guest's
// kernel, so only admins may change them.
var Guests = resource.Declare(resource.Declaration[guest.Guest]{
	Name: "guest", Plural: "guests", Class: "guest", Write: futago.RoleAdmin, Limit: 2000,
	Doc:      "The probes that a virtual machine's host keeps loaded in it. The name is that of the machine's node.",
	Example:  "name: web1\nhypervisor: KVM\nprobes:\n  - {name: nginx, process: {names: [nginx]}}\n  - {name: memory, memory: {}}",
	Validate: (*guest.Guest).Validate,
	References: func(g *guest.Guest) []resource.Ref {
		return []resource.Ref{
			{Field: "name", Class: resource.ClassFacility, Name: g.Name, Owner: true},
			{Field: "hypervisor", Class: resource.ClassFacility, Name: string(g.Hypervisor)},
		}
	},
	Columns: []string{"hypervisor", "probes"},
	Row: func(g *guest.Guest) []string {
		var names []string
		for _, p := range g.Probes {
			names = append(names, p.Name)
		}
		return []string{cmp.Or(string(g.Hypervisor), "-"), strings.Join(names, " ")}
	},
})
