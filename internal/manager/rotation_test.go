package manager_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func (s *site) keys(id futago.MemberID) *member.Keys {
	d, err := member.OpenShared(s.dir(id))
	s.must(err)
	return d.Keys()
}

// storedSecrets returns the sealed texts of a manager's configuration.
func (s *site) storedSecrets(id futago.MemberID) []string {
	p := s.running[id].in.Load()
	p.mu.Lock()
	defer p.mu.Unlock()
	text, err := p.m.StoredConfiguration(s.t.Context())
	s.must(err)
	return regexp.MustCompile(`sealed:[A-Za-z0-9+/]+`).FindAllString(text, -1)
}

func TestRotateSecretKey(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s, leader, standby := admin.s, admin.at, admin.at.Peer()
	admin.do(200, "PUT", "nodes/db1", `{"id":"db1","platform":"linux"}`)
	admin.do(200, "PUT", "nodes/web1", `{"id":"web1","platform":"linux"}`) // ordered asks for it
	admin.do(200, "PUT", "nodes/n", `{"id":"n","platform":"linux","ssh":{"user":"u","password":"of-node"}}`)
	admin.do(200, "PUT", "channels/c", `{"name":"c","webhook":{"url":"http://127.0.0.1:9/of-channel"}}`)
	s.set(leader, `{id: v, variables: [{name: PW, type: secret, value: of-unit}, {name: PIN, type: secret, ask: PIN}], jobs: [{id: d, on: db1, run: {command: "x {{PW}}"}}]}`)
	admin.do(204, "PUT", "triggers/t", `{"name":"t","start":{"unit":"v","variables":{"PIN":"of-trigger"}},"event":{"pattern":"never"}}`)
	settings, _ := admin.do(200, "GET", "settings/intake", "")
	admin.do(200, "PUT", "settings/intake", strings.Replace(settings, "{", `{"snmp_users":[{"name":"u","auth":"SHA-256","auth_pass":"of-snmp-user"}],`, 1))
	s.startSession(leader, httpapi.NewSession{Unit: "v", Variables: map[string]string{"PIN": "1"}})

	// The copy is what a thief has. The other reads the live directory, as a controller does.
	stolen := t.TempDir()
	s.must(os.CopyFS(filepath.Join(stolen, "pki"), os.DirFS(filepath.Join(s.dir(leader), "pki"))))
	node, err := os.ReadFile(filepath.Join(s.dir(leader), "node.json"))
	s.must(err)
	s.must(os.WriteFile(filepath.Join(stolen, "node.json"), node, 0o600))
	thief, err := member.OpenShared(stolen)
	s.must(err)
	controller := s.keys(standby)

	request := newKey()
	for range 2 {
		if reply, _ := admin.do(200, "POST", "secret-key/rotate", "", "Idempotency-Key", request); !strings.Contains(reply, `"generation":1`) {
			t.Errorf("the reply is %s", reply)
		}
	}
	sealed := s.storedSecrets(leader)
	opens := func(who string, keys *member.Keys) {
		t.Helper()
		var all string
		for _, text := range sealed {
			plain, _ := keys.Open(futago.Secret(text))
			all += plain + "\n"
		}
		for want := range strings.FieldsSeq("of-node of-channel of-unit of-trigger of-snmp-user") {
			if strings.Contains(all, want) != (who != "the old key") {
				t.Errorf("%s and %s: it opens %q", who, want, all)
			}
		}
	}
	opens("the old key", thief.Keys())
	opens("the standby's controller", controller)
	s.ordered(leader, "of-unit") // the open session still has the old text

	t.Log("a stopped member blocks a rotation, and a reverted one gets the key again")
	s.mustStop(standby)
	admin.do(409, "POST", "secret-key/rotate", "")
	s.must(os.Remove(filepath.Join(s.dir(standby), "pki", "rotated.keys")))
	s.start(standby)
	s.eventually("the reverted member has the key", func() error {
		_, err := s.keys(standby).Open(futago.Secret(sealed[0]))
		return err
	})

	t.Log("a backup and a join carry the key")
	file := s.backup(leader, passphrase)
	for _, id := range []futago.MemberID{leader, standby} {
		s.mustStop(id)
		s.must(os.RemoveAll(s.dir(id)))
	}
	s.must(s.restore(file, nil))
	opens("the restored manager", s.keys(futago.MemberA))
	s.start(futago.MemberA)
	s.join(futago.MemberA, futago.MemberB)
	opens("the joined manager", s.keys(futago.MemberB))
}
