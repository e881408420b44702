package alertmanager

import (
	"cmp"
	"encoding/base64"
	"errors"
	"maps"
	"net/mail"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/importer"
	"github.com/futago/futago/internal/text/textfile"
)

type global struct {
	From         string     `yaml:"smtp_from"`
	Smarthost    string     `yaml:"smtp_smarthost"`
	Hello        string     `yaml:"smtp_hello"`
	User         string     `yaml:"smtp_auth_username"`
	Password     string     `yaml:"smtp_auth_password"`
	PasswordFile string     `yaml:"smtp_auth_password_file"`
	RequireTLS   *bool      `yaml:"smtp_require_tls"`
	SlackURL     string     `yaml:"slack_api_url"`
	SlackURLFile string     `yaml:"slack_api_url_file"`
	PagerDutyURL string     `yaml:"pagerduty_url"`
	HTTP         httpConfig `yaml:"http_config"`
	Other        unknown    `yaml:",inline"`
}

type receiver struct {
	Name      string      `yaml:"name"`
	Mail      []email     `yaml:"email_configs"`
	Webhook   []webhook   `yaml:"webhook_configs"`
	Slack     []slack     `yaml:"slack_configs"`
	PagerDuty []pagerDuty `yaml:"pagerduty_configs"`
	Teams     []teams     `yaml:"msteams_configs"`
	TeamsV2   []teams     `yaml:"msteamsv2_configs"`
	Other     unknown     `yaml:",inline"`
}

type email struct {
	SendResolved *bool   `yaml:"send_resolved"`
	To           string  `yaml:"to"`
	From         string  `yaml:"from"`
	Smarthost    string  `yaml:"smarthost"`
	Hello        string  `yaml:"hello"`
	User         string  `yaml:"auth_username"`
	Password     string  `yaml:"auth_password"`
	PasswordFile string  `yaml:"auth_password_file"`
	RequireTLS   *bool   `yaml:"require_tls"`
	Other        unknown `yaml:",inline"`
}

type webhook struct {
	SendResolved *bool       `yaml:"send_resolved"`
	URL          string      `yaml:"url"`
	URLFile      string      `yaml:"url_file"`
	HTTP         *httpConfig `yaml:"http_config"`
	Other        unknown     `yaml:",inline"`
}

type slack struct {
	SendResolved *bool       `yaml:"send_resolved"`
	URL          string      `yaml:"api_url"`
	URLFile      string      `yaml:"api_url_file"`
	HTTP         *httpConfig `yaml:"http_config"`
	Other        unknown     `yaml:",inline"`
}

type pagerDuty struct {
	SendResolved *bool       `yaml:"send_resolved"`
	URL          string      `yaml:"url"`
	Key          string      `yaml:"routing_key"`
	KeyFile      string      `yaml:"routing_key_file"`
	ServiceKey   string      `yaml:"service_key"`
	HTTP         *httpConfig `yaml:"http_config"`
	Other        unknown     `yaml:",inline"`
}

type teams struct {
	SendResolved *bool       `yaml:"send_resolved"`
	URL          string      `yaml:"webhook_url"`
	URLFile      string      `yaml:"webhook_url_file"`
	HTTP         *httpConfig `yaml:"http_config"`
	Other        unknown     `yaml:",inline"`
}

type httpConfig struct {
	BasicAuth struct {
		User         string `yaml:"username"`
		Password     string `yaml:"password"`
		PasswordFile string `yaml:"password_file"`
	} `yaml:"basic_auth"`
	Authorization struct {
		Type string `yaml:"type"`
		Text string `yaml:"credentials"`
		File string `yaml:"credentials_file"`
	} `yaml:"authorization"`
	Token     string  `yaml:"bearer_token"`
	TokenFile string  `yaml:"bearer_token_file"`
	Other     unknown `yaml:",inline"`
}

// target is a channel of a receiver.
type target struct {
	channel   string
	sendsEnds bool
}

// integration is one entry of a receiver while it is converted.
type integration struct {
	*converter
	receiver, where string
	err             error
}

func (c *converter) receiver(r *receiver) {
	where := "receiver " + r.Name
	c.receivers[r.Name] = nil
	for _, name := range slices.Sorted(maps.Keys(r.Other)) {
		if strings.HasSuffix(name, "_configs") {
			c.note(importer.LeftOut, where, "%.60s: Futago has no such channel, so these alerts are not sent there", name)
			delete(r.Other, name)
		}
	}
	c.leaveOut(where, r.Other)
	begin := func(kind string, other unknown) *integration {
		c.leaveOut(where+", "+kind, other)
		return &integration{converter: c, receiver: r.Name, where: where + ", " + kind}
	}
	for i := range r.Mail {
		x := begin("email", r.Mail[i].Other)
		x.add(notify.Channel{Mail: x.mail(&r.Mail[i])}, r.Mail[i].SendResolved, false)
	}
	for _, w := range r.Webhook {
		x := begin("webhook", w.Other)
		x.add(x.webhook("alertmanager", x.secret(w.URL, w.URLFile), w.HTTP), w.SendResolved, true)
	}
	for _, s := range r.Slack {
		x := begin("slack", s.Other)
		if s.URL+s.URLFile == "" {
			s.URL, s.URLFile = c.global.SlackURL, c.global.SlackURLFile
		}
		url := x.secret(s.URL, s.URLFile)
		if strings.HasSuffix(url, "/chat.postMessage") {
			x.err = errors.New("it needs the URL of an incoming webhook")
		}
		x.add(x.webhook("slack", url, s.HTTP), s.SendResolved, false)
	}
	for _, p := range r.PagerDuty {
		x := begin("pagerduty", p.Other)
		channel := x.webhook("pagerduty", cmp.Or(p.URL, c.global.PagerDutyURL, "https://events.pagerduty.com/v2/enqueue"), p.HTTP)
		channel.Webhook.RoutingKey = resource.Secret(cmp.Or(x.secret(p.Key, p.KeyFile), p.ServiceKey))
		if p.ServiceKey != "" {
			c.note(importer.Approximated, x.where, "service_key is sent as the routing key of the Events API v2; check it with futago channel test")
		}
		x.add(channel, p.SendResolved, true)
	}
	for _, t := range slices.Concat(r.Teams, r.TeamsV2) {
		x := begin("msteams", t.Other)
		x.add(x.webhook("teams", x.secret(t.URL, t.URLFile), t.HTTP), t.SendResolved, true)
	}
}

// secret returns a setting's value, or the content of its file.
func (x *integration) secret(value, file string) string {
	if file != "" {
		data, err := x.ReadFile(file)
		text, undecodable := textfile.Secret(data)
		value, x.err = strings.TrimSpace(text), cmp.Or(x.err, err, undecodable)
	}
	if strings.Contains(value, "{{") {
		x.err = cmp.Or(x.err, errors.New("its address or key is a template"))
	}
	return value
}

func (x *integration) add(channel notify.Channel, sendResolved *bool, byDefault bool) {
	err := x.err
	if err == nil {
		err = notify.Channels.Validate(&channel)
	}
	if err != nil {
		x.note(importer.LeftOut, x.where, "its alerts are not sent there: %v", err)
		return
	}
	channel.Name, channel.Description = x.name("channel", x.receiver), "Imported from Alertmanager: "+x.where
	x.Channels = append(x.Channels, channel)
	x.receivers[x.receiver] = append(x.receivers[x.receiver], target{channel.Name, *cmp.Or(sendResolved, &byDefault)})
}

func (x *integration) mail(e *email) *notify.Mail {
	g := &x.global
	if e.Password+e.PasswordFile == "" {
		e.Password, e.PasswordFile = g.Password, g.PasswordFile
	}
	m := &notify.Mail{
		Servers: []string{cmp.Or(e.Smarthost, g.Smarthost)}, From: x.secret(cmp.Or(e.From, g.From), ""), HELO: cmp.Or(e.Hello, g.Hello),
		User: cmp.Or(e.User, g.User),
	}
	if m.User != "" {
		m.Password = resource.Secret(x.secret(e.Password, e.PasswordFile))
	}
	addresses, err := mail.ParseAddressList(x.secret(e.To, ""))
	x.err = cmp.Or(x.err, err)
	for _, a := range addresses {
		m.To = append(m.To, a.Address)
	}
	switch {
	case strings.HasSuffix(m.Servers[0], ":465"):
		m.Security = "tls"
	case *cmp.Or(e.RequireTLS, g.RequireTLS, new(true)):
		m.Security = "starttls"
	case m.User != "":
		m.Security = "starttls"
		x.note(importer.Approximated, x.where, "require_tls: a password is only sent over STARTTLS")
	default:
		m.Security = "none"
	}
	return m
}

func (x *integration) webhook(preset, url string, own *httpConfig) notify.Channel {
	h := cmp.Or(own, &x.global.HTTP)
	x.leaveOut(x.where+", http_config", h.Other)
	w := &notify.Webhook{Preset: preset, URL: resource.Secret(url)}
	token := cmp.Or(x.secret(h.Authorization.Text, h.Authorization.File), x.secret(h.Token, h.TokenFile))
	switch {
	case h.BasicAuth.User != "":
		login := h.BasicAuth.User + ":" + x.secret(h.BasicAuth.Password, h.BasicAuth.PasswordFile)
		w.Headers = map[string]resource.Secret{"Authorization": resource.Secret("Basic " + base64.StdEncoding.EncodeToString([]byte(login)))}
	case token != "":
		w.Headers = map[string]resource.Secret{"Authorization": resource.Secret(cmp.Or(h.Authorization.Type, "Bearer") + " " + token)}
	}
	return notify.Channel{Webhook: w}
}
