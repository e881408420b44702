package sso_test

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/access/sso/ssotest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

type hexKeys struct{}

func (hexKeys) Seal(plain string) (futago.Secret, error) {
	return futago.Secret(hex.EncodeToString([]byte(plain))), nil
}

func (hexKeys) Open(sealed futago.Secret) (string, error) {
	plain, err := hex.DecodeString(sealed.Reveal())
	return string(plain), err
}

// site is a service with a provider.
type site struct {
	sso.Reviewer
	t        *testing.T
	remote   *ssotest.Provider
	log      *recordtest.Memory
	settings sso.Provider
	now      time.Time
	warning  string
}

func newSite(t *testing.T) *site {
	s := &site{t: t, remote: ssotest.New(t), log: &recordtest.Memory{}, now: time.Now()}
	s.Service = sso.Service{
		Records: s.log, Keys: hexKeys{}, Now: func() time.Time { return s.now }, Warn: func(cause string) { s.warning = cause },
		Write: func(ctx context.Context, fill func(*record.Batch) error) error { return sso.Write(ctx, s.log, fill) },
	}
	s.settings = sso.Provider{
		Name: "sso", Issuer: s.remote.URL, CA: s.remote.CA, ClientID: ssotest.ClientID,
		Groups: []sso.GroupRole{{Name: "ops", Role: futago.RoleOperator}, {Name: "staff", Role: futago.RoleViewer}},
	}
	s.settings.ClientSecret = "74686520636c69656e74277320736563726574" // ssotest.ClientSecret, sealed
	s.save()
	return s
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err, s.warning)
	}
}

func (s *site) save() {
	s.must(s.Write(s.t.Context(), func(b *record.Batch) error { return sso.Providers.Records().Put(b, "sso", s.settings) }))
}

// authorize returns an attempt, and the code with which its browser returns.
func (s *site) authorize(user string) (sso.Attempt, string) {
	a := sso.Attempt{Seed: rand.Text(), RedirectURL: "https://console.test" + sso.CallbackPath}
	address, err := s.AuthURL(s.t.Context(), a)
	s.must(err)
	back := s.remote.Authorize(s.t, address, user).Query()
	if !a.Owns(back.Get("state")) || a.Owns("") || (sso.Attempt{Seed: "other"}).Owns(back.Get("state")) || strings.Contains(address, a.Seed) {
		s.t.Errorf("%s does not tie the state to the browser", address)
	}
	return a, back.Get("code")
}

func (s *site) signIn(user, id string) error {
	a, code := s.authorize(user)
	_, err := s.Finish(s.t.Context(), a, code, id)
	return err
}

// expect checks the role of a session, which is "" once it has ended.
func (s *site) expect(id string, want futago.Role) {
	s.t.Helper()
	u, err := s.User(s.t.Context(), id)
	if u.Role != want || errors.Is(err, access.ErrSessionEnded) != (want == "") {
		s.t.Errorf("session %s: got %+v, %v, want the role %q", id, u, err, want)
	}
}

func (s *site) reviewAfter(d time.Duration) sso.Review {
	s.now = s.now.Add(d)
	review, err := s.Round(s.t.Context(), s.now)
	s.must(err)
	return review
}

func TestInvalidTokens(t *testing.T) {
	s := newSite(t)
	for cause, edit := range map[string]func(*ssotest.Claims){
		"token is expired":      func(c *ssotest.Claims) { c.Expiry = s.now.Add(-time.Second).Unix() },
		"expected audience":     func(c *ssotest.Claims) { c.Audience = []string{"wiki"} },
		"another client":        func(c *ssotest.Claims) { c.Audience, c.Party = []string{"wiki", ssotest.ClientID}, "wiki" },
		"different provider":    func(c *ssotest.Claims) { c.Issuer += "/other" },
		"another sign-in":       func(c *ssotest.Claims) { c.Nonce = "of a replayed token" },
		"no subject":            func(c *ssotest.Claims) { c.Subject = "" },
		"preferred_username":    func(c *ssotest.Claims) { c.User = "" },
		"not a valid user name": func(c *ssotest.Claims) { c.User = "ann\nadmin" },
	} {
		s.remote.Change(func(p *ssotest.State) { p.Edit = edit })
		if err := s.signIn("ann", "x"); futago.CodeOf(err) != futago.CodeUnauthorized || !strings.Contains(s.warning, cause) {
			t.Errorf("got %v because of %q, want %q", err, s.warning, cause)
		}
		s.expect("x", "")
	}
}

func TestCodeServesItsAttemptOnce(t *testing.T) {
	s := newSite(t)
	a, code := s.authorize("ann")
	u, err := s.Finish(t.Context(), a, code, "first")
	if err != nil || u.Name != "ann@sso" || u.Role != futago.RoleOperator {
		t.Fatalf("got %+v, %v", u, err)
	}
	_, other := s.authorize("ann")
	for _, code := range []string{code, other} {
		if _, err := s.Finish(t.Context(), a, code, "second"); futago.CodeOf(err) != futago.CodeUnauthorized {
			t.Errorf("got %v", err)
		}
	}
	s.expect("second", "")
}

func TestRotatedKeys(t *testing.T) {
	s := newSite(t)
	s.must(s.signIn("ann", "before"))
	s.remote.Change(func(p *ssotest.State) { p.Key, p.Signer = ssotest.NewKey(), p.Key })
	if err := s.signIn("ann", "withdrawn"); futago.CodeOf(err) != futago.CodeUnauthorized || !strings.Contains(s.warning, "signature") {
		t.Errorf("a withdrawn key: %v, %s", err, s.warning)
	}
	s.remote.Change(func(p *ssotest.State) { p.Signer = nil })
	s.must(s.signIn("ann", "after"))
	if got := s.reviewAfter(5 * time.Minute); got != (sso.Review{Sessions: 2, Answered: 2}) {
		t.Errorf("got %+v", got)
	}
	s.expect("before", futago.RoleOperator)
}

func TestSessionsFollowTheProvider(t *testing.T) {
	s := newSite(t)
	s.remote.Change(func(p *ssotest.State) {
		p.Users["bob"], p.Users["eve"], p.Users["guest"] = []string{"ops"}, []string{"ops"}, []string{"x"}
	})
	for _, user := range []string{"ann", "bob", "eve"} {
		s.must(s.signIn(user, user))
	}
	if err := s.signIn("guest", "guest"); futago.CodeOf(err) != futago.CodeForbidden {
		t.Errorf("a user without a role: %v", err)
	}
	if got := s.reviewAfter(time.Minute); got != (sso.Review{Sessions: 3}) {
		t.Errorf("too early: %+v", got)
	}
	s.reviewAfter(5 * time.Minute) // rotates the refresh tokens
	s.remote.Change(func(p *ssotest.State) { p.Down, p.Users = true, map[string][]string{"ann": {"staff"}, "eve": {"x"}} })
	if got := s.reviewAfter(5 * time.Minute); got.Answered != 0 || !strings.Contains(got.Failure, "502") {
		t.Errorf("while the provider is down: %+v", got)
	}
	s.expect("bob", futago.RoleOperator)
	s.remote.Change(func(p *ssotest.State) { p.Down = false })
	s.reviewAfter(5 * time.Minute)
	s.expect("ann", futago.RoleViewer)
	s.expect("bob", "")
	s.expect("eve", "")

	s.settings.Groups[1].Role = futago.RoleAdmin
	s.save()
	s.expect("ann", futago.RoleAdmin)
	s.now = s.now.Add(12 * time.Hour)
	s.expect("ann", "")
	s.reviewAfter(0)
	if left, err := s.log.Scan(t.Context(), "sso session", record.Range{}); err != nil || left != nil {
		t.Errorf("left: %s, %v", left, err)
	}
}

func TestSessionsEnd(t *testing.T) {
	s := newSite(t)
	for id := range strings.SplitSeq("abcdefghijklmnopqrstu", "") {
		s.now = s.now.Add(time.Second)
		s.must(s.signIn("ann", id))
	}
	s.expect("a", "") // the oldest of 21
	s.expect("b", futago.RoleOperator)
	s.must(s.End(t.Context(), "b"))
	s.expect("b", "")

	s.remote.Change(func(p *ssotest.State) { p.NoRefreshToken = true })
	s.must(s.signIn("ann", "unchecked"))
	s.now = s.now.Add(time.Hour)
	s.expect("unchecked", "")
	s.expect("c", futago.RoleOperator)

	s.must(s.Write(t.Context(), func(b *record.Batch) error {
		return record.Class[futago.User](access.ClassUser).Put(b, "ann@sso", futago.User{})
	}))
	if err := s.signIn("ann", "taken"); futago.CodeOf(err) != futago.CodeUnauthorized {
		t.Errorf("the name of a local user: %v", err)
	}
	s.settings.ClientID = "another"
	s.save()
	s.expect("c", "")
}

// A restore without the passphrase leaves such a secret.
func TestSessionsExpireWithAnUnreadableSecret(t *testing.T) {
	s := newSite(t)
	s.must(s.signIn("ann", "ann"))
	s.settings.ClientSecret = "not sealed with this key"
	s.save()
	if got := s.reviewAfter(5 * time.Minute); !strings.Contains(got.Failure, "cannot be opened") {
		t.Errorf("got %+v", got)
	}
	if got := s.reviewAfter(12 * time.Hour); got != (sso.Review{}) {
		t.Errorf("got %+v", got)
	}
}

func TestDeviceFlow(t *testing.T) {
	s := newSite(t)
	code, err := s.StartDevice(t.Context())
	s.must(err)
	if _, err := s.PollDevice(t.Context(), code.DeviceCode, "cli"); !errors.Is(err, sso.ErrPending) {
		t.Errorf("before the approval: %v", err)
	}
	s.remote.Change(func(p *ssotest.State) { p.DeviceUser = "ann" })
	_, err = s.PollDevice(t.Context(), code.DeviceCode, "cli")
	s.must(err)
	s.expect("cli", futago.RoleOperator)
	if _, err := s.PollDevice(t.Context(), code.DeviceCode, "again"); futago.CodeOf(err) != futago.CodeUnauthorized {
		t.Errorf("a used code: %v", err)
	}
}

func TestDiagnose(t *testing.T) {
	s := newSite(t)
	for want, edit := range map[string]func(*sso.Provider){
		"":            func(*sso.Provider) {},
		"credentials": func(p *sso.Provider) { p.ClientSecret = "a stale secret" },
		"discovery":   func(p *sso.Provider) { p.CA = "" },
	} {
		p, err := s.OpenProvider(t.Context())
		s.must(err)
		edit(p)
		failed := ""
		for _, step := range p.Diagnose(t.Context()) {
			if !step.OK {
				failed += step.Step
			}
			if strings.Contains(step.Detail, url.QueryEscape(string(p.ClientSecret))) {
				t.Errorf("%+v has the secret", step)
			}
		}
		if failed != want {
			t.Errorf("%q failed, want %q", failed, want)
		}
	}
}

func TestErrorCodeDecidesWhoIsRefused(t *testing.T) {
	for code, ends := range map[string]bool{"invalid_request": true, "interaction_required": true, "server_error": false, "invalid_client": false} {
		s := newSite(t)
		var audited string
		s.Ended = func(user, reason string) { audited = user + " " + reason }
		s.remote.Change(func(p *ssotest.State) { p.Users["bob"] = []string{"ops"} })
		s.must(s.signIn("bob", "bob"))
		s.now = s.now.Add(time.Minute)
		s.must(s.signIn("ann", "ann"))
		s.remote.Change(func(p *ssotest.State) { p.Refusal = code; delete(p.Users, "bob") })
		s.reviewAfter(4 * time.Minute)
		got := s.reviewAfter(time.Minute) // confirms only ann
		if (got.Failure == "") != ends || strings.Contains(audited, code) != ends {
			t.Errorf("%s: got %+v and the reason %q; want the session ended: %t", code, got, audited, ends)
		}
		s.expect("bob", map[bool]futago.Role{false: futago.RoleOperator}[ends])
		s.expect("ann", futago.RoleOperator)
	}
}

func TestHealthNamesTheCredential(t *testing.T) {
	s := newSite(t)
	expect := func(want peer.Outcome) {
		t.Helper()
		got, cause := s.settings.Health(t.Context())
		if got != want {
			t.Errorf("got %v (%s), want %v", got, cause, want)
		}
	}
	expect(peer.CredentialRefused)
	s.settings.ClientSecret = ssotest.ClientSecret
	expect(peer.Works)
	s.remote.Change(func(p *ssotest.State) { p.Down = true })
	expect(peer.Silent)
}

func TestAdminEndsSessions(t *testing.T) {
	s := newSite(t)
	s.must(s.signIn("ann", "first"))
	s.must(s.signIn("ann", "second"))
	s.must(s.EndListed(t.Context(), "first"))
	list, err := s.List(t.Context())
	if err != nil || len(list) != 1 || list[0].ID != "second" {
		t.Fatalf("got %+v, %v; want the second session", list, err)
	}
	s.must(s.EndListed(t.Context(), "ann@sso"))
	s.expect("second", "")
}
