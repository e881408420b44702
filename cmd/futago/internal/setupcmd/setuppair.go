package setupcmd

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/hex"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// pairing lets both managers be declared before either exists. The first offers a join token that
// is encrypted with a shared secret, which also proves to the second whose token it is.
type pairing struct {
	PairFile string `help:"create, join: file with a secret that both managers have, from openssl rand -hex 32. create then waits for the second manager." placeholder:"FILE"`
	PairWith string `help:"join: get the token from the first manager at this address, instead of --token." placeholder:"HOST"`

	seal cipher.AEAD
}

const (
	pairPort    = "7705"
	pairTimeout = 5 * time.Second
	maxOffer    = 64 << 10
)

func (c *SetupCmd) loadSecret() error {
	switch creates := c.Mode == modeCreate && c.PairWith == "" && !c.Third; {
	case c.PairFile+c.PairWith == "":
		return nil
	case c.PairFile == "" || !creates && (c.Mode != modeJoin || c.PairWith == "" || c.Token != ""):
		return futago.Errorf(futago.CodeInvalid, "pairing needs create --pair-file without --third, and join --pair-file --pair-with without --token")
	}
	text, err := cli.ReadFile(c.PairFile)
	if err != nil {
		return err
	}
	key, err := hex.DecodeString(strings.TrimSpace(textfile.TrimBOM(text)))
	if err != nil || len(key) != 32 { // anyone can fetch the offer and guess offline, so a password would not do
		return futago.Errorf(futago.CodeInvalid, "%s must contain 64 random hexadecimal digits", c.PairFile).WithAction("create it with openssl rand -hex 32")
	}
	block, err := aes.NewCipher(key)
	if err == nil {
		c.seal, err = cipher.NewGCMWithRandomNonce(block)
	}
	return err
}

// startPaired is start, with the exchange of the token if a pair is declared.
func (c *SetupCmd) startPaired(e *cli.Env, cfg config.Config) (err error) {
	if c.PairWith != "" {
		fmt.Fprintf(e.Out, "Waiting for the first manager at %s.\n", net.JoinHostPort(c.PairWith, pairPort))
		err = cli.Retry(e.Ctx, tokenValidity, func() error { return c.fetchToken(e.Ctx) })
	}
	if err == nil {
		err = c.start(e, cfg)
	}
	if err == nil && c.seal != nil && c.Mode == modeCreate {
		if err = c.offerToken(e); err == nil {
			fmt.Fprintln(e.Out, "The second manager has joined.")
		}
	}
	return err
}

func (c *SetupCmd) fetchToken(ctx context.Context) error {
	var offer []byte
	conn, err := (&net.Dialer{Timeout: pairTimeout}).DialContext(ctx, "tcp", net.JoinHostPort(c.PairWith, pairPort))
	if err == nil {
		defer conn.Close()
		_ = conn.SetDeadline(time.Now().Add(pairTimeout)) // the read reports a closed connection
		offer, err = io.ReadAll(io.LimitReader(conn, maxOffer))
	}
	if err != nil || len(offer) == 0 {
		return futago.Errorf(futago.CodeUnavailable, "%s offers no token", c.PairWith).WithAction("check its setup, or use futago token join there").Wrap(err)
	}
	token, err := c.seal.Open(nil, nil, offer, nil)
	c.Token = string(token)
	if err != nil {
		return futago.Errorf(futago.CodeUnauthorized, "%s has another secret", c.PairWith).WithAction("give both managers the same --pair-file")
	}
	return nil
}

// offerToken listens until the second manager has joined, or the token has expired.
func (c *SetupCmd) offerToken(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	var issued joinTokenReply
	if err := cli.Retry(e.Ctx, startTimeout, func() error {
		return cl.Do(e.Ctx, http.MethodPost, joinTokensPath, "", joinTokenRequest{string(futago.MemberB), futago.Duration(tokenValidity)}, &issued)
	}); err != nil {
		return err
	}
	l, err := new(net.ListenConfig).Listen(e.Ctx, "tcp", ":"+pairPort)
	if err != nil {
		return fmt.Errorf("the manager runs, but cannot offer its token (use futago token join): %w", err)
	}
	defer l.Close()
	offer := c.seal.Seal(nil, nil, []byte(issued.Token), nil)
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_, _ = conn.Write(offer) // it fits the socket's buffer, and the other host retries
			_ = conn.Close()
		}
	}()
	fmt.Fprintln(e.Out, "Waiting for the second manager.")
	return cli.Retry(e.Ctx, tokenValidity, func() error {
		st, err := cl.Status(e.Ctx)
		if err == nil && !cli.MemberOf(st, futago.MemberB).Reachable {
			return futago.Errorf(futago.CodeUnavailable, "the second manager has not joined").WithAction("check its setup, or use futago token join")
		}
		return err
	})
}
