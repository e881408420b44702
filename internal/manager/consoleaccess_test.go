package manager_test

import (
	"encoding/base64"
	"encoding/json"
	"testing"
)

func TestConsoleEndsAndLimitsAccess(t *testing.T) {
	c := newSmallSite(t)
	c.removeAUserWithAToken()
	c.addACommandWithACustomRole()
}

func (c *consoleSite) removeAUserWithAToken() {
	c.admin.do(201, "POST", "users", `{"name":"ann","role":"admin","password":"a long password"}`)
	ann := remote{c.admin.s, c.admin.at, "Basic " + base64.StdEncoding.EncodeToString([]byte("ann:a long password"))}
	var created struct{ Token string }
	reply, _ := ann.do(201, "POST", "tokens", `{"name":"nightly-build","role":"admin"}`)
	c.admin.s.must(json.Unmarshal([]byte(reply), &created))
	token := remote{c.admin.s, c.admin.at, "Bearer " + created.Token}
	token.do(200, "GET", "whoami", "")

	c.Open(c.base + "/tokens")
	c.See("main", "created by ann")
	c.Open(c.base + "/config?kind=users&name=ann")
	c.Click("#remove", "")
	c.Click("#confirm button[value=yes]", "")
	c.See("dialog[open]", "nightly-build")
	c.Click("dialog[open] button", "Revoke")
	c.See("body", "Removed ann.")
	token.do(401, "GET", "whoami", "")
}

func (c *consoleSite) addACommandWithACustomRole() {
	c.admin.do(200, "PUT", "roles/scheduler", `{"name":"scheduler","permissions":{"jobs":"write","triggers":"write"},"scopes":["n1"],"units":["ti*"]}`)
	c.admin.do(201, "POST", "users", `{"name":"joe","role":"scheduler","password":"a long password"}`)
	c.Call("Network.clearBrowserCookies", `{}`)
	c.signIn(c.base, "joe", "a long password")
	c.addCommand("n1", "02:00")
	c.See("h1", "tidy")
	c.admin.stores("triggers/tidy", "0 2 * * *")
}
