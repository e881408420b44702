package monitoring

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/credential"
)

// minToken is the length from which a value that may be an ordinary word is masked everywhere.
const minToken = 8

// Mask removes a check's secrets from its results. It is safe for concurrent use. The nil Mask
// changes nothing.
type Mask struct {
	// messages has all secrets. names leaves out numbers and short settings such as PGDATABASE=shop,
	// because keys and metrics are what alerts, thresholds and series are found by.
	messages, names *runoutput.Masker
}

// MaskOf returns the mask of some secrets.
func MaskOf(secrets []string) *Mask {
	masker := runoutput.NewMasker(secrets)
	return &Mask{messages: masker, names: masker}
}

// NewMask returns the mask of an opened check and of its node's credentials, or nil if there are no secrets.
func NewMask(c *Check, ofNode ...string) *Mask {
	names := slices.DeleteFunc(slices.Clone(ofNode), func(s string) bool { return len(s) < minToken }) // such as the community "public"
	if l := ask(c.declared().basicAuth, c); l != nil {
		names = append(names, runoutput.BasicAuth(l.User, string(l.Password))...)
	}
	all := slices.Clone(names)
	resource.EachSecret(c, func(field, s string) {
		if len(s) < credential.MinLength {
			return
		}
		all = append(all, s)
		name, env := strings.CutPrefix(field, "command.env.")
		if _, number := ParseNumber(s); number || env && len(s) < minToken && !futago.IsCredentialName(name) {
			return
		}
		names = append(names, s)
		if !env {
			return
		}
		for _, piece := range parsedPieces(s) {
			if _, number := ParseNumber(piece); !number && len(piece) >= credential.MinLength && (len(piece) >= minToken || futago.IsCredentialName(name)) {
				all, names = append(all, piece), append(names, piece)
			}
		}
	})
	if len(all) == 0 {
		return nil
	}
	return &Mask{runoutput.NewMasker(all), runoutput.NewMasker(names)}
}

// parsedPieces returns what an agent that does not mask makes of a secret in a program's output:
// keys, messages and, after a |, the labels of performance data.
func parsedPieces(secret string) []string {
	split := func(s, at string) []string {
		return strings.FieldsFunc(s, func(r rune) bool { return strings.ContainsRune(at, r) })
	}
	_, performance, _ := strings.Cut(secret, "|")
	return append(split(secret, "|,"), split(performance, "|=;' ")...)
}

// Output masks what a program printed, before parsing can split a secret.
func (m *Mask) Output(text string) string {
	if m == nil {
		return text
	}
	return m.names.Text(text)
}

// Err masks the text of an error.
func (m *Mask) Err(err error) error {
	if m == nil {
		return err
	}
	return m.messages.Err(err)
}

// Result masks a result in place. Keys may become equal, so [Result.Bounded] must follow.
func (m *Mask) Result(r Result) Result {
	if m == nil {
		return r
	}
	for i := range r {
		item := &r[i]
		item.LongName = m.names.Text(item.LongName)
		item.Key = m.names.Text(item.Key)
		item.Message = m.clipped(item.Message)
		item.Detail = m.clipped(item.Detail)
		item.Fact = fact.EditArgs(item.Fact, m.clipped)
		item.CertificateOf = m.names.Text(item.CertificateOf)
		for j, v := range item.Values {
			item.Values[j].Metric, item.Values[j].Unit = m.names.Text(v.Metric), m.names.Text(v.Unit)
		}
	}
	return r
}

// clipped masks a message that may have been cut in the middle of a secret.
func (m *Mask) clipped(message string) string {
	if len(message) > maxMessage-utf8Slack {
		return m.messages.Cut(message)
	}
	return m.messages.Text(message)
}

// utf8Slack is how much shorter than its limit a clipped text can be.
const utf8Slack = 4

// Masked returns a checker whose results are masked.
func (c Checker) Masked(m *Mask) Checker {
	if m == nil {
		return c
	}
	return func(ctx context.Context) Result { return m.Result(c(ctx)) }
}

// fixedTarget reports whether the check names its server without the help of the node.
func (m *Monitor) fixedTarget() bool {
	places := ask(m.declared().secretsGoTo, &m.Check)
	return len(places) > 0 && !slices.ContainsFunc(places, func(s string) bool { return s == "" || strings.Contains(s, "{{") })
}
