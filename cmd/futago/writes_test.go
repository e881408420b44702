package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
)

// oneWrite has the arguments of the commands that change something. The verbs set, edit and
// remove of a kind need no entry. $FILE has the text after the bar.
var oneWrite = map[string]string{
	"node set": "x --name n --scope A --var V=1", "scope set": "x --name n --add a,b --drop c", "node accept": "x",
	"repository import": "$FILE|nodes: [{id: x}]", "repository rules set": "$FILE|rules: []", "settings set": "$FILE|{}",
	"monitor add": "web-site x y --url http://127.0.0.1/ --set contains=c", "monitor dismiss": "t x", "monitor pause": "t x", "monitor resume": "t x", "monitor drop": "t x", "template update": "t",
	"monitor enable": "x", "monitor disable": "x", "monitor url": "x", "trigger pause": "--for 1h", "trigger resume": "", "trigger enable": "x", "trigger disable": "x",
	"rule add": "cisco", "mib upload": "$FILE|text", "display create": "x", "probe unload": "x p", "job queue": "x 1",
	"calendar import": "x $FILE|2030-01-01,New Year", "certificate load": "x $FILE $FILE|text", "edit": "node x",
	"discover accept": "1", "discover stop": "1", "series delete": "up --yes", "silence add": "--on x --for 1h",
	"alert acknowledge": "1 2", "alert unacknowledge": "1 2", "alert comment": "1 2 --comment c", "alert silence": "1 2 --for 1h",
	"alert unsilence": "1 2", "alert resolve": "1 2", "event show": "1 --confirm",
	"settings accept": "192.0.2.7", "user add": "x", "user disable": "x --keep-tokens", "user enable": "x", "user set": "x --role viewer", "user password": "x", "user remove": "x --revoke-tokens",
	"token create": "x", "token join": "", "token agent": "", "agent remove": "x", "agent tokens revoke": "x", "oidc end": "x",
	"runs stop": "x", "job retry": "x", "job accept": "x j", "job waive": "x --comment c",
	"session start": "x", "session hold": "x j", "session release": "x j", "session skip": "x j",
	"session stop": "x", "session end": "x j --value 0", "session approve": "x j", "session deny": "x j",
	"trigger hold": "x next", "trigger skip": "x next", "trigger release": "x next", "trigger cancel": "x next", "trigger move": "x next --to 2030-01-01T00:00:00Z", "trigger restore": "x next",
	"group start": "x", "group stop": "x", "group move": "x", "group clear": "x", "group allow": "a", "group bar": "a",
	"group pause": "x", "group continue": "x", "group hold": "x", "group release": "x",
	"lb drain": "s r", "lb enable": "s r", "fence confirm": "a --yes", "key rotate": "", "clock confirm": "a", "safe-mode end": "",
	"maintenance on": "", "maintenance off": "", "switch": "", "witness move": "--to fence:",
	"job add":      "x --on a --cron @daily --time-zone UTC true",
	"job set":      "$FILE|{id: x, jobs: [{id: j, approval: {question: q}}]}",
	"trigger set":  "$FILE|{name: x, start: {unit: u}, event: {pattern: p}}",
	"group set":    "$FILE|{name: x, resources: [{name: r, unit: {unit: r.service}}]}",
	"calendar set": "$FILE|{name: x, time_zone: UTC, rules: [{}]}",
}

// uncounted has the commands that TestEachCommandWritesOnce does not run, by their reason. It also
// skips the verbs list and show, and hidden commands, which are other spellings or not for people.
var uncounted = map[string]string{
	"it only reads, or runs a test that stores nothing": `agent packages, agent status, agent check, repository export, export,
		monitor offers, monitor uses, monitor template, monitor status, monitor test, rule shipped, rule test, event senders, probe events, guest devices, query, series top,
		report availability, report jobs, display link, profile shipped, profile test, snmp walk, alert scopes, alert why, channel test,
		job plan, job owed, job log, session log, trigger plan, winrm check, winrm identify, winrm query, winrm get, group why, group export,
		group template, group host, destination status, lb status, lb check, lb import, fence status, directory test, oidc test, oidc sessions, status, timeline,
		why, what-if, backup, diag, references, explain, completion, version, help`,
	"it works on this host": `demo, setup, init, join, container restore, container witness, witness invite, agent enrol, agent install,
		agent uninstall, group enable, group disable, sambamon, nfsmon, restore, recover, verify, seize, login, logout`,
	"it keeps its steps, and a second run completes the first":            "apply, import alertmanager, import hinemos, import prometheus, replay, purge",
	"it starts work on other hosts, and follows it":                       "run, job run, agent upgrade, discover scan, drill, winrm set, winrm invoke",
	"it stores the previous probe again if the guest rejects the new one": "probe load",
	"it uploads this host's time zone files, which a host may lack":       "tzdata load",
	"it needs a mirror with an outdated copy":                             "group accept-loss",
}

// stubManager answers on a manager's local socket, and records the requests.
type stubManager struct {
	dir string
	// object is the reply to a GET of one object.
	object string
	// answer, if set, can refuse a request with a status.
	answer func(*http.Request) int

	mu       sync.Mutex
	requests []stubRequest
	// stop ends the running command.
	stop func()
}

// maxStubRequests ends a command that waits for a state which the stub never reaches.
const maxStubRequests = 8

type stubRequest struct{ method, path, precondition, body string }

// stubReplies are the replies that a command needs in order to continue, by the request's path.
var stubReplies = map[string]string{
	"/api/v1/monitor-status": `{"statuses":[{"device":{"model":"m"}}]}`,
	"/api/v1/agents":         `[{"name":"x"}]`,
	"/api/v1/groups":         `[{"name":"x"}]`,
	"/api/v1/guests/x":       `{"name":"x","probes":[{"name":"p"}]}`,
	"/api/v1/status":         `{"member":"a","leader":"a"}`,
}

func newStubManager(t *testing.T) *stubManager {
	t.Setenv("HOME", t.TempDir()) // no saved login
	t.Setenv("XDG_CONFIG_HOME", t.TempDir())
	t.Setenv("FUTAGO_API", "")
	m := &stubManager{dir: t.TempDir()}
	l, err := new(net.ListenConfig).Listen(t.Context(), "unix", filepath.Join(m.dir, manager.SocketName))
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: m} //nolint:gosec // only this test connects
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = server.Close() })
	return m
}

func (m *stubManager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requests = append(m.requests, stubRequest{r.Method, r.URL.Path, r.Header.Get("If-Match") + r.Header.Get("If-None-Match"), string(body)})
	if len(m.requests) == maxStubRequests {
		m.stop()
	}
	status := http.StatusOK
	if m.answer != nil {
		status = m.answer(r)
	}
	reply := cmp.Or(stubReplies[r.URL.Path], "null")
	switch {
	case status != http.StatusOK:
		code := map[int]string{http.StatusNotFound: "not-found", http.StatusPreconditionFailed: "conflict"}[status]
		reply = fmt.Sprintf(`{"status":%d,"code":%q,"detail":"refused"}`, status, cmp.Or(code, "invalid"))
	case r.Method != http.MethodGet:
		w.Header().Set(effect.Header, string(effect.Changed))
	case strings.HasPrefix(r.URL.Path, "/api/v1/settings/"):
		w.Header().Set("ETag", `"1"`)
		reply = `{"revision":1}`
	case m.object != "" && stubReplies[r.URL.Path] == "" && kinds.At(filepath.Dir(r.URL.Path)) != nil:
		w.Header().Set("ETag", `"1"`)
		reply = m.object
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, reply)
}

// run executes a command line, and returns its exit code, its output and its requests.
func (m *stubManager) run(t *testing.T, line string) (code int, output string, _ []stubRequest) {
	var out strings.Builder
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	m.mu.Lock()
	m.stop = cancel
	m.mu.Unlock()
	code = run(ctx, append(strings.Fields(line), "--dir", m.dir), &out, &out)
	m.mu.Lock()
	defer m.mu.Unlock()
	requests := m.requests
	m.requests = nil
	return code, out.String(), requests
}

// leafCommands returns the commands that people can run, as their words.
func leafCommands(n *kong.Node, above string) (list []string) {
	for _, c := range n.Children {
		name := strings.TrimSpace(above + " " + c.Name)
		switch {
		case c.Hidden:
		case len(c.Children) == 0:
			list = append(list, name)
		default:
			list = append(list, leafCommands(c, name)...)
		}
	}
	return list
}

// kindOfNoun returns the kind of a top-level command, or nil.
func kindOfNoun(noun string) resource.Kind {
	return cli.KindNamed(cmp.Or(map[string]string{"oidc": "oidc-providers", "retention": "retention-policies"}[noun], noun))
}

// argumentsOf returns the arguments of a command that writes, and the object that it would read.
func argumentsOf(t *testing.T, command string) (arguments, object string, known bool) {
	noun, verb, _ := strings.Cut(command, " ")
	arguments, known = oneWrite[command]
	k := kindOfNoun(cmp.Or(map[string]string{"edit": "node"}[noun], noun))
	if k == nil {
		return arguments, "", known
	}
	info, name := k.Describe(), "x"
	examples := reflect.New(reflect.SliceOf(k.Type())).Elem()
	err := yamljson.ReadList([]byte(info.Example), examples)
	if err != nil {
		t.Fatalf("the example of %s: %v", info.Plural, err)
	}
	if examples.Len() > 0 && !known {
		first, _ := json.Marshal(examples.Index(0).Interface()) // without a name, the command fails
		name, _ = info.NameOf(first)
	}
	object = fmt.Sprintf("{%q:%q}", cmp.Or(info.Key, "name"), name)
	switch {
	case known:
		return arguments, object, true
	case verb == "set" && examples.Len() > 0:
		return "$FILE|" + info.Example, object, true
	}
	return name, object, verb == "edit" || verb == "remove"
}

// TestEachCommandWritesOnce counts the write requests of every command. One that writes back what it
// has read must name the revision.
func TestEachCommandWritesOnce(t *testing.T) {
	k, err := kong.New(&grammar{}, kong.Vars(vars()))
	if err != nil {
		t.Fatal(err)
	}
	commands := leafCommands(k.Model.Node, "")
	skipped := map[string]bool{}
	for _, list := range uncounted {
		for command := range strings.SplitSeq(list, ",") {
			skipped[strings.TrimSpace(command)] = true
		}
	}
	for _, command := range slices.Concat(slices.Collect(maps.Keys(skipped)), slices.Collect(maps.Keys(oneWrite))) {
		if !slices.Contains(commands, command) {
			t.Errorf("%q is listed, but is no command", command)
		}
	}
	m := newStubManager(t)
	for _, command := range commands {
		arguments, object, known := argumentsOf(t, command)
		reads := strings.HasSuffix(command, " list") || strings.HasSuffix(command, " show")
		switch {
		case skipped[command] || reads && !known:
		case known:
			m.object = object
			checkOneWrite(t, m, command, arguments)
		default:
			t.Errorf("%s is in neither oneWrite nor uncounted", command)
		}
	}
}

func checkOneWrite(t *testing.T, m *stubManager, command, arguments string) {
	arguments, text, _ := strings.Cut(arguments, "|")
	file := filepath.Join(m.dir, "input.yaml")
	err := os.WriteFile(file, []byte(cmp.Or(text, "a long password")+"\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	terminal := os.Stdin
	defer func() { os.Stdin = terminal }()
	os.Stdin, err = os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer os.Stdin.Close()
	if strings.HasSuffix(command, "edit") {
		// The stored object has a field that its kind lacks, and the editor removes it.
		t.Setenv("VISUAL", "sed -i /obsolete/d")
		m.object = strings.TrimSuffix(m.object, "}") + `,"obsolete":1}`
	}
	_, output, requests := m.run(t, command+" "+strings.ReplaceAll(arguments, "$FILE", file))
	writes := slices.DeleteFunc(slices.Clone(requests), func(r stubRequest) bool {
		return r.method == http.MethodGet || strings.Contains(r.body, `"dry_run":true`)
	})
	if len(writes) != 1 {
		t.Errorf("%s sent %d writes: %v\n%s", command, len(writes), requests, output)
		return
	}
	write := writes[0]
	earlier := requests[:slices.Index(requests, write)]
	readBefore := slices.ContainsFunc(earlier, func(r stubRequest) bool { return r.path == write.path })
	if write.method == http.MethodPut && readBefore && write.precondition == "" {
		t.Errorf("%s writes back %s without a precondition", command, write.path)
	}
	if (command == "node set" || command == "scope set") && len(requests) > 1 {
		t.Errorf("%s sent %v", command, requests)
	}
}

func TestEffectInWordsAndJSON(t *testing.T) {
	m := newStubManager(t)
	for line, want := range map[string]string{
		"trigger disable x":         "Trigger x is disabled. (changed)\n",
		"trigger disable x -o json": "{\n  \"effect\": \"changed\"\n}\n",
		"node set x -o json":        "{\n  \"differences\": null,\n  \"effect\": \"changed\"\n}\n",
	} {
		_, got, _ := m.run(t, line)
		if got != want {
			t.Errorf("%s printed %q, want %q", line, got, want)
		}
	}
}
