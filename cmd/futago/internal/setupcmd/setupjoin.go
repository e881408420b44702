package setupcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

const joinTokensPath = "/api/v1/join-tokens" //nolint:gosec // a path, not a credential

type joinTokenRequest struct {
	Member string          `json:"member"`
	Valid  futago.Duration `json:"valid"`
}

type joinTokenReply struct {
	Token  string `json:"token"`
	Detail string `json:"detail"` // of a problem
}

// askJoin gets a join token. A token is too long to type at a console, so an admin can sign in instead.
func (c *SetupCmd) askJoin(p *prompter) error {
	var address, pin string
	p.ask("Address of the first manager, or a join token", "", func(s string) (err error) {
		c.Token = ""
		if strings.HasPrefix(s, "fgj1.") {
			c.Token = s
			return nil
		}
		if s == "" {
			return errors.New("an address or token is required")
		}
		address = s
		if _, _, err := net.SplitHostPort(s); err != nil {
			address = net.JoinHostPort(s, "7700")
		}
		pin, err = fingerprintAt(p.e.Ctx, address)
		return err
	})
	if p.err != nil || c.Token != "" {
		return p.err
	}
	fmt.Fprintln(p.e.Err, "Fingerprint:", pin)
	if p.choose("Does the first manager's console show the same", "", "yes", "no") != "yes" {
		return errors.New("the fingerprint was not confirmed")
	}
	p.ask("Admin's name", c.Admin, func(s string) error { c.Admin = s; return checkName(s) })
	password := p.line("Admin's password: ", true)
	if p.err != nil {
		return p.err
	}
	manager := signedIn{address, pin, c.Admin, password}
	var st futago.ClusterStatus
	if err := manager.do(p.e.Ctx, http.MethodGet, "/api/v1/status", nil, &st); err != nil {
		return err
	}
	// A token replaces its member, so a mistyped address must not evict another cluster's standby.
	if b := cli.MemberOf(st, futago.MemberB); b.Reachable {
		return fmt.Errorf("cluster %q already has a running manager b; to replace a member, use a token from futago token join", st.ClusterName)
	}
	body, err := json.Marshal(joinTokenRequest{string(futago.MemberB), futago.Duration(tokenValidity)})
	if err != nil {
		return err
	}
	var issued joinTokenReply
	err = manager.do(p.e.Ctx, http.MethodPost, joinTokensPath, body, &issued)
	c.Token = issued.Token
	return err
}

// awaitManager returns once futago status works on a host that has joined as a manager.
func awaitManager(e *cli.Env, cfg config.Config) error {
	if d, err := member.OpenShared(cfg.DataDir); err != nil || d.Node().Member == futago.MemberW {
		return err
	}
	return cli.Retry(e.Ctx, startTimeout, func() error {
		cl, err := e.Client()
		if err == nil {
			defer cl.Close()
			_, err = cl.Status(e.Ctx)
		}
		return err
	})
}

// fingerprintAt returns the pin of the CA that a manager presents.
func fingerprintAt(ctx context.Context, address string) (string, error) {
	chain, err := hostconfig.ChainAt(ctx, address)
	if err != nil {
		return "", err
	}
	return enrol.Pin(chain[len(chain)-1]), nil
}

// signedIn sends requests with a password to a manager whose CA is pinned.
type signedIn struct{ address, pin, user, password string }

// do sends a request, and repeats it while the manager is unavailable, as when it starts.
func (s signedIn) do(ctx context.Context, method, path string, body []byte, out any) error {
	return cli.Retry(ctx, startTimeout, func() error { return s.attempt(ctx, method, path, body, out) })
}

func (s signedIn) attempt(ctx context.Context, method, path string, body []byte, out any) error {
	ctx, cancel := context.WithTimeout(ctx, hostconfig.ContactTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "https://"+s.address+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.SetBasicAuth(s.user, s.password)
	req.Header.Set("Content-Type", "application/json")
	res, err := (&http.Transport{TLSClientConfig: enrol.PinnedTLS(s.pin), DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	reply := json.NewDecoder(io.LimitReader(res.Body, 8<<20))
	if res.StatusCode >= http.StatusMultipleChoices {
		var problem joinTokenReply
		_ = reply.Decode(&problem) // the status remains
		code := futago.CodeInvalid
		if res.StatusCode == http.StatusServiceUnavailable {
			code = futago.CodeUnavailable
		}
		return futago.Errorf(code, "%s answered %s: %s", s.address, res.Status, problem.Detail)
	}
	return reply.Decode(out)
}
