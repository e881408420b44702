package notify

import (
	"crypto/rand"
	"encoding/json"
	"strings"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/text/insert"
	"github.com/futago/futago/internal/text/lazy"
)

// syntax returns that of the user's body. It is JSON unless the headers name a form or XML.
func (w *Webhook) syntax() insert.Syntax {
	if named := insert.OfBody(w.Headers, ""); named != insert.Plain {
		return named
	}
	return insert.JSON
}

// MinVersion returns the cluster version that knows the syntax of the body.
func (w Webhook) MinVersion() clusterversion.Version {
	if w.Body != "" && !json.Valid([]byte(w.Body)) {
		return clusterversion.V9
	}
	return clusterversion.Floor
}

func (w *Webhook) renderBody(l *letter) ([]byte, error) {
	if w.syntax() != insert.JSON && !json.Valid([]byte(w.Body)) {
		return l.renderMarkup(w.syntax(), w.Body)
	}
	doc, err := l.renderJSON(w.Body)
	if err != nil {
		return nil, err
	}
	return json.Marshal(doc)
}

// templateAction matches an action of a Go template.
var templateAction = lazy.MustCompile(`(?s)\{\{.*?\}\}`)

// renderMarkup renders a form or XML, and encodes whatever its actions print. A random mark
// tells that from the author's own text, also within range and if.
func (l *letter) renderMarkup(syntax insert.Syntax, body string) ([]byte, error) {
	mark := rand.Text()
	var template strings.Builder
	actions := templateAction().FindAllString(body, -1)
	for i, own := range templateAction().Split(body, -1) {
		template.WriteString(mark + own + mark)
		if i < len(actions) {
			template.WriteString(actions[i])
		}
	}
	text, err := l.render("body", template.String())
	var parts []insert.Part
	for i, piece := range strings.Split(text, mark) {
		if piece != "" {
			parts = append(parts, insert.Part{Text: piece, IsValue: i%2 == 0})
		}
	}
	return []byte(insert.Fill(syntax, parts, insert.Encoding.Encode)), err
}
