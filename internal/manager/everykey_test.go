package manager_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/internal/resource/effect"
	outcomes "github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/timeline"
	"github.com/futago/futago/internal/test/tier"
)

// keyedRequests has a request for each operation that is not among configurationWrites, in the order in
// which they are sent. $SESSION, $BATCH and $TOKEN come from earlier replies.
var keyedRequests = []struct{ id, path, body string }{
	{"create-user", "users", `{"name":"mai","role":"viewer","password":"a long password"}`},
	{"create-token", "tokens", `{"name":"ci","role":"viewer"}`},
	{"delete-token", "tokens/$TOKEN", ""},
	{"add-job", "job-additions", `{"name":"added","on":"base","command":"true","cron":"0 2 1 1 *"}`},
	{"add-node", "repository/additions", `{"node":{"id":"added","platform":"other"}}`},
	{"change-planned-run", "triggers/added/operate", `{"verb":"cancel","comment":"stocktaking"}`},
	{"pause-triggers", "trigger-pause", `{"until":"$TOMORROW","comment":"closed"}`},
	{"resume-triggers", "trigger-resume", `{}`},
	{"start-session", "sessions", `{"unit":"added","job":"added"}`},
	{"operate-session", "sessions/$SESSION/operate", `{"verb":"stop","comment":"enough"}`},
	{"operate-work", "work/$SESSION/operate", `{"verb":"waive","comment":"not needed"}`},
	{"start-days", "business-days", `{"unit":"added","day":"2020-01-01"}`},
	{"order-runs", "runs", `{"nodes":["base"],"command":"true"}`},
	{"stop-runs", "runs/$BATCH/stop", `{}`},
	{"test-channel", "channels/counted/test", ""},
	{"test-draft-channel", "channel-tests", `{"name":"draft","webhook":{"url":"$HOOK"}}`},
	{"create-call-url", "monitors/called/url", `{"renew":true}`},
	{"note-events", "event-notes", `{"action":"comment","ids":[1],"comment":"seen"}`},
	{"operate-group", "groups/files/operations", `{"verb":"clear"}`},
	{"put-group-host", "group-hosts/b", `{"barred":true,"why":"repair"}`},
	{"rotate-secret-key", "secret-key/rotate", ""},
	{"drill", "drill", `{"kind":"planned","force":true}`},
	{"switch", "switch", ""},
	{"put-maintenance", "maintenance/$LEADER", `{"until":"$TOMORROW","force":true}`},
	{"end-maintenance", "maintenance/$STANDBY", ""},
}

// unkeyedOperations has the operations that offer a key and that TestEveryKeyNamesOneOperation leaves out, each with its reason.
var unkeyedOperations = map[string]string{
	"test-monitor":  "it only reads: a check runs once, and nothing is stored",
	"test-rules":    "it only reads stored events",
	"walk-snmp":     "it only reads a device",
	"confirm-fence": "it needs a dead manager, so TestKeyOfAFenceConfirmation in httpapi sends it twice",
}

// documentedOperation is an operation of the OpenAPI document.
type documentedOperation struct {
	method, route string

	OperationID string
	RequestBody json.RawMessage
	Parameters  []struct {
		Name, In string
		Explode  *bool
		Schema   struct{ Type json.RawMessage }
	}
}

func documentedOperations(admin remote) map[string]documentedOperation {
	var doc struct {
		Paths map[string]map[string]documentedOperation
	}
	text, _ := admin.do(200, "GET", "/openapi.json", "")
	admin.s.must(json.Unmarshal([]byte(text), &doc))
	all := map[string]documentedOperation{}
	for route, methods := range doc.Paths {
		for method, op := range methods {
			op.method, op.route = strings.ToUpper(method), route
			if strings.HasPrefix(route, "/api/v1/") {
				all[op.OperationID] = op
			}
		}
	}
	return all
}

// effectCounter counts what a caller causes: log entries and test messages.
type effectCounter struct {
	proposals sync.Map
	count     atomic.Int32
}

var callersProposal = regexp.MustCompile(`"id":"([0-9a-f-]{36})","at":"[^"]+","by":"(?:token pipeline|pipeline-user)"`)

// note takes an applied entry. An ID that comes again has no effect.
func (c *effectCounter) note(entry []byte) {
	for _, found := range callersProposal.FindAllSubmatch(entry, -1) {
		_, known := c.proposals.LoadOrStore(string(found[1]), true)
		if !known {
			c.count.Add(1)
		}
	}
}

// respell writes a JSON object with its members in the reverse order of their names.
func respell(body string) string {
	var members map[string]json.RawMessage
	if json.Unmarshal([]byte(body), &members) != nil {
		return body
	}
	var parts []string
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(members))) {
		parts = append(parts, fmt.Sprintf("%q: %s", name, members[name]))
	}
	return "{ " + strings.Join(parts, ", ") + " }"
}

// keyTest sends the operations of a site twice.
type keyTest struct {
	safeWrites
	effects  *effectCounter
	untested map[string]documentedOperation
	// repeatStatus and repeatEffect are those of a repetition which cannot have the first reply. They are zero for most operations.
	repeatStatus int
	repeatEffect effect.Effect
}

func (t keyTest) twice(id string, request configWrite) (first answer) {
	delete(t.untested, id)
	key := []string{"Idempotency-Key", "run 4711 of " + id}
	before := t.effects.count.Load()
	first = t.send(0, request, key...)
	after, term := t.effects.count.Load(), t.term()
	if first.status >= 300 || after == before {
		t.Errorf("%s has had no effect: %+v", id, first)
		return first
	}
	request.body = respell(request.body)
	again := t.send(1, request, key...)
	if again.status != cmp.Or(t.repeatStatus, first.status) || again.effect != cmp.Or(t.repeatEffect, first.effect) || t.effects.count.Load() != after || t.term() != term {
		t.Errorf("%s: %+v, and then %+v with %d more effects", id, first, again, t.effects.count.Load()-after)
	}
	other := t.send(0, configWrite{method: "PUT", path: "scopes/OTHER", body: `{"id":"OTHER"}`}, key...)
	if other.status != 422 || !strings.Contains(other.body, operationfact.KeyIsTaken.Code) {
		t.Errorf("the key of %s was not refused for another request: %+v", id, other)
	}
	return first
}

// TestEveryKeyNamesOneOperation takes its routes from the OpenAPI document. It sends each operation twice
// with one key, at different managers and in different spellings, and then another request with that key.
func TestEveryKeyNamesOneOperation(t *testing.T) {
	tier.Lab(t)
	w := newSafeWrites(t)
	var token struct{ Token string }
	created, _ := w.managers[0].do(201, "POST", "tokens", `{"name":"pipeline","role":"admin"}`)
	w.managers[0].s.must(json.Unmarshal([]byte(created), &token))
	for i := range w.managers { // other tests run at the same time, so the entries need a name of their own
		w.managers[i].authorization = "Bearer " + token.Token
	}
	admin := w.managers[0]
	var effects effectCounter
	applyfault.Hook.Store(new(effects.note))
	defer applyfault.Hook.Store(nil)
	hook := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { effects.count.Add(1) }))
	defer hook.Close()

	keys := keyTest{safeWrites: w, effects: &effects, untested: documentedOperations(admin)}
	untested, twice := keys.untested, keys.twice
	for _, op := range configurationWrites(t, admin) {
		twice(op.OperationID, w.request(op, 0))
	}

	admin.do(200, "PUT", "channels/counted", fmt.Sprintf(`{"name":"counted","webhook":{"url":%q}}`, hook.URL))
	admin.do(200, "PUT", "monitors/called", `{"name":"called","on":"base","call":{"period":"24h"}}`)
	admin.s.putGroup(admin.s.leader(admin.at), "files")
	keys.sendPreparedRequests()
	values := map[string]string{"$HOOK": hook.URL, "$TOMORROW": time.Now().Add(24 * time.Hour).Format(time.RFC3339)}
	for _, r := range keyedRequests {
		leader := admin.s.leader(admin.at)
		values["$LEADER"], values["$STANDBY"] = string(leader), string(leader.Peer())
		request := configWrite{method: untested[r.id].method, path: r.path, body: r.body}
		for name, value := range values {
			request.path, request.body = strings.ReplaceAll(request.path, name, value), strings.ReplaceAll(request.body, name, value)
		}
		if r.id == "drill" || r.id == "switch" || r.id == "put-maintenance" {
			admin.s.awaitWord(admin.at, futago.RedundancyFull)
			request.path += "?wait=30s"
		}
		var reply struct{ ID, Batch string }
		_ = json.Unmarshal([]byte(twice(r.id, request).body), &reply) // most have neither
		values[map[string]string{"create-token": "$TOKEN", "start-session": "$SESSION", "order-runs": "$BATCH"}[r.id]] = cmp.Or(reply.ID, reply.Batch)
		delete(values, "")
	}

	for id, op := range untested {
		for _, p := range op.Parameters {
			if p.Name == "Idempotency-Key" && unkeyedOperations[id] == "" {
				t.Errorf("%s offers a key, and is neither sent nor in unkeyedOperations", id)
			}
		}
	}
}

// term returns the leader's.
func (t safeWrites) term() uint64 {
	s := t.managers[0].s
	st, err := s.status(s.leader(futago.MemberA))
	s.must(err)
	return st.Term
}

// TestNoPartOfARequestIsDropped repeats each query parameter of the OpenAPI document with another value,
// and sends a body to each operation that takes none.
func TestNoPartOfARequestIsDropped(t *testing.T) {
	admin := newAdmin(t)
	for id, op := range documentedOperations(admin) {
		path := pathParameter.ReplaceAllString(op.route, "$1/1")
		for _, p := range op.Parameters {
			isList := strings.Contains(string(p.Schema.Type), "array")
			if p.In != "query" || isList && (p.Explode == nil || *p.Explode) {
				continue
			}
			reply, _ := admin.do(422, op.method, path+"?"+url.Values{p.Name: {"1s", "2s"}}.Encode(), "")
			if !strings.Contains(reply, "expected one ") {
				t.Errorf("%s with two values of %s: %s", id, p.Name, reply)
			}
		}
		if op.RequestBody == nil {
			reply, _ := admin.do(422, op.method, path, `{"to":"b"}`)
			if !strings.Contains(reply, "takes no body") {
				t.Errorf("%s with a body: %s", id, reply)
			}
		}
	}
}

// awaited sends a request, and returns the outcome in its reply.
func (r remote) awaited(status int, method, path, body string, want futago.OperationOutcome) (p futago.Progress) {
	r.s.t.Helper()
	text, header := r.do(status, method, path, body)
	r.s.must(json.Unmarshal([]byte(text), &p))
	if p.Outcome != want || header.Get(outcomes.OutcomeHeader) != string(want) {
		r.s.t.Errorf("%s %s: got %s with %v, want %s", method, path, text, header, want)
	}
	return p
}

func TestOperationsCanBeAwaited(t *testing.T) {
	leader := newAdmin(t)
	s := leader.s
	standby := remote{s, leader.at.Peer(), leader.authorization}
	leader.do(200, "PUT", "nodes/n", `{"id":"n","platform":"linux"}`)
	leader.do(200, "PUT", "jobs/ask", `{"id":"ask","jobs":[{"id":"q","approval":{"question":"Go?"}}]}`)
	leader.do(200, "PUT", "channels/dead", `{"name":"dead","webhook":{"url":"http://127.0.0.1:1/"}}`)

	for verb, want := range map[string]futago.OperationOutcome{"approve": futago.OutcomeSucceeded, "deny": futago.OutcomeFailed} {
		asked := standby.awaited(201, "POST", "sessions?wait=30s", `{"unit":"ask"}`, futago.OutcomeNeedsPerson)
		_, id, _ := strings.Cut(asked.OutcomeURL, "=")
		standby.awaited(200, "POST", "sessions/"+id+"/operate?wait=30s", fmt.Sprintf(`{"job":"q","verb":%q}`, verb), want)
		leader.awaited(200, "GET", "sessions/"+id+"?wait=30s", "", want)
	}

	asked := standby.awaited(201, "POST", "sessions?wait=30s", `{"unit":"ask"}`, futago.OutcomeNeedsPerson)
	stopped := "sessions/" + outcomes.SessionOf(asked)
	standby.awaited(200, "POST", stopped+"/operate?wait=30s", `{"verb":"stop"}`, futago.OutcomeSucceeded)
	leader.awaited(200, "GET", stopped+"?wait=30s", "", futago.OutcomeFailed)

	run := standby.awaited(201, "POST", "runs?wait=100ms", `{"nodes":["n"],"command":"true"}`, futago.OutcomeRunning)
	var stopping sync.WaitGroup
	stopping.Go(func() { standby.awaited(200, "GET", run.OutcomeURL+"?wait=30s", "", futago.OutcomeFailed) })
	leader.do(204, "POST", "runs/"+strings.TrimPrefix(run.OutcomeURL, outcomes.RunsPath)+"/stop", `{}`)
	stopping.Wait()

	if p := leader.awaited(200, "POST", "channels/dead/test?wait=30s", "", futago.OutcomeFailed); p.OutcomeReason == "" {
		t.Error("a failed test has no reason")
	}
	leader.do(422, "POST", "switch?wait=1h", "")

	s.awaitWord(leader.at, futago.RedundancyFull)
	for range 2 { // the second finds it done
		leader.awaited(200, "POST", "switch?wait=30s", fmt.Sprintf(`{"to":%q}`, standby.at), futago.OutcomeSucceeded)
		if got := s.leader(standby.at); got != standby.at {
			t.Errorf("%s leads", got)
		}
	}
	s.awaitWord(leader.at, futago.RedundancyFull)
	until := time.Now().Add(time.Hour).Format(time.RFC3339)
	standby.awaited(200, "PUT", fmt.Sprintf("maintenance/%s?wait=30s", standby.at), fmt.Sprintf(`{"until":%q}`, until), futago.OutcomeSucceeded)
}

func TestLaterStartCanBeAwaited(t *testing.T) {
	leader := newAdmin(t)
	leader.await("status", newestVersion)
	standby := remote{leader.s, leader.at.Peer(), leader.authorization}
	leader.do(200, "PUT", "jobs/ask", `{"id":"ask","jobs":[{"id":"q","approval":{"question":"Go?"}}]}`)
	in := func(d time.Duration) string {
		return fmt.Sprintf(`{"unit":"ask","at":%q}`, time.Now().Add(d).Format(time.RFC3339))
	}
	triggerOf := func(p futago.Progress) string {
		name, _, _ := strings.Cut(strings.TrimPrefix(p.OutcomeURL, outcomes.LaterPath), "?")
		return "triggers/" + name
	}

	cancelled := standby.awaited(201, "POST", "sessions?wait=100ms", in(time.Hour), futago.OutcomeRunning)
	leader.do(200, "POST", triggerOf(cancelled)+"/operate", `{"verb":"cancel","comment":"not needed"}`)
	standby.awaited(200, "GET", cancelled.OutcomeURL+"&wait=30s", "", futago.OutcomeFailed)

	planned := leader.awaited(201, "POST", "sessions?wait=0s", in(3*time.Second), futago.OutcomeRunning)
	asked := standby.awaited(200, "GET", planned.OutcomeURL+"&wait=30s", "", futago.OutcomeNeedsPerson)
	leader.awaited(200, "POST", "sessions/"+outcomes.SessionOf(asked)+"/operate?wait=30s", `{"job":"q","verb":"approve"}`, futago.OutcomeSucceeded)
	leader.do(204, "DELETE", triggerOf(planned), "")
	leader.awaited(200, "GET", planned.OutcomeURL, "", futago.OutcomeSucceeded)
}

func TestListsHaveLinksAndTakeOn(t *testing.T) {
	admin := newAdmin(t)
	for _, id := range []string{"n1", "n2", "n3"} {
		admin.do(200, "PUT", "nodes/"+id, fmt.Sprintf(`{"id":%q,"platform":"linux"}`, id))
	}
	admin.do(200, "PUT", "scopes/TWO", `{"id":"TWO","nodes":["n1","n3"]}`)
	admin.do(201, "POST", "runs", `{"nodes":["n1","n2","n3"],"command":"true"}`)
	var nodes []string
	for path := "runs?on=TWO&limit=1"; path != ""; {
		text, header := admin.do(200, "GET", path, "")
		var page futago.RunPage
		admin.s.must(json.Unmarshal([]byte(text), &page))
		for _, r := range page.Runs {
			nodes = append(nodes, string(r.Facility))
		}
		path = strings.TrimSuffix(strings.TrimPrefix(header.Get("Link"), "<"), `>; rel="next"`)
	}
	slices.Sort(nodes)
	if fmt.Sprint(nodes) != "[n1 n3]" {
		t.Errorf("the pages have the runs on %v", nodes)
	}
	for _, list := range []string{"nodes", "agents", "events", "alerts", "runs", "monitor-status"} {
		admin.do(200, "GET", list+"?on=TWO", "")
	}
	admin.do(422, "GET", "runs?on=absent", "")
}

func TestTimelineLinksToItsNextPage(t *testing.T) {
	admin := newAdmin(t)
	for _, id := range []string{"n1", "n2", "n3"} {
		admin.do(200, "PUT", "nodes/"+id, fmt.Sprintf(`{"id":%q,"platform":"linux"}`, id))
	}
	read := func(path string) (all timeline.Page) {
		for path != "" {
			text, header := admin.do(200, "GET", path, "")
			var page timeline.Page
			admin.s.must(json.Unmarshal([]byte(text), &page))
			if !all.From.IsZero() && !page.From.Equal(all.From) {
				t.Fatalf("%s begins at %s, want %s", path, page.From, all.From)
			}
			all.From = page.From
			all.Entries = append(all.Entries, page.Entries...)
			path = strings.TrimSuffix(strings.TrimPrefix(header.Get("Link"), "<"), `>; rel="next"`)
		}
		return all
	}
	whole := read("timeline?kinds=change")
	paged := read("timeline?kinds=change&limit=1")
	if len(whole.Entries) < 3 || len(paged.Entries) != len(whole.Entries) {
		t.Errorf("the pages have %d of %d entries", len(paged.Entries), len(whole.Entries))
	}
}

func TestRepeatOfAnEndedMaintenanceFails(t *testing.T) {
	admin := newAdmin(t)
	admin.s.awaitWord(admin.at, futago.RedundancyFull)
	path := "maintenance/" + string(admin.at.Peer())
	body := fmt.Sprintf(`{"until":%q}`, time.Now().Add(time.Hour).Format(time.RFC3339))
	begin := func(want futago.OperationOutcome) {
		t.Helper()
		text, header := admin.do(200, "PUT", path+"?wait=30s", body, "Idempotency-Key", "patch day")
		if header.Get(outcomes.OutcomeHeader) != string(want) {
			t.Errorf("got %s, want %s", text, want)
		}
	}
	begin(futago.OutcomeSucceeded)
	begin(futago.OutcomeSucceeded)
	admin.do(204, "DELETE", path, "")
	begin(futago.OutcomeFailed)
	admin.do(404, "GET", path, "")
}
