package notify

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/leodido/go-syslog/v4/rfc5424"

	"github.com/futago/futago/internal/alert"
	neighbour "github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/resource/yamljson"
)

const hostile = "障害\"}\r\nBcc: x@example.com <!channel> $(echo x) {{.ID}}"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func channel(t *testing.T, text string) *Channel {
	t.Helper()
	c := must(yamljson.ReadOne[Channel]([]byte(text)))
	if err := c.validate(); err != nil {
		t.Fatal(err)
	}
	return &c
}

func message() alert.Message {
	m := sample("ops")
	m.ID, m.Alerts[0].Key, m.Alerts[0].Message = "m-1", hostile, hostile
	return m
}

func send(t *testing.T, text string) error {
	t.Helper()
	return new(Sender).Send(t.Context(), channel(t, text), message())
}

func TestValidate(t *testing.T) {
	for text, want := range map[string]string{
		`{command: {run: x}, text: '{{printf "%99999d" 1}}'}`: "over 16 KiB",
		`{name: x}`:                                                            "exactly one",
		`{command: {run: x}, job: {unit: u}}`:                                  "exactly one",
		`{webhook: {url: "ftp://x"}}`:                                          "webhook.url:",
		`{webhook: {url: "http://x", headers: {a: "b\nc"}}}`:                   "webhook.headers:",
		`{webhook: {url: "http://x", body: "{\n\"a\": \"{{.Nope}}\"}"}}`:       "webhook.body: line 2:",
		`{webhook: {url: "http://x", body: "{\n\n\"a\": {{.ID}}}"}}`:           "webhook.body: line 3:",
		`{command: {run: x}, text: "a\n{{.Alert.Nope}}"}`:                      "text:2:",
		`{command: {run: x}, text: "a\n\n{{if 1}}{{range 99}}{{end}}{{end}}"}`: "text:3:",
		`{mail: {servers: x, from: a@b, to: a@b}}`:                             "mail.servers:",
		`{mail: {servers: "x:25", from: a@b, to: nobody}}`:                     "mail.to:",
	} {
		c := must(yamljson.ReadOne[Channel]([]byte(text)))
		if err := c.validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestWebhook(t *testing.T) {
	bodies := make(chan []byte, 2)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/busy":
			w.Header().Set("Retry-After", "7")
			w.WriteHeader(http.StatusTooManyRequests)
		case "/moved":
			http.Redirect(w, r, "/", http.StatusFound)
		default:
			bodies <- must(io.ReadAll(r.Body))
		}
	}))
	defer server.Close()
	hook := func(path, more string) string { return "webhook: {url: '" + server.URL + path + "', " + more + "}" }
	quoted := string(must(json.Marshal(hostile)))
	for settings, want := range map[string]string{
		"": `"name":"test","node":"","key":` + quoted + `,"priority":"warning","message":` + quoted,
		`body: '{"a": ["{{.Alert.Message}}", 1, ""]}'`: `{"a":[` + quoted + `,1,""]}`,
		"preset: slack": `\u0026lt;!channel\u0026gt;`,
		"preset: teams": `"type":"TextRun","text":"WARNING: test [障害\"}`,
	} {
		if err := send(t, hook("/", settings)); err != nil {
			t.Fatal(err)
		}
		if got := <-bodies; !json.Valid(got) || !bytes.Contains(got, []byte(want)) {
			t.Errorf("%s: got %s", settings, got)
		}
	}

	if _, err := new(Sender).Test(t.Context(), channel(t, hook("/", "preset: pagerduty, routing_key: k")), ""); err != nil {
		t.Fatal(err)
	}
	var first, second map[string]any
	err := errors.Join(json.Unmarshal(<-bodies, &first), json.Unmarshal(<-bodies, &second))
	if err != nil || first["routing_key"] != "k" || first["event_action"] != "trigger" || second["event_action"] != "resolve" || first["dedup_key"] != second["dedup_key"] {
		t.Errorf("got %v and %v, %v", first, second, err)
	}

	if f, ok := errors.AsType[*Failure](send(t, hook("/busy", ""))); !ok || f.Verdict == neighbour.Refused || f.RetryAfter != 7*time.Second {
		t.Errorf("got %+v", f)
	}
	if send(t, hook("/moved", "")) == nil {
		t.Error("a redirect counts as delivered")
	}
	server.Close()
	if err := send(t, hook("/token", "")); err == nil || strings.Contains(err.Error(), "token") {
		t.Errorf("got %v", err)
	}
}

func TestCommand(t *testing.T) {
	file := filepath.Join(t.TempDir(), "out")
	if err := send(t, `command: {run: '(echo "$FUTAGO_MESSAGE"; cat) >$OUT', env: {OUT: `+file+`}}`); err != nil {
		t.Fatal(err)
	}
	if got := string(must(os.ReadFile(file))); !strings.HasPrefix(got, strings.Replace(hostile, "\r\n", " ", 1)+"\n"+`{"id":"m-1"`) {
		t.Error(got)
	}
	if err := send(t, `command: {run: 'test "$FUTAGO_BASE_NAME" = "$FUTAGO_NAME" && test -n "$FUTAGO_DETAIL"'}`); err != nil {
		t.Error(err)
	}
	if err := send(t, `command: {run: 'echo bad $KEY >&2; exit 3', env: {KEY: hunter2}}`); err == nil || err.Error() != "exit status 3: bad ********" {
		t.Errorf("got %v", err)
	}
	if err := send(t, `{timeout: 50ms, command: {run: 'sleep 600 | cat'}}`); err == nil || !strings.Contains(err.Error(), "deadline") {
		t.Errorf("got %v", err)
	}
}

func listen(t *testing.T) net.Listener {
	l := must(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func TestSyslog(t *testing.T) {
	l := listen(t)
	if err := send(t, "syslog: {protocol: tcp, address: '"+l.Addr().String()+"'}"); err != nil {
		t.Fatal(err)
	}
	count, line, _ := bytes.Cut(must(io.ReadAll(must(l.Accept()))), []byte(" "))
	m := must(rfc5424.NewParser().Parse(line)).(*rfc5424.SyslogMessage)
	if !bytes.Equal(count, must(json.Marshal(len(line)))) || *m.Priority != 132 || *m.MsgID != "m-1" || bytes.ContainsAny(line, "\r\n") {
		t.Errorf("got %s %q", count, line)
	}
}

func FuzzRenderJSON(f *testing.F) {
	f.Add(fmt.Sprintf(teamsBody, teamsLink), hostile)
	f.Add(`["\\","{{define \"x\"}}{{end}}",""]`, "")
	f.Fuzz(func(t *testing.T, doc, text string) {
		if out, err := (&letter{Text: text}).renderJSON(doc); err == nil && !json.Valid(out) {
			t.Errorf("got %s", out)
		}
	})
}
