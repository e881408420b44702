// Package notify declares notification channels and sends one message through one.
// Queueing and retries are the outbox's job; see package alert.
package notify

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	neighbour "github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/run/runoutput"
)

// Channel is a destination of notifications. It has exactly one transport.
type Channel struct {
	Name        string          `json:"name"`
	Description string          `json:"description,omitempty"`
	Subject     string          `json:"subject,omitempty" doc:"Go template of the subject line."`
	Text        string          `json:"text,omitempty" doc:"Go template of the text."`
	Timeout     futago.Duration `json:"timeout,omitempty" doc:"The time limit of one attempt. Default 30s."`
	CA          string          `json:"ca,omitempty" doc:"PEM certificates to trust besides the system's."`
	Language    string          `json:"language,omitzero" enum:"en,ja" doc:"The language of the default subject and text. Default en."`
	TimeZone    string          `json:"time_zone,omitzero" doc:"The zone of the times in the text, such as Asia/Tokyo. Default: the site's."`
	ConsoleURL  string          `json:"console_url,omitzero" doc:"The start of links. Default: the floating address, or the manager's own."`
	Acknowledge bool            `json:"acknowledge,omitzero" doc:"Messages have a link with which any reader can acknowledge the alert, without a sign-in."`
	LinkSerial  string          `json:"link_serial,omitzero" doc:"Set by Futago, so that revoked links stay invalid."`

	Mail         *Mail         `json:"mail,omitempty"`
	Webhook      *Webhook      `json:"webhook,omitempty"`
	Alertmanager *Alertmanager `json:"alertmanager,omitempty"`
	Syslog       *Syslog       `json:"syslog,omitempty"`
	Command      *Command      `json:"command,omitempty"`
	Job          *Job          `json:"job,omitempty"`
	Heartbeat    *Heartbeat    `json:"heartbeat,omitzero"`
}

type transport interface {
	validate() error
	send(ctx context.Context, s *Sender, l *letter) error
}

// transport returns the channel's transport and its field name, or nil unless there is exactly one.
func (c *Channel) transport() (t transport, name string) {
	for _, x := range []struct {
		name string
		set  bool
		transport
	}{
		{"mail", c.Mail != nil, c.Mail},
		{"webhook", c.Webhook != nil, c.Webhook},
		{"alertmanager", c.Alertmanager != nil, c.Alertmanager},
		{"syslog", c.Syslog != nil, c.Syslog},
		{"command", c.Command != nil, c.Command},
		{"job", c.Job != nil, c.Job},
		{"heartbeat", c.Heartbeat != nil, c.Heartbeat},
	} {
		if x.set && t != nil {
			return nil, ""
		} else if x.set {
			t, name = x.transport, x.name
		}
	}
	return t, name
}

var errTransport = errors.New("a channel needs exactly one of mail, webhook, alertmanager, syslog, command, job and heartbeat")

func (c *Channel) validate() error {
	t, name := c.transport()
	switch {
	case t == nil:
		return errTransport
	case max(len(c.Subject), len(c.Text)) > maxTemplate:
		return fmt.Errorf("subject and text: are limited to %d bytes each", maxTemplate)
	case c.Acknowledge && c.Mail == nil && c.Webhook == nil && c.Command == nil:
		return errors.New("acknowledge: needs mail, webhook or command")
	case c.Timeout < 0 || c.Timeout.D() > 5*time.Minute:
		return errors.New("timeout: must be between 0s and 5m")
	case c.CA != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(c.CA)):
		return errors.New("ca: contains no PEM certificate")
	case languages[cmp.Or(c.Language, "en")].text == "":
		return fmt.Errorf("language: %q is not en or ja", c.Language)
	case c.ConsoleURL != "" && (!validURL(c.ConsoleURL) || strings.ContainsAny(c.ConsoleURL, "?#<>| ") || len(c.ConsoleURL) > 200):
		return errors.New("console_url: is not a valid http or https URL of at most 200 bytes, without a query")
	}
	if _, err := zone.Load(c.TimeZone); err != nil && c.TimeZone != "" {
		return fmt.Errorf("time_zone: %q is not a known time zone", c.TimeZone)
	}
	if err := t.validate(); err != nil {
		return fmt.Errorf("%s.%w", name, err)
	}
	_, err := c.compose(sample(c.Name))
	return err
}

// tlsConfig verifies a server. With an empty host, net/http fills it in.
func (c *Channel) tlsConfig(host string) *tls.Config {
	config := &tls.Config{ServerName: host, MinVersion: tls.VersionTLS12}
	if c.CA != "" {
		system, _ := x509.SystemCertPool()
		config.RootCAs = cmp.Or(system, x509.NewCertPool())
		config.RootCAs.AppendCertsFromPEM([]byte(c.CA))
	}
	return config
}

func (c *Channel) timeout() time.Duration { return cmp.Or(c.Timeout.D(), 30*time.Second) }

const maxChannels = 200

// Channels declares channels. A command runs on the managers, so only admins may set one.
var Channels = resource.Declare(resource.Declaration[Channel]{
	Name: "channel", Plural: "channels", Class: alert.ClassChannel, Write: futago.RoleOperator, AdminField: "command", Limit: maxChannels,
	Doc:      "A channel is a destination of notifications. Only admins may set a command.",
	Example:  "name: ops\nmail:\n  servers: [mail.example.com:587]\n  from: futago@example.com\n  to: [ops@example.com]",
	Validate: (*Channel).validate,
	Complete: func(next, old *Channel, _ string) {
		next.LinkSerial = ""
		if next.Acknowledge {
			next.LinkSerial = cmp.Or(old.LinkSerial, rand.Text()[:6])
		}
	},
	References: func(c *Channel) []resource.Ref {
		if c.Job == nil {
			return nil
		}
		return resource.JobRefs(resource.Ref{Field: "job.unit", Class: resource.ClassJobUnit, Name: string(c.Job.Unit)}, c.Job.Job)
	},
	Columns: []string{"type", "description"},
	Row: func(c *Channel) []string {
		_, name := c.transport()
		return []string{name, c.Description}
	},
})

// Failure is an error of Send that tells the outbox how to retry. Other errors are retried
// with backoff.
type Failure struct {
	Err error
	neighbour.Failure
	// Partial says that some recipients have it, so it must not be sent again.
	Partial bool
	// Done names the parts that were accepted so far. The next attempt gets them as
	// Message.Done, and leaves them out.
	Done []string
	// Status is that of an HTTP reply.
	Status int
}

// refusedContent is the failure of a message that cannot be worded, or whose values are invalid.
func refusedContent(err error) *Failure {
	return &Failure{Err: err, Verdict: neighbour.Refused}
}

func (f *Failure) Error() string { return f.Err.Error() }
func (f *Failure) Unwrap() error { return f.Err }

// Sender sends messages. It is safe for concurrent use.
type Sender struct {
	// StartJob starts a job session, at most once for each key.
	StartJob func(ctx context.Context, key string, start futago.JobStart, trigger futago.JobTrigger) error
	// Dial, if set, replaces the network, and with it proxies and implicit TLS outside HTTP.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Replaced, if set, keeps the refresh tokens that providers issue in place of the configured ones.
	Replaced TokenStore

	mu     sync.Mutex
	tokens map[string]cachedToken // by channel

	connectionsMu sync.Mutex
	connections   map[string]connections // by channel
}

// Send makes one attempt, within the channel's timeout. The channel's secrets are open.
// The error's text is shown to viewers, so it contains none of them.
func (s *Sender) Send(ctx context.Context, c *Channel, m alert.Message) error {
	return s.SendWithLinks(ctx, c, m, noLinks)
}

// SendWithLinks is Send with the links that acknowledge alerts. A mail with links goes to each
// recipient as a copy with their own.
func (s *Sender) SendWithLinks(ctx context.Context, c *Channel, m alert.Message, link AckLinker) error {
	_, err := s.attempt(ctx, c, m, link)
	return err
}

// attempt sends a message once. The warnings say what failed on the way to a success.
func (s *Sender) attempt(ctx context.Context, c *Channel, m alert.Message, link AckLinker) (warnings []string, _ error) {
	t, _ := c.transport()
	if t == nil {
		return nil, errTransport
	}
	if m.RenewsToken {
		return nil, s.renewToken(ctx, c)
	}
	defaultWording := c.Subject == "" && c.Text == ""
	if c.Webhook != nil && c.Webhook.isChat() && defaultWording {
		m = underNodeNames(m)
	}
	if c.Webhook != nil && c.Webhook.Preset == slack {
		m = escaped(m, slackEscaper.Replace)
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout())
	defer cancel()
	w := &letterWriter{sender: s, channel: c, message: m, link: link}
	err := t.send(ctx, s, w.letterFor(""))
	if err == nil {
		return w.warnings, nil
	}
	return w.warnings, w.masker().Err(err)
}

func noLinks(*alert.Notice, string) string { return "" }

// masker masks the channel's open secrets, and the parts of them that a receiver may repeat.
func (c *Channel) masker(more ...string) *runoutput.Masker {
	secrets := append(resource.Secrets(c), more...)
	t, _ := c.transport()
	if e, ok := t.(interface{ secrets() []string }); ok {
		secrets = append(secrets, e.secrets()...)
	}
	if c.Mail != nil {
		secrets = append(secrets, runoutput.BasicAuth(c.Mail.User, string(c.Mail.Password))...)
	}
	return runoutput.NewMasker(secrets)
}

// Test sends a test message. Where that opens an incident, it also resolves it.
func (s *Sender) Test(ctx context.Context, c *Channel, link string) (warnings []string, _ error) {
	m := sample(c.Name)
	m.Alerts[0].Link = link
	warnings, err := s.attempt(ctx, c, m, noLinks)
	if err != nil || c.Alertmanager == nil && (c.Webhook == nil || c.Webhook.Preset != pagerDuty) {
		return warnings, err
	}
	n := &m.Alerts[0]
	m.ID, m.Status, n.Previous, n.Priority, n.Reason = m.ID+"-end", alert.Resolved, n.Priority, alert.OK, alert.Resolved
	return warnings, s.Send(ctx, c, m)
}

func sample(channel string) alert.Message {
	now, test := time.Now().UTC(), alertfact.Test.New()
	return alert.Message{ID: "test-" + rand.Text(), Status: alert.Firing, Channel: channel, At: now, Alerts: []alert.Notice{{
		Source: alert.FromSystem, Name: "test", Key: channel, Priority: alert.Warning, Since: now, Reason: "new",
		Message: fact.Text(test), Fact: test,
	}}}
}
