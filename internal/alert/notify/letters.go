package notify

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/run/runoutput"
)

// AckLinker returns the link with which a recipient acknowledges an alert, or "" if there is none.
// The recipient is a mail address, or empty for all readers of a channel.
type AckLinker func(n *alert.Notice, recipient string) string

// letterWriter composes the letters of one attempt. It is for one goroutine.
type letterWriter struct {
	sender  *Sender
	channel *Channel
	message alert.Message
	link    AckLinker
	// tokens are those of the links so far.
	tokens []string
	// warnings say what failed on the way to a success.
	warnings []string
}

// letterFor returns the message with a recipient's links.
func (w *letterWriter) letterFor(recipient string) *letter {
	c, m := w.channel, w.message
	m.Alerts = slices.Clone(m.Alerts)
	for i := range m.Alerts {
		n := &m.Alerts[i]
		n.AckLink = w.link(n, recipient)
		_, token, found := strings.Cut(n.AckLink, "=")
		if found {
			w.tokens = append(w.tokens, token)
		}
	}
	l, err := c.compose(m)
	if err != nil { // a faulty template must not cost the alert
		l, _ = (&Channel{Language: c.Language, TimeZone: c.TimeZone}).compose(m)
		l.channel, l.Text = c, l.Text+"\n"+l.language().facts.Text(alertfact.TemplateFailed.New(err))
	}
	l.sender, l.writer = w.sender, w
	return l
}

func (w *letterWriter) hasLinks() bool { return len(w.tokens) > 0 }

// masker also masks the links, because a receiver may quote one in its refusal, which viewers read.
func (w *letterWriter) masker() *runoutput.Masker { return w.channel.masker(w.tokens...) }
