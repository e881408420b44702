package accesscmd

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/text/aligned"
)

type LoginCmd struct {
	Managers    []string        `arg:"" optional:"" help:"The floating address, or both managers. Default: those of the last login."`
	User        string          `short:"u" xor:"method" help:"Your name in Futago. Default: that of the last login, or admin."`
	SSO         bool            `name:"sso" xor:"method" help:"Approve the login in a browser, with single sign-on. Default: as at the last login."`
	Fingerprint cli.Fingerprint `help:"Trust the cluster with this fingerprint, instead of --ca or a question." placeholder:"STRING"`
}

// Help says where the login applies.
func (*LoginCmd) Help() string {
	return "The password is asked for, or read from standard input. The login lasts 12 hours. --dir, --api-token and a manager on this host take precedence.\n\n" +
		cli.Examples("futago login 192.0.2.11 192.0.2.12 -u admin --ca ca.crt", "futago login futago.example.com --sso", "futago login    again, the next day")
}

// Run signs in and saves the token.
func (c *LoginCmd) Run(e *cli.Env) error {
	path, err := cli.LoginFile()
	if err != nil {
		return err
	}
	l, err := c.target(e)
	if err != nil {
		return err
	}
	if l.SSO {
		err = signInBySSO(&l, e)
	} else {
		err = l.SignInByPassword(e)
	}
	if err != nil {
		return err
	}
	text, err := json.Marshal(l)
	if err = cmp.Or(err, os.MkdirAll(filepath.Dir(path), 0o700)); err != nil {
		return err
	}
	if err := atomicfile.Write(path, text, 0o600); err != nil {
		return err
	}
	if dir := e.Global.Dir; dir != config.Default().DataDir || cli.HasManager(dir) {
		fmt.Fprintf(e.Err, "Warning: commands still use the manager in %s, unless you pass --api %s.\n", dir, l.API[0])
	}
	l.Token, l.CA = "", ""
	return e.Print(l, func(t *aligned.Writer) { cli.Row(t, "Signed in as "+l.User+" until "+cli.Shortly(l.ExpiresAt)+".") })
}

// target returns the managers, the user and the CA of the new login.
func (c *LoginCmd) target(e *cli.Env) (cli.SavedLogin, error) {
	l := cli.ReadLogin(e)
	if c.Managers == nil {
		c.Managers = e.Global.API
	}
	var addresses []string
	for a := range strings.FieldsSeq(strings.ReplaceAll(strings.Join(c.Managers, " "), ",", " ")) {
		a, _, _ = strings.Cut(strings.TrimPrefix(a, "https://"), "/")
		if _, _, err := net.SplitHostPort(a); err != nil {
			a = net.JoinHostPort(strings.Trim(a, "[]"), "7700")
		}
		addresses = append(addresses, a)
	}
	known := l.Covers(addresses)
	l.SSO = c.SSO || l.SSO && known && c.User == ""
	l.User = cmp.Or(c.User, l.User, "admin")
	if addresses != nil {
		l.API = addresses
	}
	cfg, err := e.ClientConfig()
	switch {
	case err != nil:
	case len(l.API) == 0:
		err = futago.Errorf(futago.CodeInvalid, "no manager is given").WithAction("run futago login HOST")
	case cfg.CA != nil && c.Fingerprint == "":
		l.CA = string(cfg.CA)
	case !known || c.Fingerprint != "":
		l.CA, err = c.trust(e, l.API)
	}
	return l, err
}

// trust returns the managers' CA once the user has confirmed it, or nothing if the system trusts them.
func (c *LoginCmd) trust(e *cli.Env, addresses []string) (string, error) {
	chain, err := hostconfig.ChainAt(e.Ctx, addresses[0])
	if err != nil && len(addresses) > 1 {
		return c.trust(e, addresses[1:])
	} else if err != nil {
		return "", futago.Errorf(futago.CodeUnavailable, "%v", err)
	}
	presented, ca := x509.NewCertPool(), chain[len(chain)-1]
	for _, certificate := range chain {
		presented.AddCert(certificate)
	}
	if _, err := chain[0].Verify(x509.VerifyOptions{Intermediates: presented}); err == nil && c.Fingerprint == "" {
		return "", nil
	}
	if pin := enrol.Pin(ca); pin != string(c.Fingerprint) && (c.Fingerprint != "" || !cli.Agrees(e, "Fingerprint: "+pin+"\nIs this the one that futago setup showed, or futago status -v on a manager's host?")) {
		return "", futago.Errorf(futago.CodeForbidden, "%s has the unconfirmed fingerprint %s", addresses[0], pin).
			WithAction("pass the cluster's --fingerprint, or --ca with a copy of pki/ca.crt")
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw})), nil
}

type LogoutCmd struct{}

// logoutTimeout bounds the wait for managers that cannot be reached.
const logoutTimeout = 15 * time.Second

// endLogin has the managers refuse a login's token.
func endLogin(ctx context.Context, l *cli.SavedLogin) error {
	cl, err := client.New(client.Config{Addresses: l.API, CA: []byte(l.CA), Token: l.Token})
	if err != nil {
		return err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(ctx, logoutTimeout)
	defer cancel()
	err = cl.Do(ctx, http.MethodDelete, "/api/v1/logins", "", nil, nil)
	if futago.CodeOf(err) == futago.CodeUnauthorized { // it has ended before
		return nil
	}
	return err
}

// Run ends the login, and deletes the file also if that fails.
func (*LogoutCmd) Run(e *cli.Env) error {
	path, err := cli.LoginFile()
	if err != nil {
		return err
	}
	if l := cli.ReadLogin(e); l.Token != "" {
		if err := endLogin(e.Ctx, &l); err != nil {
			fmt.Fprintf(e.Err, "Warning: a copy of the login stays valid until %s: %v\n", l.ExpiresAt.Local().Format(time.DateTime), err)
		}
	}
	outcome := "Deleted the saved login."
	if err := os.Remove(path); errors.Is(err, fs.ErrNotExist) {
		outcome = "There is no saved login."
	} else if err != nil {
		return err
	}
	return e.Print(struct{}{}, func(t *aligned.Writer) { cli.Row(t, outcome) })
}
