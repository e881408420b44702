package manager_test

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/test/tier"
)

var recordStatuses = flag.Bool("record-statuses", false, "TestRouteAccess rewrites "+statusFile)

// statusFile has a line for each route: its most common status, and the roles that get another.
const statusFile = "testdata/route-statuses.txt"

// The routes that the OpenAPI document lacks.
const (
	otherReads = `/ /live /part/alarm /part/status /config /part/names /docs /docs/api /timeline /cluster /part/cluster
		/events /events/1 /part/events /part/histogram /events.csv /event-senders /alerts /alerts/999 /part/unhandled /wall /silences
		/monitors /monitors/x /nodes /nodes/x /nodes/x/graphs
		/nodes/x/exception?monitor=x&action=ignore&key=k /nodes/x/exceptions /nodes/x/thresholds?monitor=x /agents /runs/x /work /jobs /jobs/x /sessions /sessions/x
		/sessions/x/jobs/j /sessions/x/failures /reports /reports/jobs /editor /schedule /schedule/edit /schedule/preview
		/dashboards /dashboards/x /part/availability /explore /explore/top /groups /groups/x /lb /guests /calendars
		/calendars/x /profile /add /add/site /part/checklist /audit /metrics
		/api/v2/alerts /api/v2/silences /api/v2/silence/x /prometheus/api/v1/labels`
	otherPosts = `/part/translate /events /alerts /work/x /jobs/x /sessions/x /editor/preview /groups/x /config/yaml /cluster
		/api/v2/alerts /api/v2/silences /prometheus/api/v1/labels /prometheus/api/v1/write`
)

// plantWords stores an object of each kind. It returns the word in each one that has a free text, by
// the permission that reads it.
func plantWords(t *testing.T, admin remote) map[string]string {
	admin.do(200, "PUT", "nodes/base", `{"id":"base","platform":"linux","addresses":["127.0.9.1"]}`)
	admin.do(200, "PUT", "nodes/parent", `{"id":"parent","platform":"linux","addresses":["127.0.9.2"]}`)
	admin.do(200, "PUT", "channels/base", `{"name":"base","webhook":{"url":"http://127.0.0.1:1/"}}`)
	admin.do(200, "PUT", "jobs/base-unit", `{"id":"base-unit","variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	fill := strings.NewReplacer("$DIR", t.TempDir(), "$TOMORROW", time.Now().Add(24*time.Hour).Format(time.RFC3339), "#", "1")
	words := map[string]string{}
	for _, k := range kinds.All {
		info := k.Describe()
		field := slices.DeleteFunc([]string{"Description", "Comment", "Title"}, func(name string) bool {
			_, found := k.Type().FieldByName(name)
			return !found
		})
		sharesName := k == kinds.Scopes || info.Plural == "oidc-providers" // with the node and the directory
		if len(field) == 0 || sharesName {
			continue
		}
		var object map[string]any
		admin.s.must(json.Unmarshal([]byte(fill.Replace(conformanceSamples[info.Plural])), &object))
		words[info.Plural] = "planted-" + info.Plural + "-word"
		object[strings.ToLower(field[0])] = words[info.Plural]
		doc, err := json.Marshal(object)
		admin.s.must(err)
		path := fmt.Sprint(info.Plural, "/", cmp.Or(object["name"], object["id"]))
		status := admin.status("PUT", path, string(doc))
		if status/100 != 2 {
			t.Fatalf("PUT %s: got %d, want success", path, status)
		}
		admin.await(path, words[info.Plural])
	}
	return words
}

// routesAndRoles returns every route as "METHOD path", and a caller for each permission and built-in role.
func routesAndRoles(admin remote) (routes []string, roles map[string]remote) {
	var doc struct {
		Paths map[string]map[string]struct {
			Permission string `json:"x-futago-permission"`
		}
	}
	text, _ := admin.do(200, "GET", "/openapi.json", "")
	admin.s.must(json.Unmarshal([]byte(text), &doc))
	permissions := map[string]bool{"prometheus:write": true}
	for route, methods := range doc.Paths {
		path := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(route, "x")
		for method, op := range methods {
			permissions[op.Permission] = true
			if method == "get" {
				routes = append(routes, "GET "+path)
			} else { // the unknown parameter makes a permitted change fail without effect
				routes = append(routes, strings.ToUpper(method)+" "+path+"?unknown=1")
			}
		}
	}
	for path := range strings.FieldsSeq(otherReads) {
		routes = append(routes, "GET "+path)
	}
	for path := range strings.FieldsSeq(otherPosts) {
		routes = append(routes, "POST "+path)
	}
	for _, k := range kinds.All {
		routes = append(routes, "GET /config?kind="+k.Describe().Plural, "GET /part/names?kind="+k.Describe().Plural)
	}
	slices.Sort(routes)

	delete(permissions, "")
	roles = map[string]remote{"admin": admin, "none:read": admin.withRole("none", `"permissions":{}`)}
	for p := range permissions {
		kind, level, _ := strings.Cut(p, ":")
		roles[p] = admin.withRole(kind+"-"+level, fmt.Sprintf(`"permissions":{%q:%q}`, kind, level))
	}
	roles["limited"] = admin.withRole("limited", `"scopes":["parent"],"units":["base-*"],"permissions":{"jobs":"write","alerts":"operate","monitors":"read","nodes":"read","silences":"write"}`)
	for _, name := range []string{"operator", "viewer", "limited,groups-read"} {
		roles[name] = admin.s.withToken(admin.at, name)
	}
	return routes, roles
}

// answer returns the status of a route, and its body unless that is a stream.
func (r remote) answer(route string) (int, string) {
	method, path, _ := strings.Cut(route, " ")
	res := r.open(method, path, "")
	defer res.Body.Close()
	if res.Header.Get("Content-Type") == "text/event-stream" {
		return res.StatusCode, ""
	}
	body, err := io.ReadAll(res.Body)
	r.s.must(err)
	return res.StatusCode, string(body)
}

func describeStatuses(roles map[int][]string) string {
	statuses := slices.Sorted(maps.Keys(roles))
	slices.SortStableFunc(statuses, func(a, b int) int { return len(roles[b]) - len(roles[a]) })
	parts := []string{fmt.Sprint(statuses[0])}
	for _, status := range statuses[1:] {
		parts = append(parts, fmt.Sprint(status, " ", strings.Join(roles[status], " ")))
	}
	return strings.Join(parts, "; ")
}

// TestRouteAccess requests every route and page with every role. A role for one kind sees no text of
// another kind, each recorded route keeps its status for each role, and no request has an effect
// that the role could not ask for directly.
func TestRouteAccess(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	t.Run("direct", func(t *testing.T) { checkDirectAccess(t, newAdmin(t)) })
	t.Run("indirect", func(t *testing.T) { checkIndirectAccess(t, newAdmin(t)) })
	t.Run("starts", func(t *testing.T) { checkIndirectStarts(newAdmin(t)) })
}

func checkDirectAccess(t *testing.T, admin remote) {
	words := plantWords(t, admin)
	routes, roles := routesAndRoles(admin)
	got := map[string]string{}
	var lines strings.Builder
	for _, route := range routes {
		byStatus := map[int][]string{}
		for _, role := range slices.Sorted(maps.Keys(roles)) {
			status, body := roles[role].answer(route)
			byStatus[status] = append(byStatus[status], role)
			own, readsOneKind := strings.CutSuffix(role, ":read")
			for kind, word := range words {
				if readsOneKind && kind != own && strings.Contains(body, word) {
					t.Errorf("%s shows %s to a role that reads only %s", route, kind, own)
				}
			}
		}
		got[route] = describeStatuses(byStatus)
		fmt.Fprintf(&lines, "%s\t%s\n", route, got[route])
	}
	if *recordStatuses {
		admin.s.must(os.WriteFile(statusFile, []byte(lines.String()), 0o644))
	}
	recorded, err := os.ReadFile(statusFile)
	admin.s.must(err)
	for line := range strings.Lines(string(recorded)) {
		route, want, _ := strings.Cut(strings.TrimSpace(line), "\t")
		if got[route] != want {
			t.Errorf("%s:\n got %s\nwant %s", route, got[route], want)
		}
	}
}
