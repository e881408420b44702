package notify

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestJudgeReplyWithStatusOK(t *testing.T) {
	const html = "text/html; charset=utf-8"
	for _, c := range []struct {
		preset, contentType, body string
		accepted                  bool
	}{
		{"slack", html, "ok", true},
		{"slack", html, "", true},
		{"slack", html, `{"result": "success", "msg": ""}`, true},
		{"slack", jsonType, `{"errcode":0,"errmsg":"ok"}`, true},
		{"slack", "text/plain", "Message sent", true},
		{"alertmanager", html, "Alert received", true},
		{"", html, "Access denied by policy", true},
		{"teams", "text/plain", "1", true},
		{"slack", html, "Access denied by policy", false},
		{"slack", jsonType, `{"result":"error","msg":"bad"}`, false},
		{"slack", jsonType, `{"errcode":40001,"errmsg":"invalid credential"}`, false},
		{"teams", "text/plain", "Summary or Text is required.", false},
		{"teams", "text/plain", "Bad payload received by generic incoming webhook.", false},
	} {
		res := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {c.contentType}}, Body: io.NopCloser(strings.NewReader(c.body))}
		channel := &Channel{Webhook: &Webhook{Preset: c.preset}}
		if got := judgeReply(channel, res); (got == nil) != c.accepted {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
