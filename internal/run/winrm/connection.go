package winrm

import (
	"bufio"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/text/compiled"
)

const (
	dialTimeout = 5 * time.Second
	maxReply    = 512 << 10 // with headers
	soapType    = "application/soap+xml;charset=UTF-8"
)

// connection is one HTTP connection. Windows binds authentication and encryption keys to
// it, which rules out http.Transport and its pool.
type connection struct {
	conn    net.Conn
	host    string
	budget  io.LimitedReader
	reader  *bufio.Reader
	basic   string          // the Authorization header of every request
	sealer  sealer          // nil with Basic or TLS
	attempt *signin.Attempt // until Basic has its first reply
	used    time.Time
	closing bool
}

type reply struct {
	status       int
	challenges   []string
	soap, sealed bool
	body         []byte
}

// token returns the server's part of an authentication exchange, or nil.
func (r reply) token(scheme string) []byte {
	for _, c := range r.challenges {
		if text, ok := strings.CutPrefix(c, scheme+" "); ok {
			if token, err := base64.StdEncoding.DecodeString(text); err == nil {
				return token
			}
		}
	}
	return nil
}

func authorization(scheme string, token []byte) string {
	return "Authorization: " + scheme + " " + base64.StdEncoding.EncodeToString(token) + "\r\n"
}

func (c *Client) connect(ctx context.Context) (*connection, error) {
	conn, err := c.dial(ctx)
	if err != nil {
		return nil, err
	}
	attempt, err := signin.Begin(ctx, signin.Login{Protocol: signin.WinRM, User: c.access.User, Password: c.access.Password.Reveal(), Host: c.address + " (" + c.access.Auth + ")"})
	switch {
	case err != nil:
	case c.access.Auth == "basic": // the first request signs in
		conn.basic, conn.attempt = authorization("Basic", []byte(c.access.User+":"+c.access.Password.Reveal())), attempt
		return conn, nil
	case c.access.Auth == "kerberos":
		conn.sealer, err = c.kerberos(ctx, conn)
	default:
		conn.sealer, err = c.ntlm(ctx, conn)
	}
	if err = endAttempt(attempt, err); err != nil {
		conn.close()
		return nil, err
	}
	if c.access.TLS {
		conn.sealer = nil
	}
	return conn, nil
}

func endAttempt(a *signin.Attempt, err error) error {
	return a.End(err, faultOf(err).step == stepCredentials)
}

func (c *Client) dial(ctx context.Context) (*connection, error) {
	raw, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, "tcp", c.address)
	switch _, dns := errors.AsType[*net.DNSError](err); {
	case dns:
		return nil, &failure{step: stepName, problem: err.Error(), fix: "give the node an address"}
	case errors.Is(err, syscall.ECONNREFUSED):
		return nil, &failure{step: stepListener, problem: c.address + " refuses connections", fix: c.fixListener()}
	case err != nil:
		return nil, &failure{step: stepFirewall, problem: err.Error(), fix: fmt.Sprintf(
			"if the host is up, run: winrm quickconfig; New-NetFirewallRule -DisplayName WinRM -Protocol TCP -LocalPort %d -RemoteAddress MANAGERS", c.access.Port)}
	}
	if c.access.TLS {
		secure := tls.Client(raw, c.tlsConfig())
		if err := secure.HandshakeContext(ctx); err != nil {
			_ = raw.Close()
			return nil, c.tlsError(err)
		}
		raw = secure
	}
	conn := &connection{conn: raw, host: c.address, budget: io.LimitedReader{R: raw}}
	conn.reader = bufio.NewReader(&conn.budget)
	return conn, nil
}

func fingerprint(c *x509.Certificate) string { return fmt.Sprintf("%x", sha256.Sum256(c.Raw)) }

func (c *Client) tlsConfig() *tls.Config {
	config := &tls.Config{ServerName: c.name}
	if c.access.CA != "" {
		config.RootCAs = compiled.CertPool(c.access.CA)
	}
	if pin := strings.ReplaceAll(c.access.Fingerprint, ":", ""); pin != "" {
		config.InsecureSkipVerify = true // the pin replaces the chain
		config.VerifyConnection = func(s tls.ConnectionState) error {
			if strings.EqualFold(pin, fingerprint(s.PeerCertificates[0])) {
				return nil
			}
			return &tls.CertificateVerificationError{UnverifiedCertificates: s.PeerCertificates, Err: errors.New("the certificate is not the pinned one")}
		}
	}
	return config
}

func (c *Client) tlsError(err error) error {
	if v, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return &failure{step: stepCertificate, problem: v.Err.Error(), fix: "set winrm.ca, or set winrm.fingerprint to " + fingerprint(v.UnverifiedCertificates[0]) +
			` if the host lists it in: dir Cert:\LocalMachine\My | % { $_.GetCertHashString('SHA256') }`}
	}
	return &failure{step: stepListener, problem: "the TLS handshake failed: " + err.Error(), fix: c.fixListener()}
}

func (c *connection) close() {
	if c != nil {
		_ = c.conn.Close()
	}
}

// exchange sends an envelope on an authenticated connection.
func (c *connection) exchange(ctx context.Context, envelope []byte) (reply, error) {
	if c.sealer == nil {
		return c.post(ctx, c.basic, soapType, envelope)
	}
	contentType, body, err := frame(c.sealer, envelope)
	if err != nil {
		return reply{}, err
	}
	r, err := c.post(ctx, "", contentType, body)
	switch {
	case err != nil:
	case r.sealed:
		r.soap = true
		r.body, err = unframe(c.sealer, r.body)
	case r.soap || r.status == http.StatusOK:
		err = badReply("the reply to an encrypted request is not encrypted")
	}
	return r, err
}

func (c *connection) post(ctx context.Context, headers, contentType string, body []byte) (reply, error) {
	stop := context.AfterFunc(ctx, c.close)
	c.budget.N = maxReply
	r, err := c.roundTrip(fmt.Appendf(nil, "POST /wsman HTTP/1.1\r\nHost: %s\r\nUser-Agent: Futago\r\n%sContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s",
		c.host, headers, contentType, len(body), body))
	c.used, c.closing = time.Now(), !stop() || c.closing
	switch {
	case c.budget.N == 0:
		return r, badReply("the reply exceeds %d KiB", maxReply>>10)
	case err != nil && ctx.Err() != nil:
		return r, badReply("%s did not reply in time", c.host)
	case err != nil:
		return r, badReply("the reply is truncated or not HTTP: %.200v", err)
	}
	return r, nil
}

func (c *connection) roundTrip(request []byte) (reply, error) {
	if _, err := c.conn.Write(request); err != nil {
		return reply{}, err
	}
	response, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return reply{}, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	contentType := response.Header.Get("Content-Type")
	c.closing = response.Close
	return reply{
		status: response.StatusCode, challenges: response.Header.Values("WWW-Authenticate"), body: body,
		soap: strings.HasPrefix(contentType, "application/soap+xml"), sealed: strings.HasPrefix(contentType, "multipart/encrypted"),
	}, err
}
