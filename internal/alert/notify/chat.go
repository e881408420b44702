package notify

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
)

const (
	// maxChatPosts is how many posts one message may become.
	maxChatPosts = 5
	// maxChatLine bounds what such a post says of one alert.
	maxChatLine = 160
)

// chatPost is one post, with the parts of the message that it completes.
type chatPost struct {
	text  string
	parts []string
}

// isChat reports whether the webhook posts to a chat service.
func (w *Webhook) isChat() bool {
	_, isChatService := chatServices[w.Preset]
	return isChatService || w.Preset == slack || w.Preset == "teams"
}

// underNodeNames returns a message that calls each node by its display name, with the ID as a detail.
func underNodeNames(m alert.Message) alert.Message {
	m.Alerts = slices.Clone(m.Alerts)
	for i := range m.Alerts {
		n := &m.Alerts[i]
		if n.NodeName != "" {
			n.Subject = n.Shown()
			n.Node, n.NodeName = oneLine(n.NodeName), n.Node
		}
	}
	return m
}

// chat sends a message to a service whose posts have a limit. One that is too long becomes a line for each alert.
func (l *letter) chat(limit int, post func(text string) error) error {
	if len(l.Alerts) == 1 || len(l.Subject)+1+len(l.Text) <= limit {
		return post(l.Text)
	}
	done := slices.Clone(l.Done)
	for _, p := range l.chatPosts(limit) {
		if !slices.ContainsFunc(p.parts, func(part string) bool { return !slices.Contains(l.Done, part) }) {
			continue
		}
		if err := post(p.text); err != nil {
			f, ok := errors.AsType[*Failure](err)
			if !ok {
				f = &Failure{Err: err}
			}
			f.Done = done
			return f
		}
		done = append(done, p.parts...)
	}
	return nil
}

// chatPosts names as many alerts as fit, and counts the rest.
func (l *letter) chatPosts(limit int) []chatPost {
	space := limit - len(l.Subject) - maxChatLine // the last line may count the rest
	posts := []chatPost{{}}
	unnamed := 0
	for _, n := range l.reworded(l.language().translated(l.Alerts)) {
		name := fmt.Sprintf("[%s] %s", strings.ToUpper(l.language().word(string(n.Label()))), oneLine(n.Title()))
		line := cut(name+": "+oneLine(n.Message), max(maxChatLine, len(name)+len(": …"))) + "\n"
		if len(posts[len(posts)-1].text)+len(line) > space && len(posts) < maxChatPosts {
			posts = append(posts, chatPost{})
		}
		last := &posts[len(posts)-1]
		last.parts = append(last.parts, n.Part())
		if len(last.text)+len(line) > space {
			unnamed++
		} else {
			last.text += line
		}
	}
	if unnamed > 0 {
		posts[len(posts)-1].text += l.language().facts.Text(alertfact.UnnamedAlerts.New(unnamed))
	}
	return posts
}

// postChat sends one post to Slack or Teams.
func (w *Webhook) postChat(ctx context.Context, l letter, text string) error {
	if w.Preset == slack {
		whole := l.Subject + "\n" + text
		if text != l.Text || len(whole) > maxChatText { // the links were in what is left out
			links := footer(&l)
			whole = cut(strings.TrimSuffix(whole, "\n"), maxChatText-len(links)) + links
		}
		l.Text = whole
		return w.postRendered(ctx, &l, fmt.Sprintf(slackBody, l.channel.Subject+l.channel.Text != ""))
	}
	l.Text = cut(text, maxChatText)
	if l.Alert.Link == "" {
		return w.postRendered(ctx, &l, fmt.Sprintf(teamsBody, ""))
	}
	actions := fmt.Sprintf(teamsLink, l.language().word(openLink), "Link")
	if l.Alert.AckLink != "" {
		actions += "," + fmt.Sprintf(teamsLink, l.language().word(ackLink), "AckLink")
	}
	return w.postRendered(ctx, &l, fmt.Sprintf(teamsBody, `,"actions":[`+actions+`]`))
}
