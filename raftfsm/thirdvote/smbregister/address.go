package smbregister

import (
	"net"
	"net/url"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Scheme begins an address.
const Scheme = "smb"

// defaultPort is that of SMB over TCP.
const defaultPort = "445"

// Address names a directory on a share, and who uses it. It holds no secret.
type Address struct {
	Domain string // "" for an account of the server's own
	User   string
	Host   string // host or host:port
	Share  string
	Dir    string // with slashes between its names
}

// forbidden are the characters that no name on a share may have.
const forbidden = `\:*?"<>|`

// ParseAddress reads smb://[DOMAIN;]USER@HOST[:PORT]/SHARE/DIRECTORY. An error is
// a *futago.Error with CodeInvalid.
func ParseAddress(text string) (Address, error) {
	invalid := func(what string) (Address, error) {
		return Address{}, futago.Errorf(futago.CodeInvalid, "the address of the share %s", what).
			WithAction("write it like smb://user@nas.example/share/directory")
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != Scheme || u.RawQuery != "" || u.Fragment != "" || u.Opaque != "" {
		return invalid("cannot be read") // its text may hold a password
	}
	a := Address{Host: u.Host, User: u.User.Username()}
	if domain, user, ok := strings.Cut(a.User, ";"); ok {
		a.Domain, a.User = domain, user
	}
	if _, ok := u.User.Password(); ok {
		return invalid("contains a password, which must be given separately")
	}
	share, dir, _ := strings.Cut(strings.Trim(u.Path, "/"), "/")
	a.Share, a.Dir = share, dir
	switch {
	case u.Hostname() == "":
		return invalid("names no host")
	case a.User == "":
		return invalid("names no user")
	case a.Share == "" || a.Dir == "":
		return invalid("names no share, or no directory of its own on it")
	case strings.ContainsAny(share+dir, forbidden):
		return invalid("has a name that no share can have")
	}
	for name := range strings.SplitSeq(dir, "/") {
		if strings.Trim(name, " .") == "" {
			return invalid("has an empty name, or one of dots")
		}
	}
	return a, nil
}

// String is the inverse of ParseAddress.
func (a Address) String() string {
	user := a.User
	if a.Domain != "" {
		user = a.Domain + ";" + user
	}
	return (&url.URL{Scheme: Scheme, User: url.User(user), Host: a.Host, Path: "/" + a.Share + "/" + a.Dir}).String()
}

// dial is where to connect to.
func (a Address) dial() string {
	if _, _, err := net.SplitHostPort(a.Host); err == nil {
		return a.Host
	}
	return net.JoinHostPort(strings.Trim(a.Host, "[]"), defaultPort)
}

// server is the host alone, as it stands in the name of a share.
func (a Address) server() string {
	host, _, err := net.SplitHostPort(a.dial())
	if err != nil {
		return a.Host
	}
	return host
}
