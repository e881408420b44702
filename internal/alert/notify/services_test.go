package notify

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/alert"
)

type chatRequest struct {
	query url.Values
	body  string
	// text is what the service would show.
	text string
}

func sendToService(t *testing.T, preset string, notices ...alert.Notice) (posts []chatRequest) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		p := chatRequest{query: r.URL.Query(), body: string(must(io.ReadAll(r.Body)))}
		var doc struct{ Text, Content string }
		switch r.Header.Get("Content-Type") {
		case jsonType:
			if err := json.Unmarshal([]byte(p.body), &doc); err != nil {
				t.Error(err)
			}
			p.text = doc.Text + doc.Content
		case "application/x-www-form-urlencoded":
			p.text = must(url.ParseQuery(p.body)).Get("body")
		default:
			p.text = p.body
		}
		posts = append(posts, p)
	}))
	c := channel(t, fmt.Sprintf("{webhook: {preset: %s, url: '%s/hook?chat_id=-7', headers: {X-ChatWorkToken: secret}}}", preset, server.URL))
	err := new(Sender).Send(t.Context(), c, alert.Message{Alerts: notices})
	server.Close()
	if err != nil {
		t.Fatal(err)
	}
	return posts
}

func TestServicesKeepDeviceTextInert(t *testing.T) {
	const link = "https://[2001:db8::1]:8443/alerts/1"
	n := alert.Notice{
		ID: 1, Name: "link", Priority: alert.Critical,
		Message: "down\n```\n</pre> [/code] [toall] [To:1] <users/all> <!channel> <a|b> @everyone",

		Link: link,
	}
	for preset, want := range map[string]struct{ markup, body, query string }{
		"discord":     {"", `"allowed_mentions":{"parse":[]}`, "wait"},
		"mattermost":  {"<", `"text":`, ""},
		"google-chat": {"<", `"text":`, ""},
		"telegram":    {"<users/all>", `"chat_id":"-7"`, ""},
		"chatwork":    {"[", "body=", ""},
		"ntfy":        {"", "@everyone", "title"},
	} {
		p, s := sendToService(t, preset, n)[0], chatServices[preset]
		inside, opened := strings.CutPrefix(p.text, s.open)
		if s.close != "" {
			inside, _, _ = strings.Cut(inside, strings.TrimSpace(s.close))
		}
		if !opened || !strings.Contains(inside, "@everyone") || !strings.HasSuffix(p.text, link) {
			t.Errorf("%s: want the whole message in one block, and then the link:\n%s", preset, p.text)
		}
		if want.markup != "" && strings.Contains(inside, want.markup) {
			t.Errorf("%s: the text has the markup %s", preset, want.markup)
		}
		if !strings.Contains(p.body, want.body) || want.query != "" && !p.query.Has(want.query) {
			t.Errorf("%s: got %s with %v, want %s with %s", preset, p.body, p.query, want.body, want.query)
		}
	}
}

func TestServicesStayWithinTheirLimits(t *testing.T) {
	var notices []alert.Notice
	for i := range 30 {
		notices = append(notices, alert.Notice{
			ID: uint64(i + 1), Name: fmt.Sprint("check", i), Priority: alert.Critical,
			Message: strings.Repeat("障", 340), Detail: strings.Repeat("x", 5000),
		})
		notices[i].Link = "https://futago.example/alerts/1"
	}
	for preset, limit := range map[string]int{"discord": 2000, "telegram": 4096, "ntfy": 4096, "mattermost": 4000, "google-chat": 32000, "chatwork": 65535} {
		all := ""
		for _, p := range append(sendToService(t, preset, notices[0]), sendToService(t, preset, notices...)...) {
			all += p.text
			if len(p.text) > limit {
				t.Errorf("%s: a post has %d bytes, want at most %d", preset, len(p.text), limit)
			}
		}
		if !strings.Contains(all, "check29:") {
			t.Errorf("%s: the last alert is not named", preset)
		}
	}
}

// Google Chat's limit is on the whole message, and JSON needs six bytes for some characters.
func TestGoogleChatBodyFitsWhenEscaped(t *testing.T) {
	for _, c := range []string{"<", ">", "&"} {
		n := alert.Notice{ID: 1, Name: "link", Priority: alert.Critical, Message: strings.Repeat(c, 5000)}
		p := sendToService(t, "google-chat", n)[0]
		if len(p.body) > 32000 {
			t.Errorf("a message of %s has %d bytes", c, len(p.body))
		}
	}
}

func TestGoogleChatGetsOnePostASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m alert.Message
		for i := range 60 {
			m.Alerts = append(m.Alerts, alert.Notice{
				ID: uint64(i + 1), Name: fmt.Sprint("check", i), Priority: alert.Critical, Message: strings.Repeat("x", 1000),
			})
		}
		var times []time.Time
		s := Sender{Dial: func(context.Context, string, string) (net.Conn, error) {
			times = append(times, time.Now())
			client, server := net.Pipe()
			go func() {
				defer server.Close()
				_, _ = io.Copy(io.Discard, must(http.ReadRequest(bufio.NewReader(server))).Body)
				_, _ = io.WriteString(server, "HTTP/1.1 204 No Content\r\n\r\n")
			}()
			return client, nil
		}}
		if err := s.Send(t.Context(), channel(t, "{webhook: {preset: google-chat, url: 'http://chat.test/'}}"), m); err != nil {
			t.Fatal(err)
		}
		if len(times) < 2 {
			t.Fatalf("got %d posts, want several", len(times))
		}
		for i := 1; i < len(times); i++ {
			gap := times[i].Sub(times[i-1])
			if gap != time.Second {
				t.Errorf("post %d follows after %v", i+1, gap)
			}
		}
	})
}

func TestServicesNeedTheirAddressing(t *testing.T) {
	for _, preset := range []string{"telegram", "chatwork"} {
		w := Webhook{URL: "https://chat.example/", Preset: preset}
		if w.validate() == nil {
			t.Errorf("%s is accepted without its chat or token", preset)
		}
	}
}

func TestWebhookBodyIsEscapedForItsType(t *testing.T) {
	for contentType, c := range map[string]struct{ body, want string }{
		"application/x-www-form-urlencoded": {"to=1&text={{.Alert.Message}}", "to=1&text=a%26b%3D%3Cc%3E"},
		"application/xml":                   {"<sms>{{.Alert.Message}}</sms>", "<sms>a&amp;b=&lt;c&gt;</sms>"},
	} {
		var got string
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			got = r.Header.Get("Content-Type") + " " + string(must(io.ReadAll(r.Body)))
		}))
		to := channel(t, fmt.Sprintf("{webhook: {url: %q, headers: {Content-Type: %q}, body: %q}}", server.URL, contentType, c.body))
		err := new(Sender).Send(t.Context(), to, alert.Message{Alerts: []alert.Notice{{Priority: alert.Critical, Message: "a&b=<c>"}}})
		server.Close()
		if err != nil || got != contentType+" "+c.want {
			t.Errorf("got %s, %v", got, err)
		}
	}
}
