package manager_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

const secretive = `
id: u
variables: [{name: PW, type: secret, value: 'hunter2"'}, {name: PIN, type: secret, ask: PIN of the archive}]
jobs:
  - {id: a, on: web1, run: {command: "login {{PW}}", env: {PIN: "no. {{PIN}}"}}}
  - {id: b, on: db1, http: {url: "https://example.com/", headers: {Authorization: "Bearer {{PW}}"}}}
  - {id: c, start: {unit: v, variables: {TOKEN: "{{PW}}"}}}
---
id: v
variables: [{name: TOKEN, type: secret, ask: Which token}]
jobs: [{id: d, on: db1, run: {script: x, env: {T: "{{TOKEN}}"}}}]
`

// ordered returns all that the agents of two nodes are told, as soon as it contains some texts.
func (s *site) ordered(at futago.MemberID, want ...string) (all string) {
	s.t.Helper()
	s.eventually("the orders are there", func() error {
		topics, err := s.orders(at).Topics(s.t.Context(), []futago.FacilityID{"web1", "db1"})
		b, _ := json.Marshal(topics)
		all = string(b)
		for _, w := range want {
			if !strings.Contains(all, w) {
				return fmt.Errorf("%q is not in %s, %w", w, all, err)
			}
		}
		return err
	})
	return all
}

// TestSecretsOfJobs: agents get them, and nothing on a manager's disk or in an answer has them.
func TestSecretsOfJobs(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.start(futago.MemberA)
	s.leader(futago.MemberA)
	s.must(s.putNode(futago.MemberA, futago.Node{ID: "db1", Platform: futago.PlatformLinux}))
	s.must(s.client(futago.MemberA, func(c *client.Client) error {
		node := map[string]any{"id": "web1", "platform": "linux", "ssh": map[string]string{"user": "root", "password": "root-of-web1"}}
		return c.Do(t.Context(), http.MethodPut, "/api/v1/nodes/web1", newKey(), node, nil)
	}))
	s.set(futago.MemberA, secretive)

	// The unit comes back masked, and can be put again like that.
	var u futago.JobUnit
	s.must(s.client(futago.MemberA, func(c *client.Client) error {
		return c.Do(t.Context(), http.MethodGet, client.JobsPath+"/u", "", nil, &u)
	}))
	if *u.Variables[0].Value != futago.Masked {
		t.Errorf("the unit says %q", *u.Variables[0].Value)
	}
	put := func() error {
		return s.client(futago.MemberA, func(c *client.Client) error {
			return c.Do(t.Context(), http.MethodPut, client.JobsPath+"/u", newKey(), u, nil)
		})
	}
	s.must(put())
	u.Variables[0].Name = "OTHER"
	for i := range u.Jobs {
		u.Jobs[i] = futago.Job{ID: u.Jobs[i].ID, On: "web1", Run: &futago.JobCommand{Command: "x"}}
	}
	if err := put(); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "masked") {
		t.Errorf("nothing is masked: %v", err)
	}

	s.startSession(futago.MemberA, httpapi.NewSession{Unit: "u", Variables: map[string]string{"PIN": "4711-0815"}})
	s.ordered(futago.MemberA, `"FUTAGO_VAR_PW":"hunter2\""`, `"PIN":"no. 4711-0815"`, `Bearer hunter2\"`, `"T":"hunter2\""`)

	var sealed []string
	s.must(filepath.WalkDir(s.dir(futago.MemberA), func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		for _, secret := range []string{"hunter2", "4711-0815", "root-of-web1"} {
			if bytes.Contains(b, []byte(secret)) {
				t.Errorf("%s has %s in the clear", path, secret)
			}
		}
		for _, found := range regexp.MustCompile(`sealed:[A-Za-z0-9+/]+`).FindAll(b, -1) {
			sealed = append(sealed, "{{"+string(found)+"}}")
		}
		return err
	}))

	// Who has seen the sealed password of a node cannot have it opened by a job.
	script, err := json.Marshal(strings.Join(sealed, " "))
	s.must(err)
	s.set(futago.MemberA, `{id: w, jobs: [{id: a, on: db1, run: {command: env, env: {ALL: `+string(script)+`}}}]}`)
	s.startSession(futago.MemberA, httpapi.NewSession{Unit: "w"})
	if all := s.ordered(futago.MemberA, `"ALL"`); strings.Contains(all, "root-of-web1") {
		t.Error("a job has the password of a node")
	}
}
