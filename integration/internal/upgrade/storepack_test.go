package upgrade

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/test/storedsite"
)

const storedDatabases = "internal/task/tasktest/replicatest/testdata"

// storeForSimulations writes the database of replicatest.Stored.
func (s *storing) storeForSimulations() {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write([]byte(s.database("b")))
	s.must(errors.Join(err, w.Close()))
	name := filepath.Join(release.Root(s.t), storedDatabases, release.Latest.Number)
	s.must(os.WriteFile(name+".db.gz", packed.Bytes(), 0o644))
	s.must(os.WriteFile(name+".call", []byte(s.callSecret), 0o644))
}

// pack records what the site shows, stops it in the middle of its work, and writes its archive.
func (s *storing) pack() {
	manifest := storedsite.Site{Dir: s.dir, Shown: s.shown()}
	s.write(storedsite.Passphrase, "correct horse battery")
	s.do("backup " + storedsite.Backup + " --passphrase-file " + storedsite.Passphrase)
	manifest.UnreportedRun = s.startLastRun()

	s.stop("w")
	s.stop("b") // a has no quorum now
	s.spool("a")
	s.stop("a")
	s.restart("b", s.bin)
	s.spool("b")
	s.stop("b")
	s.finishLastRun()
	s.stop("agent")
	s.prolongAgentCertificate()
	for member, database := range s.earlier {
		s.write(member+"/state.db", database) // as after a power loss, which takes what no checkpoint has flushed
	}

	text, err := json.Marshal(manifest)
	s.must(err)
	s.write(storedsite.Manifest, string(text))
	files := []string{"a", "a.toml", "b", "b.toml", "w", "agent", "agent.toml", storedsite.Backup, storedsite.Passphrase, storedsite.Manifest}
	archive := filepath.Join(release.Root(s.t), storedsite.Archive(s.version))
	s.run("tar", "--create --gzip --sparse --numeric-owner --file "+archive+" "+strings.Join(files, " "))
}

// shown returns the release's replies about everything that the site has.
func (s *storing) shown() map[string]json.RawMessage {
	shown := map[string]json.RawMessage{}
	c := s.client("a")
	get := func(request string) json.RawMessage {
		u, err := url.Parse(request)
		s.must(err)
		var reply json.RawMessage
		err = c.Get(s.t.Context(), u.Path, u.Query(), &reply)
		if futago.CodeOf(err) == futago.CodeNotFound { // a later release has added the route
			return nil
		}
		s.must(err)
		shown[request] = reply
		return reply
	}
	lists := []string{
		"nodes", "scopes", "calendars", "jobs", "triggers", "groups", "users", "tokens", "agents", "settings/intake", "settings/registration",
		"events?limit=1000", "audit?limit=1000", "runs", "sessions", "work", "template-uses?node=db1",
	}
	for _, kind := range kinds.All {
		lists = append(lists, kind.Describe().Plural)
	}
	for _, list := range lists {
		get("/api/v1/" + list)
	}
	var units []struct{ ID string }
	var groups []struct{ Name string }
	var runs futago.RunPage
	var sessions futago.SessionPage
	s.must(errors.Join(
		json.Unmarshal(shown["/api/v1/jobs"], &units), json.Unmarshal(shown["/api/v1/groups"], &groups),
		json.Unmarshal(shown["/api/v1/runs"], &runs), json.Unmarshal(shown["/api/v1/sessions"], &sessions),
	))
	for _, unit := range units {
		get("/api/v1/jobs/" + unit.ID)
	}
	for _, group := range groups {
		get("/api/v1/groups/" + group.Name)
	}
	for _, run := range runs.Runs {
		get("/api/v1/runs/" + run.Name)
	}
	for _, session := range sessions.Sessions {
		get("/api/v1/sessions/" + session.ID)
	}
	if s.version >= clusterversion.V2 {
		// An alert of a check may end once the site runs again. Those of rules and jobs must stay open.
		for _, name := range []string{"slot", "job-failed", "job-waiting"} {
			get("/api/v1/alerts?name=" + name)
		}
		for _, list := range []string{"/api/v1/alerts?limit=1000", "/api/v1/alerts?limit=1000&resolved=true"} {
			var page struct{ Alerts []struct{ ID json.Number } }
			s.must(json.Unmarshal(get(list), &page))
			delete(shown, list)
			for _, a := range page.Alerts {
				get("/api/v1/alerts/" + a.ID.String())
			}
		}
		const commitDelay = 6 * time.Second // samples are stored in batches
		at := time.Now().Unix()
		time.Sleep(commitDelay)
		get("/prometheus/api/v1/query?" + url.Values{"query": {`{__name__=~".+"}[1h]`}, "time": {fmt.Sprint(at)}}.Encode())
	}
	return shown
}

// startLastRun starts a command that waits for finishLastRun, and returns the run's name.
func (s *storing) startLastRun() string {
	s.write("last.sh", fmt.Sprintf("cd %s; echo $PPID >shim; until [ -e finish ]; do sleep 0.1; done; printf '%s'", s.dir, storedsite.UnreportedOutput))
	s.do("run web1 --detach --script last.sh")
	s.until("", "test", "-s shim")
	var page futago.RunPage
	s.must(s.client("a").Get(s.t.Context(), "/api/v1/runs", nil, &page))
	return page.Runs[0].Name
}

func (s *storing) finishLastRun() {
	s.write("finish", "")
	s.until("", "test", "! -e /proc/"+strings.TrimSpace(s.read("shim"))+"/fd/2")
}

// spool sends a line to a manager that cannot commit it.
func (s *storing) spool(member string) {
	line := storedsite.SpooledLine + member
	s.until("5514", "ss", "-Hlun src "+s.hosts[member]+":5514")
	s.syslog(member, line)
	s.until("", "grep", "-rq "+line+" "+member+"/spool")
}

// prolongAgentCertificate has the agent's certificate last as long as the managers'.
// It is the only file that the release has not written.
func (s *storing) prolongAgentCertificate() {
	path := s.path("agent/identity.json")
	text, err := atomicfile.ReadSummed(path)
	s.must(err)
	var identity struct{ ID, Certificate, Key string }
	s.must(json.Unmarshal(text, &identity))
	pair, err := tls.X509KeyPair([]byte(identity.Certificate), []byte(identity.Key))
	s.must(err)
	request, err := x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{}, pair.PrivateKey)
	s.must(err)
	key, err := member.ParseAgentKey(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: request})))
	s.must(err)
	dir, err := member.OpenShared(s.path("a"))
	s.must(err)
	ca, err := dir.Keys().AgentCA()
	s.must(err)
	prolonged, err := ca.Sign(key, identity.ID, time.Now().AddDate(-20, 0, 0), time.Now().AddDate(20, 0, 0))
	s.must(err)
	escape := strings.NewReplacer("\n", `\n`).Replace
	s.must(atomicfile.WriteSummed(path, bytes.Replace(text, []byte(escape(identity.Certificate)), []byte(escape(prolonged)), 1), 0o600))
}
