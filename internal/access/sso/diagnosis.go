package sso

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"golang.org/x/oauth2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
)

// Step is the result of one step of a provider's test.
type Step struct {
	Step   string `json:"step" enum:"discovery,keys,credentials"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
}

// TestChange refuses settings that fail their test. It tests only a change that could lock users
// out, so that the others can be saved while the provider is down. stored may be nil. Both secrets
// must be in plain text.
func (p *Provider) TestChange(ctx context.Context, stored *Provider) error {
	if p.SkipTest || p.testedAs(stored) {
		return nil
	}
	for _, s := range p.Diagnose(ctx) {
		if !s.OK {
			return futago.Errorf(futago.CodeInvalid, "the step %q of the provider's test failed, so nothing was saved: %s", s.Step, s.Detail).
				WithAction("correct the settings, or set skip_test")
		}
	}
	return nil
}

// testedAs reports whether the test of the stored settings also holds for these.
func (p *Provider) testedAs(stored *Provider) bool {
	if stored == nil || stored.SkipTest || p.Required && !stored.Required {
		return false
	}
	return p.Issuer == stored.Issuer && p.CA == stored.CA && p.ClientID == stored.ClientID && p.ClientSecret == stored.ClientSecret
}

// Diagnose tests what can be tested without a user. The secret must be in plain text.
func (p *Provider) Diagnose(ctx context.Context) []Step {
	step := func(name, detail string, err error) Step {
		if err != nil {
			detail = p.cause(err)
		}
		return Step{name, err == nil, detail}
	}
	c, err := connect(ctx, p, time.Now)
	if err != nil {
		return []Step{step("discovery", "", err)}
	}
	offer := "scopes " + strings.Join(c.oauth.Scopes, " ")
	if c.oauth.Endpoint.DeviceAuthURL == "" {
		offer += "; no device flow, so futago login --sso cannot work"
	} else if _, err := c.startDevice(ctx, oauth2.GenerateVerifier()); err != nil && c.forbidsDevice(ctx, err) {
		offer += "; this client may not use the device flow, so futago login --sso cannot work"
	}
	return []Step{step("discovery", offer, nil), step("keys", c.keysURL, c.checkKeys(ctx)), step("credentials", "the token endpoint does not refuse "+p.ClientID, c.checkClient(ctx))}
}

func (c *client) checkKeys(ctx context.Context) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.keysURL, http.NoBody)
	if err != nil {
		return err
	}
	res, err := c.http.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	var set struct {
		Keys []json.RawMessage `json:"keys"`
	}
	if json.NewDecoder(res.Body).Decode(&set) != nil || len(set.Keys) == 0 {
		return fmt.Errorf("%s returned no signing key (%s)", c.keysURL, res.Status)
	}
	return nil
}

// checkClient redeems a code that does not exist. A provider that authenticates the client
// first refuses a wrong ID or secret with another error than the code.
func (c *client) checkClient(ctx context.Context) error {
	trial := c.oauth
	trial.RedirectURL = "https://futago.invalid" + CallbackPath
	_, err := trial.Exchange(c.context(ctx), rand.Text(), oauth2.VerifierOption(oauth2.GenerateVerifier()))
	switch {
	case err == nil:
		return errors.New("the provider accepted a code that it never issued")
	case errorCode(err) == "invalid_grant":
		return nil
	}
	return err
}

// Health tests the provider as [Provider.Diagnose] does, and returns the first failure.
func (p *Provider) Health(ctx context.Context) (_ peer.Outcome, cause string) {
	c, err := connect(ctx, p, time.Now)
	if err == nil {
		err = c.checkKeys(ctx)
	}
	if err == nil {
		err = c.checkClient(ctx)
	}
	outcome := peer.OfOAuth(errorCode(err))
	if err == nil || outcome == peer.ItemRefused { // which is the invented code
		return peer.Works, ""
	}
	return outcome, p.cause(err)
}
