package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/textproto"
	"slices"
	"strings"
	"time"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	neighbour "github.com/futago/futago/internal/host/peer"
)

// mailing is one attempt to deliver a mail, over all servers.
type mailing struct {
	*Mail
	letter  *letter
	msg     *mail.Msg
	options []mail.Option
	// pending are the recipients that no server has accepted yet, and done the others.
	pending, done []string
	// loginRefused says that a server refused the greeting or the credentials.
	loginRefused bool
}

// maxServerError lets the errors of all servers fit in one warning.
const maxServerError = 400

// deliver tries one server after another, each with the recipients that are left.
// A success after a failed server comes with a warning.
func (m *mailing) deliver(ctx context.Context) error {
	failure := new(Failure)
	deadline, _ := ctx.Deadline()
	var report []string
	for i := 0; i < len(m.Servers) && len(m.pending) > 0 && !failure.Partial; i++ {
		// A server that hangs leaves time for the next.
		share, cancel := context.WithTimeout(ctx, time.Until(deadline)/time.Duration(len(m.Servers)-i))
		r := m.sendAroundStalls(share, m.Servers[i])
		cancel()
		if r.err != nil {
			failure.Err = errors.Join(failure.Err, fmt.Errorf("%s: %w", m.Servers[i], r.err))
			cause := cut(oneLine(m.letter.writer.masker().Err(r.err).Error()), maxServerError)
			report = append(report, fmt.Sprintf("mail server %s failed: %s", m.Servers[i], cause))
		} else if report != nil {
			report = append(report, fmt.Sprintf("mail server %s accepted the message", m.Servers[i]))
			m.letter.writer.warnings = append(m.letter.writer.warnings, strings.Join(report, "; "))
		}
		// If every recipient is refused, the cause is more likely the sender's set-up.
		failure.Partial = r.recipientsRefused && len(m.done) > 0
		if i == 0 {
			failure.Verdict = r.verdict
		}
		failure.Verdict = jointVerdict(failure.Verdict, r.verdict)
	}
	failure.Done = m.done
	if len(m.pending) == 0 {
		return nil
	}
	return failure
}

// outcome is what one server said.
type outcome struct {
	err     error
	verdict neighbour.Verdict
	// recipientsRefused says that it refused each pending recipient permanently.
	recipientsRefused bool
	// stalled is the recipient whose RCPT got no reply in time, which ended the connection.
	stalled string
}

// sendAroundStalls reconnects without each recipient that the server does not answer for, as
// when its address verification hangs.
func (m *mailing) sendAroundStalls(ctx context.Context, server string) outcome {
	var stalls error
	for recipients := slices.Clone(m.pending); ; {
		r := m.sendTo(ctx, server, recipients)
		if r.err != nil && ctx.Err() != nil {
			r = outcome{err: errors.New("timed out")}
		}
		if r.stalled == "" {
			r.err, r.recipientsRefused = errors.Join(stalls, r.err), r.recipientsRefused && stalls == nil
			return r
		}
		stalls, recipients = errors.Join(stalls, r.err), slices.DeleteFunc(recipients, func(to string) bool { return to == r.stalled })
	}
}

// jointVerdict is that of two servers, or of two copies of a mail. A refused credential rests even if the other
// server is down, and content counts as refused only if both refuse it.
func jointVerdict(a, b neighbour.Verdict) neighbour.Verdict {
	switch {
	case a == b:
		return a
	case a == neighbour.Locked || b == neighbour.Locked:
		return neighbour.Locked
	case a == neighbour.Busy || b == neighbour.Busy:
		return neighbour.Busy
	}
	return neighbour.Down
}

// failedWith returns the outcome of an error. afterData says that the server had read the mail.
func failedWith(err error, afterData bool) outcome {
	r := outcome{err: err}
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		r.verdict = neighbour.OfSMTP(reply.Code, reply.Msg, afterData).Verdict
	}
	return r
}

// isGone reports whether a server has refused a recipient for good. A full mailbox is emptied some day.
func isGone(err error) bool {
	reply, ok := errors.AsType[*textproto.Error](err)
	return ok && reply.Code >= 500 && reply.Code != 552 && !strings.HasPrefix(reply.Msg, "5.2.2")
}

func replyCode(err error) int {
	if e, ok := errors.AsType[*textproto.Error](err); ok {
		return e.Code
	}
	return 0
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

func (m *mailing) sendTo(ctx context.Context, server string, recipients []string) outcome {
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	host, port, _ := hostPort(server)
	protocol, policy := "tcp", mail.NoTLS
	switch m.security(host, port) {
	case "tls":
		protocol = "tls"
	case "starttls":
		policy = mail.TLSMandatory
	}
	// go-mail applies its context only to dialling, so the connection is tied to ours.
	dial := func(context.Context, string, string) (net.Conn, error) { return m.letter.dial(ctx, protocol, server) }
	client, err := mail.NewClient(host, append(m.options, mail.WithTLSPolicy(policy), mail.WithTLSConfig(m.letter.channel.tlsConfig(host)), mail.WithDialContextFunc(dial))...)
	if err != nil {
		return outcome{err: err}
	}
	session, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil && strings.Contains(err.Error(), "does not support STARTTLS") { // go-mail has no error value for it
		err = inputfact.NoSTARTTLS.Error(futago.CodeConflict)
		if m.User != "" {
			err = errors.New("the server offers no STARTTLS, and credentials are never sent unencrypted; enable it there, or use its TLS port with security tls, or remove the credentials")
		}
	}
	if err != nil {
		m.loginRefused = m.loginRefused || replyCode(err) >= 400
		return failedWith(err, false)
	}
	defer func() { _ = client.CloseWithSMTPClient(session) }() // the mail's fate is known by then
	limit := func() (inTime func() bool) {
		if len(recipients) == 1 {
			return func() bool { return true }
		}
		deadline, _ := ctx.Deadline()
		return time.AfterFunc(time.Until(deadline)/3, hangUp).Stop
	}
	if m.letter.writer.hasLinks() {
		return m.transactEach(session, recipients, limit)
	}
	return m.transact(session, m.msg, recipients, limit)
}

// transactEach sends each recipient a copy with their own links.
func (m *mailing) transactEach(session *smtp.Client, recipients []string, limit func() (inTime func() bool)) outcome {
	all := outcome{recipientsRefused: true}
	for _, to := range recipients {
		if !slices.Contains(m.pending, to) { // it got its copy before another recipient stalled
			continue
		}
		msg, err := m.message(m.letter.writer.letterFor(strings.Trim(to, "<>")))
		if err != nil {
			return outcome{err: err}
		}
		r := m.transact(session, msg, []string{to}, limit)
		if r.stalled != "" {
			return r
		}
		if r.err == nil {
			continue
		}
		if all.err == nil {
			all.verdict = r.verdict
		}
		all.err, all.verdict = errors.Join(all.err, r.err), jointVerdict(all.verdict, r.verdict)
		all.recipientsRefused = all.recipientsRefused && (r.recipientsRefused || r.verdict == neighbour.Refused)
		_ = session.Reset() // if the connection is lost, the next copy fails too
	}
	if all.err == nil {
		return outcome{}
	}
	return all
}

// transact sends the mail to those recipients that the server takes. go-mail's own Send
// gives up on all of them if one is refused. Limit starts the time for one recipient.
func (m *mailing) transact(session *smtp.Client, msg *mail.Msg, recipients []string, limit func() (inTime func() bool)) outcome {
	from, err := msg.GetSender(false)
	if err == nil {
		err = session.Mail(from)
	}
	if err != nil {
		return failedWith(err, false)
	}
	var accepted []string
	r := outcome{recipientsRefused: true}
	for _, to := range recipients {
		inTime := limit()
		if err := session.Rcpt(to); !inTime() {
			return outcome{err: fmt.Errorf("%s: the server did not answer for this recipient", to), stalled: to}
		} else if err != nil {
			r.err, r.recipientsRefused = errors.Join(r.err, fmt.Errorf("%s: %w", to, err)), r.recipientsRefused && isGone(err)
		} else {
			accepted = append(accepted, to)
		}
	}
	if len(accepted) == 0 {
		if len(m.done) == 0 && len(recipients) == len(m.pending) { // otherwise the server takes mail for others
			r.verdict = failedWith(r.err, false).verdict
		}
		return r
	}
	w, err := session.Data()
	if err == nil {
		_, err = msg.WriteTo(w)
	}
	if err != nil {
		return failedWith(err, false)
	}
	if err := w.Close(); err != nil {
		return failedWith(err, true)
	}
	m.done = append(m.done, accepted...)
	m.pending = slices.DeleteFunc(m.pending, func(to string) bool { return slices.Contains(accepted, to) })
	return r
}
