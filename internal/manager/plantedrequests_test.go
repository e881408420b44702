package manager_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/internal/text/credential"
)

// plantedRequests has a line for each request that takes a secret, besides those that store a kind:
// its status, method, path and body. $S and $ECHO are as in planted.
const plantedRequests = `201 POST runs {"nodes":["n1"],"command":"echo $DB_PASSWORD; echo $DSN >&2","env":{"DB_PASSWORD":"$S","DSN":"postgres://u:$S@db/shop"}}
200 POST job-additions {"name":"added","on":"n1","command":"echo $DB_PASSWORD","cron":"0 3 1 1 *","env":{"DB_PASSWORD":"$S"}}
201 POST sessions {"unit":"asks","variables":{"V":"$S"}}
422 POST work/asks/operate {"verb":"retry","variables":{"V":"$S"}}
200 POST business-days {"unit":"daily","day":"2020-01-06","variables":{"V":"$S"}}
409 POST channel-tests {"name":"draft","webhook":{"url":"http://$ECHO/$S","headers":{"A":"$S"}}}
200 POST monitor-tests {"name":"draft","on":"n1","command":{"run":["sh","-c","echo CRITICAL: $A; exit 2"],"env":{"A":"$S"}}}
200 POST monitor-tests {"name":"draft","on":"n1","http":{"url":"http://$ECHO/?api_key=$S","user":"u","password":"$S"}}
200 POST directories/d/test {"user":"ann","password":"$S"}
200 POST oidc-tests {"name":"o","issuer":"https://$ECHO","client_id":"i","client_secret":"$S","groups":[{"name":"g","role":"viewer"}]}
201 POST users {"name":"ann","role":"viewer","password":"$S"}
200 PUT users/ann {"password":"plAnted for ann"}
204 PUT password {"current":"plAnted for ann","password":"$S"}
200 PUT repository {"nodes":[{"id":"n1","platform":"linux"},{"id":"imported","platform":"other","snmp":{"community":"$S"}}]}
200 POST repository/additions {"node":{"id":"added","platform":"other","snmp":{"community":"$S"}}}
200 POST template-uses {"template":"web-site","names":["added"],"values":{"url":"http://$ECHO/"},"http":{"user":"u","password":"$S","headers":{"X-Api-Key":"$S"}}}
200 POST template-uses {"template":"redis","names":["added"],"values":{"port":"$PORT"},"account":{"password":"$S"}}
200 POST scans {"ranges":["127.0.0.1"],"snmp_port":$PORT,"no_tcp":true,"no_dns":true,"community":"$S"}
503 PUT third-vote {"register":"smb://u@$ECHO/share/dir","password":"$S"}`

// requestSchema is the part of a JSON schema that leads to its fields.
type requestSchema struct {
	Ref        string `json:"$ref"`
	Properties map[string]*requestSchema
	Items      *requestSchema
}

func (s *requestSchema) takesSecret(all map[string]*requestSchema, within []string) bool {
	if s == nil || slices.Contains(within, s.Ref) {
		return false
	}
	if s.Ref != "" {
		return all[filepath.Base(s.Ref)].takesSecret(all, append(within, s.Ref))
	}
	for name, field := range s.Properties {
		if futago.IsCredentialName(name) || credential.Bearing(name) || name == "variables" || name == "community" || field.takesSecret(all, within) {
			return true
		}
	}
	return s.Items.takesSecret(all, within)
}

// checkEveryRequestIsPlanted takes the requests from the OpenAPI document, so it finds new ones.
func checkEveryRequestIsPlanted(t *testing.T, admin remote) {
	var doc struct {
		Components struct{ Schemas map[string]*requestSchema }
		Paths      map[string]map[string]struct {
			RequestBody struct {
				Content map[string]struct{ Schema *requestSchema }
			}
		}
	}
	admin.s.must(json.Unmarshal([]byte(admin.await("/openapi.json", "paths")), &doc))
	for path, methods := range doc.Paths {
		if kinds.At(strings.TrimSuffix(strings.TrimSuffix(path, "/{name}"), "/{id}")) != nil && !strings.Contains(path, "/users") {
			continue
		}
		pattern := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(strings.TrimPrefix(path, "/api/v1/"), `[\w-]+`)
		for method, op := range methods {
			takes := op.RequestBody.Content["application/json"].Schema.takesSecret(doc.Components.Schemas, nil)
			if takes && !regexp.MustCompile(strings.ToUpper(method)+" "+pattern+" ").MatchString(plantedRequests) {
				t.Errorf("no secret is planted in %s %s", method, path)
			}
		}
	}
}

func TestPlantedRequests(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s := admin.s
	checkEveryRequestIsPlanted(t, admin)
	echo := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		dump, _ := httputil.DumpRequest(r, true)
		http.Error(w, string(dump), http.StatusForbidden)
	}))
	echo.Config.ReadHeaderTimeout = 300 * time.Millisecond
	echo.Start()
	defer echo.Close()
	host := echo.Listener.Addr().String()
	_, start := s.enrolMonitored(t, admin.at)
	start()
	admin.await("status", newestVersion)
	for _, unit := range []string{"asks", "daily"} {
		admin.do(200, "PUT", "jobs/"+unit, `{"id":"`+unit+`","variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"a","on":"n1","run":{"command":"echo {{V}}; exit 9"}}]}`)
	}
	admin.do(200, "PUT", "directories/d", `{"name":"d","urls":["ldaps://`+host+`"],"bind_dn":"cn=a","bind_password":"p","base_dn":"dc=a","groups":[{"dn":"cn=o","role":"viewer"}]}`)

	shown := map[string]string{}
	count := 0
	fill := strings.NewReplacer("$ECHO", host, "$PORT", host[strings.LastIndex(host, ":")+1:])
	for line := range strings.Lines(plantedRequests) {
		line = regexp.MustCompile(`\$S`).ReplaceAllStringFunc(line, func(string) string { count++; return fmt.Sprintf("plAnted%03dsecret", count) })
		request := strings.SplitN(fill.Replace(line), " ", 4)
		if request[2] == "work/asks/operate" {
			admin.await("work?unit=asks", `"state":"failed"`)
		}
		var status int
		_, err := fmt.Sscan(request[0], &status)
		s.must(err)
		caller := admin
		if request[2] == "password" {
			caller.authorization = "Basic " + base64.StdEncoding.EncodeToString([]byte("ann:plAnted for ann"))
		}
		headers := []string{"Idempotency-Key", newKey(), "Content-Type", "application/json"}
		shown[fmt.Sprint("the reply to ", request[2], " ", count)], _ = caller.do(status, request[1], request[2], request[3], headers...)
		if request[2] == "runs" { // sealing gives another text each time
			admin.do(status, request[1], request[2], request[3], headers...)
		}
	}

	var page futago.RunPage
	s.require("the end of all runs", func() error {
		s.must(json.Unmarshal([]byte(admin.await("runs", "runs")), &page))
		if len(page.Runs) != 3 || slices.ContainsFunc(page.Runs, func(r futago.Run) bool { return r.State != futago.RunStateEnded }) {
			return fmt.Errorf("got %+v", page)
		}
		return nil
	})
	for i := range page.Runs {
		name := page.Runs[i].Name
		shown[name] = admin.await("runs/"+name, "result") + admin.await("/runs/"+name, futago.Masked) + admin.await("runs/"+name+"/log", futago.Masked)
	}
	admin.await("runs/"+page.Runs[2].Name+"/log", "postgres://u:********@db/shop")
	admin.await("audit?limit=1000", "third-vote")
	for path := range strings.FieldsSeq("audit?limit=1000 alerts events sessions work scans nodes monitors users timeline") {
		shown[path], _ = admin.do(200, "GET", path, "")
	}
	maps.Copy(shown, s.diag(admin.at))
	shown["the backup"] = gunzip(s, s.backup(admin.at, ""))
	for _, name := range []string{"raft.db", "state.db", "state.db-wal"} {
		content, err := os.ReadFile(filepath.Join(s.dir(admin.at), name))
		s.must(err)
		shown[name] = string(content)
	}
	for where, text := range shown {
		at := strings.Index(text, "plAnted")
		if at >= 0 {
			t.Errorf("%s has a secret: %q", where, text[max(0, at-200):min(len(text), at+60)])
		}
	}
}

// A release before 0.7.0 stored the secrets of a run in clear.
func TestRunStoredInClear(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	s := admin.s
	_, start := s.enrolMonitored(t, admin.at)
	start()
	order := futago.RunOrder{
		Command: `echo $DB_PASSWORD; echo $DB_PASSWORD >&2`, KeepOutput: futago.MaxKeptOutput,
		Env: map[string]string{"DB_PASSWORD": "hunter2"},
	}
	s.must(s.manager(admin.at).OrderInClear(t.Context(), futago.RunBatch{Name: "new", Order: order, StartBefore: time.Now().Add(time.Minute).UTC()}, "n1"))
	s.ends(admin.at, "new:n1", futago.RunStateEnded, "0|********\n|********\n|")

	s.must(s.manager(admin.at).OrderInClear(t.Context(), futago.RunBatch{Name: "old", Order: order, StartBefore: time.Now().Add(time.Minute).UTC()}, "n2"))
	s.must(s.manager(admin.at).EndWithOutput(t.Context(), "old", "n2", "it is hunter2\n"))
	s.ends(admin.at, "old:n2", futago.RunStateRefused, "0|it is *******\n|")
	admin.await("runs/old:n2/log", "it is *******\n")
}
