package notify

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/lazy"
)

// Webhook posts JSON: the message itself, a preset, or a body of the user's.
type Webhook struct {
	Endpoint
	Preset     string          `json:"preset,omitempty" enum:"slack,teams,pagerduty,alertmanager,discord,telegram,mattermost,google-chat,ntfy,chatwork"`
	RoutingKey resource.Secret `json:"routing_key,omitempty" doc:"PagerDuty's integration key."`
	Body       string          `json:"body,omitempty" doc:"A JSON document whose strings are Go templates, or a form or XML with that Content-Type in headers."`
}

const (
	pagerDuty = "pagerduty"
	slack     = "slack"
	// maxChatText stays below the size limits of Slack and Teams.
	maxChatText = 4000

	// A TextRun, unlike a TextBlock, is not parsed as Markdown.
	teamsBody = `{"type":"message","attachments":[{"contentType":"application/vnd.microsoft.card.adaptive","contentUrl":null,"content":{
		"$schema":"http://adaptivecards.io/schemas/adaptive-card.json","type":"AdaptiveCard","version":"1.2","body":[
		{"type":"RichTextBlock","inlines":[{"type":"TextRun","weight":"Bolder","text":"{{.Subject}}"}]},
		{"type":"RichTextBlock","inlines":[{"type":"TextRun","text":"{{.Text}}"}]}]%s}}]}`
	teamsLink = `{"type":"Action.OpenUrl","title":"%s","url":"{{.Alert.%s}}"}`
	ackLink   = "Acknowledge"
	openLink  = "Open in Futago"
	slackBody = `{"text":"{{.Text}}","mrkdwn":%t,"unfurl_links":false}`
)

// slackEscaper keeps an alert's values from making links and mentions. A template may make them.
var slackEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")

func (w *Webhook) validate() error {
	switch {
	case (w.Preset == pagerDuty) != (w.RoutingKey != ""):
		return errors.New("routing_key: is required with preset pagerduty, and only there")
	case w.Body != "" && w.Preset != "":
		return errors.New("body: cannot be combined with a preset")
	case w.Body != "":
		l, _ := new(Channel).compose(sample(""))
		if _, err := w.renderBody(l); err != nil {
			return fmt.Errorf("body: %w", err)
		}
	}
	check := chatServices[w.Preset].check
	if err := w.Endpoint.validate(); err != nil || check == nil {
		return err
	}
	return check(w.Endpoint)
}

func (w *Webhook) send(ctx context.Context, _ *Sender, l *letter) error {
	switch w.Preset {
	case pagerDuty:
		return w.page(ctx, l)
	case amPreset:
		return l.eachPart(byGroup(l.Alerts), func(group []alert.Notice) error {
			return post(ctx, w.Endpoint, l, amMessageOf(&l.Message, group))
		})
	case "teams", slack:
		return l.chat(maxChatText-len(footer(l)), func(text string) error { return w.postChat(ctx, *l, text) })
	}
	service, isChatService := chatServices[w.Preset]
	if isChatService {
		return service.send(ctx, w.Endpoint, l)
	}
	if w.Body == "" {
		return post(ctx, w.Endpoint, l, l.Message)
	}
	body, err := w.renderBody(l)
	if err != nil {
		return refusedContent(err)
	}
	return postBody(ctx, w.Endpoint, l, jsonType, body) // the headers may name another type
}

func (w *Webhook) postRendered(ctx context.Context, l *letter, body string) error {
	doc, err := l.renderJSON(body)
	if err != nil {
		return refusedContent(err)
	}
	return post(ctx, w.Endpoint, l, doc)
}

var jsonString = lazy.MustCompile(`"(?:[^"\\]|\\.)*"`)

// renderJSON renders each string of a document and encodes the result, so that no event
// text can change the document's structure.
func (l *letter) renderJSON(doc string) (out json.RawMessage, _ error) {
	at := func(offset int, err error) error {
		return fmt.Errorf("line %d: %w", 1+strings.Count(doc[:offset], "\n"), err)
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal([]byte(doc), new(json.RawMessage))); ok {
		return nil, at(int(syntax.Offset), syntax)
	}
	done := 0
	for _, span := range jsonString().FindAllStringIndex(doc, -1) {
		var text string
		_ = json.Unmarshal([]byte(doc[span[0]:span[1]]), &text) // the document is valid
		text, err := l.render("string", text)
		if err == nil && len(out) > maxRendered {
			err = errors.New("the result is larger than 1 MiB")
		}
		if err != nil {
			return nil, at(span[0], err)
		}
		quoted, _ := json.Marshal(text)
		out, done = append(append(out, doc[done:span[0]]...), quoted...), span[1]
	}
	return append(out, doc[done:]...), nil
}

// page sends one event of PagerDuty's Events API v2 for each alert. Its key makes a retry harmless.
func (w *Webhook) page(ctx context.Context, l *letter) error {
	type payload struct {
		Summary  string       `json:"summary"`
		Source   string       `json:"source"`
		Severity string       `json:"severity,omitempty"`
		Details  alert.Notice `json:"custom_details"`
	}
	type link struct {
		Href string `json:"href"`
		Text string `json:"text"`
	}
	type event struct {
		RoutingKey string   `json:"routing_key"`
		Action     string   `json:"event_action,omitempty"`
		DedupKey   string   `json:"dedup_key,omitempty"`
		Payload    *payload `json:"payload,omitempty"`
		Links      []link   `json:"links,omitempty"`
	}
	return l.eachAlert(func(n alert.Notice) error {
		e := event{RoutingKey: string(w.RoutingKey), Action: "resolve", DedupKey: dedupKey(n.Identity())}
		to, summary := w.Endpoint, n.Title()+": "+n.Message
		if n.Reason == alert.Acknowledged {
			e.Action = "acknowledge"
		}
		if n.Priority.Closes() || n.Reason == alert.Acknowledged {
			return post(ctx, to, l, e)
		}
		if pagesAgain(n) {
			if err := post(ctx, to, l, e); err != nil {
				return err
			}
		}
		if !n.EndedAt.IsZero() {
			summary = "(already over) " + summary
		}
		severity := strings.Replace(string(n.Priority), string(alert.Unknown), "error", 1)
		e.Action, e.Payload = "trigger", &payload{cut(summary, 1024), cmp.Or(n.Node, "futago"), severity, n}
		if n.Link != "" {
			e.Links = []link{{n.Link, l.language().word(openLink)}}
		}
		if n.Priority == alert.Info { // a change event, because nothing would resolve an incident
			e.Action, e.DedupKey, e.Payload.Severity = "", "", ""
			to.URL = resource.Secret(strings.Replace(string(to.URL), "/v2/enqueue", "/v2/change/enqueue", 1))
		}
		return post(ctx, to, l, e)
	})
}

// pagesAgain reports whether an alert needs a new incident. PagerDuty notifies nobody of a further trigger,
// and does not report that a responder has acknowledged the incident there.
func pagesAgain(n alert.Notice) bool {
	worse := n.Previous != "" && n.Priority.Rank() > n.Previous.Rank()
	return n.Reopens || worse && n.Owner == ""
}

// dedupKey identifies a subject at PagerDuty. It must not change, or open incidents would never resolve.
func dedupKey(s alert.Subject) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "{%q %q %q %q}%s%s%s", s.Source, s.Name, s.Node, s.Key, s.Work, s.Host, s.Concern)))
}
