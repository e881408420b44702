package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"net/mail"
	"os"
	"strings"
	"time"

	"github.com/emersion/go-smtp"
)

// Ports of the mailbox and the shop, on the witness's address.
const portMail, portShop = "2525", "7780"

// startShop serves a shop and a mailbox. They precede the managers, which may resume checking at once.
func (d *demo) startShop(ctx context.Context) error {
	shop := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if _, err := os.Stat(d.path("shop-broken")); err == nil {
			http.Error(w, "the shop is broken", http.StatusServiceUnavailable)
		}
	})}
	mailer := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return mailbox{d}, nil }))
	mailer.Domain, mailer.MaxMessageBytes, mailer.ReadTimeout = "localhost", 4<<20, time.Minute
	return errors.Join(os.MkdirAll(d.path("mailbox"), 0o700), d.serve(ctx, portShop, shop.Serve), d.serve(ctx, portMail, mailer.Serve))
}

// startAlerts has Futago monitor the shop and its hosts.
func (d *demo) startAlerts(ctx context.Context) error {
	if err := d.set(ctx, "monitor", "add", "linux-host", "web1", "db2"); err != nil {
		return err
	}
	for _, object := range [][2]string{
		{"channel", `{name: mailbox, mail: {servers: "` + d.hostW + ":" + portMail + `", from: futago@example.com, to: ops@example.com}}`},
		{"route", `{name: mail, channels: [mailbox], group_wait: 0s}`},
		// Like the route, the template's dependency does not wait here, so that a fault shows at once.
		{"dependency", `{name: linux-host, on: linux-host, parents: linux-host, alerts: agent-connection, wait: 0s}`},
		{"monitor", `{name: storefront, on: web1, every: 1s, http: {url: "http://` + d.hostW + ":" + portShop + `/"}}`},
	} {
		file := d.path(object[0] + ".yaml")
		if err := os.WriteFile(file, []byte(object[1]+"\n"), 0o600); err != nil {
			return err
		}
		if err := d.set(ctx, object[0], "set", file); err != nil {
			return err
		}
	}
	return nil
}

func (d *demo) serve(ctx context.Context, port string, serve func(net.Listener) error) error {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(d.hostW, port))
	if err == nil {
		context.AfterFunc(ctx, func() { _ = l.Close() })
		d.parts.Go(func() error { return serve(l) })
	}
	return err
}

// mailbox is an SMTP session that saves each mail as a file and prints its subject.
type mailbox struct{ d *demo }

func (mailbox) Mail(string, *smtp.MailOptions) error { return nil }
func (mailbox) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (mailbox) Reset()                               {}
func (mailbox) Logout() error                        { return nil }

func (m mailbox) Data(r io.Reader) error {
	raw, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	msg, err := mail.ReadMessage(strings.NewReader(string(raw)))
	if err != nil {
		return err
	}
	file := m.d.path("mailbox/" + time.Now().Format("20060102-150405.000000") + ".eml")
	if err := os.WriteFile(file, raw, 0o600); err != nil {
		return err
	}
	subject, _ := new(mime.WordDecoder).DecodeHeader(msg.Header.Get("Subject"))
	if m.d.hasSite() && aboutSamples(subject) { // these would push the password off the screen
		return nil
	}
	_, err = fmt.Fprintf(m.d.o.Out, "Mail %q is in %s\n", subject, file)
	return err
}
