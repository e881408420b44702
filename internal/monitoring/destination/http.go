package destination

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/host/proxyerr"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/version"
)

const (
	// sendTimeout bounds one request or connection.
	sendTimeout = 30 * time.Second
	// maxReply is how much of a reply is judged, and maxQuoted how much of it an error has.
	maxReply  = 16 << 10
	maxQuoted = 300

	// probeSeries is the series of the sample that shows whether a receiver takes any.
	probeSeries = "futago_destination_probe"
)

// outOfOrder matches the refusal of a repeated sample as Prometheus, Thanos and Mimir word it.
var outOfOrder = lazy.MustCompile(`(?i)out.of.order`)

// CredentialFields are the fields of a [Server] that a receiver can refuse.
const CredentialFields = "password, headers"

// ReplyError is an HTTP reply that is no success.
type ReplyError struct {
	error
	peer.Failure
	Status int
	// Repeat says that a sample is older than the last of its series, as a repeated one is.
	Repeat bool
}

// ReplyOf returns the reply in an error. Without one, the receiver counts as down.
func ReplyOf(err error) ReplyError {
	reply, _ := errors.AsType[ReplyError](err)
	return reply
}

// Dial replaces the network, and with it proxies and the TLS of syslog.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// Client sends to one destination, whose secrets are in plain text. It is for one goroutine.
type Client struct {
	sent sentLines
	// Names must be set before events are sent to a destination with details, and nil otherwise.
	Names *mib.Table

	d       *Destination
	dial    Dial
	http    *http.Client
	created bool // the ClickHouse table
	// dateOnly says that the table's column at has no time of day.
	dateOnly bool
}

// NewClient does not connect. Redirects are errors, because they would turn a POST into a GET.
// dial may be nil.
func NewClient(d *Destination, dial Dial) *Client {
	transport := &http.Transport{DialContext: dial, TLSClientConfig: d.Config(""), IdleConnTimeout: 2 * time.Second}
	transport.TLSHandshakeTimeout = sendTimeout + time.Second // a handshake outlives a request that has timed out
	if dial == nil {
		transport.Proxy = http.ProxyFromEnvironment
	}
	return &Client{d: d, dial: dial, http: &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, Timeout: sendTimeout,
	}}
}

// Close releases idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// post returns the status and the start of the reply.
func (c *Client) post(ctx context.Context, s *Server, header http.Header, body []byte) (status int, reply []byte, err error) {
	masker := func() *runoutput.Masker {
		return runoutput.NewMasker(append(resource.Secrets(c.d), runoutput.BasicAuth(s.User, string(s.Password))...))
	}
	var failure peer.Failure
	defer func() {
		if err != nil {
			isRepeat := failure.Verdict == peer.Refused && outOfOrder().Match(reply)
			err = ReplyError{masker().Err(err), failure, status, isRepeat}
		}
	}()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	req.Header = header
	req.Header.Set("User-Agent", "Futago/"+version.Number)
	if s.User != "" || s.Password != "" {
		req.SetBasicAuth(s.User, string(s.Password))
	}
	for name, value := range s.Headers {
		req.Header.Set(name, string(value))
	}
	res, err := c.http.Do(req)
	if err != nil {
		return 0, nil, proxyerr.Wrap(c.http, req, err)
	}
	defer res.Body.Close()
	reply, _ = io.ReadAll(io.LimitReader(res.Body, maxReply)) // what has arrived is judged
	failure = peer.OfHTTP(res.StatusCode, res.Header, reply)
	isSuccess := res.StatusCode/100 == 2
	switch {
	case isSuccess && peer.IsPage(reply):
		err = errors.New("the receiver replied with a web page; check the URL, and whether a proxy asks for a sign-in")
	case !isSuccess, peer.ReportsError(reply), isException(res.Header, reply):
		quoted := masker().Cut(string(reply[:min(len(reply), maxQuoted)]))
		err = fmt.Errorf("status %d: %s", res.StatusCode, strings.Join(strings.Fields(strings.ToValidUTF8(quoted, "")), " "))
	}
	return res.StatusCode, reply, proxyerr.Wrap(c.http, req, err)
}

// SendSamples posts a remote write request.
func (c *Client) SendSamples(ctx context.Context, body []byte) error {
	_, _, err := c.post(ctx, &c.d.RemoteWrite.Server, http.Header{
		"Content-Encoding": {"snappy"}, "Content-Type": {"application/x-protobuf"}, "X-Prometheus-Remote-Write-Version": {"0.1.0"},
	}, body)
	return err
}

// Probe returns the body of a request with one sample of Futago's own series.
func (w *RemoteWrite) Probe(at time.Time) []byte {
	return timeseries.EncodeOne(probeSeries, w.Labels, timeseries.Point{T: at.UnixMilli(), V: 1})
}

// Answers reports whether a receiver of events completes an exchange that has none.
func (c *Client) Answers(ctx context.Context) bool {
	if c.d.Syslog != nil {
		return c.SendEvents(ctx, nil) == nil
	}
	_, err := c.execute(ctx, []byte("SELECT 1"))
	return err == nil
}

// SendEvents returns once the destination has taken all events.
func (c *Client) SendEvents(ctx context.Context, events []futago.Event) error {
	if c.d.Syslog != nil {
		return c.sendSyslog(ctx, events, false)
	}
	return c.insert(ctx, events)
}

// SendRepeats sends the final counts of events that were sent before.
func (c *Client) SendRepeats(ctx context.Context, events []futago.Event) error {
	if c.d.Syslog != nil {
		return c.sendSyslog(ctx, events, true)
	}
	return c.insert(ctx, events)
}
