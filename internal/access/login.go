package access

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-ldap/ldap/v3"

	"github.com/futago/futago/internal/futago"
)

// ClassUser is the stored class of local users.
const ClassUser = "user"

// maxUserBytes bounds the name of a user of a directory or identity provider.
const maxUserBytes = 256

// ErrSessionEnded is the error of a session that is not valid, for whatever reason.
var ErrSessionEnded error = futago.Errorf(futago.CodeUnauthorized, "the session has ended").WithAction("sign in again")

// ValidUser reports whether a name from a directory or identity provider can be shown and stored.
func ValidUser(name string) bool {
	printable := utf8.ValidString(name) && !strings.ContainsFunc(name, func(r rune) bool { return !unicode.IsPrint(r) })
	return name != "" && len(name) <= maxUserBytes && printable
}

// Login is a name as typed at the sign-in, in lower case. The directory decides whose it is.
type Login struct {
	// User is the name without the directory's domain. It is empty if the domain is another.
	User string
	// Address is the whole name, if it could be a mail address or user principal name.
	Address string
}

// AddressOf returns the [Login.Address] of a name as typed.
func AddressOf(name string) string {
	if !strings.Contains(name, "@") {
		return ""
	}
	return strings.ToLower(name)
}

// FindDirectory returns the directory that a name belongs to, or nil. The domain of USER@DOMAIN or
// DOMAIN\USER is a directory's name, or one of the domains of exactly one directory. If there is
// only one directory, it gets every name.
func FindDirectory(all []Directory, name string) (*Directory, Login) {
	name = strings.ToLower(name)
	login, domain, qualified := Login{User: name}, "", true
	at, slash := strings.LastIndex(name, "@"), strings.Index(name, `\`)
	switch {
	case at >= 0 && slash >= 0:
		return nil, Login{}
	case at >= 0:
		login, domain = Login{User: name[:at], Address: AddressOf(name)}, name[at+1:]
	case slash >= 0:
		login.User, domain = name[slash+1:], name[:slash]
	default:
		qualified = false
	}
	if !ValidUser(login.User) || qualified && !ValidUser(domain) {
		return nil, Login{}
	}
	owner := ownerOf(all, domain)
	switch {
	case qualified && owner != nil:
		return owner, login
	case len(all) != 1 || slash >= 0:
		return nil, Login{}
	case qualified:
		login.User = ""
	}
	return &all[0], login
}

// ownerOf returns the only directory that has a domain, or nil.
func ownerOf(all []Directory, domain string) *Directory {
	is := func(s string) bool { return strings.EqualFold(s, domain) }
	var owners []*Directory
	for i := range all {
		if is(all[i].Name) {
			return &all[i]
		}
		if slices.ContainsFunc(all[i].domains(), is) {
			owners = append(owners, &all[i])
		}
	}
	if len(owners) != 1 {
		return nil
	}
	return owners[0]
}

// domains returns the other names of the directory: the DNS domain in its base, that
// domain's first label, which is the usual NetBIOS name, and the configured ones.
func (d *Directory) domains() (names []string) {
	if base, err := ldap.ParseDN(d.BaseDN); err == nil {
		for _, rdn := range base.RDNs {
			if len(rdn.Attributes) == 1 && strings.EqualFold(rdn.Attributes[0].Type, "dc") {
				names = append(names, rdn.Attributes[0].Value)
			}
		}
	}
	if len(names) > 1 {
		names = []string{strings.Join(names, "."), names[0]}
	}
	return append(names, d.Domains...)
}

// filters returns the searches for a login. The first that finds an entry decides.
func (d *Directory) filters(l Login) (list []string) {
	if l.User != "" {
		list = append(list, d.userFilter(d.userAttribute(), l.User))
	}
	if l.Address == "" {
		return list
	}
	for _, attribute := range []string{d.userAttribute(), "userPrincipalName", "mail"} {
		filter := d.userFilter(attribute, l.Address)
		if !slices.Contains(list, filter) {
			list = append(list, filter)
		}
	}
	return list
}

// entry is a user in the directory. name is the value of the user attribute, as it is spelt there.
type entry struct{ dn, name string }

// findUser accepts an address only if its entry is the only one with its name.
func (d *Directory) findUser(c *ldap.Conn, l Login) (entry, error) {
	found, err := d.findEntry(c, l)
	if err != nil || strings.EqualFold(found.name, l.User) {
		return found, err
	}
	return d.findEntry(c, Login{User: found.name})
}

func (d *Directory) findEntry(c *ldap.Conn, l Login) (entry, error) {
	for _, filter := range d.filters(l) {
		found, err := search(c, d.BaseDN, ldap.ScopeWholeSubtree, filter, d.userAttribute())
		switch {
		case ldap.IsErrorWithCode(err, ldap.LDAPResultSizeLimitExceeded), err == nil && len(found.Entries) > 1:
			return entry{}, futago.Errorf(futago.CodeUnauthorized, "several entries match, not one")
		case err != nil:
			return entry{}, err
		case len(found.Entries) == 1:
			return d.entryOf(found.Entries[0], l)
		}
	}
	return entry{}, futago.Errorf(futago.CodeUnauthorized, "0 entries match, not one")
}

// entryOf takes the name from the entry. Directories ignore some characters when they compare,
// so the typed name would give one user many names.
func (d *Directory) entryOf(found *ldap.Entry, l Login) (entry, error) {
	var names []string
	for _, a := range found.Attributes { // only one was requested, but a server may use its alias
		names = append(names, a.Values...)
	}
	if names == nil && l.Address == "" && futago.FacilityID(l.User).Valid() { // it may be searched, but not read
		names = []string{l.User}
	}
	typed := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, l.User) || strings.EqualFold(name, l.Address) })
	if names == nil || !ValidUser(names[max(typed, 0)]) {
		return entry{}, futago.Errorf(futago.CodeUnauthorized, "%s has no usable %s, or the bind account may not read it", found.DN, d.userAttribute())
	}
	return entry{found.DN, names[max(typed, 0)]}, nil
}
