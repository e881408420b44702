package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/futago/futago/internal/resource"
)

// Mail sends by SMTP.
type Mail struct {
	Servers  []string        `json:"servers" doc:"host:port. The next one is tried when one fails."`
	From     string          `json:"from"`
	To       []string        `json:"to"`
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
	_, err := m.message(&letter{}, m.To...)
	return err
}

func (m *Mail) message(l *letter, to ...string) (*mail.Msg, error) {
	msg := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := msg.From(m.From); err != nil {
		return nil, fmt.Errorf("from: %w", err)
	}
	if err := msg.To(to...); err != nil {
		return nil, fmt.Errorf("to: %w", err)
	}
	from := msg.GetFrom()[0].Address
	msg.SetMessageIDWithValue(l.ID + from[strings.LastIndexByte(from, '@'):])
	msg.SetDateWithValue(l.At)
	msg.SetGenHeader("Auto-Submitted", "auto-generated")
	msg.Subject(strings.ReplaceAll(l.Subject, "=?", "= ?")) // event text must not pass for an encoded word
	msg.SetBodyString(mail.TypeTextPlain, l.Text)
	return msg, nil
}

func (m *Mail) send(ctx context.Context, s *Sender, l *letter) error {
	options := []mail.Option{mail.WithUsername(m.User), mail.WithPassword(string(m.Password)), mail.WithTimeout(l.channel.timeout())}
	if m.OAuth2 != nil {
		token, err := s.token(ctx, l.channel, m.OAuth2)
		if err != nil {
			return err
		}
		options = append(options, mail.WithSMTPAuth(mail.SMTPAuthXOAUTH2), mail.WithPassword(token))
	} else if m.User != "" {
		options = append(options, mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin, mail.SMTPAuthCramMD5))
	}
	failure := &Failure{Permanent: true}
	deadline, _ := ctx.Deadline()
	for i, server := range m.Servers {
		// A server that hangs leaves time for the next.
		share, cancel := context.WithTimeout(ctx, time.Until(deadline)/time.Duration(len(m.Servers)-i))
		delivered, err := m.sendTo(share, server, options, l)
		if err != nil && share.Err() != nil {
			err = errors.New("timed out")
		}
		cancel()
		if err == nil {
			return nil
		}
		failure.Err = errors.Join(failure.Err, fmt.Errorf("%s: %w", server, err))
		failure.Permanent = failure.Permanent && rejected(err, mail.ErrSMTPDataClose)
		if failure.Partial = delivered; delivered {
			break
		}
	}
	return failure
}

// rejected reports whether the server gave a 5xx reply at a step.
func rejected(err error, step mail.SendErrReason) bool {
	e, ok := errors.AsType[*mail.SendError](err)
	return ok && e.Reason == step && e.ErrorCode() >= 500
}

func (m *Mail) security(host string, port int) string {
	if port == 465 {
		return cmp.Or(m.Security, "tls")
	}
	if a, _ := netip.ParseAddr(host); m.User == "" && (a.IsLoopback() || host == "localhost") {
		return cmp.Or(m.Security, "none")
	}
	return cmp.Or(m.Security, "starttls")
}

// sendTo reports whether any recipient got the message.
func (m *Mail) sendTo(ctx context.Context, server string, options []mail.Option, l *letter) (delivered bool, err error) {
	host, port, _ := hostPort(server)
	protocol, policy := "tcp", mail.NoTLS
	switch m.security(host, port) {
	case "tls":
		protocol = "tls"
	case "starttls":
		policy = mail.TLSMandatory
	}
	// go-mail applies its context only to dialling, so the connection is tied to ours.
	dial := func(context.Context, string, string) (net.Conn, error) { return l.dial(ctx, protocol, server) }
	client, err := mail.NewClient(host, append(options, mail.WithTLSPolicy(policy), mail.WithTLSConfig(l.channel.tlsConfig(host)), mail.WithDialContextFunc(dial))...)
	if err != nil {
		return false, err
	}
	if err := client.DialWithContext(ctx); err != nil {
		return false, err
	}
	defer client.Close()
	deliver := func(to ...string) error {
		msg, err := m.message(l, to...)
		if err != nil {
			return err
		}
		if err := client.Send(msg); !msg.IsDelivered() {
			return err
		}
		delivered = true
		return nil
	}
	if err = deliver(m.To...); len(m.To) > 1 && rejected(err, mail.ErrSMTPRcptTo) {
		err = nil // one wrong address must not keep the alert from the others
		for _, to := range m.To {
			err = errors.Join(err, deliver(to))
		}
	}
	return delivered, err
}
