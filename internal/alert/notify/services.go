package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"html"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
)

// chatService is the format of a chat service that takes plain text. A message goes into a code block where
// the service has markup, so that a device's text can neither format it nor mention anyone.
type chatService struct {
	// limit is in bytes before escape. It is within the service's own limit, which may count characters.
	limit int
	// open and close surround the text, which escape keeps from ending the block.
	open, close string
	escape      func(string) string
	// escapeLinks, if set, encodes Futago's own links. A replaced character would break them.
	escapeLinks func(string) string
	// gap is the least time between the posts of one message.
	gap time.Duration
	// request returns the body for a text, and may add to the URL's query.
	request func(l *letter, text string, query url.Values) (contentType string, body []byte)
	// check, if set, refuses an endpoint that lacks what the service needs.
	check func(Endpoint) error
}

const (
	fence = "```"
	// maxServiceSubject leaves room for the text within the smallest limit.
	maxServiceSubject = 300
)

var (
	withoutBackticks = strings.NewReplacer("`", "'").Replace
	// Mattermost rewrites <!channel> and any <a|b> before it looks at code blocks. Google Chat
	// reads <users/all> as a mention, and has no escape for it.
	withoutAngles = strings.NewReplacer("`", "'", "<", "＜").Replace
	// Chatwork's tags, such as [To:1] and [/code], have no escape either.
	withoutBrackets = strings.NewReplacer("[", "［", "]", "］").Replace
)

// chatServices has the presets of chat services, by name.
var chatServices = map[string]chatService{
	"discord":     {limit: 2000, open: fence + "\n", close: "\n" + fence, escape: withoutBackticks, request: discordRequest},
	"mattermost":  {limit: maxChatText, open: fence + "\n", close: "\n" + fence, escape: withoutAngles, request: textRequest},
	"google-chat": {limit: maxChatText, open: fence + "\n", close: "\n" + fence, escape: withoutAngles, gap: time.Second, request: textRequest},
	"telegram": {
		limit: maxChatText, open: "<pre>", close: "</pre>", escape: html.EscapeString, escapeLinks: html.EscapeString,
		request: telegramRequest, check: needsChatID,
	},
	"ntfy": {limit: maxChatText, escape: func(s string) string { return s }, request: ntfyRequest},
	"chatwork": {
		limit: maxChatText, open: "[code]", close: "[/code]", escape: withoutBrackets,
		request: chatworkRequest, check: needsChatworkToken,
	},
}

// footer has the links of a message's worst alert, which a code block would not make clickable.
func footer(l *letter) (text string) {
	if l.Alert.Link != "" {
		text += "\n" + l.language().word(openLink) + ": " + l.Alert.Link
	}
	if l.Alert.AckLink != "" {
		text += "\n" + l.language().word(ackLink) + ": " + l.Alert.AckLink
	}
	return text
}

// space returns how much of a post is left for the subject and the text.
func (s chatService) space(l *letter) int {
	return s.limit - len(s.open) - len(s.close) - len(footer(l))
}

// send posts a message, in several parts if it is long.
func (s chatService) send(ctx context.Context, e Endpoint, l *letter) error {
	l.Subject = cut(l.Subject, maxServiceSubject)
	first := true
	return l.chat(s.space(l), func(text string) error {
		if !first {
			select {
			case <-time.After(s.gap):
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		first = false
		return s.post(ctx, e, l, text)
	})
}

func (s chatService) post(ctx context.Context, e Endpoint, l *letter, text string) error {
	to, err := url.Parse(string(e.URL))
	if err != nil {
		return errors.New("the URL is not valid")
	}
	query := to.Query()
	links := footer(l)
	if s.escapeLinks != nil {
		links = s.escapeLinks(links)
	}
	text = s.open + s.escape(cut(l.Subject+"\n"+text, s.space(l))) + s.close + links
	contentType, body := s.request(l, text, query)
	to.RawQuery = query.Encode()
	e.URL = resource.Secret(to.String())
	return postBody(ctx, e, l, contentType, body)
}

func jsonBody[T any](payload T) (contentType string, body []byte) {
	body, _ = json.Marshal(payload) // it has only strings and numbers
	return jsonType, body
}

func textRequest(_ *letter, text string, _ url.Values) (string, []byte) {
	return jsonBody(map[string]string{"text": text})
}

func discordRequest(_ *letter, text string, query url.Values) (string, []byte) {
	const suppressEmbeds = 4
	query.Set("wait", "true") // otherwise Discord reports success for a message that it has not saved
	return jsonBody(struct {
		Content  string              `json:"content"`
		Mentions map[string][]string `json:"allowed_mentions"`
		Flags    int                 `json:"flags"`
	}{text, map[string][]string{"parse": {}}, suppressEmbeds})
}

func telegramRequest(_ *letter, text string, query url.Values) (string, []byte) {
	return jsonBody(struct {
		Chat      string          `json:"chat_id"`
		Text      string          `json:"text"`
		ParseMode string          `json:"parse_mode"`
		Preview   map[string]bool `json:"link_preview_options"`
	}{query.Get("chat_id"), text, "HTML", map[string]bool{"is_disabled": true}})
}

func ntfyRequest(l *letter, text string, query url.Values) (string, []byte) {
	priority := "default"
	if l.Alert.Priority == alert.Critical {
		priority = "high"
	}
	query.Set("priority", cmp.Or(query.Get("priority"), priority))
	query.Set("title", l.Subject)
	if l.Alert.Link != "" {
		query.Set("click", l.Alert.Link)
	}
	return "text/plain; charset=utf-8", []byte(strings.TrimPrefix(text, l.Subject+"\n"))
}

func chatworkRequest(_ *letter, text string, _ url.Values) (string, []byte) {
	return "application/x-www-form-urlencoded", []byte(url.Values{"body": {text}}.Encode())
}

func needsChatID(e Endpoint) error {
	u, err := url.Parse(string(e.URL))
	if err != nil || u.Query().Get("chat_id") == "" {
		return errors.New("url: must end in /sendMessage?chat_id=CHAT for Telegram")
	}
	return nil
}

func needsChatworkToken(e Endpoint) error {
	for name := range e.Headers {
		if strings.EqualFold(name, "X-ChatWorkToken") {
			return nil
		}
	}
	return errors.New("headers: must have X-ChatWorkToken for Chatwork")
}
