package winrm

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/krberror"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// ticketLife is below the shortest lifetime that Active Directory allows.
const ticketLife = 9 * time.Minute

// tickets has a *ticket for each host and set of credentials, so that not every check is a
// domain logon.
var tickets sync.Map

type ticket struct {
	messages.Ticket
	key   types.EncryptionKey
	err   error
	ready chan struct{}
}

func (c *Client) principal() (user, realm string) {
	user, realm, _ = strings.Cut(c.access.User, "@")
	return user, strings.ToUpper(realm)
}

func (c *Client) ticket(ctx context.Context) (*ticket, error) {
	id := sha256.Sum256(fmt.Appendf(nil, "%q", []string{c.name, c.access.KDC, c.access.User, c.access.Password.Reveal()}))
	entry, found := tickets.LoadOrStore(id, &ticket{ready: make(chan struct{})})
	t := entry.(*ticket)
	if !found {
		go func() { // the library takes no context, but has its own timeouts
			defer close(t.ready)
			if t.err = c.requestTicket(t); t.err != nil {
				tickets.Delete(id)
				return
			}
			time.AfterFunc(ticketLife, func() { tickets.Delete(id) })
		}()
	}
	select {
	case <-t.ready:
		return t, t.err
	case <-ctx.Done():
		return nil, &failure{step: stepKerberos, problem: "the KDC did not reply in time", fix: "check winrm.kdc"}
	}
}

func (c *Client) requestTicket(t *ticket) (err error) {
	defer recoverKerberos(&err)
	user, realm := c.principal()
	cfg, aes := config.New(), []int32{etypeID.AES256_CTS_HMAC_SHA1_96, etypeID.AES128_CTS_HMAC_SHA1_96}
	d := &cfg.LibDefaults
	d.DefaultRealm, d.DNSLookupKDC, d.UDPPreferenceLimit, d.DefaultTktEnctypeIDs, d.DefaultTGSEnctypeIDs = realm, c.access.KDC == "", 1, aes, aes
	if kdc := c.access.KDC; kdc != "" {
		if _, _, err := net.SplitHostPort(kdc); err != nil {
			kdc = net.JoinHostPort(kdc, "88")
		}
		cfg.Realms = []config.Realm{{Realm: realm, KDC: []string{kdc}}}
	}
	session := client.NewWithPassword(user, realm, c.access.Password.Reveal(), cfg, client.DisablePAFXFAST(true))
	defer session.Destroy()
	if err := session.Login(); err != nil {
		if strings.Contains(err.Error(), krberror.NetworkingError) {
			return &failure{step: stepKerberos, problem: err.Error(), fix: "set winrm.kdc to a domain controller"}
		}
		return &failure{step: stepCredentials, problem: err.Error(), fix: "check winrm.user, winrm.password and the managers' clocks"}
	}
	if t.Ticket, t.key, err = session.GetServiceTicket("HTTP/" + c.name); err != nil {
		return &failure{step: stepKerberos, problem: err.Error(), fix: "the node's first host name must be listed by: setspn -L COMPUTER"}
	}
	return nil
}

// recoverKerberos is deferred around the library, which panics on short ciphertexts.
func recoverKerberos(err *error) {
	if p := recover(); p != nil {
		*err = badReply("malformed Kerberos message: %v", p)
	}
}
