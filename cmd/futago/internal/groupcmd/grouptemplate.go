package groupcmd

import (
	"net/netip"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/failover/template"
	"github.com/futago/futago/internal/futago"
)

// groupsTemplateCmd has a flag for each of [template.Values].
type groupsTemplateCmd struct {
	Kind string `arg:"" enum:"samba,nfs,nfs-ganesha,drbd" help:"samba, nfs (the kernel's server) or nfs-ganesha; drbd prints the configuration of a mirror."`

	Name      string `help:"Name of the group." placeholder:"NAME"`
	Pair      string `help:"Pair that runs the group; the default is the managers' hosts." placeholder:"NAME"`
	Address   string `help:"Floating address in CIDR notation, such as 192.0.2.20/24." placeholder:"ADDRESS/N"`
	Directory string `help:"Directory to serve." placeholder:"PATH"`
	Device    string `help:"Shared disk that holds the directory; omit it if both hosts already mount it. For drbd, each host's own empty disk: one path, or two in the order of --hosts, separated by a comma." placeholder:"DEVICE"`
	Share     string `help:"Name of the share." placeholder:"NAME"`
	User      string `help:"Account on both hosts that monitors the share." placeholder:"USER"`
	Network   string `help:"Clients allowed to mount it by NFS; the default is the address's network." placeholder:"ADDRESS/N"`

	Mirror string   `help:"DRBD resource that holds the directory, instead of a shared disk." placeholder:"RESOURCE"`
	Minor  int      `help:"Number of the mirror's device /dev/drbdN. It uses TCP port 7788 + N." placeholder:"N"`
	Hosts  []string `help:"For drbd, both hosts: the output of uname -n, and the address for replication." placeholder:"NAME=ADDRESS"`
}

// Help shows an example.
func (*groupsTemplateCmd) Help() string {
	return cli.Examples(
		"futago groups template drbd --mirror data --device /dev/disk/by-id/FIRST,/dev/disk/by-id/SECOND --hosts alpha=10.0.0.1,beta=10.0.0.2 >/etc/drbd.d/data.res",
		"futago groups template samba --address 192.0.2.20/24 --mirror data --directory /srv/files >files.yaml",
		"futago groups template samba --address 192.0.2.20/24 --device /dev/sdb1 --directory /srv/files >files.yaml",
	) + "\n\nNo manager is needed. Omitted options get sample values to edit. See futago help fileserver."
}

// Run prints the definition.
func (c *groupsTemplateCmd) Run(e *cli.Env) error {
	v := template.Values{Name: c.Name, Pair: c.Pair, Device: c.Device, Directory: c.Directory, Share: c.Share, User: c.User, Mirror: c.Mirror, Minor: c.Minor}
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
	text, err := c.write(v)
	if err == nil {
		_, err = e.Out.Write(text)
	}
	return err
}

func (c *groupsTemplateCmd) write(v template.Values) ([]byte, error) {
	switch {
	case c.Kind == "drbd":
		return template.WriteMirror(v, c.Hosts)
	case len(c.Hosts) > 0, c.Mirror != "" && c.Device != "":
		return nil, futago.Errorf(futago.CodeInvalid, "a mirror's --hosts and --device belong to futago groups template drbd")
	}
	return template.Write(template.Kind(c.Kind), v)
}
