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

func (c *Client) ticket(ctx context.Context, service string) (*ticket, error) {
	id := sha256.Sum256(fmt.Appendf(nil, "%q", []string{service, c.access.KDC, c.access.User, c.access.Password.Reveal()}))
	entry, found := tickets.LoadOrStore(id, &ticket{ready: make(chan struct{})})
	t := entry.(*ticket)
	if !found {
		go func() { // the library takes no context, but has its own timeouts
			defer close(t.ready)
			t.err = c.requestTicket(t, service)
			if t.err != nil {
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

func (c *Client) requestTicket(t *ticket, service string) (err error) {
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
		return c.loginError(err.Error())
	}
	if t.Ticket, t.key, err = session.GetServiceTicket(service); err != nil {
		return &failure{step: stepKerberos, otherPrincipal: true, problem: err.Error(), fix: "the node's first host name must be listed by: setspn -L COMPUTER"}
	}
	return nil
}

// loginError explains the library's error, which has the KDC's code only in its text.
func (c *Client) loginError(text string) error {
	const realm = "after the @, winrm.user needs the domain's DNS name, which may differ from the suffix of the sign-in name; echo %USERNAME%@%USERDNSDOMAIN% prints it"
	f := &failure{step: stepCredentials, problem: text, fix: "check winrm.user and winrm.password"}
	switch has := func(code string) bool { return strings.Contains(text, code) }; {
	case has("KDC_ERR_CLIENT_REVOKED"):
		f.problem, f.fix = "account "+c.access.User+" is locked or disabled (KDC_ERR_CLIENT_REVOKED)", "correct winrm.password, then run: Unlock-ADAccount NAME"
	case has("KDC_ERR_KEY_EXPIRED"):
		f.problem, f.fix = "the password of "+c.access.User+" has expired", "change it in the domain and in winrm.password"
	case has("KDC_ERR_C_PRINCIPAL_UNKNOWN"), has("KDC_ERR_WRONG_REALM"):
		f.fix = "check the user's name; " + realm
	case has("KRB_AP_ERR_SKEW"), has("clock skew"):
		f.step, f.fix = stepKerberos, "synchronise the managers' clocks with the domain"
	case has(krberror.NetworkingError):
		f.step, f.fix = stepKerberos, realm+"; if that is right, set winrm.kdc to a domain controller"
	}
	return f
}

// recoverKerberos is deferred around the library, which panics on short ciphertexts.
func recoverKerberos(err *error) {
	if p := recover(); p != nil {
		*err = badReply("malformed Kerberos message: %v", p)
	}
}
