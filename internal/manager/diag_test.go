package manager_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/processlog"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/witness"
)

// diag fetches and unpacks an archive.
func (s *site) diag(id futago.MemberID) map[string]string {
	s.t.Helper()
	var packed []byte
	s.must(s.client(id, func(c *client.Client) error {
		body, err := c.Download(s.t.Context(), "/api/v1/diag", nil)
		if err != nil {
			return err
		}
		defer body.Close()
		packed, err = io.ReadAll(body)
		return err
	}))
	z, err := gzip.NewReader(bytes.NewReader(packed))
	s.must(err)
	all := map[string]string{}
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return all
		}
		s.must(err)
		b, err := io.ReadAll(r)
		s.must(err)
		all[h.Name] = string(b)
	}
}

// secrets puts one of each kind into the cluster and returns them, in all the forms
// in which they could show.
func (s *site) secrets() map[string]string {
	s.t.Helper()
	out := map[string]string{"password": "a password to find", "auth": "authentication-1", "priv": "privacy-phrase-2", "community": "not-so-public"}
	leader := s.leader(futago.MemberA)
	s.must(s.client(leader, func(c *client.Client) error {
		var set futago.IntakeSettings
		if err := c.Get(s.t.Context(), "/api/v1/settings/intake", nil, &set); err != nil {
			return err
		}
		b, err := json.Marshal(set)
		if err != nil {
			return err
		}
		var doc map[string]any
		if err := json.Unmarshal(b, &doc); err != nil {
			return err
		}
		doc["communities"] = []string{out["community"]}
		doc["snmp_users"] = []map[string]string{{"name": "ops", "auth": "SHA-256", "auth_pass": out["auth"], "priv": "AES", "priv_pass": out["priv"]}}
		var token struct{ Token string }
		err = errors.Join(
			c.Do(s.t.Context(), http.MethodPut, "/api/v1/settings/intake", newKey(), doc, nil),
			c.Do(s.t.Context(), http.MethodPost, "/api/v1/users", newKey(), map[string]string{"name": "mai", "role": "admin", "password": out["password"]}, nil),
			c.Do(s.t.Context(), http.MethodPost, "/api/v1/tokens", newKey(), map[string]string{"name": "t", "role": "viewer"}, &token),
		)
		out["API token"] = token.Token
		return err
	}))
	inv, err := witness.ParseInvitation(s.invitation)
	s.must(err)
	out["witness token"], out["invitation"] = inv.Token, s.invitation
	for _, name := range []string{"seal.key", "ca.key", "member.key"} {
		b, err := os.ReadFile(filepath.Join(s.dir(futago.MemberA), "pki", name))
		s.must(err)
		block, _ := pem.Decode(b)
		out[name+" in hexadecimal"] = hex.EncodeToString(block.Bytes[len(block.Bytes)-16:])
		out[name+" in base64"] = base64.StdEncoding.EncodeToString(block.Bytes)[:40]
	}
	return out
}

func TestManager_Diag(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	s := newPair(t)
	secrets := s.secrets()
	s.send("a trap", futago.MemberA, futago.MemberB)
	s.recorded(futago.MemberA, "a trap")
	all := s.diag(futago.MemberB)
	for name, word := range map[string]string{
		"status.json": `"redundancy"`, "timeline.txt": " a manager    INFO  acting as leader",
		"a/config.toml": "syslog", "a/settings.json": `"ops"`, "a/node.json": `"cluster_id"`, "a/goroutines.txt": "goroutine profile", "a/cpu.pprof": "\x1f\x8b", "a/metrics.txt": "futago_applied_index",
		"a/diary.jsonl": "manager starting", "b/diary.jsonl": "manager starting", "a/kernel.txt": "Linux", "b/disks.txt": "raft.db", "b/member.json": `"running"`,
	} {
		if !strings.Contains(all[name], word) {
			t.Errorf("%s lacks %q: %.2000s", name, word, all[name])
		}
	}
	if text, ok := all["switches.txt"]; !ok || strings.Contains(text, "not complete") {
		t.Errorf("the switches: %q", text)
	}
	for name, text := range all {
		for what, secret := range secrets {
			if secret == "" || strings.Contains(text, secret) {
				t.Errorf("%s tells the %s %q", name, what, secret)
			}
		}
	}
	// With the other one gone, its part is missing and said to be.
	s.mustStop(futago.MemberA)
	if all := s.diag(futago.MemberB); all["a/missing.txt"] == "" || !strings.Contains(all["timeline.txt"], "member a is missing") {
		t.Errorf("without a: %s %s", all["a/missing.txt"], all["timeline.txt"])
	}
	s.start(futago.MemberA)
	s.awaitWord(futago.MemberA, futago.RedundancyFull)
	s.must(s.client(futago.MemberA, func(c *client.Client) error {
		var r processlog.Report
		since := time.Now().Add(-time.Hour)
		if err := c.Get(t.Context(), "/api/v1/diary", url.Values{"since": {since.Format(time.RFC3339)}}, &r); err != nil {
			return err
		}
		starts := map[futago.MemberID]int{}
		for _, p := range r.Parts {
			for _, rec := range p.Records {
				if rec.Message == "manager starting" {
					starts[p.Member]++
				}
			}
		}
		if starts[futago.MemberA] != 2 || starts[futago.MemberB] != 1 {
			return fmt.Errorf("starts in the diary: %v", starts)
		}
		return nil
	}))
}
