package cli

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Fingerprint is a flag's value in base64url, so it can begin with a hyphen.
type Fingerprint string

// Decode implements [kong.MapperValue].
func (f *Fingerprint) Decode(ctx *kong.DecodeContext) error {
	if ctx.Scan.Peek().IsEOL() {
		return errors.New("needs a value")
	}
	*f = Fingerprint(ctx.Scan.Pop().String())
	return nil
}

// SavedLogin is the file that futago login writes. It has no password.
type SavedLogin struct {
	API       []string  `json:"api"`
	CA        string    `json:"ca,omitempty"`
	User      string    `json:"user"`
	SSO       bool      `json:"sso,omitempty"`
	Token     string    `json:"token,omitempty"`
	ExpiresAt time.Time `json:"expires_at"`
}

func LoginFile() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "futago", "login.json"), err
}

// ReadLogin returns the zero value if there is no usable login.
func ReadLogin(e *Env) (l SavedLogin) {
	path, err := LoginFile()
	if err != nil {
		return l
	}
	if text, err := os.ReadFile(path); err == nil && json.Unmarshal(text, &l) != nil {
		fmt.Fprintf(e.Err, "Warning: %s is damaged; run futago login or futago logout.\n", path)
		return SavedLogin{}
	}
	return l
}

// UseLogin connects a command through the saved login, unless it is meant for another manager.
func (e *Env) UseLogin(command string) {
	g := e.Global
	first, _, _ := strings.Cut(command, " ")
	if g.APIToken != "" || slices.Contains(strings.Fields("login logout setup init join restore recover seize verify controller manager witness demo"), first) {
		return
	}
	if len(g.API) == 0 && (g.Dir != config.Default().DataDir || HasManager(g.Dir)) {
		return
	}
	l := ReadLogin(e)
	if l.Token == "" || !l.Covers(g.API) {
		return
	}
	e.Login, g.APIToken = &l, l.Token
	if len(g.API) == 0 {
		g.API = l.API
	}
}

func HasManager(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "node.json"))
	return err == nil
}

func (l *SavedLogin) Covers(addresses []string) bool {
	return !slices.ContainsFunc(addresses, func(a string) bool { return !slices.Contains(l.API, a) })
}

// Explain says what to do about a refused login. l may be nil.
func (l *SavedLogin) Explain(err error) error {
	if l == nil || futago.CodeOf(err) != futago.CodeUnauthorized {
		return err
	}
	return futago.Errorf(futago.CodeUnauthorized, "the login of %s has ended", l.User).WithAction("run futago login")
}

func (l *SavedLogin) SignInByPassword(e *Env) (err error) {
	var password string
	if term.IsTerminal(int(os.Stdin.Fd())) {
		fmt.Fprintf(e.Err, "Password of %s: ", l.User)
		password, err = ReadLine(e.Ctx, bufio.NewReader(os.Stdin), true)
		fmt.Fprintln(e.Err)
	} else {
		password, err = ReadPassword(e)
	}
	if err != nil {
		return err
	}
	cl, err := client.New(client.Config{Addresses: l.API, CA: []byte(l.CA), User: l.User, Password: password})
	if err != nil {
		return err
	}
	defer cl.Close()
	var issued SavedLogin
	if err := cl.Do(e.Ctx, http.MethodPost, "/api/v1/logins", "", nil, &issued); err != nil {
		return err
	}
	l.Token, l.ExpiresAt = issued.Token, issued.ExpiresAt
	return nil
}
