package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/wneessen/go-mail"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/lazy"
)

// Mail sends by SMTP.
type Mail struct {
	Servers  []string        `json:"servers" doc:"host:port. The next one is tried when one fails."`
	From     string          `json:"from"`
	To       []string        `json:"to"`
	CC       []string        `json:"cc,omitzero"`
	HELO     string          `json:"helo,omitzero" doc:"The name in the SMTP greeting. Default: the host's name, completed with the sender's domain."`
	Security string          `json:"security,omitempty" enum:"starttls,tls,none" doc:"Default: tls on port 465, none on loopback, otherwise starttls."`
	User     string          `json:"user,omitempty"`
	Password resource.Secret `json:"password,omitempty"`
	OAuth2   *OAuth2         `json:"oauth2,omitempty"`
}

func (m *Mail) validate() error {
	switch {
	case len(m.Servers) == 0 || len(m.Servers) > 4:
		return errors.New("servers: needs 1 to 4 entries")
	case len(m.To) == 0 || len(m.To) > 100:
		return errors.New("to: needs 1 to 100 addresses")
	case len(m.CC) > 100:
		return errors.New("cc: has more than 100 addresses")
	case m.HELO != "" && !heloName.MatchString(m.HELO):
		return errors.New("helo: is not a valid host name or [address]")
	case m.Password != "" && m.OAuth2 != nil, (m.User != "") != (m.Password != "" || m.OAuth2 != nil):
		return errors.New("user: goes together with either password or oauth2")
	case m.User != "" && m.Security == "none":
		return errors.New("security: credentials are only sent over starttls or tls")
	case m.OAuth2 != nil && !validURL(m.OAuth2.TokenURL):
		return errors.New("oauth2.token_url: is not a valid http or https URL")
	}
	for _, s := range m.Servers {
		if _, _, err := hostPort(s); err != nil {
			return fmt.Errorf("servers: %w", err)
		}
	}
	for _, field := range []struct {
		name      string
		addresses []string
	}{{"from", []string{m.From}}, {"to", m.To}, {"cc", m.CC}} {
		for _, address := range field.addresses {
			if mail.NewMsg().From(address) != nil {
				return fmt.Errorf("%s: %.100q is not a valid mail address", field.name, address)
			}
		}
	}
	_, err := m.message(&letter{})
	return err
}

var heloName = lazy.MustCompile(`^([A-Za-z0-9.-]{1,253}|\[[\w.:]{1,60}\])$`)

func domainOf(msg *mail.Msg) string {
	from := msg.GetFrom()[0].Address
	return from[strings.LastIndexByte(from, '@')+1:]
}

func (m *Mail) message(l *letter) (*mail.Msg, error) {
	msg := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := msg.From(m.From); err != nil {
		return nil, fmt.Errorf("from: %w", err)
	}
	if err := msg.To(m.To...); err != nil {
		return nil, fmt.Errorf("to: %w", err)
	}
	if err := msg.Cc(m.CC...); err != nil {
		return nil, fmt.Errorf("cc: %w", err)
	}
	msg.SetMessageIDWithValue(l.ID + "@" + domainOf(msg))
	var earlier []string
	for _, n := range l.Alerts {
		if id := "<" + n.FirstMessage + "@" + domainOf(msg) + ">"; n.FirstMessage != "" && !slices.Contains(earlier, id) {
			earlier = append(earlier, id)
		}
	}
	if len(earlier) > 0 {
		msg.SetGenHeader(mail.HeaderInReplyTo, earlier[len(earlier)-1])
		msg.SetGenHeader(mail.HeaderReferences, strings.Join(earlier, " "))
	}
	msg.SetDateWithValue(l.At.In(l.zone()))
	msg.SetGenHeader("Auto-Submitted", "auto-generated")
	msg.Subject(strings.ReplaceAll(l.Subject, "=?", "= ?")) // event text must not pass for an encoded word
	msg.SetBodyString(mail.TypeTextPlain, l.Text)
	return msg, nil
}

// qualified completes a host name without a dot, because many servers refuse such a greeting.
func qualified(host, domain string) string {
	if strings.Contains(host, ".") {
		return host
	}
	return cmp.Or(host, "futago") + "." + domain
}

func (m *Mail) send(ctx context.Context, s *Sender, l *letter) error {
	msg, err := m.message(l)
	if err != nil {
		return err
	}
	to, err := msg.GetRecipients()
	if err != nil {
		return err
	}
	host, _ := os.Hostname()
	attempt := mailing{Mail: m, letter: l, msg: msg, done: slices.Clone(l.Done), options: []mail.Option{
		mail.WithUsername(m.User), mail.WithPassword(string(m.Password)), mail.WithTimeout(l.channel.timeout()),
		mail.WithHELO(cmp.Or(m.HELO, qualified(host, domainOf(msg)))),
	}}
	for _, address := range to {
		if !slices.Contains(l.Done, address) && !slices.Contains(attempt.pending, address) && (l.Only == nil || slices.Contains(l.Only, address)) {
			attempt.pending = append(attempt.pending, address)
		}
	}
	if m.OAuth2 != nil {
		token, err := s.token(ctx, l.channel, m.OAuth2)
		if err != nil {
			return err
		}
		attempt.options = append(attempt.options, mail.WithSMTPAuth(mail.SMTPAuthXOAUTH2), mail.WithPassword(token))
	} else if m.User != "" {
		attempt.options = append(attempt.options, mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin, mail.SMTPAuthCramMD5))
	}
	err = attempt.deliver(ctx)
	if attempt.loginRefused {
		s.dropToken(l.channel)
	}
	return err
}
