package manager_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/tier"
)

func needRealPeers(t *testing.T) {
	tier.Lab(t)
	if os.Getenv(monitoringtest.CurrentPeers) == "" {
		tier.Elsewhere(t, "make test-peers")
	}
}

func (s *site) runTool(args ...string) {
	s.t.Helper()
	out, err := exec.CommandContext(s.t.Context(), args[0], args[1:]...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", args, err, out)
	}
}

// serveTool starts a server, and waits until it accepts connections.
func (s *site) serveTool(address string, args ...string) (stop func()) {
	cmd := exec.CommandContext(s.t.Context(), args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr = s.t.Output(), s.t.Output()
	s.must(cmd.Start())
	stop = sync.OnceFunc(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	s.t.Cleanup(stop)
	s.eventually(address, func() error {
		c, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", address)
		if err != nil {
			return err
		}
		return c.Close()
	})
	return stop
}

func (s *site) fileText(path string) string {
	data, err := os.ReadFile(path)
	s.must(err)
	return string(data)
}

func TestRealPeer_ActiveDirectory(t *testing.T) {
	needRealPeers(t)
	const password, users = "A-long-passw0rd", "CN=Users,DC=ad,DC=example,DC=test"
	admin, makeDue := newSSOSite(t)
	s, dir := admin.s, t.TempDir()
	host, conf := s.hosts[futago.MemberW], dir+"/etc/smb.conf"
	s.runTool("samba-tool", "domain", "provision", "-s", "/dev/null", "--targetdir="+dir, "--realm=AD.EXAMPLE.TEST", "--domain=EXCORP",
		"--server-role=dc", "--dns-backend=NONE", "--host-name=dc1", "--host-ip="+host, "--adminpass="+password,
		"--option=interfaces="+host+"/8", "--option=bind interfaces only=yes", "--option=server services=ldap",
		"--option=pid directory="+dir, "--option=log file="+dir+"/log", "--option=ncalrpc dir="+dir+"/rpc")
	tool := func(line string) { s.runTool(append(strings.Fields("samba-tool "+line), "-s", conf)...) }
	tool("user create ann " + password)
	tool("user create bob " + password + " --must-change-at-next-login")
	tool("group add ops")
	tool("group addmembers ops ann,bob")
	start := func() func() { return s.serveTool(host+":636", "/usr/sbin/samba", "-i", "-M", "single", "-s", conf) }
	stop := start()
	admin.do(200, "PUT", "directories/corp", fmt.Sprintf(`{"name":"corp","urls":["ldaps://%s"],"ca":%q,"bind_password":%q,
		"bind_dn":"CN=Administrator,%s","base_dn":%[4]q,"groups":[{"dn":"CN=ops,%[4]s","role":"operator"}],"user_attribute":"sAMAccountName",
		"user_filter":"(!(userAccountControl:1.2.840.113556.1.4.803:=2))","group_filter":"(member:1.2.840.113556.1.4.1941:={dn})"}`,
		host, s.fileText(dir+"/private/tls/cert.pem"), password, users))

	browser := remote{s: s, at: admin.at}
	if page, _ := browser.do(401, "POST", "/sign-in", "name=bob&password="+password, "Content-Type", formType); !strings.Contains(page, "change") {
		t.Errorf("a password that must be changed: %s", page)
	}
	_, h := browser.do(303, "POST", "/sign-in", "name=ann&password="+password, "Content-Type", formType)
	cookie := cookieOf(h, "__Host-futago")

	stop()
	s.mustStop(admin.at)
	admin.at, browser.at = admin.at.Peer(), admin.at.Peer()
	admin.awaitStatus(200, "users?consistency=strong")
	admin.await("alerts", "directory-failing")
	browser.do(204, "PUT", "job-queues/q", `{"places":1}`, "Cookie", cookie)

	tool("user disable ann")
	start()
	makeDue()
	browser.awaitStatus(401, "whoami", "Cookie", cookie)
}

// lemonLDAP starts the portal of LemonLDAP::NG with its demonstration accounts.
func (s *site) lemonLDAP(redirect string) (issuer, ca, dir string) {
	host, dir := s.hosts[futago.MemberW], s.t.TempDir()
	issuer = "https://" + host + ":9444"
	ca, key := s.selfSigned(time.Hour, host)
	for _, sub := range []string{"conf", "cache", "notifications", "sessions/lock", "psessions/lock"} {
		s.must(os.MkdirAll(filepath.Join(dir, sub), 0o700))
	}
	s.runTool("openssl", "genrsa", "-out", dir+"/sign.key", "2048")
	s.runTool("openssl", "rsa", "-in", dir+"/sign.key", "-pubout", "-out", dir+"/sign.pub")
	moved := func(path string) string { return strings.ReplaceAll(s.fileText(path), "/var/lib/lemonldap-ng", dir) }
	client := strings.ReplaceAll(`"_ClientID":"futago","_ClientSecret":"a-secret","_IDTokenSignAlg":"RS256","_BypassConsent":1,"_RefreshToken":1,"_RedirectUris"`, "_", "oidcRPMetaDataOptions")
	var conf map[string]json.RawMessage
	s.must(json.Unmarshal([]byte(moved("/var/lib/lemonldap-ng/conf/lmConf-1.json")), &conf))
	s.must(json.Unmarshal(fmt.Appendf(nil, `{"portal":"%s/","oidcServiceMetaDataIssuer":%[1]q,"domain":%q,"key":"a key","reloadUrls":{},"requireToken":0,
		"localSessionStorage":"","issuerDBOpenIDConnectActivation":1,"oidcServicePrivateKeySig":%q,"oidcServicePublicKeySig":%q,"oidcServiceKeyIdSig":"1",
		"oidcRPMetaDataExportedVars":{"futago":{"preferred_username":"uid","groups":"groups"}},"oidcRPMetaDataOptions":{"futago":{%s:%q}}}`,
		issuer, host, s.fileText(dir+"/sign.key"), s.fileText(dir+"/sign.pub"), client, redirect), &conf))
	doc, err := json.Marshal(conf)
	s.must(err)
	for name, text := range map[string]string{"conf/lmConf-1.json": string(doc), "ini": moved("/etc/lemonldap-ng/lemonldap-ng.ini"), "tls.crt": ca, "tls.key": key} {
		s.must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	s.serveTool(host+":9444", "env", "LLNG_DEFAULTCONFFILE="+dir+"/ini", "plackup", "--host", host, "--port", "9444", "--ssl=1",
		"--ssl-key-file="+dir+"/tls.key", "--ssl-cert-file="+dir+"/tls.crt", "/usr/share/lemonldap-ng/portal/htdocs/index.psgi")
	return issuer, ca, dir
}

func TestRealPeer_LemonLDAP(t *testing.T) {
	needRealPeers(t)
	admin, makeDue := newSSOSite(t)
	s, browser := admin.s, remote{s: admin.s, at: admin.at}
	issuer, ca, dir := s.lemonLDAP("https://" + s.addresses(admin.at).API + sso.CallbackPath)
	settings := fmt.Sprintf(`{"name":"sso","issuer":%q,"ca":%q,"client_id":"futago","client_secret":"a-secret","groups":[{"name":"users","role":"operator"}]}`, issuer, ca)
	admin.do(422, "PUT", "oidc-providers/sso", strings.Replace(settings, "a-secret", "a-typo", 1))
	admin.do(200, "PUT", "oidc-providers/sso", settings)

	_, h := browser.do(303, "GET", sso.StartPath, "")
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, h.Get("Location"), strings.NewReader("user=dwho&password=dwho"))
	s.must(err)
	req.Header = http.Header{"Content-Type": {formType}, "Accept": {"text/html"}}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(ca))
	res, err := (&http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}).RoundTrip(req)
	s.must(err)
	s.must(res.Body.Close())
	back, err := res.Location()
	s.must(err)
	_, h = browser.do(200, "GET", back.RequestURI(), "", "Cookie", cookieOf(h, "__Host-futago-sso"))
	cookie := cookieOf(h, "__Host-futago")
	browser.do(204, "PUT", "job-queues/q", `{"places":1}`, "Cookie", cookie)

	t.Log("the provider forgets the user's session")
	s.must(os.RemoveAll(dir + "/sessions"))
	s.must(os.MkdirAll(dir+"/sessions/lock", 0o700))
	makeDue()
	browser.awaitStatus(401, "whoami", "Cookie", cookie)
	admin.await("audit?who=dwho@sso", "session review")
	if open, _ := admin.do(200, "GET", "alerts", ""); strings.Contains(open, "oidc-failing") {
		t.Errorf("a refused user counts as a failing provider: %s", open)
	}
}
