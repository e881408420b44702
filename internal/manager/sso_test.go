package manager_test

import (
	"bufio"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/access/sso/ssotest"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/browsertest"
	"github.com/futago/futago/internal/test/tier"
)

// newSSOSite starts a pair whose clocks the returned function moves past a session's next check.
func newSSOSite(t *testing.T) (admin remote, makeDue func()) {
	s := newSite(t, member.ThirdVoteRegister)
	var ahead atomic.Int64
	s.now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	s.steadyPair()
	return s.awaitRecords(s.leader(futago.MemberA)), func() { ahead.Add(int64(6 * time.Minute)) }
}

func (r remote) awaitStatus(want int, path string, headers ...string) {
	r.s.t.Helper()
	r.s.eventually(fmt.Sprint("status ", want, " of ", path), func() error {
		if got := r.status("GET", path, "", headers...); got != want {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
}

func cookieOf(h http.Header, name string) string {
	for _, c := range (&http.Response{Header: h}).Cookies() {
		if c.Name == name {
			return c.Name + "=" + c.Value
		}
	}
	return ""
}

func TestSingleSignOn(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	admin, makeDue := newSSOSite(t)
	s, provider := admin.s, ssotest.New(t)
	first, second := remote{s: s, at: admin.at}, remote{s: s, at: admin.at.Peer()}
	withPassword := func(user string) remote {
		return remote{s, second.at, "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":a long password"))}
	}
	settings := func(issuer, secret, more string) string {
		return fmt.Sprintf(`{"name":"sso","issuer":%q,"ca":%q,"client_id":"futago","client_secret":%q,"groups":[{"name":"ops","role":"operator"}]%s}`, issuer, provider.CA, secret, more)
	}
	admin.do(201, "POST", "users", `{"name":"root","role":"admin","password":"a long password"}`)
	admin.do(201, "POST", "users", `{"name":"bob","role":"admin","password":"a long password"}`)
	_, h := first.do(303, "POST", "/sign-in", "name=bob&password=a+long+password", "Content-Type", formType)
	bob := cookieOf(h, "__Host-futago")
	first.do(404, "GET", sso.StartPath, "")
	admin.do(422, "PUT", "oidc-providers/sso", settings(provider.URL, ssotest.ClientSecret, `,"required":true`))
	wrong := settings(provider.URL, "a wrong secret", "")
	for _, r := range [][3]string{{"PUT", "oidc-providers/sso", wrong}, {"POST", "oidc-providers", "[" + wrong + "]"}, {"POST", "oidc-providers?dry_run=true", "[" + wrong + "]"}} {
		got, _ := admin.do(422, r[0], r[1], r[2])
		if !strings.Contains(got, "credentials") || strings.Contains(got, "a wrong secret") {
			t.Errorf("%s %s with a wrong secret: %s", r[0], r[1], got)
		}
	}
	admin.do(404, "GET", "oidc-providers/sso", "")
	admin.do(200, "PUT", "oidc-providers/sso", settings(provider.URL, "a wrong secret", `,"skip_test":true`))
	admin.do(422, "PUT", "oidc-providers/sso", settings(provider.URL, futago.Masked, ""))
	admin.do(200, "PUT", "oidc-providers/sso", settings(provider.URL, ssotest.ClientSecret, ""))
	first.do(200, "GET", "whoami", "", "Cookie", bob)
	if got, _ := admin.do(200, "POST", "oidc-tests", settings(provider.URL, futago.Masked, "")); strings.Count(got, `"ok":true`) != 3 {
		t.Errorf("the test with the stored secret: %s", got)
	}
	admin.do(422, "POST", "oidc-tests", settings(provider.URL+"/other", futago.Masked, ""))
	admin.do(200, "PUT", "oidc-providers/sso", settings(provider.URL, futago.Masked, `,"required":true,"emergency_users":["root"]`))
	admin.do(409, "DELETE", "users/root", "")
	first.do(401, "GET", "whoami", "", "Cookie", bob)
	withPassword("bob").awaitStatus(401, "whoami")

	// One manager begins a sign-in and the standby finishes it, as behind a floating address.
	signIn := func(next string) (cookie, refresh string) {
		_, h := first.do(303, "GET", sso.StartPath+"?next="+next, "")
		back, attempt := provider.Authorize(t, h.Get("Location"), "ann").RequestURI(), cookieOf(h, "__Host-futago-sso")
		second.do(401, "GET", back, "") // in another browser
		_, h = second.do(200, "GET", back, "", "Cookie", attempt)
		first.do(401, "GET", back, "", "Cookie", attempt) // replayed
		return cookieOf(h, "__Host-futago"), h.Get("Refresh")
	}
	leaving, refresh := signIn("/api/v1/backup")
	if !strings.HasSuffix(refresh, "next=%2F") {
		t.Errorf("a link from another site reaches the API: %s", refresh)
	}
	first.do(200, "GET", "whoami", "", "Cookie", leaving)
	second.do(303, "POST", "/sign-out", "", "Cookie", leaving)
	first.do(401, "GET", "whoami", "", "Cookie", leaving)
	admin.await("audit?outcome=signed-in&who=ann@sso", sso.CallbackPath)

	code, _ := second.do(200, "POST", sso.DevicePath, "")
	if got, _ := first.do(200, "POST", sso.DevicePollPath, code); strings.TrimSpace(got) != "{}" {
		t.Errorf("before the approval: %s", got)
	}
	provider.Change(func(p *ssotest.State) { p.DeviceUser = "ann" })
	var login sso.DeviceLogin
	reply, _ := second.do(200, "POST", sso.DevicePollPath, code)
	s.must(json.Unmarshal([]byte(reply), &login))
	cli := remote{s, second.at, "Bearer " + login.Token}
	for range 6 { // more than an address may leave unfinished
		code, _ = second.do(200, "POST", sso.DevicePath, "")
		second.do(200, "POST", sso.DevicePollPath, code)
	}
	for range 5 {
		second.do(200, "POST", sso.DevicePath, "")
	}
	if got, _ := second.do(429, "POST", sso.DevicePath, ""); !strings.Contains(got, "unfinished sign-ins") {
		t.Errorf("after five unused codes: %s", got)
	}

	s.mustStop(first.at)
	admin.at = second.at
	admin.awaitStatus(200, "users?consistency=strong")
	cli.do(204, "PUT", "job-queues/q", `{"places":1}`)
	cli.do(403, "GET", "users", "")

	provider.Change(func(p *ssotest.State) { p.Down, p.Users = true, nil })
	makeDue()
	admin.await("alerts", "oidc-failing")
	second.do(503, "GET", sso.StartPath, "")
	withPassword("root").do(200, "GET", "users", "")
	cli.do(200, "GET", "whoami", "")
	provider.Change(func(p *ssotest.State) { p.Down = false })
	makeDue()
	cli.awaitStatus(401, "whoami")
}

// realProvider starts node's oidc-provider, and returns its settings and working directory.
func (s *site) realProvider() (settings, dir string) {
	host, dir := s.hosts[futago.MemberW], s.t.TempDir()
	issuer := "https://" + host + ":9443"
	chain, key := s.selfSigned(time.Hour, host)
	s.must(os.WriteFile(filepath.Join(dir, "tls.pem"), []byte(chain+key), 0o600))
	script, err := filepath.Abs("testdata/provider.mjs")
	s.must(err)
	cmd := exec.CommandContext(s.t.Context(), "node", script, os.Getenv("FUTAGO_NODE_MODULES"), issuer, "tls.pem",
		"https://"+s.addresses(futago.MemberA).API+sso.CallbackPath, "https://"+s.addresses(futago.MemberB).API+sso.CallbackPath)
	cmd.Dir = dir
	out, err := cmd.StdoutPipe()
	s.must(err)
	cmd.Stderr = s.t.Output()
	s.must(cmd.Start())
	s.t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it

	deadline := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }) // which ends its output
	defer deadline.Stop()
	for lines := bufio.NewScanner(out); lines.Text() != "ready"; {
		if !lines.Scan() {
			s.t.Fatal("the provider did not start")
		}
	}
	return fmt.Sprintf(`{"name":"sso","issuer":%q,"ca":%q,"client_id":"futago","client_secret":"a secret","ask_consent":true,"groups":[{"name":"ops","role":"operator"}]}`, issuer, chain), dir
}

func TestConsoleSingleSignOn(t *testing.T) {
	b := browsertest.New(t)
	admin, makeDue := newSSOSite(t)
	s, home := admin.s, t.TempDir()
	settings, providerDir := s.realProvider()
	command := func(input string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), os.Getenv("FUTAGO_BIN"), args...)
		cmd.Env, cmd.Stdin = []string{"HOME=" + home}, strings.NewReader(input)
		return cmd
	}
	expect := func(want, input string, args ...string) {
		t.Helper()
		out, err := command(input, args...).CombinedOutput()
		t.Logf("futago %s\n%s", strings.Join(args, " "), out)
		if !strings.Contains(string(out), want) {
			t.Fatalf("got %v, want %q", err, want)
		}
	}
	dir := "--dir=" + s.dir(admin.at)
	expect("invalid_client", strings.Replace(settings, "a secret", "a typo", 1), "oidc", "set", "-", dir)
	admin.do(404, "GET", "oidc-providers/sso", "")
	expect("OIDC provider sso set.", settings, "oidc", "set", "-", dir)
	expect("scopes openid profile groups offline_access", "", "oidc", "test", "sso", dir)

	standby := s.addresses(admin.at.Peer()).API
	b.Open("https://" + standby + "/nodes")
	b.Inspect("sign-in-sso")
	b.Click("a", "single sign-on")
	b.Fill("[name=login]", "Ann")
	b.Fill("[name=password]", "any")
	b.Click("button", "Sign-in")
	b.Click("button", "Continue")
	b.Until("location.pathname === '/nodes' && document.body.textContent.includes('ann@sso')")

	login := command("", "login", "--sso", s.addresses(admin.at).API, standby, "--ca", filepath.Join(s.dir(admin.at), "pki", "ca.crt"))
	login.Stdout = t.Output()
	prompts, err := login.StderrPipe()
	s.must(err)
	s.must(login.Start())
	prompt, err := bufio.NewReader(prompts).ReadString('\n')
	s.must(err)
	t.Log(prompt)
	s.mustStop(admin.at) // a failover while the user is in the browser
	admin.at = admin.at.Peer()
	admin.awaitStatus(200, "users?consistency=strong")
	b.Open(strings.Fields(prompt)[1])
	b.Click("button", "Continue")
	b.Until("document.title.includes('Success') || void document.querySelector('.login-submit')?.click()")
	s.must(login.Wait())
	expect("ann@sso has the role operator", "", "user", "list")

	// The refresh tokens rotate at the first check. The second finds the user removed.
	sessions := func() (all string) {
		m := s.manager(admin.at)
		names, err := m.RecordNames(t.Context(), "sso session")
		s.must(err)
		for _, name := range names {
			doc, err := m.Stored(t.Context(), "sso session", name)
			s.must(err)
			all += string(doc)
		}
		return all
	}
	before := sessions()
	makeDue()
	s.eventually("a check of the sessions", func() error {
		if sessions() == before {
			return fmt.Errorf("unchanged: %s", before)
		}
		return nil
	})
	b.Open("https://" + standby + "/nodes")
	b.See("body", "ann@sso")
	s.must(os.WriteFile(filepath.Join(providerDir, "removed-Ann"), nil, 0o600))
	makeDue()
	s.eventually("the end of both sessions", func() error {
		if left := sessions(); left != "" {
			return fmt.Errorf("left: %s", left)
		}
		return nil
	})
	b.Open("https://" + standby + "/nodes")
	b.See("h1", "Sign in")
	expect("the login of ann@sso has ended", "", "user", "list")
}
