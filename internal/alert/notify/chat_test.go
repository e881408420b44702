package notify

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	neighbour "github.com/futago/futago/internal/host/peer"
)

func TestChatNamesOrCountsEveryAlert(t *testing.T) {
	for alerts, counts := range map[int]bool{40: false, 200: true} {
		posts := make(chan string, 10)
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { posts <- string(must(io.ReadAll(r.Body))) }))
		var m alert.Message
		for i := range alerts {
			m.Alerts = append(m.Alerts, alert.Notice{ID: uint64(i + 1), Name: fmt.Sprint("check", i), Priority: alert.Critical, Message: strings.Repeat("x", 500)})
		}
		err := new(Sender).Send(t.Context(), channel(t, "{webhook: {preset: slack, url: '"+server.URL+"'}}"), m)
		server.Close()
		close(posts)
		if err != nil || len(posts) > maxChatPosts {
			t.Fatalf("%d alerts: got %d posts, %v", alerts, len(posts), err)
		}
		var all strings.Builder
		for post := range posts {
			all.WriteString(post)
		}
		unnamed := alerts - strings.Count(all.String(), `\n[CRITICAL] check`)
		if counts != (unnamed > 0) || counts != strings.Contains(all.String(), fmt.Sprint("and ", unnamed, " more; see")) {
			t.Errorf("%d of %d alerts are unnamed; want them counted: %t", unnamed, alerts, counts)
		}
	}
}

func TestNewProblemHeadsAnAcknowledgement(t *testing.T) {
	got := headline([]alert.Notice{{Priority: alert.Critical, Reason: alert.Acknowledged}, {Priority: alert.Warning, Reason: "new"}})
	if got != 1 {
		t.Errorf("notice %d heads the message, want the new problem", got)
	}
}

func TestLongSlackPostKeepsItsLinks(t *testing.T) {
	const link, ackLink = "https://console.test/alerts/1", "https://console.test/ack/1"
	for _, alerts := range []int{1, 25, 200} {
		posts := make(chan string, 10)
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { posts <- string(must(io.ReadAll(r.Body))) }))
		var m alert.Message
		for i := range alerts {
			subject := alert.Subject{Name: fmt.Sprint("check", i)}
			m.Alerts = append(m.Alerts, alert.Notice{ID: uint64(i + 1), Subject: subject, Priority: alert.Critical, Message: strings.Repeat("x", 4000)})
			m.Alerts[i].Link = link
		}
		c := channel(t, "{acknowledge: true, webhook: {preset: slack, url: '"+server.URL+"'}}")
		err := new(Sender).SendWithLinks(t.Context(), c, m, func(*alert.Notice, string) string { return ackLink })
		server.Close()
		close(posts)
		if err != nil || len(posts) == 0 {
			t.Fatalf("%d alerts: got %d posts, %v", alerts, len(posts), err)
		}
		for post := range posts {
			if !strings.Contains(post, link) || !strings.Contains(post, ackLink) {
				t.Errorf("%d alerts: a post ends with %q", alerts, post[max(0, len(post)-200):])
			}
		}
	}
}

func TestSlacksThrottleIsNoOutage(t *testing.T) {
	reply := httptest.NewRecorder()
	_, _ = reply.WriteString(`{"ok":false,"error":"ratelimited"}`)
	res := reply.Result()
	defer res.Body.Close()
	f := judgeReply(channel(t, "{webhook: {preset: slack, url: 'http://slack.test/'}}"), res)
	if f == nil || f.Verdict != neighbour.Busy {
		t.Errorf("got %+v", f)
	}
}
