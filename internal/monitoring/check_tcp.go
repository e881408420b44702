package monitoring

import (
	"cmp"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
)

var _ = declare(Type{
	Name:          "tcp",
	Metrics:       []string{"latency_ms", "certificate_days"},
	validate:      func(c *Check) error { return c.TCP.validate() },
	warning:       func(c *Check) string { return c.TCP.warning() },
	endpoint:      func(c *Check) *Endpoint { return &c.TCP.Endpoint },
	shows:         responseTime,
	failureAdvice: "port-down",
	refine: func(t *Type, c *Check) {
		// An SSH server on another port may be a container with its own keys.
		const standardSSHPort = 22
		if c.TCP.SSH && c.TCP.Port == standardSSHPort {
			t.identity = FromSSH
		}
	},
})

// TCP connects to a port.
type TCP struct {
	Endpoint
	Send     string  `json:"send,omitempty" vars:"text"`
	Banner   Pattern `json:"banner,omitempty" doc:"Must match the first 4 KiB that the server sends."`
	TLS      bool    `json:"tls,omitempty"`
	StartTLS string  `json:"starttls,omitzero" doc:"Upgrade to TLS as this protocol does: smtp, lmtp, imap, pop3, ftp, nntp, sieve, ldap or postgres."`
	SSH      bool    `json:"ssh,omitzero" doc:"The server must greet as SSH does. On port 22, it must have the host key that the node had."`
	MySQL    bool    `json:"mysql,omitzero" doc:"The server must greet as MariaDB or MySQL does. The check ends the handshake so that the server does not block it. On port 3306, it always does the latter."`
	Trust
}

func (t *TCP) validateStartTLS() error {
	return cmp.Or(oneOf("starttls", t.StartTLS, "smtp", "lmtp", "imap", "pop3", "ftp", "nntp", "sieve", "ldap", "postgres"),
		require(!t.SSH || (t.Host+t.Send+t.StartTLS == "" && t.Banner == "" && !t.TLS), "ssh: cannot be combined with host, send, banner, tls or starttls"),
		require(!t.MySQL || t.onlyListens(), "mysql: cannot be combined with send, ssh, tls or starttls"),
		require(t.StartTLS == "" || !t.TLS, "starttls: cannot be combined with tls, which encrypts from the start"))
}

// onlyListens reports whether the check sends nothing of its own.
func (t *TCP) onlyListens() bool { return t.Send == "" && t.StartTLS == "" && !t.TLS && !t.SSH }

// ExpectsMySQL reports whether the check ends the handshake of a MariaDB or MySQL that greets it.
func (t *TCP) ExpectsMySQL() bool { return t.MySQL || t.Port == MySQLPort && t.onlyListens() }

func (t *TCP) validate() error {
	return cmp.Or(require(t.Port != 0, "port: is required"), t.Banner.validate("banner"), t.Trust.validate(), t.validateStartTLS())
}

func (t *TCP) warning() string {
	if t.Port != MySQLPort || t.onlyListens() {
		return ""
	}
	return fact.Text(inputfact.PortCheckBlocks.New())
}
