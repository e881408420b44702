package manager_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/internal/text/credential"
)

// planted has a secret in each field that can hold one: $S is a new secret, and $KEY a private
// key. $ECHO is a server that refuses each request by quoting it. A leading ! expects a refusal.
const planted = `nodes/p1 {"id":"p1","variables":{"db_password":"$S","SNMP_COMMUNITY":"$S"},"platform":"other","addresses":["127.0.0.1"],"snmp":{"port":$PORT,"community":"$S"},"ssh":{"user":"u","password":"$S","private_key":"$KEY","passphrase":"$S"},"winrm":{"port":$PORT,"user":"u","password":"$S"}}
nodes/p2 {"id":"p2","platform":"other","snmp":{"version":"3","user":{"name":"u","auth":"SHA","auth_pass":"$S","priv":"AES","priv_pass":"$S"}}}
settings/intake {$INTAKE,"snmp_users":[{"name":"u","auth":"SHA","auth_pass":"$S","priv":"AES","priv_pass":"$S"}]}
directories/d {"name":"d","urls":["ldaps://$ECHO"],"bind_dn":"cn=a","bind_password":"$S","base_dn":"dc=a","groups":[{"dn":"cn=o","role":"viewer"}]}
!directories/e {"name":"e","urls":["ldaps://u:$S@$ECHO"],"bind_dn":"cn=a","bind_password":"p","base_dn":"dc=a","groups":[{"dn":"cn=o","role":"viewer"}]}
oidc-providers/o {"name":"o","issuer":"https://$ECHO","skip_test":true,"client_id":"i","client_secret":"$S","groups":[{"name":"g","role":"viewer"}]}
certificates/c {"name":"c","chain":"$CERT","key":"$KEY"}
fence-devices/f {"name":"f","host":"b","agent":"fence_absent","password":"$S","secrets":{"secret_key":"$S"}}
backup-schedules/b {"name":"b","directory":"$DIR","passphrase":"$S"}
monitors/http {"name":"http","on":"p1","every":"1s","http":{"url":"http://$ECHO/{{s}}?api_key=$S","headers":{"Authorization":"Bearer $S","Cookie":"a=$S","X-Api-Key":"$S"},"body":"user=u&password=$S","user":"u","password":"$S","secrets":{"s":"$S"},"client_cert":"$CERT","client_key":"$KEY"}}
monitors/site {"name":"site","on":"p1","every":"1s","http":{"url":"http://$ECHO/"},"uses":[{"node":"p1","http":{"server":"http://$ECHO","user":"u","password":"$S","headers":{"X-Api-Key":"$S"}}}]}
monitors/steps {"name":"steps","on":"p1","every":"1s","http":{"steps":[{"url":"http://$ECHO/?token=$S","headers":{"X-Auth-Token":"$S"},"body":"{\"password\":\"$S\"}"}],"proxy":"http://$ECHO/?key=$S","proxy_user":"u","proxy_password":"$S"}}
monitors/prometheus {"name":"prometheus","on":"p1","every":"1s","prometheus":{"url":"http://$ECHO/?key=$S","metric":"m","token":"$S","user":"u","password":"$S","proxy":"http://$ECHO/?key=$S","proxy_user":"u","proxy_password":"$S","client_cert":"$CERT","client_key":"$KEY"}}
monitors/scrape {"name":"scrape","on":"p1","every":"1s","scrape":{"url":"http://$ECHO/?key=$S","headers":{"X-Api-Key":"$S"},"token":"$S","proxy":"http://$ECHO/?key=$S","proxy_user":"u","proxy_password":"$S","client_cert":"$CERT","client_key":"$KEY"}}
monitors/basic {"name":"basic","on":"p1","every":"1s","scrape":{"url":"http://$ECHO/?key=$S","user":"u","password":"$S"}}
monitors/variable {"name":"variable","on":"p1","every":"1s","http":{"url":"http://$ECHO/{{node.db_password}}"}}
monitors/filled {"name":"filled","on":"p1","every":"1s","http":{"url":"http://$ECHO/{{s}}?api_key=$S","user":"u","password":"{{node.db_password}}","secrets":{"s":"{{node.SNMP_COMMUNITY}}"}}}
!monitors/argument {"name":"argument","on":"p1","command":{"run":["/bin/check","--password","$S"]}}
!monitors/plugin {"name":"plugin","on":"n1","command":{"run":["check","--password=$S"]}}
monitors/sql {"name":"sql","on":"p1","every":"1s","timeout":"500ms","sql":{"driver":"postgres","port":$PORT,"user":"u","password":"$S"}}
monitors/redis {"name":"redis","on":"p1","disabled":true,"redis":{"port":$PORT,"password":"$S"}}
monitors/samba {"name":"samba","on":"p1","every":"1s","timeout":"500ms","samba":{"port":$PORT,"share":"s","user":"u","password":"$S"}}
monitors/nagios {"name":"nagios","on":"n1","every":"1s","command":{"run":["sh","-c","echo CRITICAL: $A; exit 2"],"env":{"A":"$S|$S=1"}}}
monitors/values {"name":"values","on":"n1","every":"1s","command":{"format":"values","run":["sh","-c","echo $A,5"],"env":{"A":"$S"}},"thresholds":{"value":{"critical":1}}}
groups/g {"name":"g","manual":true,"resources":[{"name":"r","mount":{"device":"//a/s","path":"/m","options":"user=u,password=$S"}},{"name":"v","vm":{"domain":"d","uri":"qemu+ssh://u:$S@h/system"}}],"monitors":[{"name":"m","http":{"url":"http://u:$S@$ECHO/"}}]}
jobs/u {"id":"u","variables":[{"name":"V","type":"secret","value":"$S"},{"name":"API_TOKEN","value":"$S"}],"jobs":[{"id":"a","on":"n1","run":{"command":"echo {{V}} {{API_TOKEN}} $DB_PASSWORD; exit 9","env":{"DB_PASSWORD":"$S"}}},{"id":"b","on":"n1","http":{"url":"http://u:$S@$ECHO/?token=$S","method":"POST","headers":{"Authorization":"Bearer $S"},"body":"secret=$S"}}]}
jobs/asks {"id":"asks","variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"a","on":"n1","run":{"command":"echo {{V}}"}}]}
jobs/named {"id":"named","variables":[{"name":"API_TOKEN","ask":"?"}],"jobs":[{"id":"a","on":"n1","run":{"command":"echo {{API_TOKEN}}"}}]}
!jobs/option {"id":"option","jobs":[{"id":"a","on":"n1","run":{"command":"curl -u u:$S http://$ECHO/"}}]}
!jobs/literal {"id":"literal","jobs":[{"id":"a","on":"n1","run":{"command":"PGPASSWORD=$S pg_dump"}}]}
triggers/named {"name":"named","start":{"unit":"named","variables":{"API_TOKEN":"$S"}},"schedule":{"cron":"0 0 1 1 *"}}
triggers/t {"name":"t","start":{"unit":"asks","variables":{"V":"$S"}},"schedule":{"cron":"0 0 1 1 *"}}
!templates/t {"name":"t","monitors":[{"name":"m","http":{"url":"http://$ECHO/?api_key=$S","user":"u","password":"$S"}}]}
credentials/k {"name":"k","snmp":{"community":"$S"},"sql":{"user":"u","password":"$S"},"redis":{"password":"$S"},"winrm":{"user":"u","password":"$S"},"ssh":{"user":"u","password":"$S","private_key":"$S","passphrase":"$S"}}
credentials/v3 {"name":"v3","snmp":{"user":{"name":"u","auth":"SHA","auth_pass":"$S","priv":"AES","priv_pass":"$S"}}}
channels/hook {"name":"hook","webhook":{"url":"http://$ECHO/$S","headers":{"A":"$S"},"body":"{\"token\":\"$S\"}"}}
channels/pager {"name":"pager","webhook":{"url":"http://$ECHO/","preset":"pagerduty","routing_key":"$S"}}
channels/am {"name":"am","alertmanager":{"url":"http://u:$S@$ECHO/","headers":{"A":"$S"}}}
channels/beat {"name":"beat","heartbeat":{"url":"http://$ECHO/?$S","headers":{"A":"$S"}}}
channels/sh {"name":"sh","command":{"run":"echo $A >&2; exit 1","env":{"A":"$S"}}}
channels/mail {"name":"mail","timeout":"200ms","mail":{"servers":["$ECHO"],"security":"starttls","from":"f@x.example","to":["t@x.example"],"user":"u","password":"$S"}}
channels/oauth {"name":"oauth","timeout":"200ms","mail":{"servers":["$ECHO"],"security":"starttls","from":"f@x.example","to":["t@x.example"],"user":"u","oauth2":{"token_url":"http://$ECHO/?key=$S","client_id":"i","client_secret":"$S","refresh_token":"$S"}}}
channels/inbox {"name":"inbox","webhook":{"url":"http://$ECHO/inbox"}}
routes/all {"name":"all","group_wait":"1s","channels":["inbox"]}
destinations/rw {"name":"rw","remote_write":{"url":"http://$ECHO/?token=$S","user":"u","password":"$S","headers":{"A":"$S"}}}
destinations/ch {"name":"ch","clickhouse":{"url":"http://$ECHO/?token=$S","user":"u","password":"$S","headers":{"A":"$S"}}}`

// secretFields lists the paths of the fields that hold a secret, or may have one embedded.
func secretFields(t *testing.T, typ reflect.Type, path, name string, within []reflect.Type) (list []string) {
	switch typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return secretFields(t, typ.Elem(), path, name, within)
	case reflect.Struct:
		for f := range typ.Fields() {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); (f.IsExported() || f.Anonymous) && !slices.Contains(within, typ) {
				list = append(list, secretFields(t, f.Type, strings.TrimSuffix(path+"."+name, "."), name, append(within, typ))...)
			}
		}
	case reflect.String:
		if typ == reflect.TypeFor[resource.Secret]() || typ == reflect.TypeFor[futago.Secret]() || credential.Bearing(name) {
			return []string{path}
		} else if futago.IsCredentialName(name) {
			t.Errorf("%s has the name of a credential, but not the type resource.Secret", path)
		}
	default:
	}
	return list
}

func plantedPaths(v any, path string, found map[string]bool) (has bool) {
	switch v := v.(type) {
	case string:
		has = strings.Contains(v, "$S") || v == "$KEY"
	case []any:
		for _, e := range v {
			has = plantedPaths(e, path, found) || has
		}
	case map[string]any:
		for name, e := range v {
			has = plantedPaths(e, strings.Replace(path+"."+name, "jobs.jobs", "jobs", 1), found) || has
		}
	}
	found[path] = found[path] || has
	return has
}

func TestEverySecretFieldIsPlanted(t *testing.T) {
	found := map[string]bool{}
	for line := range strings.Lines(strings.NewReplacer("$PORT", "1", "$INTAKE", `"revision":1`).Replace(planted)) {
		route, doc, _ := strings.Cut(strings.TrimPrefix(line, "!"), " ")
		var v any
		if err := json.Unmarshal([]byte(doc), &v); err != nil {
			t.Fatalf("%s: %v", route, err)
		}
		if kinds.At("/api/v1/"+route) == nil {
			route = filepath.Dir(route)
		}
		plantedPaths(v, route, found)
	}
	for _, k := range kinds.All {
		if k == templates.Templates { // refuses every secret of its monitors
			continue
		}
		for _, field := range secretFields(t, k.Type(), k.Describe().Plural, "", nil) {
			if !found[field] {
				t.Errorf("no secret is planted in %s", field)
			}
		}
	}
}

func selfSigned(s *site) (cert, key string) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	s.must(err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"planted.example"}, NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	s.must(err)
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	s.must(err)
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}))
}

func gunzip(s *site, packed []byte) string {
	z, err := gzip.NewReader(bytes.NewReader(packed))
	s.must(err)
	text, err := io.ReadAll(z)
	s.must(err)
	return string(text)
}

// TestPlantedSecrets uses every secret, searches all that leaves the cluster for them, and then
// restores a backup without its keys.
func TestPlantedSecrets(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s, at := admin.s, admin.at
	var inbox, received logBuffer
	echo := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		dump, _ := httputil.DumpRequest(r, r.Header.Get("Content-Encoding") == "")
		if r.URL.Path == "/inbox" {
			_, _ = inbox.Write(dump)
			return
		}
		_, _ = received.Write(dump)
		http.Error(w, strings.ToValidUTF8(string(dump), ""), http.StatusForbidden)
	}))
	echo.Config.ReadHeaderTimeout = 300 * time.Millisecond
	echo.Start()
	defer echo.Close()
	_, start := s.enrolMonitored(t, at)
	stopAgent := start()
	admin.await("status", newestVersion)

	settings := strings.TrimSpace(admin.await("settings/intake", "revision"))
	cert, key := selfSigned(s)
	host, dir := echo.Listener.Addr().String(), t.TempDir()
	fill := strings.NewReplacer("$ECHO", host, "$PORT", host[strings.LastIndex(host, ":")+1:], "$DIR", dir, "$INTAKE", settings[1:len(settings)-1],
		"$CERT", strings.ReplaceAll(cert, "\n", `\n`), "$KEY", strings.ReplaceAll(key, "\n", `\n`))
	count, routes, withSecrets := 0, []string{}, []string{}
	for line := range strings.Lines(planted) {
		text := regexp.MustCompile(`\$S`).ReplaceAllStringFunc(line, func(string) string { count++; return fmt.Sprintf("plAnted%03dsecret", count) })
		route, doc, _ := strings.Cut(fill.Replace(text), " ")
		if refused := route[0] == '!'; (admin.status("PUT", strings.TrimPrefix(route, "!"), doc) >= 400) != refused {
			admin.do(0, "PUT", strings.TrimPrefix(route, "!"), doc)
		} else if !refused {
			routes = append(routes, route)
			if strings.Contains(line, "$S") || strings.Contains(line, "$KEY") || route == "channels/inbox" {
				withSecrets = append(withSecrets, route)
			}
		}
	}
	needle := regexp.MustCompile(`plAnted\d|` + base64.StdEncoding.EncodeToString([]byte("u:plAnted")) + `|` + regexp.QuoteMeta(strings.Split(key, "\n")[2]))
	search := func(where, text string) {
		t.Helper()
		if m := needle.FindStringIndex(text); m != nil {
			t.Errorf("%s has a secret: %q", where, text[max(0, m[0]-200):min(len(text), m[1]+60)])
		}
	}

	session := admin.start("u")
	s.send("for the destination", at)
	for _, route := range routes {
		if name, ok := strings.CutPrefix(route, "channels/"); ok && name != "inbox" {
			reply, _ := admin.do(409, "POST", route+"/test", "")
			search(route+"/test", reply)
		}
	}
	s.monitorAlerts(at, false, "basic", "filled", "http", "nagios", "prometheus", "samba", "scrape", "site", "sql", "steps", "values", "variable")
	admin.await("alerts?name=job-failed", "stdout")
	admin.await("status", "the latest backup was written")
	s.require("messages", func() error {
		if text := inbox.String(); !strings.Contains(text, "nagios") || !strings.Contains(text, "job-failed") || !strings.Contains(received.String(), "INSERT INTO") {
			return fmt.Errorf("got %s", text)
		}
		return nil
	})
	if text := received.String(); strings.Contains(text, futago.SealedPrefix) || strings.Contains(text, futago.Masked) ||
		!strings.Contains(text, "X-Api-Key: plAnted") || !strings.Contains(text, "secret=plAnted") {
		t.Errorf("the server did not get the secrets themselves: %s", text)
	}

	var document struct{ Paths map[string]map[string]any }
	s.must(json.Unmarshal([]byte(admin.await("/openapi.json", "paths")), &document))
	paths := append(strings.Fields(`/ /alerts /events /events.csv /nodes /nodes/n1 /nodes/p1 /jobs /jobs/u /sessions /schedule /groups /groups/g /audit /cluster /metrics
		/prometheus/api/v1/query?query=command_value /prometheus/api/v1/label/key/values repository?format=yaml repository?format=csv jobs/u/plan`), session, "/"+session)
	for _, route := range routes {
		list := "/config?kind=" + filepath.Dir(route)
		paths = append(paths, route, list, list+"&format=csv", list+"&name="+filepath.Base(route))
	}
	for route, methods := range document.Paths {
		if methods["get"] != nil && !strings.Contains(route, "{") && !regexp.MustCompile(`stream|backup$|diag$`).MatchString(route) {
			paths = append(paths, route)
		}
	}
	for _, m := range regexp.MustCompile(`"run":"([^"]+)"`).FindAllStringSubmatch(admin.await(session, "run"), -1) {
		run := "runs/" + url.PathEscape(m[1])
		var r futago.Run
		s.must(json.Unmarshal([]byte(admin.await(run, "result")), &r))
		search(run, string(r.Result.Stdout.Tail)+string(r.Result.Stderr.Tail))
		paths = append(paths, run, "/"+run)
	}
	for id := range 20 {
		paths = append(paths, fmt.Sprint("alerts/", id+1), fmt.Sprint("/alerts/", id+1))
	}
	for _, path := range paths {
		res := admin.open("GET", path, "")
		text, err := io.ReadAll(res.Body)
		s.must(err)
		s.must(res.Body.Close())
		search(path, string(text))
		if regexp.MustCompile(futago.SealedPrefix + `\w{4}`).Match(text) {
			t.Errorf("%s has sealed text, which a job could open: %.2000s", path, text)
		}
	}
	exported := t.TempDir()
	s.must(s.client(at, func(c *client.Client) error {
		names, err := configdir.Export(t.Context(), c, exported)
		for _, name := range names {
			text, _ := os.ReadFile(filepath.Join(exported, name))
			search(name, string(text))
		}
		if plan, err := planPruning(t.Context(), c, exported); err != nil || len(plan.Changes) > 0 {
			t.Errorf("the export differs from the cluster: %+v, %v", plan, err)
		}
		return err
	}))
	for name, text := range s.diag(at) {
		search("the support bundle's "+name, text)
	}
	search("a message", inbox.String())
	file := s.backup(at, "")
	search("the backup", gunzip(s, file))
	scheduled, _ := filepath.Glob(filepath.Join(dir, "futago-*"))
	packed, err := os.ReadFile(scheduled[0])
	s.must(err)
	search("the scheduled backup", gunzip(s, packed))
	log, err := os.ReadFile(filepath.Join(s.dir(at), "raft.db"))
	s.must(err)
	search("the log", string(log))

	for route, edit := range map[string][2]string{"nodes/p1": {"127.0.0.1", "127.0.0.2"}, "jobs/u": {`"on":"n1"`, `"on":"n2"`}, "monitors/sql": {`"p1"`, `"p2"`}} {
		shown := regexp.MustCompile(`,"scopes":\[[^]]*\]`).ReplaceAllString(admin.await(route, edit[0]), "")
		if reply, _ := admin.do(422, "PUT", route, strings.Replace(shown, edit[0], edit[1], 1)); !strings.Contains(reply, "same target") {
			t.Errorf("%s: %s", route, reply)
		}
		admin.do(200, "PUT", route, shown)
	}

	stopAgent()
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		s.mustStop(id)
		s.must(os.Rename(s.dir(id), s.dir(id)+".old"))
	}
	s.must(s.restore(file, func(o *manager.RestoreOptions) { o.Passphrase, o.ThirdVote = "", member.ThirdVoteManager }))
	s.start(futago.MemberA)
	s.join(futago.MemberA, futago.MemberB)
	s.start(futago.MemberB)
	at = s.leader(futago.MemberA)
	s.awaitReply(at, "/alerts?name=secret-unreadable", `the secrets of channel am, beat`)
	s.awaitReply(at, "/status", `"findings":.*the secrets of node p1, p2 cannot`)
	st, err := s.status(at)
	slices.Sort(withSecrets)
	if err != nil || !slices.Equal(slices.Sorted(slices.Values(st.UnreadableSecrets)), withSecrets) {
		t.Errorf("the status lists %q, want %q: %v", st.UnreadableSecrets, withSecrets, err)
	}
	s.rest(at, 200, "PUT", "/backup-schedules/b", fmt.Sprintf(`{"name":"b","directory":%q,"passphrase":%q}`, dir, passphrase))
	s.awaitReply(at, "/alerts?name=secret-unreadable&resolved=true", `all secrets of backup-schedules`)
}

// An earlier release stored these credentials in clear.
func TestCredentialsInClear(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s := admin.s
	var mu sync.Mutex
	got := map[string]bool{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		got[r.Header.Get("Authorization")] = true
	}))
	defer server.Close()
	admin.do(200, "PUT", "nodes/n", `{"id":"n","platform":"other"}`)
	doc := json.RawMessage(`{"name":"m","on":"n","every":"1s","http":{"url":"` + server.URL + `","headers":{"Authorization":"Bearer hunter2"}}}`)
	m := s.manager(admin.at)
	s.must(m.Store(t.Context(), access.Entry{Outcome: access.Done, Changes: []access.Change{{Object: "monitors/m", After: doc}}},
		record.Doc{Class: string(record.Migrations), Name: catalog.SealCredentials.Name}, // it has yet to run
		record.Doc{Class: "monitor", Name: "m", Value: doc},
		record.Doc{Class: resource.ClassJobUnit, Name: "u", Value: json.RawMessage(`{"id":"u","jobs":[{"id":"j","on":"n","http":{"url":"http://a/?token=hunter2"}}]}`)},
		record.Doc{Class: "group", Name: "g", Value: json.RawMessage(`{"name":"g","manual":true,"resources":[{"name":"r","exec":{"start":"true"}}],"monitors":[{"name":"m","http":{"url":"http://u:hunter2@a/"}}]}`)}))
	for _, path := range []string{"monitors", "audit", "jobs/u", "jobs/u/plan", "groups", "groups/g"} {
		if reply := admin.await(path, futago.Masked); strings.Contains(reply, "hunter2") {
			t.Errorf("%s: %s", path, reply)
		}
	}
	s.must(s.client(admin.at, func(c *client.Client) error { return c.Do(t.Context(), "POST", "/api/v1/switch", newKey(), nil, nil) }))
	s.require("sealed credentials", func() error {
		for class, name := range map[string]string{"monitor": "m", resource.ClassJobUnit: "u", "group": "g"} {
			if doc, err := m.Stored(t.Context(), class, name); err != nil || !bytes.Contains(doc, []byte(futago.SealedPrefix)) || bytes.Contains(doc, []byte("hunter2")) {
				return errors.Join(fmt.Errorf("got %s", doc), err)
			}
		}
		return nil
	})
	s.awaitReply(admin.at, "/switches", `"cause":"planned"`) // the former leader may have sealed them, and not know its successor yet
	admin.do(200, "POST", "monitor-tests", admin.await("monitors/m", futago.Masked))
	mu.Lock()
	defer mu.Unlock()
	if !maps.Equal(got, map[string]bool{"Bearer hunter2": true}) {
		t.Errorf("the server got %v", got)
	}
}

func TestGroupHostGetsCredentials(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s := admin.s
	admin.await("status", newestVersion)
	const address = "http://u:hunter2@a/?token=sample-key"
	admin.do(200, "POST", "groups", `[{"name":"g","hosts":["a"],"resources":[{"name":"r","exec":{"start":"true"}}],"monitors":[{"name":"m","http":{"url":"`+address+`"}}]}]`)
	c := report.New(report.Options{Dialer: s.asks(futago.MemberA), Member: futago.MemberA, Timers: s.config(futago.MemberA).Timing.Timers()})
	defer c.Close()
	on := futago.GroupOnHost{Group: "g", Phase: futago.GroupStopped, Monitors: []futago.CheckStatus{{Name: "m", State: futago.CheckFailing, Detail: "cannot get " + address}}}
	s.require("the opened definition", func() error {
		o, _, err := c.Report(t.Context(), futago.GroupReport{Host: futago.MemberA, Instance: "1", Groups: []futago.GroupOnHost{on}})
		if err == nil && (len(o.Groups) == 0 || o.Groups[0].Group.Monitors[0].HTTP.URL != address) {
			return fmt.Errorf("got %+v", o)
		}
		return err
	})
	admin.await("groups", "cannot get http://u:********@a/?token=********")
}

// planPruning plans a directory as futago apply --prune does.
func planPruning(ctx context.Context, c *client.Client, dir string) (*configdir.Plan, error) {
	return (&configdir.Resolver{StoredUnit: c.JobUnit}).NewPlan(ctx, c, dir, true)
}
