package main

import (
	"bufio"
	"cmp"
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
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// fingerprint is a flag's value in base64url, so it can begin with a hyphen.
type fingerprint string

// Decode implements [kong.MapperValue].
func (f *fingerprint) Decode(ctx *kong.DecodeContext) error {
	if ctx.Scan.Peek().IsEOL() {
		return errors.New("needs a value")
	}
	*f = fingerprint(ctx.Scan.Pop().String())
	return nil
}

// savedLogin is the file that futago login writes. It has no password.
type savedLogin struct {
	API       []string  `json:"api"`
	CA        string    `json:"ca,omitempty"`
	User      string    `json:"user"`
	SSO       bool      `json:"sso,omitempty"`
	Token     string    `json:"token,omitempty"`
	ExpiresAt time.Time `json:"expires_at"`
}

func loginFile() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "futago", "login.json"), err
}

// readLogin returns the zero value if there is no usable login.
func readLogin(e *env) (l savedLogin) {
	path, err := loginFile()
	if err != nil {
		return l
	}
	if text, err := os.ReadFile(path); err == nil && json.Unmarshal(text, &l) != nil {
		fmt.Fprintf(e.err, "Warning: %s is damaged; run futago login or futago logout.\n", path)
		return savedLogin{}
	}
	return l
}

// useLogin connects a command through the saved login, unless it is meant for another manager.
func (e *env) useLogin(command string) {
	g := e.global
	first, _, _ := strings.Cut(command, " ")
	if g.APIToken != "" || slices.Contains(strings.Fields("login logout setup init join restore recover seize verify controller manager witness demo"), first) {
		return
	}
	if len(g.API) == 0 && (g.Dir != config.Default().DataDir || hasManager(g.Dir)) {
		return
	}
	l := readLogin(e)
	if l.Token == "" || !l.covers(g.API) {
		return
	}
	e.login, g.APIToken = &l, l.Token
	if len(g.API) == 0 {
		g.API = l.API
	}
}

func hasManager(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "node.json"))
	return err == nil
}

func (l *savedLogin) covers(addresses []string) bool {
	return !slices.ContainsFunc(addresses, func(a string) bool { return !slices.Contains(l.API, a) })
}

// explain says what to do about a refused login. l may be nil.
func (l *savedLogin) explain(err error) error {
	if l == nil || futago.CodeOf(err) != futago.CodeUnauthorized {
		return err
	}
	return futago.Errorf(futago.CodeUnauthorized, "the login of %s has ended", l.User).WithAction("run futago login")
}

type loginCmd struct {
	Managers    []string    `arg:"" optional:"" help:"The floating address, or both managers. Default: those of the last login."`
	User        string      `short:"u" xor:"method" help:"Your name in Futago. Default: that of the last login, or admin."`
	SSO         bool        `name:"sso" xor:"method" help:"Approve the login in a browser, with single sign-on. Default: as at the last login."`
	Fingerprint fingerprint `help:"Trust the cluster with this fingerprint, instead of --ca or a question." placeholder:"STRING"`
}

// Help says where the login applies.
func (*loginCmd) Help() string {
	return "The password is asked for, or read from standard input. The login lasts 12 hours. --dir, --api-token and a manager on this host take precedence.\n\n" +
		examples("futago login 192.0.2.11 192.0.2.12 -u admin --ca ca.crt", "futago login futago.example.com --sso", "futago login    again, the next day")
}

// Run signs in and saves the token.
func (c *loginCmd) Run(e *env) error {
	path, err := loginFile()
	if err != nil {
		return err
	}
	l, err := c.target(e)
	if err != nil {
		return err
	}
	if l.SSO {
		err = l.signInBySSO(e)
	} else {
		err = l.signInByPassword(e)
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
	if dir := e.global.Dir; dir != config.Default().DataDir || hasManager(dir) {
		fmt.Fprintf(e.err, "Warning: commands still use the manager in %s, unless you pass --api %s.\n", dir, l.API[0])
	}
	l.Token, l.CA = "", ""
	return e.print(l, func(t *tabwriter.Writer) { row(t, "Signed in as "+l.User+" until "+shortly(l.ExpiresAt)+".") })
}

func (l *savedLogin) signInByPassword(e *env) (err error) {
	var password string
	if term.IsTerminal(int(os.Stdin.Fd())) {
		fmt.Fprintf(e.err, "Password of %s: ", l.User)
		password, err = readLine(e.ctx, bufio.NewReader(os.Stdin), true)
		fmt.Fprintln(e.err)
	} else {
		password, err = readPassword(e)
	}
	if err != nil {
		return err
	}
	cl, err := client.New(client.Config{Addresses: l.API, CA: []byte(l.CA), User: l.User, Password: password})
	if err != nil {
		return err
	}
	defer cl.Close()
	var issued savedLogin
	if err := cl.Do(e.ctx, http.MethodPost, "/api/v1/logins", "", nil, &issued); err != nil {
		return err
	}
	l.Token, l.ExpiresAt = issued.Token, issued.ExpiresAt
	return nil
}

// target returns the managers, the user and the CA of the new login.
func (c *loginCmd) target(e *env) (savedLogin, error) {
	l := readLogin(e)
	if c.Managers == nil {
		c.Managers = e.global.API
	}
	var addresses []string
	for a := range strings.FieldsSeq(strings.ReplaceAll(strings.Join(c.Managers, " "), ",", " ")) {
		a, _, _ = strings.Cut(strings.TrimPrefix(a, "https://"), "/")
		if _, _, err := net.SplitHostPort(a); err != nil {
			a = net.JoinHostPort(strings.Trim(a, "[]"), "7700")
		}
		addresses = append(addresses, a)
	}
	known := l.covers(addresses)
	l.SSO = c.SSO || l.SSO && known && c.User == ""
	l.User = cmp.Or(c.User, l.User, "admin")
	if addresses != nil {
		l.API = addresses
	}
	cfg, err := e.clientConfig()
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
func (c *loginCmd) trust(e *env, addresses []string) (string, error) {
	chain, err := chainAt(e.ctx, addresses[0])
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
	if pin := enrol.Pin(ca); pin != string(c.Fingerprint) && (c.Fingerprint != "" || !agrees(e, "Fingerprint: "+pin+"\nIs this the one that futago setup showed, or futago status -v on a manager's host?")) {
		return "", futago.Errorf(futago.CodeForbidden, "%s has the unconfirmed fingerprint %s", addresses[0], pin).
			WithAction("pass the cluster's --fingerprint, or --ca with a copy of pki/ca.crt")
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw})), nil
}

type logoutCmd struct{}

// Run deletes the file.
func (*logoutCmd) Run(e *env) error {
	path, err := loginFile()
	if err != nil {
		return err
	}
	outcome := "Deleted the saved login."
	if err := os.Remove(path); errors.Is(err, fs.ErrNotExist) {
		outcome = "There is no saved login."
	} else if err != nil {
		return err
	}
	return e.print(struct{}{}, func(t *tabwriter.Writer) { row(t, outcome) })
}
