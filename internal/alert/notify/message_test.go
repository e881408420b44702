package notify

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
)

func recovery() alert.Message {
	since := time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)
	return alert.Message{ID: "m-2", Status: alert.Resolved, At: since.Add(2 * time.Hour), Alerts: []alert.Notice{{
		ID: 12, Source: alert.FromMonitor, Name: "disk", Node: "db1", Key: "/var", Priority: alert.OK, Previous: alert.Critical,
		Message: "used_percent is 40%", Since: since, EndedAt: since.Add(95 * time.Minute), Reason: alert.Resolved,
		Link: "https://futago.example/alerts/12", NodeName: "Orders", Address: "192.0.2.5", Description: "Data disk", Runbook: "https://wiki.example/disk", FirstMessage: "m-1",
	}}}
}

func TestDefaultText(t *testing.T) {
	for settings, want := range map[string]string{
		"time_zone: UTC": `[OK] disk [/var] on db1: used_percent is 40%, after 1 h 35 min
OK: disk [/var] on db1
used_percent is 40%
Node: db1 (Orders, 192.0.2.5)
Since: 2027-01-04 08:00:00 UTC
Ended: 2027-01-04 09:35:00 UTC, after 1 h 35 min
About: Data disk
Runbook: https://wiki.example/disk
Alert 12, resolved: https://futago.example/alerts/12`,
		"time_zone: Asia/Tokyo, language: ja": `【復旧】db1: disk [/var]: used_percent is 40%（継続時間 1時間35分）
復旧: disk [/var]
used_percent is 40%
ノード: db1 (Orders, 192.0.2.5)
発生: 2027-01-04 17:00:00 JST
終了: 2027-01-04 18:35:00 JST（継続時間 1時間35分）
説明: Data disk
対応手順: https://wiki.example/disk
アラート 12、復旧: https://futago.example/alerts/12`,
	} {
		l := must(channel(t, "{command: {run: x}, "+settings+"}").compose(recovery()))
		if got := l.Subject + "\n" + strings.TrimSpace(l.Text); got != want {
			t.Errorf("%s:\n%s", settings, got)
		}
	}
	over := recovery()
	over.Alerts[0].Priority, over.Alerts[0].Reason = alert.Critical, "new"
	if l := must(new(Channel).compose(over)); l.Subject != "[CRITICAL, OVER] disk [/var] on db1: used_percent is 40%" || !strings.HasPrefix(l.Text, "CRITICAL (already over)") {
		t.Errorf("a problem that is over: %s\n%s", l.Subject, l.Text)
	}
}

func TestRepeatHasItsOwnTime(t *testing.T) {
	m := recovery()
	m.Alerts[0].Reason, m.Alerts[0].ChangedAt = "again", m.Alerts[0].EndedAt
	if l := must((&Channel{TimeZone: "UTC"}).compose(m)); !strings.Contains(l.Text, "08:00:00 UTC\nAgain: 2027-01-04 09:35:00 UTC\n") {
		t.Error(l.Text)
	}
}

func TestSubjectOfMixedMessage(t *testing.T) {
	notice := func(name string, p alert.Priority) alert.Notice {
		return alert.Notice{Name: name, Priority: p}
	}
	over, ok := notice("over", alert.Critical), notice("ok", alert.OK)
	over.EndedAt = recovery().Alerts[0].EndedAt
	lost := notice("lost", alert.Warning)
	lost.NoData = true
	for want, list := range map[string][]alert.Notice{
		"[WARNING, NO DATA] lost":          {lost},
		"[CRITICAL] load and 2 more":       {over, notice("load", alert.Critical), notice("disk", alert.Warning)},
		"[WARNING] disk and 1 more":        {over, notice("disk", alert.Warning)},
		"[CRITICAL, OVER] over and 1 more": {over, ok},
		"[REMOVED] gone and 1 more":        {ok, notice("gone", alert.Removed)},
		"[INFO] news and 1 more":           {ok, notice("news", alert.Info)},
		"[OK] ok and 1 more":               {ok, ok},
	} {
		if l := must(new(Channel).compose(alert.Message{Alerts: list})); l.Subject != want || l.Text[:2] != want[1:3] || l.Alert.Name != list[0].Name {
			t.Errorf("subject %q, want %q; the worst alert is %s", l.Subject, want, l.Alert.Name)
		}
	}
}

func TestMailHeaders(t *testing.T) {
	c := channel(t, "{time_zone: Asia/Tokyo, mail: {servers: 'x:25', from: f@example.com, to: a@example.com, cc: b@example.com}}")
	var out strings.Builder
	must(must(c.Mail.message(must(c.compose(recovery())))).WriteTo(&out))
	for _, want := range []string{"Cc: <b@example.com>", "In-Reply-To: <m-1@example.com>", "References: <m-1@example.com>", "Message-ID: <m-2@example.com>", "19:00:00 +0900"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %s in\n%s", want, &out)
		}
	}
	if a, b := qualified("futago-a", "example.com"), qualified("a.example.org", "example.com"); a != "futago-a.example.com" || b != "a.example.org" {
		t.Errorf("greetings %s and %s", a, b)
	}
}

func TestFoldedSubjectKeepsItsNode(t *testing.T) {
	const key = "node=web1,severity=warning,env=prod,instance=192.0.2.50:9100,job=node"
	c, m := channel(t, "{mail: {servers: 'x:25', from: f@example.com, to: a@example.com}}"), recovery()
	m.Alerts[0].Name, m.Alerts[0].Key, m.Alerts[0].Node = "Mem", key, "web1"
	var out strings.Builder
	must(must(c.Mail.message(must(c.compose(m)))).WriteTo(&out))
	if got := must(mail.ReadMessage(strings.NewReader(out.String()))).Header.Get("Subject"); !strings.Contains(got, "] Mem ["+key+"] on web1: ") {
		t.Errorf("got %q", got)
	}
}

func TestSlackKeepsTheTemplatesMarkup(t *testing.T) {
	bodies := make(chan []byte, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { bodies <- must(io.ReadAll(r.Body)) }))
	defer server.Close()
	m := recovery()
	m.Alerts[0].Message = "<!everyone> a&b"
	c := channel(t, "{subject: '<!channel>', text: '<{{.Alert.Link}}|open> {{.Alert.Message}}', webhook: {preset: slack, url: '"+server.URL+"'}}")
	if err := new(Sender).Send(t.Context(), c, m); err != nil {
		t.Fatal(err)
	}
	var got struct{ Text string }
	if err := json.Unmarshal(<-bodies, &got); err != nil || got.Text != "<!channel>\n<https://futago.example/alerts/12|open> &lt;!everyone&gt; a&amp;b" {
		t.Errorf("got %q, %v", got.Text, err)
	}
}

func TestChatCallsANodeByItsName(t *testing.T) {
	bodies := make(chan []byte, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { bodies <- must(io.ReadAll(r.Body)) }))
	defer server.Close()
	m := recovery()
	n := &m.Alerts[0]
	n.Name, n.Key, n.Node, n.NodeName, n.Address = "web-page", "", "r-d", "R&D <社内>", ""
	for wording, want := range map[string][]string{
		"":                                 {"] web-page on R&amp;D &lt;社内&gt;: ", "Node: R&amp;D &lt;社内&gt; (r-d)\n"},
		"subject: 'on {{.Alert.Node}}!', ": {"on r-d!\n"},
	} {
		c := channel(t, "{"+wording+"webhook: {preset: slack, url: '"+server.URL+"'}}")
		if err := new(Sender).Send(t.Context(), c, m); err != nil {
			t.Fatal(err)
		}
		var got struct{ Text string }
		err := json.Unmarshal(<-bodies, &got)
		for _, part := range want {
			if err != nil || !strings.Contains(got.Text, part) {
				t.Errorf("got %q, %v; want %q in it", got.Text, err, part)
			}
		}
	}
}

func TestRefusalHasItsCause(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusGone)
		switch parts := strings.Split(r.URL.Path, "/"); parts[1] {
		case "archived":
			fmt.Fprint(w, "channel_is_archived")
		case "page":
			fmt.Fprint(w, "<html>", r.URL.Path)
		default:
			fmt.Fprintf(w, `{"path":%q,"hook":%q,"key":%q,"token":%q}`, r.URL.Path, parts[2], r.URL.Query().Get("k"), strings.Fields(r.Header.Get("Authorization"))[1])
		}
	}))
	defer server.Close()
	for path, want := range map[string]string{
		"/archived":                          "the receiver replied 410 Gone: channel_is_archived",
		"/page":                              "the receiver replied 410 Gone",
		"/echo/path-secret-1?k=query-secret": `the receiver replied 410 Gone: {"path":"********","hook":"********","key":"********","token":"********"}`,
	} {
		if err := send(t, "webhook: {url: '"+server.URL+path+"', headers: {Authorization: Bearer abc1}}"); fmt.Sprint(err) != want {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestSyslogFramingAndClosedPort(t *testing.T) {
	l := listen(t)
	if err := send(t, "syslog: {protocol: tcp, framing: newline, address: '"+l.Addr().String()+"'}"); err != nil {
		t.Fatal(err)
	}
	if got := string(must(io.ReadAll(must(l.Accept())))); !strings.HasPrefix(got, "<132>1 ") || strings.Index(got, "\n") != len(got)-1 {
		t.Errorf("got %q", got)
	}
	closed := must(new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0"))
	_ = closed.Close()
	if err := send(t, "syslog: {address: '"+closed.LocalAddr().String()+"'}"); !strings.Contains(fmt.Sprint(err), "refused") {
		t.Errorf("a closed UDP port: %v", err)
	}
}

func TestTextsDateAProblemFromItsFirstCheck(t *testing.T) {
	first := time.Date(2027, 1, 4, 3, 0, 0, 0, time.UTC)
	n := alert.Notice{FirstSeen: first, Since: first.Add(77 * time.Second)}
	if got := n.Began(); !got.Equal(first) {
		t.Errorf("it began at %s, want %s", got, first)
	}
}
