package node

import (
	"crypto/x509"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/wincmd"
)

const maxCA = 16 << 10

var (
	certificateFingerprint = lazy.MustCompile(`^([[:xdigit:]]{2}:?){32}$`)
	hostKeyFingerprints    = lazy.MustCompile(`^(SHA256:[A-Za-z0-9+/]{43}( |$)){0,8}$`)
)

// checkRemote validates the settings for runs without an agent.
func checkRemote(n *futago.Node) error {
	switch w := n.WinRM; {
	case n.SSH != nil && !hostKeyFingerprints.MatchString(n.SSH.HostKey):
		return invalid("ssh.host_key is not a valid fingerprint").WithAction("use the SHA256:... that ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub prints on the host")
	case w == nil:
		return nil
	case !slices.Contains([]string{"", "ntlm", "kerberos", "basic"}, w.Auth):
		return invalid("winrm.auth %q is not ntlm, kerberos or basic", w.Auth)
	case w.Auth == "kerberos" && !strings.Contains(w.User, "@"):
		return invalid("winrm.user must be USER@REALM for Kerberos")
	case w.KDC != "" && w.Auth != "kerberos":
		return invalid("winrm.kdc needs auth: kerberos")
	case w.CA+w.Fingerprint != "" && !w.TLS, w.CA != "" && w.Fingerprint != "":
		return invalid("winrm.ca and winrm.fingerprint need tls: true, and exclude each other")
	case w.CA != "" && (len(w.CA) > maxCA || !x509.NewCertPool().AppendCertsFromPEM([]byte(w.CA))):
		return invalid("winrm.ca is not a PEM certificate of at most %d KiB", maxCA>>10)
	case w.Fingerprint != "" && !certificateFingerprint.MatchString(w.Fingerprint):
		return invalid("winrm.fingerprint is not a SHA-256 hash in hexadecimal").WithAction("Windows thumbprints are SHA-1; futago winrm check prints the SHA-256")
	case w.CodePage != 0 && w.CodePage != 65001 && wincmd.Encoding(w.CodePage) == nil:
		return invalid("winrm.code_page %d is not supported", w.CodePage)
	}
	return checkLine("winrm.kdc", n.WinRM.KDC)
}

// CheckSNMP validates SNMP settings as those of a node are.
func CheckSNMP(a futago.SNMPAccess) error { return checkAccess(&futago.Node{SNMP: &a}) }

// CheckRemote validates the WinRM and SSH settings of a node.
func CheckRemote(n *futago.Node) error { return checkRemote(n) }
