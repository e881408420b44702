package catalog

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
)

// checkNodeTargets refuses to keep a stored credential for a node that would receive it elsewhere.
func checkNodeTargets(x *node.Index, nodes []futago.Node) error {
	for i := range nodes {
		n := &nodes[i]
		old, exists := x.Node(n.ID)
		if !exists {
			continue
		}
		if _, err := n.WithAccessSecrets(func(field string, s futago.Secret) (futago.Secret, error) {
			if changed := changedTarget(&old, n, field); s.Sealed() && changed != "" {
				return s, resource.Retargeted(field, changed)
			}
			return s, nil
		}); err != nil {
			return fmt.Errorf("node %s: %w", n.ID, err)
		}
	}
	return nil
}

// changedTarget names a changed setting that decides who receives a secret. A pinned key
// identifies the host wherever it is.
func changedTarget(old, n *futago.Node, secret string) string {
	when := func(changed bool, name string) string {
		if changed {
			return name
		}
		return ""
	}
	address := when(monitoring.Address(old) != monitoring.Address(n), "address")
	switch protocol, _, _ := strings.Cut(secret, "."); {
	case protocol == "snmp" && old.SNMP != nil:
		const standard = 161
		return cmp.Or(address, when(cmp.Or(old.SNMP.Port, standard) != cmp.Or(n.SNMP.Port, standard), "snmp.port"))
	case secret == "ssh.password" && old.SSH != nil: // a private key never leaves the manager
		const standard = 22
		if old.SSH.HostKey != "" && old.SSH.HostKey == n.SSH.HostKey {
			return ""
		}
		return cmp.Or(address, when(cmp.Or(old.SSH.Port, standard) != cmp.Or(n.SSH.Port, standard), "ssh.port"))
	case protocol == "winrm" && old.WinRM != nil:
		a, b := old.WinRM, n.WinRM
		if b.TLS && a.Fingerprint != "" && a.Fingerprint == b.Fingerprint && a.KDC == b.KDC {
			return ""
		}
		return cmp.Or(address, when(a.Port != b.Port, "winrm.port"), when(a.KDC != b.KDC, "winrm.kdc"),
			when(a.TLS && !b.TLS, "winrm.tls"), when(a.Auth != b.Auth && b.Auth == "basic", "winrm.auth"))
	}
	return ""
}
