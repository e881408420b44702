package manager_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/test/tier"
)

const (
	// parallelWrites is how many requests of one route are sent at once.
	parallelWrites = 10
	// routesPerLeader is how many routes are covered for each change of leader.
	routesPerLeader = 30
)

// unrepeatedWrites has the operations that TestEveryWriteIsSafe leaves out, by their reason.
var unrepeatedWrites = map[string]string{
	"it creates something new each time; TestEveryKindConforms repeats its key": "create-user create-token",
	"it refuses another definition; the script jobadd covers it":                "add-job",
	"it refuses an existing node; TestOneRequest covers it":                     "add-node",
	"its ID is random; TestEveryKindConforms removes one":                       "delete-token",
	"it is a compare-and-swap of a revision; its PATCH is covered":              "put-intake-settings put-registration",
	"it needs an outdated template; TestRandomEditsOfTemplates covers it":       "update-template",
	"it needs a finished scan":                                                  "accept-scan",
	"it changes no configuration; TestSimDismissalStays covers it":              "dismiss-offer",
	"it stores nothing": "test-channel test-draft-channel test-directory test-monitor test-oidc test-rules walk-snmp",
	"it issues or revokes a credential": `create-agent-token delete-agent-token delete-agent create-join-token create-login delete-login
		create-call-url end-oidc-session change-own-password`,
	"it operates the cluster": `confirm-clock confirm-fence drill drill-fence put-maintenance end-maintenance end-safe-mode
		rotate-secret-key switch put-third-vote`,
	"it operates alerts, jobs, groups or scans": `operate-alerts start-days order-runs stop-runs start-session operate-session
		change-planned-run pause-triggers resume-triggers operate-work call-winrm put-group-host operate-group operate-real-server start-scan stop-scan`,
	"it changes a history": "note-events purge-events replay delete-series",
}

// writeBodies has the bodies of operations that belong to no kind and have no example in the
// OpenAPI document. $NODE names a node and a silence that exist, and $NEW is free.
var writeBodies = map[string]string{
	"put-repository":    `{"nodes":[{"id":"$NEW","platform":"other"}],"scopes":[]}`,
	"remove-facilities": `["$NEW"]`,
	"use-template":      `{"template":"web-site","names":["site-$NEW"],"values":{"url":"http://127.0.0.1:1/","contains":"$NEW"}}`,
	"remove-silences":   `["$NODE"]`,
	"load-probe":        `{"name":"$NEW","memory":{}}`,
	"upload-mibs":       `[{"name":"m","text":"M-$NEW DEFINITIONS ::= BEGIN\nIMPORTS enterprises FROM SNMPv2-SMI;\n$NEW OBJECT IDENTIFIER ::= { enterprises 32473 9 $NUMBER }\nEND"}]`,
}

// writeParameters has the values in the paths of such operations, by the segment before them.
var writeParameters = map[string]string{"nodes": "$NODE", "scopes": "BASE", "templates": "base", "guests": "parent", "probes": "$NEW"}

// singleSamples are the kinds whose sample cannot exist under several names. All requests write the same object.
var singleSamples = strings.Fields("fence-devices pairs")

// writeOperation is an operation of the OpenAPI document that is not a GET.
type writeOperation struct {
	method, route string

	OperationID string
	RequestBody *struct {
		Content map[string]struct{ Example json.RawMessage }
	}
	Responses map[string]struct{ Headers map[string]json.RawMessage }
}

func (op writeOperation) reportsEffect() bool {
	for _, res := range op.Responses {
		if res.Headers[effect.Header] != nil {
			return true
		}
	}
	return false
}

// kind returns the kind whose collection or object the route is, or nil.
func (op writeOperation) kind() resource.Kind {
	return kinds.At(strings.TrimSuffix(strings.TrimSuffix(op.route, "/{id}"), "/{name}"))
}

// removes reports whether the operation removes whole objects, so that a second run finds none.
func (op writeOperation) removes() bool {
	return op.method == http.MethodDelete && op.kind() != nil || strings.HasSuffix(op.route, "/removals")
}

// configurationWrites returns the operations to cover, each after those that create what it needs.
func configurationWrites(t *testing.T, admin remote) (list []writeOperation) {
	var doc struct {
		Paths map[string]map[string]writeOperation
	}
	text, _ := admin.do(200, "GET", "/openapi.json", "")
	admin.s.must(json.Unmarshal([]byte(text), &doc))
	listed := map[string]bool{}
	for id := range strings.FieldsSeq(strings.Join(slices.Collect(maps.Values(unrepeatedWrites)), " ")) {
		listed[id] = true
	}
	for route, methods := range doc.Paths {
		for method, op := range methods {
			op.method, op.route = strings.ToUpper(method), route
			switch {
			case op.method == http.MethodGet || listed[op.OperationID]:
				delete(listed, op.OperationID)
			case op.reportsEffect():
				list = append(list, op)
			default:
				t.Errorf("%s reports no effect, and unrepeatedWrites has no reason for that", op.OperationID)
			}
		}
	}
	for id := range listed {
		t.Errorf("unrepeatedWrites names %s, which is no operation", id)
	}
	phase := func(op writeOperation) int {
		if op.removes() {
			return 4
		}
		return slices.Index([]string{http.MethodPut, http.MethodPatch, http.MethodPost, http.MethodDelete}, op.method)
	}
	slices.SortFunc(list, func(a, b writeOperation) int { return cmp.Or(phase(a)-phase(b), strings.Compare(a.route, b.route)) })
	return list
}

// configWrite is one request. shown is a path whose ETag changes with it, or "".
type configWrite struct{ method, path, body, shown string }

func (w configWrite) String() string { return w.method + " " + w.path }

// safeWrites makes and sends the requests of TestEveryWriteIsSafe.
type safeWrites struct {
	*testing.T
	managers [2]remote
	fill     *strings.Replacer
}

var pathParameter = regexp.MustCompile(`([\w-]+)/\{\w+\}`)

// request returns the nth request of an operation. As far as possible, each changes something else.
func (t safeWrites) request(op writeOperation, n int) configWrite {
	if op.kind() != nil {
		return t.requestOfKind(op, n)
	}
	w := configWrite{method: op.method, body: writeBodies[op.OperationID]}
	if w.body == "" && op.RequestBody != nil {
		w.body = cmp.Or(string(op.RequestBody.Content["application/json"].Example), "{}")
	}
	w.path = pathParameter.ReplaceAllStringFunc(op.route, func(part string) string {
		segment, _, _ := strings.Cut(part, "/")
		if writeParameters[segment] == "" {
			t.Fatalf("writeParameters has no value for %s of %s", part, op.OperationID)
		}
		return segment + "/" + writeParameters[segment]
	})
	names := strings.NewReplacer("$NODE", fmt.Sprint("host", n), "$NEW", fmt.Sprint("new", n), "$NUMBER", fmt.Sprint(n))
	w.path, w.body = names.Replace(w.path), names.Replace(w.body)
	segments := strings.Split(w.path, "/")
	if len(segments) > 5 { // a part of an object
		w.shown = strings.Join(segments[:5], "/")
	}
	return w
}

func (t safeWrites) requestOfKind(op writeOperation, n int) configWrite {
	info := op.kind().Describe()
	version := 1 + max(0, slices.Index([]string{http.MethodPut, http.MethodPatch, http.MethodPost}, op.method))
	if n > 0 { // settings are not removed, and must differ from the first request
		version += 3
	}
	body := strings.ReplaceAll(t.fill.Replace(conformanceSamples[info.Plural]), "#", fmt.Sprint(version))
	if info.Limit <= parallelWrites || slices.Contains(singleSamples, info.Plural) {
		n = 0
	}
	name := fmt.Sprint(info.Plural, n)
	body = strings.Replace(body, `:"x"`, fmt.Sprintf(":%q", name), 1)
	body = strings.NewReplacer(`"/m"`, `"/`+name+`"`, `"//a/s"`, `"//a/`+name+`"`).Replace(body) // a mount has one group
	fixed, err := info.NameOf([]byte(body))
	if err == nil { // a user's sample has no name
		name = fixed
	}
	w := configWrite{method: op.method, path: info.Path(), body: body}
	if info.Only == "" {
		w.path += "/" + name
	}
	w.shown = w.path
	switch {
	case op.method == http.MethodPost:
		w.path, w.body = info.Path(), "["+body+"]"
	case op.route == info.Path() && info.Only == "":
		w.path, w.body = info.Path(), fmt.Sprintf(`{%q:{"description":"one of several"}}`, name)
	case op.method == http.MethodDelete && info.Plural == "destinations": // the sample has no receiver, and so a backlog
		w.path, w.body = w.path+"?force=true", ""
	case op.method == http.MethodDelete:
		w.body = ""
	}
	return w
}

// answer is the final response to a request.
type answer struct {
	status int
	effect effect.Effect
	etag   string
	body   string
}

// send repeats a request while its outcome is open, as the manual tells clients to.
func (t safeWrites) send(at int, w configWrite, headers ...string) (a answer) {
	headers = append([]string{"Idempotency-Key", newKey(), "Content-Type", "application/json"}, headers...)
	open := []int{http.StatusMisdirectedRequest, http.StatusTooManyRequests, http.StatusServiceUnavailable, http.StatusGatewayTimeout}
	for deadline := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
		res := t.managers[at%2].open(w.method, w.path, w.body, headers...)
		body, _ := io.ReadAll(res.Body) // a reply that is cut off fails the checks
		_ = res.Body.Close()
		a = answer{res.StatusCode, effect.Effect(res.Header.Get(effect.Header)), res.Header.Get("ETag"), string(body)}
		if !slices.Contains(open, a.status) || time.Now().After(deadline) {
			return a
		}
	}
}

// state returns the ETag of what a request changes, or "" if that does not exist.
func (t safeWrites) state(w configWrite) string {
	path := cmp.Or(w.shown, "/api/v1/repository")
	return t.send(0, configWrite{method: http.MethodGet, path: path + "?consistency=strong"}, "Futago-Forward", "true").etag
}

// changesNothing sends a request that has taken effect again, under a new key.
func (t safeWrites) changesNothing(op writeOperation, at int, w configWrite) {
	before, again := t.state(w), t.send(at, w)
	gone := op.removes() && again.status == http.StatusNotFound
	if !gone && again.effect != effect.Unchanged || t.state(w) != before {
		t.Errorf("%s again: %+v, and the ETag was %s", w, again, before)
	}
}

// twice sends a dry run of a request, then the request, its repetition, and a second run.
func (t safeWrites) twice(op writeOperation, w configWrite) {
	before, dry := t.state(w), w
	if strings.Contains(dry.path, "?") {
		dry.path += "&dry_run=true"
	} else {
		dry.path += "?dry_run=true"
	}
	planned := t.send(0, dry, "Accept", effect.MediaType)
	if t.state(w) != before {
		t.Errorf("%s changed something", dry)
	}
	key := []string{"Idempotency-Key", newKey()}
	first := t.send(1, w, key...)
	want := effect.Changed
	switch {
	case op.removes():
		want = effect.Removed
	case w.shown == "": // it has no subject to tell by
		want = cmp.Or(planned.effect, want)
	case before == "":
		want = effect.Created
	}
	if first.effect != want || want == effect.Unchanged || w.shown != "" && t.state(w) == before {
		t.Errorf("%s: %+v, want %s", w, first, want)
	}
	repeated := t.send(0, w, key...)
	if repeated.effect != first.effect {
		t.Errorf("%s with the same key: %+v, want %s", w, repeated, first.effect)
	}
	t.changesNothing(op, 0, w)
	if strings.Contains(op.route, "/probes/") { // it has no dry run
		return
	}
	var report effect.Report
	err := json.Unmarshal([]byte(planned.body), &report)
	hasDiff := len(report.Changes) > 0 && len(report.Changes[0].Fields) > 0
	if err != nil || !report.DryRun || !hasDiff || report.Effect != want || planned.effect != want {
		t.Errorf("%s: %+v, want %s with a diff", dry, planned, want)
	}
	if leakedSecret.MatchString(planned.body) {
		t.Errorf("%s shows a secret: %s", dry, planned.body)
	}
}

// leakedSecret matches the secrets of conformanceSamples, and their stored forms.
var leakedSecret = regexp.MustCompile(`secret\d|a long pass|sealed:|argon2`)

// atOnce sends requests in parallel at both managers.
func (t safeWrites) atOnce(list []configWrite) []answer {
	answers := make([]answer, len(list))
	var wg sync.WaitGroup
	for i, w := range list {
		wg.Go(func() { answers[i] = t.send(i, w) })
	}
	wg.Wait()
	return answers
}

// whileLeaderChanges runs f, and transfers leadership at the same time.
func (t safeWrites) whileLeaderChanges(f func()) {
	admin := t.managers[0]
	before := admin.s.leader(admin.at)
	var wg sync.WaitGroup
	wg.Go(f)
	defer wg.Wait()
	admin.s.eventually("another leader", func() error {
		if admin.s.leader(admin.at) != before {
			return nil
		}
		return fmt.Errorf("the switchover returned %d", admin.status(http.MethodPost, "switch", ""))
	})
}

func newSafeWrites(t *testing.T) safeWrites {
	leader := newAdmin(t)
	w := safeWrites{T: t, managers: [2]remote{leader, {leader.s, leader.at.Peer(), leader.authorization}}}
	w.fill = strings.NewReplacer("$DIR", t.TempDir(), "$TOMORROW", time.Now().Add(24*time.Hour).Format(time.RFC3339), `"revision":$REVISION,`, "")
	leader.do(200, "PUT", "nodes/base", `{"id":"base","platform":"linux","addresses":["127.0.9.1"]}`)
	leader.do(200, "PUT", "nodes/parent", `{"id":"parent","platform":"linux","addresses":["127.0.9.2"]}`)
	leader.do(200, "PUT", "scopes/BASE", `{"id":"BASE"}`)
	leader.do(200, "PUT", "guests/parent", `{"name":"parent","hypervisor":"base"}`)
	leader.do(200, "PUT", "templates/base", `{"name":"base","monitors":[{"name":"base","disabled":true,"ping":{}}]}`)
	leader.do(200, "PUT", "channels/base", `{"name":"base","webhook":{"url":"http://127.0.0.1:1/"}}`)
	leader.do(200, "PUT", "jobs/base-unit", `{"id":"base-unit","variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	for n := range parallelWrites + 1 {
		leader.do(200, "PUT", fmt.Sprint("nodes/host", n), fmt.Sprintf(`{"id":"host%d","platform":"other","addresses":["127.0.0.%d"]}`, n, n+1))
		leader.do(200, "PUT", fmt.Sprint("silences/host", n), w.fill.Replace(fmt.Sprintf(`{"name":"host%d","on":["base"],"until":"$TOMORROW"}`, n)))
		leader.do(201, "POST", "users", fmt.Sprintf(`{"name":"users%d","role":"operator","password":"a long password 1"}`, n))
	}
	return w
}

// TestEveryWriteIsSafe takes its routes from the OpenAPI document. It sends each configuration write
// twice, and then ten at once at both managers while the leader changes.
func TestEveryWriteIsSafe(t *testing.T) {
	tier.Lab(t)
	w := newSafeWrites(t)
	operations := configurationWrites(t, w.managers[0])
	for _, op := range operations {
		w.twice(op, w.request(op, 0))
	}
	for some := range slices.Chunk(operations, routesPerLeader) {
		w.whileLeaderChanges(func() {
			for _, op := range some {
				w.burst(op)
			}
		})
	}
	w.whileLeaderChanges(w.patchOneObject)
	t.Logf("%d routes", len(operations))
}

// burst sends an operation's requests at once. Each is confirmed, and is there afterwards.
func (t safeWrites) burst(op writeOperation) {
	var list []configWrite
	for n := range parallelWrites {
		list = append(list, t.request(op, n+1))
	}
	sameObject, effective := list[0] == list[1], 0
	answers := t.atOnce(list)
	for i, a := range answers {
		lostRace := sameObject && op.removes() && a.status == http.StatusNotFound
		if a.effect == "" && !lostRace {
			t.Errorf("%s in parallel: %+v", list[i], a)
		}
		if a.effect != "" && a.effect != effect.Unchanged {
			effective++
		}
	}
	want := parallelWrites
	if sameObject {
		want, list = 1, list[:1]
	}
	if effective != want {
		t.Errorf("%s: %d parallel requests had an effect, want %d", op.OperationID, effective, want)
	}
	for i, again := range t.atOnce(list) {
		gone := op.removes() && again.status == http.StatusNotFound
		kept := again.effect == effect.Unchanged && (again.etag == answers[i].etag || list[i].shown == "")
		if !gone && !kept {
			t.Errorf("%s was confirmed with the ETag %s, but its second run: %+v", list[i], answers[i].etag, again)
		}
	}
}

// patchOneObject has parallel requests change different parts of the same node and scope, which they create.
func (t safeWrites) patchOneObject() {
	var list []configWrite
	for n := range parallelWrites {
		list = append(list,
			configWrite{method: http.MethodPatch, path: "nodes/shared?create=true", body: fmt.Sprintf(`{"variables":{"V%d":"1"}}`, n)},
			configWrite{method: http.MethodPatch, path: "scopes/SHARED?create=true", body: fmt.Sprintf(`{"add_nodes":["host%d"]}`, n)})
	}
	slices.SortStableFunc(list, func(a, b configWrite) int { return strings.Compare(a.path, b.path) }) // so that each goes to both managers
	t.atOnce(list)
	var node futago.Node
	var scope futago.Scope
	for path, into := range map[string]any{"nodes/shared": &node, "scopes/SHARED": &scope} {
		read := t.send(0, configWrite{method: http.MethodGet, path: path + "?consistency=strong"}, "Futago-Forward", "true")
		t.managers[0].s.must(json.Unmarshal([]byte(read.body), into))
	}
	if len(node.Variables) != parallelWrites || len(scope.Nodes) != parallelWrites {
		t.Errorf("parallel patches left the variables %v and the members %v", node.Variables, scope.Nodes)
	}
}
