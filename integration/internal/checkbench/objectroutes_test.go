package checkbench

import (
	"encoding/json"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// ordinaryKinds have an object named x on each site. In their bodies, NAME is the object's name.
var ordinaryKinds = map[string]string{
	"calendars":    `{"name":"NAME","description":"EDIT","time_zone":"UTC","rules":[{}]}`,
	"channels":     `{"name":"NAME","webhook":{"url":"http://127.0.0.1:1/EDIT"}}`,
	"credentials":  `{"name":"NAME","snmp":{"community":"secretEDIT"}}`,
	"dashboards":   `{"name":"NAME","panels":[{"title":"EDIT","query":"up"}]}`,
	"dependencies": `{"name":"NAME","on":["n9"],"parents":["n10"],"alerts":["pingEDIT"]}`,
	"discoveries":  `{"name":"NAME","description":"EDIT","disabled":true,"every":"24h","ranges":["127.0.0.1"]}`,
	"displays":     `{"name":"NAME","title":"EDIT"}`,
	"job-queues":   `{"name":"NAME","places":EDIT}`,
	"jobs":         `{"id":"NAME","description":"EDIT","jobs":[{"id":"a","on":"n9","run":{"command":"true"}}]}`,
	"mibs":         `{"name":"NAME","objects":[{"name":"acmeEDIT","oid":"1.3.6.1.4.1.32473.EDIT"}]}`,
	"monitors":     `{"name":"NAME","description":"EDIT","on":"n9","every":"1h","ping":{"host":"127.0.0.1"}}`,
	"nodes":        `{"id":"NAME","name":"nameEDIT","platform":"other"}`,
	"profiles":     `{"name":"NAME","description":"EDIT","sensors":[{"key":"Fan {index}","under":"1.3.6.1.4.1.32473.2.1","columns":{"speed":"3"},"values":{"rpm":"speed"}}]}`,
	"roles":        `{"name":"NAME","description":"EDIT","permissions":{}}`,
	"routes":       `{"name":"NAME","description":"EDIT","on":["n9"],"channels":["x"]}`,
	"rules":        `{"name":"NAME","on":"n9","event":{"pattern":"neverEDIT"}}`,
	"scopes":       `{"id":"NAME","name":"EDIT"}`,
	"silences":     `{"name":"NAME","comment":"EDIT","on":["n9"],"until":"` + time.Now().Add(day).Format(time.RFC3339) + `"}`,
	"templates":    `{"name":"NAME","description":"EDIT","monitors":[{"name":"m","ping":{"host":"127.0.0.1"}}]}`,
	"triggers":     `{"name":"NAME","description":"EDIT","start":{"unit":"x"},"schedule":{"cron":"0 3 1 7 *"}}`,
}

// nameOf returns the name of a kind's object that is called so elsewhere. Nodes and scopes share their names.
func nameOf(kind, name string) string {
	if kind == "scopes" {
		return "s" + name
	}
	return name
}

func bodyOf(kind, name string) string {
	return strings.ReplaceAll(ordinaryKinds[kind], "NAME", nameOf(kind, name))
}

func pathOf(kind, name string) string { return "/api/v1/" + kind + "/" + nameOf(kind, name) }

// addSingleObjects adds those that only the routes of one object need.
func (s *grownSite) addSingleObjects() {
	for _, kind := range slices.Sorted(maps.Keys(ordinaryKinds)) {
		s.require(http.MethodPut, pathOf(kind, "x"), s.filled(bodyOf(kind, "x")))
	}
	s.require(http.MethodPost, "/api/v1/users", `{"name":"x","role":"viewer","password":"a long password"}`)
	var session struct{ ID string }
	must(s.B, json.Unmarshal([]byte(s.require(http.MethodPost, "/api/v1/sessions", `{"unit":"j1"}`)), &session))
	s.session = session.ID // it waits for an agent
}

// operationsOfRoutes returns the rows for the routes and pages that name one object.
func operationsOfRoutes() (list []operation) {
	for _, kind := range slices.Sorted(maps.Keys(ordinaryKinds)) {
		list = append(list,
			writing(http.MethodPut, pathOf(kind, "x"), bodyOf(kind, "x")),
			writing(http.MethodPatch, pathOf(kind, "x"), bodyOf(kind, "x")),
			removing(pathOf(kind, "newEDIT"), bodyOf(kind, "newEDIT")),
			reading(pathOf(kind, "x")))
	}
	const member = "/api/v1/scopes/sx/nodes/n11"
	list = append(list, writing(http.MethodPut, member, "").and(writing(http.MethodDelete, member, "")))
	for path := range strings.FieldsSeq(`
		/api/v1/nodes/n7 /api/v1/scopes/s0 /api/v1/monitors/m0 /api/v1/jobs/j0 /api/v1/triggers/t0 /api/v1/alerts/1 /api/v1/events/100
		/api/v1/calendars/x/days?month=2027-02 /api/v1/displays/x/link /api/v1/jobs/j0/plan /api/v1/users/x
		/api/v1/sessions/SESSION /api/v1/runs/SESSION~a~1:n4 /api/v1/outcomes/runs/SESSION~a~1:n4
		/alerts/1 /calendars/x /dashboards/x /events/100 /jobs/j0 /monitors/m0 /nodes/n7 /nodes/w1
		/nodes/n7/exceptions /nodes/n7/graphs /nodes/n7/thresholds?monitor=all0 /timeline?on=n7
		/sessions/SESSION /sessions/SESSION/failures /sessions/SESSION/jobs/a /runs/SESSION~a~1:n4`) {
		list = append(list, reading(path))
	}
	return list
}

// unmeasuredRoutes has the routes of one object that have no row, by the reason. Each word is a pattern.
var unmeasuredRoutes = map[string]string{
	"a site has only one or a few, which belong to the cluster": `backup-schedules certificates destinations directories endpoints
		maintenance milestones oidc-providers retention-policies sites switches tzdata-releases outcomes/(maintenance|switches)`,
	"it needs two managers, agents or other hosts": `agents agent-tokens fence-devices group-hosts groups guests pairs scans outcomes/groups
		channels/.*/test runs/.*/(log|output)`,
	"it is about signing in, whose cost is a password's hash or a key": `users tokens oidc-sessions monitors/.*/url`,
	"it acts once on work in progress":                                 `(sessions|triggers|work)/.*/operate runs/.*/stop outcomes/(later-starts|retries)`,
}

func TestEveryRouteOfOneObjectHasARow(t *testing.T) {
	text, err := os.ReadFile("../../../httpapi/testdata/openapi.yaml")
	var document struct {
		Paths map[string]map[string]yaml.Node
	}
	if err != nil || yaml.Unmarshal(text, &document) != nil || len(document.Paths) == 0 {
		t.Fatalf("cannot read the OpenAPI document: %v", err)
	}
	patterns := strings.Fields(strings.Join(slices.Collect(maps.Values(unmeasuredRoutes)), " "))
	unmeasured := regexp.MustCompile(`^/api/v1/(` + strings.Join(patterns, "|") + `)(/|$)`)
	parameter, rows := regexp.MustCompile(`\{\w+\}`), operations()
	for route, methods := range document.Paths {
		if !parameter.MatchString(route) || unmeasured.MatchString(route) {
			continue
		}
		for method := range methods {
			row := regexp.MustCompile("(^|, )" + strings.ToUpper(method) + " " + parameter.ReplaceAllString(route, "[^/ ]+") + "([?,]|$)")
			if !slices.ContainsFunc(rows, func(o operation) bool { return row.MatchString(o.name) }) {
				t.Errorf("%s %s has no row in operationsOfRoutes, and no reason in unmeasuredRoutes", method, route)
			}
		}
	}
}
