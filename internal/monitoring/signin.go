package monitoring

import (
	"cmp"
	"strconv"
	"strings"
)

// signIn describes how a check gets a session with a database.
type signIn struct {
	// driver selects the account in a credential.
	driver string
	// server has its default port. A socket replaces it.
	server   Endpoint
	socket   string
	database string
	tls      bool
	login    Login
	// lacksLogin says that the check has no login of its own.
	lacksLogin bool
	// needsLogin says that the database admits no client without one.
	needsLogin bool
}

// signIn returns the zero value for a check that signs in to no database.
func (c *Check) signIn() (_ signIn, signsIn bool) {
	describe := c.declared().signIn
	if describe == nil {
		return signIn{}, false
	}
	return describe(c), true
}

// Endpoint returns the server of a check that connects to one port, or nil.
func (c *Check) Endpoint() *Endpoint {
	if endpoint := c.declared().endpoint; endpoint != nil {
		return endpoint(c)
	}
	if s, signsIn := c.signIn(); signsIn {
		return &s.server
	}
	return nil
}

// Session is equal for checks of one node that sign in to the same service in the same way. It is empty for other checks.
func (c *Check) Session() string {
	s, signsIn := c.signIn()
	if !signsIn {
		return ""
	}
	return strings.Join([]string{
		s.driver, s.socket, s.database, s.login.User, string(s.login.Password),
		strconv.FormatBool(s.tls), s.server.Host, strconv.Itoa(int(s.server.Port)),
	}, "\x00")
}

// Socket returns the Unix socket through which a network check connects, or "".
func (c *Check) Socket() string {
	s, _ := c.signIn()
	return s.socket
}

// Account returns the driver of the database account that the check takes from its node's credentials, or "".
// A credential only goes to its node's own address.
func (c *Check) Account() string {
	s, _ := c.signIn()
	if s.lacksLogin && s.server.Host == "" {
		return s.driver
	}
	return ""
}

func (e Endpoint) withDefault(port uint16) Endpoint {
	e.Port = cmp.Or(e.Port, port)
	return e
}

func validateSocket(socket, host string, encrypted bool) error {
	if socket == "" {
		return nil
	}
	return cmp.Or(validatePath("socket", socket), require(host == "" && !encrypted, "socket: cannot be combined with host or tls"))
}
