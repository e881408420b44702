package notify

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
)

func TestChatNamesOrCountsEveryAlert(t *testing.T) {
	for alerts, counts := range map[int]bool{40: false, 200: true} {
		posts := make(chan string, 10)
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { posts <- string(must(io.ReadAll(r.Body))) }))
		var m alert.Message
		for i := range alerts {
			m.Alerts = append(m.Alerts, alert.Notice{ID: uint64(i + 1), Subject: alert.Subject{Name: fmt.Sprint("check", i)}, Priority: alert.Critical, Message: strings.Repeat("x", 500)})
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
