// Package winrm is a WS-Management client for Windows (MS-WSMV): remote shells, WMI and the
// service's configuration. It never repeats a request that the host may have acted on.
package winrm

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	// maxEnvelope is the default MaxEnvelopeSizekb of the oldest hosts, and minEnvelope its minimum.
	maxEnvelope = 150 << 10
	minEnvelope = 32 << 10

	operationTimeout = 20 * time.Second
	replyTimeout     = operationTimeout + 10*time.Second
	// maxIdle is well below the two minutes after which Windows closes a connection.
	maxIdle = 30 * time.Second

	nsAddressing  = "http://schemas.xmlsoap.org/ws/2004/08/addressing"
	nsTransfer    = "http://schemas.xmlsoap.org/ws/2004/09/transfer"
	nsEnumeration = "http://schemas.xmlsoap.org/ws/2004/09/enumeration"
	nsMicrosoft   = "http://schemas.microsoft.com/wbem/wsman/1/"
	nsShell       = nsMicrosoft + "windows/shell"

	envelopeStart = `<s:Envelope xmlns:s="http://www.w3.org/2003/05/soap-envelope" xmlns:a="` + nsAddressing +
		`" xmlns:w="http://schemas.dmtf.org/wbem/wsman/1/wsman.xsd" xmlns:n="` + nsEnumeration + `" xmlns:r="` + nsShell + `">`
)

// Client talks to one host. It is safe for concurrent use: message encryption numbers the
// messages of a connection, so each request in flight has its own.
type Client struct {
	access   futago.WinRMAccess
	name     string // for the certificate and the service principal
	address  string
	envelope atomic.Int64

	mu   sync.Mutex
	idle *connection
}

// New returns the client of a node, without connecting. open decrypts the node's password.
func New(n *futago.Node, open func(futago.Secret) (string, error)) (*Client, error) {
	if n.WinRM == nil || n.WinRM.User == "" {
		return nil, futago.Errorf(futago.CodeInvalid, "node %s has no WinRM credentials", n.ID).WithAction("give it a credential with winrm (futago credential set --help), or set its own winrm.user and winrm.password")
	}
	c := &Client{access: *n.WinRM}
	if c.access.Password.Sealed() {
		password, err := open(c.access.Password)
		if err != nil {
			return nil, err
		}
		c.access.Password = futago.Secret(password)
	}
	host, port := "", uint16(5985)
	if len(n.Addresses) > 0 {
		host = n.Addresses[0].String()
	}
	c.name = cmp.Or(host, string(n.ID))
	if len(n.HostNames) > 0 {
		c.name = n.HostNames[0]
	}
	if c.access.TLS {
		port = 5986
	}
	c.access.Auth, c.access.Port = cmp.Or(c.access.Auth, "ntlm"), cmp.Or(c.access.Port, port)
	c.address = net.JoinHostPort(cmp.Or(host, c.name), strconv.Itoa(int(c.access.Port)))
	c.envelope.Store(maxEnvelope)
	return c, nil
}

// Close closes the idle connection.
func (c *Client) Close() { c.swapIdle(nil).close() }

func (c *Client) swapIdle(next *connection) *connection {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous := c.idle
	c.idle = next
	return previous
}

// CodePage returns the code page of the client's shells.
func (c *Client) CodePage() int { return cmp.Or(c.access.CodePage, 65001) }

func (c *Client) url() string {
	if c.access.TLS {
		return "https://" + c.address + "/wsman"
	}
	return "http://" + c.address + "/wsman"
}

// NewID returns a random GUID as Windows writes it.
func NewID() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%X-%X-%X-%X-%X", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

type message struct {
	action, resource   string
	selectors, options map[string]string
	body               string // XML
}

func namedValues(set, item string, values map[string]string) string {
	if len(values) == 0 {
		return ""
	}
	var b []byte
	for _, name := range slices.Sorted(maps.Keys(values)) {
		b = fmt.Appendf(b, `<%s Name="%s">%s</%[1]s>`, item, escape(name), escape(values[name]))
	}
	return fmt.Sprintf("<%s>%s</%[1]s>", set, b)
}

// call returns the body of the reply.
func (c *Client) call(ctx context.Context, m message) (*element, error) {
	for {
		size := c.envelope.Load()
		body, err := c.send(ctx, fmt.Appendf(nil, envelopeStart+`<s:Header><a:To>%s</a:To>`+
			`<a:ReplyTo><a:Address s:mustUnderstand="true">`+nsAddressing+`/role/anonymous</a:Address></a:ReplyTo>`+
			`<a:Action s:mustUnderstand="true">%s</a:Action><a:MessageID>uuid:%s</a:MessageID>`+
			`<w:ResourceURI s:mustUnderstand="true">%s</w:ResourceURI><w:MaxEnvelopeSize s:mustUnderstand="true">%d</w:MaxEnvelopeSize>`+
			`<w:OperationTimeout>PT%.0fS</w:OperationTimeout>%s%s</s:Header><s:Body>%s</s:Body></s:Envelope>`,
			escape(c.url()), escape(m.action), NewID(), escape(m.resource), size, operationTimeout.Seconds(),
			namedValues("w:SelectorSet", "w:Selector", m.selectors), namedValues("w:OptionSet", "w:Option", m.options), m.body))
		// The same fault can mean that a method ran and its result is too large.
		repeatable := slices.Contains([]string{nsTransfer + "/Create", nsTransfer + "/Get", nsTransfer + "/Delete", nsEnumeration + "/Enumerate", nsShell + "/Receive", nsShell + "/Signal"}, m.action)
		if faultOf(err).subcode != "EncodingLimit" || size == minEnvelope || !repeatable {
			return body, err
		}
		c.envelope.Store(minEnvelope)
	}
}

func (c *Client) send(ctx context.Context, envelope []byte) (_ *element, err error) {
	ctx, cancel := context.WithTimeout(ctx, replyTimeout)
	defer cancel()
	conn := c.swapIdle(nil)
	if conn == nil || conn.closing || time.Since(conn.used) > maxIdle {
		conn.close()
		if conn, err = c.connect(ctx); err != nil {
			return nil, err
		}
	}
	r, err := conn.exchange(ctx, envelope)
	if err == nil {
		err = c.statusError(r)
	}
	err, conn.attempt = endAttempt(conn.attempt, err), nil
	if err != nil {
		conn.close()
		return nil, err
	}
	c.swapIdle(conn).close()
	root, err := parse(r.body)
	body := root.find("Envelope", "Body")
	switch {
	case err != nil:
		return nil, badReply("the reply is not valid XML: %v", err)
	case body == nil:
		return nil, badReply("the reply is not a SOAP envelope")
	case body.find("Fault") != nil:
		return nil, faultError(body.find("Fault"))
	}
	return body, nil
}
