package manager_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/kindstest"
	"github.com/futago/futago/internal/test/tier"
)

var conformanceSamples = kindstest.Samples

// conformancePosts has the body that creates an object, for the kinds whose PUT does not.
var conformancePosts = map[string]string{
	"users":  `{"name":"y","role":"viewer","password":"the secret1 password"}`,
	"tokens": `{"name":"y","role":"viewer"}`,
}

// noContent has the kinds whose PUT was released with 204.
var noContent = []string{"job-queues", "groups", "triggers"}

// noArrays has the answer of the kinds whose POST takes no array, which docs/guide/api.md names.
var noArrays = map[string]int{"nodes": 405, "scopes": 405, "job-queues": 405, "users": 422}

// TestEveryKindConforms sends the same requests for every kind, as a Go client at the standby.
func TestEveryKindConforms(t *testing.T) {
	tier.Lab(t)
	leader := newAdmin(t)
	leader.do(200, "PUT", "nodes/base", `{"id":"base","platform":"linux","addresses":["127.0.9.1"]}`)
	leader.do(200, "PUT", "nodes/parent", `{"id":"parent","platform":"linux","addresses":["127.0.9.2"]}`)
	leader.do(200, "PUT", "channels/base", `{"name":"base","webhook":{"url":"http://127.0.0.1:1/"}}`)
	leader.do(200, "PUT", "jobs/base-unit", `{"id":"base-unit","variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	leader.do(201, "POST", "users", `{"name":"x","role":"viewer","password":"a long password"}`)
	fill := strings.NewReplacer("$DIR", t.TempDir(), "$TOMORROW", time.Now().Add(24*time.Hour).Format(time.RFC3339))
	for _, k := range kinds.All {
		info := k.Describe()
		c := conformance{remote: remote{leader.s, leader.at.Peer(), leader.authorization}, Info: info, path: info.Plural}
		if conformancePosts[info.Plural] != "" {
			c.checkCreation(t, conformancePosts[info.Plural])
		}
		if k == kinds.Tokens { // they cannot be changed
			continue
		}
		sample, found := conformanceSamples[info.Plural]
		if !found {
			t.Errorf("kindstest.Samples lacks %s", info.Plural)
			continue
		}
		c.sample = fill.Replace(sample)
		if info.Only == "" {
			c.name, _ = info.NameOf([]byte(c.version(1)))
			c.name = cmp.Or(c.name, "x")
			c.path += "/" + c.name
		}
		c.check(t, k != kinds.Users && info.Limit != 1 && info.Only == "")
	}
	standby := remote{leader.s, leader.at.Peer(), leader.authorization}
	named := func(plural, name string) string {
		return strings.Replace(conformanceSamples[plural], `"name":"x"`, `"name":"`+name+`"`, 1)
	}
	for _, order := range [][2]string{{"directories", "oidc-providers"}, {"oidc-providers", "directories"}} {
		leader.do(200, "PUT", order[0]+"/corp", named(order[0], "corp"))
		refusal, _ := leader.do(422, "PUT", order[1]+"/Corp", named(order[1], "Corp"))
		if !strings.Contains(refusal, "cannot both be called") {
			t.Errorf("%s with the name of one of the %s: %s", order[1], order[0], refusal)
		}
		leader.do(204, "DELETE", order[0]+"/corp", "")
	}
	_, h := standby.do(200, "GET", "nodes?scope=linux&limit=1", "")
	if !strings.Contains(h.Get("Link"), "after=base&limit=1&scope=linux") {
		t.Errorf("the next page of a scope is %s", h.Get("Link"))
	}
	standby.do(422, "GET", "nodes?scope=absent", "")
	standby.do(422, "DELETE", "users/absent?revoke_tokens=perhaps", "")
	standby.do(200, "GET", "series/top", "", "Futago-Forward", "true")
	for path, body := range map[string]string{"tokens": `{"name":"t","role":"viewer"}`, "agent-tokens": `{}`} {
		key := newKey()
		first, _ := standby.do(201, "POST", path, body, "Idempotency-Key", key)
		time.Sleep(time.Second) // an expiry is in whole seconds
		if second, _ := standby.do(201, "POST", path, body, "Idempotency-Key", key); second != first {
			t.Errorf("one key created %s and %s", first, second)
		}
		leader.do(201, "POST", path, body, "Idempotency-Key", key) // an agent's token lists the issuing manager first
	}
	if setup, _ := leader.do(200, "GET", "agent-setup", ""); strings.Count(setup, `"used"`) != 1 {
		t.Errorf("one key stored %s", setup)
	}
}

func TestRevokedAgentTokenStaysRevoked(t *testing.T) {
	tier.Lab(t)
	admin, key := newAdmin(t), newKey()
	stored := func() []string {
		names, err := admin.s.manager(admin.at).RecordNames(t.Context(), "enrolment token")
		admin.s.must(err)
		return names
	}
	admin.do(201, "POST", "agent-tokens", "{}", "Idempotency-Key", key)
	admin.do(204, "DELETE", "agent-tokens/"+strings.Join(stored(), ""), "")
	admin.do(201, "POST", "agent-tokens", "{}", "Idempotency-Key", key)
	if left := stored(); left != nil {
		t.Errorf("the repeated request stored %v", left)
	}
}

type conformance struct {
	remote
	resource.Info
	sample, name, path string
}

func (c conformance) version(n int) string {
	var current struct{ Revision uint64 }
	if c.Only != "" {
		reply, _ := c.send(200, "GET", c.path, "")
		c.s.must(json.Unmarshal([]byte(reply), &current))
	}
	return strings.NewReplacer("#", fmt.Sprint(n), "$REVISION", fmt.Sprint(current.Revision)).Replace(c.sample)
}

func (c conformance) send(want int, method, path, body string, headers ...string) (reply, tag string) {
	c.s.t.Helper()
	reply, h := c.do(want, method, path, body, append([]string{"Futago-Forward", "true"}, headers...)...)
	return reply, h.Get("ETag")
}

// check takes an object through its life. created says that a PUT creates it.
func (c conformance) check(t *testing.T, created bool) {
	ok := http.StatusOK
	if slices.Contains(noContent, c.Plural) {
		ok = http.StatusNoContent
	}
	unchanged := func(what, got, want string) {
		t.Helper()
		_, read := c.send(200, "GET", c.path, "")
		if want == "" || got != want || read != want {
			t.Errorf("%s, %s: the ETag is %s and then %s, want %s", c.path, what, got, read, want)
		}
	}
	if created {
		c.send(412, "PUT", c.path, c.version(1), "If-Match", "*")
		_, planned := c.send(ok, "PUT", c.path+"?dry_run=true", c.version(1))
		if planned == "" {
			t.Errorf("%s: the dry run of a creation has no ETag", c.path)
		}
		c.send(404, "GET", c.path, "")
		c.send(422, "PUT", c.Plural+"/another", c.version(1))
	}
	c.do(421, "PUT", c.path, c.version(1), "Futago-Forward", "false")
	c.send(422, "PUT", c.path, strings.Replace(c.version(1), "{", `{"unknown":1,`, 1))
	c.send(400, "PUT", c.path, "{")
	sent := c.version(1)
	_, first := c.send(ok, "PUT", c.path, sent)
	unchanged("after a PUT", first, first)
	shown, _ := c.send(200, "GET", c.path, "")
	if strings.Contains(shown, "secret1") {
		t.Errorf("%s shows its secret: %s", c.path, shown)
	}
	if c.Only == "" { // settings name their revision, and so advance it
		_, again := c.send(ok, "PUT", c.path, c.version(1))
		unchanged("after the same PUT", again, first)
		_, again = c.send(ok, "PUT", c.path, strings.NewReplacer(`"60s"`, `"1m"`, `"24h"`, `"1d"`).Replace(c.version(1)))
		unchanged("after an equal duration", again, first)
	}
	if c.Only != "" {
		c.send(409, "PUT", c.path, sent)
		unchanged("after the same PUT", first, first)
	}
	_, back := c.send(ok, "PUT", c.path, shown)
	if c.Only != "" {
		first = back
	}
	unchanged("after a PUT of what was read", back, first)
	if c.Only == "" {
		_, again := c.send(ok, "PUT", c.path+"?dry_run=true", shown)
		unchanged("after a dry run of what was read", again, first)
	}
	if noArrays[c.Plural] != 0 {
		c.send(noArrays[c.Plural], "POST", c.Plural, "["+shown+"]")
	} else if c.Only == "" {
		c.send(200, "POST", c.Plural, "["+shown+"]")
		c.send(422, "POST", c.Plural, "["+c.version(2)+`,{"unknown":1}]`)
		unchanged("after a POST of what was read", first, first)
	}
	c.send(412, "PUT", c.path, c.version(2), "If-None-Match", "*")
	_, planned := c.send(ok, "PUT", c.path+"?dry_run=true", c.version(2))
	if planned == "" || planned == first {
		t.Errorf("%s: the dry run of a change has the ETag %q", c.path, planned)
	}
	unchanged("after a dry run", first, first)

	key, next := newKey(), c.version(2)
	_, second := c.send(ok, "PUT", c.path, next, "If-Match", first, "Idempotency-Key", key)
	_, again := c.send(ok, "PUT", c.path, next, "If-Match", first, "Idempotency-Key", key)
	unchanged("after a repeated request", again, second)
	if second == first {
		t.Errorf("%s: a change kept the ETag", c.path)
	}
	c.send(412, "PUT", c.path, c.version(1), "If-Match", first)
	if c.Only == "" {
		c.checkRemoval(t, first, second)
	}
}

// checkCreation takes an object that a POST creates through its life.
func (c conformance) checkCreation(t *testing.T, body string) {
	before, _ := c.send(200, "GET", c.Plural, "")
	c.do(421, "POST", c.Plural, body, "Futago-Forward", "false")
	c.send(422, "POST", c.Plural, strings.Replace(body, "{", `{"unknown":1,`, 1))
	c.send(400, "POST", c.Plural, "{")
	c.send(201, "POST", c.Plural+"?dry_run=true", body)
	after, _ := c.send(200, "GET", c.Plural, "")
	if after != before {
		t.Errorf("a dry run changed %s to %s", before, after)
	}
	key := newKey()
	_, first := c.do(201, "POST", c.Plural, body, "Futago-Forward", "true", "Idempotency-Key", key)
	_, again := c.do(201, "POST", c.Plural, body, "Futago-Forward", "true", "Idempotency-Key", key)
	c.name = strings.TrimPrefix(first.Get("Location"), c.Path()+"/")
	c.path += "/" + c.name
	shown, tag := c.send(200, "GET", c.path, "")
	if again.Get("Location") != first.Get("Location") || tag == "" || strings.Contains(shown, "secret") {
		t.Errorf("%s: repeated as %s, and read with the ETag %q as %s", c.path, again.Get("Location"), tag, shown)
	}
	c.checkRemoval(t, `"stale"`, tag)
}

func (c conformance) checkRemoval(t *testing.T, stale, current string) {
	listed := func(query string) bool {
		reply, _ := c.send(200, "GET", c.Plural+query, "")
		return strings.Contains(reply, fmt.Sprintf("%q:%q", cmp.Or(c.Key, "name"), c.name))
	}
	if !listed("?limit=100&consistency=strong") || listed("?after="+c.name) {
		t.Errorf("the pages of %s are wrong", c.Plural)
	}
	c.send(422, "GET", c.Plural+"?limit=0", "")
	c.send(412, "DELETE", c.path, "", "If-Match", stale)
	c.send(204, "DELETE", c.path+"?dry_run=true", "")
	c.send(204, "DELETE", c.path, "", "If-Match", current)
	c.send(404, "GET", c.path, "")
	c.send(404, "DELETE", c.path, "")
}
