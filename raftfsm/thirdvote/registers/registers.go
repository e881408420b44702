// Package registers opens the register that a site has chosen for its third vote.
// It is the one place that knows the kinds there are.
//
//	fgw1.…                         a witness, by the invitation that it printed
//	smb://user@host/share/dir      a directory on an SMB share
//	isolation:                     none: the managers keep the record themselves
//	fence:                         the same, but one continues alone only after fencing the other
package registers

import (
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/httpregister"
	"github.com/futago/futago/raftfsm/thirdvote/smbregister"
	"github.com/futago/futago/raftfsm/thirdvote/witness"
)

// Kind is the kind of a register, as an operator calls it.
type Kind string

// The kinds.
const (
	KindWitness Kind = "witness"
	KindShare   Kind = "smb"
	// KindIsolation is not safe when the network between the managers is cut.
	KindIsolation Kind = "isolation"
)

// Isolation is how an operator writes KindIsolation.
const Isolation = "isolation:"

// Choice is one register, with all that is needed to use it. It holds a secret:
// only Address is for people and logs.
type Choice struct {
	kind       Kind
	invitation witness.Invitation
	share      smbregister.Address
	password   string
}

const sharePrefix = smbregister.Scheme + "://"

// Parse reads what an operator writes: an invitation of a witness, or the address
// of a directory on a share, whose password comes apart ([Choice.WithPassword]).
// An error is a *futago.Error with CodeInvalid.
func Parse(text string) (Choice, error) {
	switch text = strings.TrimSpace(text); {
	case strings.HasPrefix(text, sharePrefix):
		a, err := smbregister.ParseAddress(text)
		return Choice{kind: KindShare, share: a}, err
	case text == rule.Address, text == rule.Kind:
		return Choice{kind: rule.Kind}, nil
	case text == Isolation:
		return Choice{kind: KindIsolation}, nil
	case strings.HasPrefix(text, Isolation):
		return Choice{}, futago.Errorf(futago.CodeInvalid, "%q: nothing follows %s", text, Isolation).
			WithAction("name the isolation targets of each host in its futago.toml (health.targets)")
	case strings.HasPrefix(text, "fgw"):
		inv, err := witness.ParseInvitation(text)
		return Choice{kind: KindWitness, invitation: inv}, err
	default:
		return Choice{}, futago.Errorf(futago.CodeInvalid, "the register is neither a witness's invitation nor a directory on a share").
			WithAction("pass the whole line that futago witness invite printed (fgw1.…), or smb://user@host/share/directory; or fence: or isolation: for two hosts and nothing else")
	}
}

// Decode is the inverse of [Choice.Encode].
func Decode(text string) (Choice, error) {
	if text == single.Address { // Parse refuses it, because only a new cluster may have it
		return Choice{kind: single.Kind}, nil
	}
	if !strings.HasPrefix(text, sharePrefix) {
		return Parse(text)
	}
	u, err := url.Parse(text)
	if err != nil {
		return Choice{}, futago.Errorf(futago.CodeInvalid, "the stored address of the share cannot be read") // it holds the password
	}
	password, _ := u.User.Password()
	u.User = url.User(u.User.Username())
	c, err := Parse(u.String())
	return c.WithPassword(password), err
}

// Encode returns the choice with its secret, as one line to be sealed.
func (c Choice) Encode() string {
	switch c.kind {
	case KindWitness:
		return c.invitation.Encode()
	case KindIsolation:
		return Isolation
	case rule.Kind:
		return rule.Address
	case single.Kind:
		return single.Address
	default:
		u, err := url.Parse(c.share.String())
		if err != nil {
			panic(err) // it was made by the same package
		}
		u.User = url.UserPassword(u.User.Username(), c.password)
		return u.String()
	}
}

// Kind returns the kind.
func (c Choice) Kind() Kind { return c.kind }

// Address is where the register is, without secrets.
func (c Choice) Address() string {
	switch c.kind {
	case KindWitness:
		return c.invitation.URL
	case KindIsolation:
		return Isolation
	case rule.Kind:
		return rule.Address
	case single.Kind:
		return single.Address
	default:
		return c.share.String()
	}
}

// NeedsPassword reports whether a password is missing.
func (c Choice) NeedsPassword() bool { return c.kind == KindShare && c.password == "" }

// Password is that of the share's user, "" for a witness.
func (c Choice) Password() string { return c.password }

// WithPassword returns the choice with a password for the share's user. An
// invitation has its own secret.
func (c Choice) WithPassword(password string) Choice {
	c.password = password
	return c
}

// Options are what [Choice.Open] needs beside the choice.
type Options struct {
	// Timeout bounds each operation; 0 for the default of the kind.
	Timeout time.Duration
	// Isolation opens this manager's share of KindIsolation.
	Isolation func() (thirdvote.Opened, error)
	// Book has the register's last known address. It may be nil.
	Book *dial.Book
}

// Open returns the register; it does not connect.
func (c Choice) Open(o Options) (thirdvote.Opened, error) {
	switch c.kind {
	case KindWitness:
		return httpregister.New(httpregister.Options{Invitation: c.invitation, Timeout: o.Timeout, Book: o.Book})
	case KindIsolation, rule.Kind, single.Kind:
		return o.Isolation()
	default:
		return smbregister.New(smbregister.Options{Address: c.share, Password: c.password, Timeout: o.Timeout, Book: o.Book})
	}
}
