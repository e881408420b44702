package monitoring

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// WinRMCredential is spelled like a node's WinRM settings.
type WinRMCredential struct {
	User     string          `json:"user"`
	Password resource.Secret `json:"password,omitempty"`
	Auth     string          `json:"auth,omitempty"`
	KDC      string          `json:"kdc,omitempty"`
	TLS      bool            `json:"tls,omitempty"`
	Port     uint16          `json:"port,omitempty"`
	CA       string          `json:"ca,omitempty"`
}

// SSHCredential is spelled like a node's SSH settings. Each node has its own host key.
type SSHCredential struct {
	User       string          `json:"user"`
	Password   resource.Secret `json:"password,omitempty"`
	PrivateKey resource.Secret `json:"private_key,omitempty"`
	Passphrase resource.Secret `json:"passphrase,omitempty"`
	Port       uint16          `json:"port,omitempty"`
}

// HasWinRM reports whether a node has a WinRM user.
func HasWinRM(n *futago.Node) bool { return n.WinRM != nil && n.WinRM.User != "" }

// HasSSH reports whether a node has an SSH user.
func HasSSH(n *futago.Node) bool { return n.SSH != nil && n.SSH.User != "" }

func (c *Credential) validateRemote() error {
	var n futago.Node
	c.fillWinRM(&n)
	c.fillSSH(&n)
	return cmp.Or(require(c.WinRM == nil || c.WinRM.User != "" && c.WinRM.Password != "", "winrm: needs user and password"),
		require(c.SSH == nil || c.SSH.User != "" && c.SSH.Password+c.SSH.PrivateKey != "", "ssh: needs user, and password or private_key"),
		node.CheckRemote(&n))
}

// suitsWinRM keeps the credential of a mixed scope from its Linux hosts and network devices.
func (c *Credential) suitsWinRM(n *futago.Node) bool {
	return c.WinRM != nil && !HasWinRM(n) && n.Platform != futago.PlatformLinux && n.Platform != futago.PlatformNetwork
}

// fillWinRM keeps the node's port, certificate and code page. The node cannot weaken the credential's protection.
func (c *Credential) fillWinRM(n *futago.Node) {
	if w := c.WinRM; c.suitsWinRM(n) {
		a := *cmp.Or(n.WinRM, &futago.WinRMAccess{})
		a.User, a.Password, a.Auth, a.KDC, a.TLS, a.Port = w.User, futago.Secret(w.Password), w.Auth, w.KDC, a.TLS || w.TLS, cmp.Or(a.Port, w.Port)
		n.WinRM = &a
		if a.CA+a.Fingerprint == "" {
			a.CA = w.CA
		}
	}
}

func (c *Credential) fillSSH(n *futago.Node) {
	if s := c.SSH; s != nil && !HasSSH(n) {
		own := cmp.Or(n.SSH, &futago.SSHAccess{})
		n.SSH = &futago.SSHAccess{
			User: s.User, Password: futago.Secret(s.Password), PrivateKey: futago.Secret(s.PrivateKey), Passphrase: futago.Secret(s.Passphrase),
			Port: cmp.Or(own.Port, s.Port), HostKey: own.HostKey,
		}
	}
}

// RemoteNode returns a node with the WinRM and SSH settings that it signs in with: its own, or
// else those of its first credential that has any. Settings without a user become nil.
func RemoteNode(ctx context.Context, r record.Reader, nodes *node.Index, id futago.FacilityID) (futago.Node, error) {
	n, _ := nodes.Node(id)
	for _, name := range CredentialsOf(nodes, &n) {
		c, found, err := Credentials.Records().Get(ctx, r, name)
		if err != nil {
			return n, err
		} else if !found { // the next one would run commands as another user
			break
		}
		if n.SSH == nil || n.WinRM != nil || n.Platform == futago.PlatformWindows {
			c.fillWinRM(&n)
		}
		c.fillSSH(&n)
	}
	if !HasWinRM(&n) {
		n.WinRM = nil
	}
	if !HasSSH(&n) {
		n.SSH = nil
	}
	return n, nil
}
