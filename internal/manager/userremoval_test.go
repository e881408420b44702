package manager_test

import (
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/test/tier"
)

func TestTokensOfARemovedUser(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	tokens := map[string]remote{}
	for _, user := range []string{"ann", "bob", "eve"} {
		admin.do(201, "POST", "users", `{"name":"`+user+`","role":"admin","password":"a long password"}`)
		as := remote{admin.s, admin.at, "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":a long password"))}
		as.do(201, "POST", "tokens", `{"name":"first","role":"viewer"}`)
		var created struct{ Token string }
		reply, _ := as.do(201, "POST", "tokens", `{"name":"ci","role":"viewer"}`)
		admin.s.must(json.Unmarshal([]byte(reply), &created))
		tokens[user] = remote{admin.s, admin.at, "Bearer " + created.Token}
	}
	admin.do(422, "DELETE", "users/ann", "")
	admin.do(422, "PUT", "users/ann", `{"role":"viewer"}`)
	admin.do(422, "PUT", "users/ann", `{"disabled":true}`)
	admin.do(422, "DELETE", "users/ann?keep_tokens=true&revoke_tokens=true", "")
	for _, c := range []struct {
		user, query, note string
		status            int
	}{
		{"ann", "?keep_tokens=true", "stays valid", 200},
		{"bob", "?revoke_tokens=true&dry_run=true", "would be revoked", 200},
		{"bob", "?revoke_tokens=true", "is revoked", 401},
	} {
		_, h := admin.do(204, "DELETE", "users/"+c.user+c.query, "", "If-Match", "*")
		if notes := strings.Join(h.Values(warning.Header), "\n"); strings.Count(notes, c.note) != 2 {
			t.Errorf("%+v: %s", c, notes)
		}
		tokens[c.user].do(c.status, "GET", "whoami", "")
	}
	tokens["eve"].do(200, "GET", "whoami", "")

	as := remote{admin.s, admin.at, "Basic " + base64.StdEncoding.EncodeToString([]byte("eve:a long password"))}
	for _, name := range []string{"parent", "child"} {
		var created struct{ Token string }
		reply, _ := as.do(201, "POST", "tokens", `{"name":"`+name+`","role":"admin"}`)
		admin.s.must(json.Unmarshal([]byte(reply), &created))
		as.authorization = "Bearer " + created.Token
	}
	admin.do(201, "POST", "users", `{"name":"joe","role":"admin","password":"a long password"}`) // the last admin cannot be removed
	admin.do(204, "DELETE", "users/eve?revoke_tokens=true", "")
	as.do(401, "GET", "whoami", "")
}

func TestLosingAccess(t *testing.T) {
	admin := newAdmin(t)
	admin.do(201, "POST", "users", `{"name":"joe","role":"admin","password":"a long password"}`)
	admin.do(201, "POST", "users", `{"name":"ann","role":"admin","password":"a long password"}`)
	ann := remote{admin.s, admin.at, "Basic " + base64.StdEncoding.EncodeToString([]byte("ann:a long password"))}
	issue := func(path, body string) remote {
		var created struct{ Token string }
		reply, _ := ann.do(201, "POST", path, body)
		admin.s.must(json.Unmarshal([]byte(reply), &created))
		return remote{admin.s, admin.at, "Bearer " + created.Token}
	}

	first := issue("logins", "")
	first.do(204, "DELETE", "logins", "")
	first.do(401, "GET", "whoami", "")
	second := issue("logins", "") // perhaps in the same second
	second.do(200, "GET", "whoami", "")

	token := issue("tokens", `{"name":"ci","role":"admin"}`)
	admin.do(200, "PUT", "users/ann?keep_tokens=true", `{"disabled":true}`)
	ann.do(401, "GET", "whoami", "")
	second.do(401, "GET", "whoami", "")
	token.do(200, "GET", "whoami", "")
	admin.do(409, "DELETE", "users/joe", "") // a disabled admin does not count

	admin.do(200, "PATCH", "users/ann", `{"disabled":false}`)
	ann.do(200, "GET", "whoami", "")
	second.do(401, "GET", "whoami", "")
	ann.do(201, "POST", "agent-tokens", `{}`)
	token.do(201, "POST", "agent-tokens", `{}`)
	admin.do(200, "PUT", "users/ann?revoke_tokens=true", `{"role":"viewer"}`)
	token.do(401, "GET", "whoami", "")
	if list, _ := admin.do(200, "GET", "agent-setup", ""); strings.Contains(list, "created_by") {
		t.Errorf("an enrolment token of hers is left: %s", list)
	}
}
