package main

import (
	"net/netip"

	"github.com/futago/futago"
	"github.com/futago/futago/groups/template"
)

// groupsTemplateCmd has a flag for each of [template.Values].
type groupsTemplateCmd struct {
	Kind string `arg:"" enum:"samba,nfs,nfs-ganesha" help:"samba, nfs (the kernel's server) or nfs-ganesha."`

	Name      string `help:"Name of the group." placeholder:"NAME"`
	Address   string `help:"Floating address in CIDR notation, such as 192.0.2.20/24." placeholder:"ADDRESS/N"`
	Directory string `help:"Directory to serve." placeholder:"PATH"`
	Device    string `help:"Shared disk that holds the directory; omit it if both hosts already mount it." placeholder:"DEVICE"`
	Share     string `help:"Name of the share." placeholder:"NAME"`
	User      string `help:"Account on both hosts that monitors the share." placeholder:"USER"`
	Network   string `help:"Clients allowed to mount it by NFS; the default is the address's network." placeholder:"ADDRESS/N"`
}

// Help shows an example.
func (*groupsTemplateCmd) Help() string {
	return examples(
		"futago groups template samba --address 192.0.2.20/24 --device /dev/sdb1 --directory /srv/files >files.yaml",
	) + "\n\nNo manager is needed. Omitted options get sample values to edit. See futago help fileserver."
}

// Run prints the definition.
func (c *groupsTemplateCmd) Run(e *env) error {
	v := template.Values{Name: c.Name, Device: c.Device, Directory: c.Directory, Share: c.Share, User: c.User}
	for flag, p := range map[string]struct {
		text string
		to   *netip.Prefix
	}{"address": {c.Address, &v.Address}, "network": {c.Network, &v.Network}} {
		if p.text == "" {
			continue
		}
		var err error
		if *p.to, err = netip.ParsePrefix(p.text); err != nil {
			return futago.Errorf(futago.CodeInvalid, "--%s: %q is not a valid CIDR address", flag, p.text).WithAction("write it like 192.0.2.20/24")
		}
	}
	text, err := template.Write(template.Kind(c.Kind), v)
	if err == nil {
		_, err = e.out.Write(text)
	}
	return err
}
