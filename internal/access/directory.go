package access

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/host/trust"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// Directory is an LDAP or Active Directory service whose users may sign in.
type Directory struct {
	Name          string          `json:"name" doc:"Its users are called USER@NAME."`
	URLs          []string        `json:"urls" doc:"1 to 3 replicas: ldaps://HOST, or ldap://HOST for StartTLS."`
	CA            string          `json:"ca,omitempty" doc:"PEM. Default: the system's CAs."`
	BindDN        string          `json:"bind_dn" doc:"The account that searches."`
	BindPassword  resource.Secret `json:"bind_password"`
	BaseDN        string          `json:"base_dn" doc:"Where users are searched."`
	UserAttribute string          `json:"user_attribute,omitempty" doc:"Default uid; sAMAccountName for Active Directory."`
	UserFilter    string          `json:"user_filter,omitempty" doc:"A further condition on users."`
	GroupFilter   string          `json:"group_filter,omitempty" doc:"Matches a group that has {dn} or {user} as a member."`
	Groups        []GroupRole     `json:"groups" doc:"The first group that has the user decides the role."`
	Domains       []string        `json:"domains,omitzero" doc:"Further names for USER@DOMAIN and DOMAIN\\USER, besides the domain in base_dn."`
}

// GroupRole gives a role to the members of a directory group.
type GroupRole struct {
	DN   string      `json:"dn"`
	Role futago.Role `json:"role"`
}

// Directories declares the kind.
var Directories = resource.Declare(resource.Declaration[Directory]{
	Name: "directory", Plural: "directories", Class: ClassDirectory, Write: futago.RoleAdmin, Limit: 10,
	Doc: "An LDAP or Active Directory service whose users may sign in.",
	Example: "name: corp\nurls: [ldaps://ldap.example.com]\nbind_dn: cn=futago,dc=example,dc=com\nbind_password: secret\nbase_dn: dc=example,dc=com\n" +
		"groups:\n- {dn: \"cn=ops,dc=example,dc=com\", role: operator}",
	Validate: (*Directory).validate,
	Check: func(ctx context.Context, r record.Reader, _, next *Directory) error {
		if next == nil {
			return nil
		}
		return CheckRealm(ctx, r, next.Name, ClassProvider)
	},
	References: func(d *Directory) (refs []resource.Ref) {
		for _, g := range d.Groups {
			refs = append(refs, RoleRefs("groups", g.Role)...)
		}
		return refs
	},
	Columns: []string{"servers", "base DN"},
	Row:     func(d *Directory) []string { return []string{strings.Join(d.URLs, " "), d.BaseDN} },
})

// serverTimeout bounds the whole exchange with one server.
const serverTimeout = 4 * time.Second

var defaultPorts = map[string]string{"ldap": ldap.DefaultLdapPort, "ldaps": ldap.DefaultLdapsPort}

func (d *Directory) validate() error {
	switch {
	case strings.Contains(d.Name, "@"):
		return errors.New("name: must not contain @")
	case len(d.URLs) < 1 || len(d.URLs) > 3:
		return errors.New("urls: list 1 to 3 servers")
	case len(d.Groups) < 1 || len(d.Groups) > maxListed:
		return fmt.Errorf("groups: list 1 to %d groups", maxListed)
	case len(d.Domains) > maxListed || slices.Contains(d.Domains, ""):
		return fmt.Errorf("domains: list at most %d names", maxListed)
	case d.BindDN == "" || d.BindPassword == "" || d.BaseDN == "":
		return errors.New("bind_dn, bind_password and base_dn are required")
	case d.groupFilter("a", "a") == d.groupFilter("b", "b"):
		return errors.New("group_filter: must contain {dn} or {user}")
	}
	if err := trust.Check(d.CA); err != nil {
		return fmt.Errorf("ca: %w", err)
	}
	for i, s := range d.URLs {
		if u, err := url.Parse(s); err != nil || defaultPorts[u.Scheme] == "" || u.Hostname() == "" || u.User != nil {
			return fmt.Errorf("urls[%d]: use ldaps://HOST[:PORT] or ldap://HOST[:PORT]", i)
		}
	}
	for i, g := range d.Groups {
		if _, err := ldap.ParseDN(g.DN); err != nil || g.DN == "" || g.Role == "" {
			return fmt.Errorf("groups[%d]: needs a valid dn and a role", i)
		}
	}
	for field, filter := range map[string]string{"user_filter": d.userFilter(d.userAttribute(), "u"), "group_filter": d.groupFilter("u", "u")} {
		if _, err := ldap.CompileFilter(filter); err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
	}
	return nil
}

func (d *Directory) userAttribute() string { return cmp.Or(d.UserAttribute, "uid") }

func (d *Directory) userFilter(attribute, value string) string {
	return fmt.Sprintf("(&(%s=%s)%s)", attribute, ldap.EscapeFilter(value), d.UserFilter)
}

func (d *Directory) groupFilter(user, dn string) string {
	return strings.NewReplacer("{user}", ldap.EscapeFilter(user), "{dn}", ldap.EscapeFilter(dn)).
		Replace(cmp.Or(d.GroupFilter, "(|(member={dn})(uniqueMember={dn})(memberUid={user}))"))
}

// ErrCredentials does not reveal whether the user exists.
var ErrCredentials error = futago.Errorf(futago.CodeUnauthorized, "wrong user or password")

// Revision identifies the settings.
func (d *Directory) Revision() string {
	settings, _ := json.Marshal(d) // strings always encode
	return resource.Revision(settings)
}

// Member is a user of a directory.
type Member struct {
	// Name is USER@DIRECTORY, with the entry's user attribute in lower case.
	Name string
	Role futago.Role
}

// Lookup returns a user, after verifying the password unless that is nil.
// If only the password is wrong, the user accompanies the error. BindPassword must be in plain text.
func (d *Directory) Lookup(ctx context.Context, l Login, password *string) (Member, error) {
	if password != nil && *password == "" { // servers treat it as an anonymous bind
		return Member{}, ErrCredentials
	}
	var failures []error
	for _, server := range d.URLs {
		m, err := d.ask(ctx, server, l, password)
		if err == nil || futago.CodeOf(err) == futago.CodeUnauthorized {
			return m, err
		}
		failures = append(failures, fmt.Errorf("%s: %w", server, err))
	}
	return Member{}, errors.Join(failures...)
}

func (d *Directory) ask(ctx context.Context, server string, l Login, password *string) (m Member, _ error) {
	ctx, cancel := context.WithTimeout(ctx, serverTimeout)
	defer cancel()
	c, err := d.connect(ctx, server)
	if err != nil {
		return m, err
	}
	defer c.Close()
	if err := c.Bind(d.BindDN, string(d.BindPassword)); err != nil {
		return m, fmt.Errorf("bind as %s: %w", d.BindDN, err)
	}
	var g GroupRole
	user, err := d.findUser(c, l)
	if err == nil {
		g, err = d.findGroup(c, user)
	}
	if err == nil {
		m = Member{strings.ToLower(user.name) + "@" + d.Name, g.Role}
	}
	if err == nil && password != nil {
		err = c.Bind(user.dn, *password)
	}
	if mustChangePassword(err) {
		return m, alertfact.PasswordMustChange.Error(futago.CodeUnauthorized)
	}
	if futago.CodeOf(err) == futago.CodeUnauthorized || ldap.IsErrorWithCode(err, ldap.LDAPResultInvalidCredentials) {
		err = ErrCredentials
	}
	return m, err
}

// noAttribute asks a search for the entries' names only.
const noAttribute = "1.1"

func search(c *ldap.Conn, base string, scope int, filter, attribute string) (*ldap.SearchResult, error) {
	return c.Search(&ldap.SearchRequest{BaseDN: base, Scope: scope, SizeLimit: 2, Filter: filter, Attributes: []string{attribute}})
}

// absent reports whether the base of a search is not on this server. Referrals are not followed,
// because the other server would get the bind password.
func absent(err error) bool {
	return ldap.IsErrorAnyOf(err, ldap.LDAPResultNoSuchObject, ldap.LDAPResultReferral)
}

func (d *Directory) findGroup(c *ldap.Conn, user entry) (GroupRole, error) {
	for _, g := range d.Groups {
		group, err := search(c, g.DN, ldap.ScopeBaseObject, d.groupFilter(user.name, user.dn), noAttribute)
		if !absent(err) && (err != nil || len(group.Entries) > 0) {
			return g, err
		}
	}
	return GroupRole{}, futago.Errorf(futago.CodeUnauthorized, "the user is in none of the groups").
		WithAction("in Active Directory, a primary group such as Domain Users does not list its members: use another")
}

// connect returns an encrypted connection that fails once ctx is done.
func (d *Directory) connect(ctx context.Context, server string) (*ldap.Conn, error) {
	u, err := url.Parse(server)
	if err != nil {
		return nil, err
	}
	config := trust.Config(d.CA, u.Hostname())
	tcp, err := peer.Dial(ctx, "tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), defaultPorts[u.Scheme])))
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = tcp.Close() })
	conn, implicit := tcp, u.Scheme == "ldaps"
	if implicit {
		secure := tls.Client(tcp, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			return nil, err
		}
		conn = secure
	}
	c := ldap.NewConn(conn, implicit)
	c.SetTimeout(serverTimeout)
	c.Start()
	if !implicit {
		if err := c.StartTLS(config); err != nil {
			_ = c.Close()
			return nil, err
		}
	}
	return c, nil
}

// mustChangePassword recognises Active Directory's answers to a right password that has expired (532) or was reset (773).
func mustChangePassword(err error) bool {
	if !ldap.IsErrorWithCode(err, ldap.LDAPResultInvalidCredentials) {
		return false
	}
	return strings.Contains(err.Error(), "data 532,") || strings.Contains(err.Error(), "data 773,")
}
