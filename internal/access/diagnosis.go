package access

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/futago/futago/internal/futago"
)

// Trial asks whether a directory works, and whether a user could sign in through it.
type Trial struct {
	User     string  `json:"user,omitempty" maxLength:"256" doc:"As typed at the sign-in."`
	Password *string `json:"password,omitempty" maxLength:"1024" format:"password" writeOnly:"true" doc:"Without it, only the user's role is looked up."`
}

// Step is the result of one step of a sign-in, on one server.
type Step struct {
	Server string `json:"server"`
	Step   string `json:"step" enum:"connect,bind,base,group,user,role,password"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
}

// Diagnose takes the steps of a sign-in on every server. BindPassword must be in plain text.
func (d *Directory) Diagnose(ctx context.Context, t Trial) (steps []Step) {
	for _, server := range d.URLs {
		ctx, cancel := context.WithTimeout(ctx, serverTimeout)
		d.diagnose(ctx, server, t, func(step string, err error, detail string) bool {
			if err != nil {
				detail += ": " + err.Error()
			}
			steps = append(steps, Step{server, step, err == nil, strings.ToValidUTF8(strings.ReplaceAll(detail, "\x00", ""), "?")})
			return err == nil
		})
		cancel()
	}
	return steps
}

func (d *Directory) diagnose(ctx context.Context, server string, t Trial, passes func(step string, err error, detail string) bool) {
	c, err := d.connect(ctx, server)
	if !passes("connect", err, "TLS") {
		return
	}
	defer c.Close()
	if !passes("bind", c.Bind(d.BindDN, string(d.BindPassword)), d.BindDN) || !passes("base", exists(c, d.BaseDN), d.BaseDN) {
		return
	}
	for _, g := range d.Groups {
		passes("group", exists(c, g.DN), g.DN)
	}
	if t.User == "" {
		return
	}
	owner, login := FindDirectory([]Directory{*d}, t.User)
	if owner == nil {
		passes("user", fmt.Errorf("not a valid name in this directory; its domains are %s", strings.Join(d.domains(), ", ")), t.User)
		return
	}
	user, err := d.findUser(c, login)
	if !passes("user", err, cmp.Or(user.dn, strings.Join(d.filters(login), " "))) {
		return
	}
	g, err := d.findGroup(c, user)
	if !passes("role", err, cmp.Or(string(g.Role), d.groupFilter(user.name, user.dn))) || t.Password == nil {
		return
	}
	if *t.Password == "" { // servers treat it as an anonymous bind
		passes("password", ErrCredentials, user.dn)
	} else {
		passes("password", c.Bind(user.dn, *t.Password), user.dn)
	}
}

func exists(c *ldap.Conn, dn string) error {
	found, err := search(c, dn, ldap.ScopeBaseObject, "(objectClass=*)", noAttribute)
	if ldap.IsErrorWithCode(err, ldap.LDAPResultReferral) {
		return futago.Errorf(futago.CodeNotFound, "it is on another server, and referrals are not followed")
	}
	if ldap.IsErrorWithCode(err, ldap.LDAPResultNoSuchObject) || err == nil && len(found.Entries) == 0 {
		return futago.Errorf(futago.CodeNotFound, "it does not exist, or the bind account may not read it")
	}
	return err
}

// Health is the result of a directory's test on its first server that works.
type Health struct {
	// Failure is why no user can sign in. Rejected says that it is the bind account's password.
	Failure  error
	Rejected bool
	// SkippedGroup is the first group that sign-ins skip.
	SkippedGroup string
}

// Health tests a directory as a sign-in would. BindPassword must be in plain text.
func (d *Directory) Health(ctx context.Context) (h Health) {
	for _, server := range d.URLs {
		h = d.healthOf(ctx, server)
		if h.Failure == nil {
			return h
		}
		h.Failure = fmt.Errorf("%s: %w", server, h.Failure)
		if h.Rejected { // further attempts could lock the account
			return h
		}
	}
	return h
}

func (d *Directory) healthOf(ctx context.Context, server string) (h Health) {
	ctx, cancel := context.WithTimeout(ctx, serverTimeout)
	defer cancel()
	c, err := d.connect(ctx, server)
	if err != nil {
		return Health{Failure: err}
	}
	defer c.Close()
	if err := c.Bind(d.BindDN, string(d.BindPassword)); err != nil {
		return Health{Failure: err, Rejected: ldap.IsErrorWithCode(err, ldap.LDAPResultInvalidCredentials)}
	}
	if err := exists(c, d.BaseDN); err != nil {
		return Health{Failure: fmt.Errorf("%s: %w", d.BaseDN, err)}
	}
	for _, g := range d.Groups {
		switch err := exists(c, g.DN); {
		case futago.CodeOf(err) == futago.CodeNotFound:
			h.SkippedGroup = cmp.Or(h.SkippedGroup, g.DN)
		case err != nil:
			return Health{Failure: fmt.Errorf("%s: %w", g.DN, err)}
		}
	}
	return h
}
