package sso

import "testing"

func TestChangeWhileTheProviderIsDown(t *testing.T) {
	for name, c := range map[string]struct {
		change func(next, stored *Provider)
		saved  bool
	}{
		"nothing":            {func(_, _ *Provider) {}, true},
		"groups":             {func(next, _ *Provider) { next.Groups = []GroupRole{{Name: "ops"}} }, true},
		"no longer required": {func(_, stored *Provider) { stored.Required = true }, true},
		"required":           {func(next, _ *Provider) { next.Required = true }, false},
		"secret":             {func(next, _ *Provider) { next.ClientSecret = "new" }, false},
		"secret, untested":   {func(next, _ *Provider) { next.ClientSecret, next.SkipTest = "new", true }, true},
		"tested again":       {func(_, stored *Provider) { stored.SkipTest = true }, false},
	} {
		next := Provider{Issuer: "https://127.0.0.1:1"}
		stored := next
		c.change(&next, &stored)
		err := next.TestChange(t.Context(), &stored)
		if (err == nil) != c.saved {
			t.Errorf("%s: %v", name, err)
		}
	}
}
