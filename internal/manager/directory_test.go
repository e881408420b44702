package manager_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

const slapdConfig = `include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/nis.schema
attributetype ( 1.2.840.113556.1.4.656 NAME 'userPrincipalName' EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 )
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile cert.pem
TLSCertificateKeyFile key.pem
allow bind_anon_dn
database mdb
suffix o=test
directory .
`

// slapd serves on ports 3389 and 3636 of the witness's address. Each password is "pw-USER".
func (s *site) slapd() (ca string, stop func()) {
	dir, host := s.t.TempDir(), s.hosts[futago.MemberW]
	entries := []string{"dn: o=test\nobjectClass: organization\no: test"}
	for user := range strings.FieldsSeq("search alice bob carol") {
		entries = append(entries, fmt.Sprintf("dn: uid=%s,o=test\nobjectClass: account\nobjectClass: simpleSecurityObject\nuid: %[1]s\nuserPassword: pw-%[1]s", user))
	}
	for _, user := range []string{"Mixed", "_svc", "ann"} {
		entries = append(entries, fmt.Sprintf("dn: uid=%s,o=test\nobjectClass: account\nobjectClass: extensibleObject\nuid: %[1]s\nuserPassword: pw-%[1]s\n"+
			"mail: %[1]s.Smith@example.test\nuserPrincipalName: %[1]s.smith@corp.example.test", user))
	}
	entries = append(entries, "dn: cn=unix,o=test\nobjectClass: posixGroup\ncn: unix\ngidNumber: 1\nmemberUid: Mixed\nmemberUid: _svc",
		"dn: cn=mail,o=test\nobjectClass: groupOfNames\ncn: mail\nmember: uid=ann,o=test",
		"dn: ou=far,o=test\nobjectClass: referral\nobjectClass: extensibleObject\nou: far\nref: ldap://"+host+":1/ou=far,o=test")
	entries = append(entries, "dn: cn=ops,o=test\nobjectClass: groupOfNames\ncn: ops\nmember: uid=alice,o=test",
		"dn: cn=staff,o=test\nobjectClass: groupOfNames\ncn: staff\nmember: uid=alice,o=test\nmember: uid=bob,o=test\n")
	ca, key := s.selfSigned(time.Hour, host)
	for name, text := range map[string]string{"slapd.conf": slapdConfig, "cert.pem": ca, "key.pem": key, "data.ldif": strings.Join(entries, "\n\n")} {
		s.must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	command := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(s.t.Context(), "/usr/sbin/slapd", append(args, "-f", "slapd.conf")...)
		cmd.Dir, cmd.Stderr = dir, s.t.Output()
		return cmd
	}
	s.must(command("-T", "add", "-l", "data.ldif").Run())
	server := command("-d", "0", "-h", "ldap://"+host+":3389 ldaps://"+host+":3636")
	s.must(server.Start())
	stop = sync.OnceFunc(func() { _, _ = server.Process.Kill(), server.Wait() })
	s.t.Cleanup(stop)
	return ca, stop
}

func TestDirectorySignIn(t *testing.T) {
	tier.Lab(t)
	if _, err := os.Stat("/usr/sbin/slapd"); err != nil {
		t.Skip("needs the Debian package slapd")
	}
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	var ahead atomic.Int64
	s.now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	ca, stop := s.slapd()
	s.steadyPair()
	admin := s.awaitRecords(s.leader(futago.MemberA).Peer())
	as := func(credentials string) remote {
		return remote{s, admin.at, "Basic " + base64.StdEncoding.EncodeToString([]byte(credentials))}
	}
	configure := func(server, ca, opsRole string) {
		admin.do(200, "PUT", "directories/corp", strings.ReplaceAll(fmt.Sprintf(`{"name":"corp","urls":["ldaps://HOST:1",%q],`, server), "HOST", s.hosts[futago.MemberW])+
			fmt.Sprintf(`"ca":%q,"bind_dn":"uid=search,o=test","bind_password":"pw-search","base_dn":"o=test",
			"groups":[{"dn":"cn=gone,o=test","role":"admin"},{"dn":"cn=ops,o=test","role":%q},{"dn":"cn=staff,o=test","role":"staff"}]}`, ca, opsRole))
	}
	admin.do(200, "PUT", "roles/staff", `{"name":"staff","permissions":{"nodes":"read"}}`)
	admin.do(201, "POST", "users", `{"name":"local","role":"admin","password":"a long password"}`)
	for _, server := range []string{"ldap://HOST:3389", "ldaps://HOST:3636"} {
		configure(server, "", "operator")
		as("alice:pw-alice").do(503, "GET", "whoami", "") // the server is not trusted
		configure(server, ca, "operator")
		s.eventually("a sign-in", func() error {
			if got := as("alice:pw-alice").status("GET", "whoami", ""); got != 200 {
				return fmt.Errorf("status %d", got)
			}
			return nil
		})
		as("ALICE:pw-alice").await("whoami", `"name":"alice@corp","role":"operator"`)
		as("bob@corp:pw-bob").await("whoami", `"role":"staff"`)
	}
	for trial, want := range map[string]string{
		`{}`:                                  `"step":"group","ok":false,"detail":"cn=gone,o=test: it does not exist`,
		`{"user":"dave"}`:                     `"step":"user","ok":false,"detail":"(\u0026(uid=dave)): 0 entries match`,
		`{"user":"carol"}`:                    `the user is in none of the groups`,
		`{"user":"corp\\bob","password":"x"}`: `"step":"role","ok":true,"detail":"staff"},{"server":"ldaps://` + s.hosts[futago.MemberW] + `:3636","step":"password","ok":false`,
	} {
		if got, _ := admin.do(200, "POST", "directories/corp/test", trial); !strings.Contains(strings.ReplaceAll(got, "&", `\u0026`), want) {
			t.Errorf("%s: %s", trial, got)
		}
	}
	as(`CORP\bob:pw-bob`).await("whoami", `"name":"bob@corp"`)
	for _, wrong := range []string{"alice:x", "alice:", "ali*:pw-alice", "carol:pw-carol"} {
		as(wrong).do(401, "GET", "whoami", "")
	}
	admin.await("audit?outcome=refused&who=alice@corp", "401")

	_, h := remote{s: s, at: admin.at}.do(303, "POST", "/sign-in", "name=alice&password=pw-alice", "Content-Type", formType)
	browser, cookie := remote{s: s, at: admin.at.Peer()}, strings.Split(h.Get("Set-Cookie"), ";")[0]
	browser.do(204, "PUT", "job-queues/q", `{"places":1}`, "Cookie", cookie)
	configure("ldaps://HOST:3636", ca, "viewer")
	browser.do(403, "PUT", "job-queues/q", `{"places":1}`, "Cookie", cookie)

	admin.do(204, "PUT", "job-queues/later", `{"places":1}`) // the standby has then applied the entry with the new role
	stop()
	ahead.Store(int64(2 * time.Minute))
	s.require("the cached password to expire", func() error { // once the managers have accepted the step
		got := as("alice:pw-alice").status("GET", "whoami", "")
		if got != 503 {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
	for _, at := range []futago.MemberID{admin.at, browser.at} { // the session keeps its last role
		remote{s: s, at: at}.do(200, "GET", "whoami", "", "Cookie", cookie)
		remote{s: s, at: at}.do(403, "PUT", "job-queues/q", `{"places":1}`, "Cookie", cookie)
	}
	as("local:a long password").do(200, "GET", "users", "")
}

func TestDirectoryNamesAndAlerts(t *testing.T) {
	tier.Lab(t)
	if _, err := os.Stat("/usr/sbin/slapd"); err != nil {
		t.Skip("needs the Debian package slapd")
	}
	admin := newAdmin(t)
	s := admin.s
	ca, _ := s.slapd()
	const farGroup = `{"dn":"cn=x,ou=far,o=test","role":"admin"},`
	configure := func(attribute, password, first string) {
		admin.do(200, "PUT", "directories/corp", fmt.Sprintf(`{"name":"corp","urls":["ldaps://%s:3636"],"ca":%q,"bind_dn":"uid=search,o=test","bind_password":%q,
			"base_dn":"o=test","user_attribute":%q,"groups":[%s{"dn":"cn=unix,o=test","role":"operator"},{"dn":"cn=mail,o=test","role":"viewer"}]}`,
			s.hosts[futago.MemberW], ca, password, attribute, first))
	}
	configure("uid", "stale", "")
	admin.do(404, "POST", "directories/another/test", "{}")
	admin.await("alerts", "rejects the password of uid=search,o=test")
	for _, c := range [][4]string{
		{"mail", "ann.smith@example.test", "pw-ann", "ann.smith@example.test@corp"},
		{"userPrincipalName", "ann.smith@corp.example.test", "pw-ann", "ann.smith@corp.example.test@corp"},
		{"uid", "ann.smith@corp.example.test", "pw-ann", "ann@corp"},
		{"uid", "ANN.smith@example.test", "pw-ann", "ann@corp"},
		{"uid", " ann", "pw-ann", "ann@corp"},
		{"uid", "mixed", "pw-Mixed", "mixed@corp"},
		{"uid", "_svc", "pw-_svc", "_svc@corp"},
	} {
		configure(c[0], "pw-search", farGroup)
		_, h := remote{s: s, at: admin.at}.do(303, "POST", "/sign-in", url.Values{"name": {c[1]}, "password": {c[2]}}.Encode(), "Content-Type", formType)
		other := remote{s, admin.at.Peer(), "Bearer fgs_" + strings.TrimPrefix(cookieOf(h, "__Host-futago"), "__Host-futago=")}
		other.awaitStatus(200, "whoami")
		other.await("whoami", `"name":"`+c[3]+`"`)
	}
	remote{s, admin.at, "Basic " + base64.StdEncoding.EncodeToString([]byte("ann@elsewhere.test:pw-ann"))}.do(401, "GET", "whoami", "")
	admin.await("alerts", "group cn=x,ou=far,o=test of directory corp gives no role")
	configure("uid", "pw-search", "")
	s.eventually("the end of the alert", func() error {
		if open, _ := admin.do(200, "GET", "alerts", ""); strings.Contains(open, "gives no role") {
			return errors.New(open)
		}
		return nil
	})
}
