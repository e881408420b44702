package notify

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	neighbour "github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/text/lazy"
)

// slackErrors are the texts with which an incoming webhook of Slack refuses a message.
var slackErrors = []string{
	"action_prohibited", "channel_is_archived", "channel_not_found", "invalid_payload", "invalid_token", "no_active_hooks", "no_service",
	"no_service_id", "no_team", "no_text", "posting_to_general_channel_denied", "team_disabled", "too_many_attachments", "user_not_found",
}

// teamsError is how a connector of Teams reports a failure, with the status 200. It may name the real status.
var teamsError = lazy.MustCompile(`(?s)^.*Teams endpoint returned HTTP error (\d{3})|^Webhook message delivery failed|^Summary or Text is required|^Bad payload received`)

// saysThrottled matches how Slack and WeCom report their rate limits with the status 200.
var saysThrottled = lazy.MustCompile(`"error"\s*:\s*"rate_?limited"|"errcode"\s*:\s*45009\b`)

// knowsService reports whether a channel posts to a service whose replies are documented.
// Other receivers may put almost anything into the body of a success.
func (c *Channel) knowsService() bool {
	hasPreset := c.Webhook != nil && c.Webhook.Preset != ""
	return hasPreset || c.Alertmanager != nil
}

// isProxyNotice reports whether the reply of a chat or pager service is a sentence that is labelled as HTML.
// Slack gives that label to its "ok", and home-made receivers of Alertmanager's webhooks to any text.
func isProxyNotice(c *Channel, header http.Header, text string) bool {
	isService := c.Webhook != nil && c.Webhook.Preset != "alertmanager"
	isHTML := strings.HasPrefix(strings.ToLower(header.Get("Content-Type")), "text/html")
	isSentence := len(strings.Fields(text)) > 1 && !json.Valid([]byte(text))
	return isService && isHTML && isSentence
}

// judgeReply returns nil if a reply says that the message was accepted. It demands no particular
// body, because servers that imitate a service rarely imitate that too.
func judgeReply(c *Channel, res *http.Response) *Failure {
	status := res.StatusCode
	isSuccess := status/100 == 2
	if isSuccess && c.Heartbeat != nil {
		return nil
	}
	body, _ := io.ReadAll(io.LimitReader(res.Body, maxReply)) // what has arrived is judged
	text := strings.TrimSpace(string(body))
	err := fmt.Errorf("the receiver replied %d %s%s", status, http.StatusText(status), causeOf(text, c.masker()))
	ofTeams := teamsError().FindStringSubmatch(text)
	switch {
	case !isSuccess:
	case !c.knowsService():
		if !neighbour.DeniesSuccess(body) {
			return nil
		}
	case neighbour.IsPage(body):
		err = errors.New("the receiver replied with a web page; check the URL, and whether a proxy asks for a sign-in")
	case neighbour.ReportsError(body), slices.Contains(slackErrors, text), isProxyNotice(c, res.Header, text):
	case ofTeams != nil && c.Webhook != nil && c.Webhook.Preset == "teams":
		status, _ = strconv.Atoi(ofTeams[1]) // 0 if it names none
	default:
		return nil
	}
	if isSuccess && saysThrottled().MatchString(text) {
		status = http.StatusTooManyRequests
	}
	return &Failure{Err: err, Failure: neighbour.OfHTTP(status, res.Header, body), Status: status}
}
