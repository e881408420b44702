package destination

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/host/proxyerr"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/trap/trapview"
	"github.com/futago/futago/version"
)

// sendTimeout bounds one request or connection.
const sendTimeout = 30 * time.Second

// ErrRejected marks samples that the receiver will never accept.
var ErrRejected = errors.New("the receiver rejected samples")

// CredentialFields are the fields of a [Server] that a receiver can refuse.
const CredentialFields = "password, headers"

// CredentialError says that the receiver refused the password or headers.
type CredentialError struct{ error }

// Dial replaces the network, and with it proxies and the TLS of syslog.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// Client sends to one destination, whose secrets are in plain text. It is for one goroutine.
type Client struct {
	d       *Destination
	dial    Dial
	http    *http.Client
	created bool // the ClickHouse table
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

func (c *Client) post(ctx context.Context, s *Server, header http.Header, body []byte) (status int, err error) {
	masker := func() *runoutput.Masker {
		return runoutput.NewMasker(append(resource.Secrets(c.d), runoutput.BasicAuth(s.User, string(s.Password))...))
	}
	defer func() {
		if err != nil {
			err = masker().Err(err)
		}
		if peer.OfStatus(status) == peer.CredentialRefused {
			err = CredentialError{err}
		}
	}()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL, bytes.NewReader(body))
	if err != nil {
		return 0, err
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
		return 0, proxyerr.Wrap(c.http, req, err)
	}
	defer res.Body.Close()
	reply, _ := io.ReadAll(io.LimitReader(res.Body, 300)) // the status decides
	if res.StatusCode/100 != 2 {
		err = fmt.Errorf("status %d: %s", res.StatusCode, strings.Join(strings.Fields(strings.ToValidUTF8(masker().Cut(string(reply)), "")), " "))
	}
	return res.StatusCode, proxyerr.Wrap(c.http, req, err)
}

// SendSamples posts a remote write request. Unlike Prometheus, it treats only the replies
// about the samples as final, so that a wrong password or path loses nothing.
func (c *Client) SendSamples(ctx context.Context, body []byte) error {
	status, err := c.post(ctx, &c.d.RemoteWrite.Server, http.Header{
		"Content-Encoding": {"snappy"}, "Content-Type": {"application/x-protobuf"}, "X-Prometheus-Remote-Write-Version": {"0.1.0"},
	}, body)
	// VictoriaMetrics answers an unknown path with 400.
	if peer.OfStatus(status) == peer.ItemRefused && !strings.Contains(err.Error(), "unsupported path") {
		return fmt.Errorf("%w: %w", ErrRejected, err)
	}
	return err
}

// SendEvents returns once the destination has taken all events.
func (c *Client) SendEvents(ctx context.Context, events []futago.Event) error {
	if c.d.Syslog != nil {
		return c.sendSyslog(ctx, events)
	}
	return c.insert(ctx, events)
}

// createTable uses an engine that merges the rows of an event that was sent twice.
const createTable = `CREATE TABLE IF NOT EXISTS %s (
  id UInt64, at DateTime, at_ns Int64, kind String, severity String, source String, host String, nodes Array(String), message String, site String
) ENGINE = ReplacingMergeTree() PARTITION BY toYYYYMM(at) ORDER BY (at, id, site)`

// addSite extends a table of an earlier release. IDs repeat between sites, so the engine would merge
// their events unless the column is part of the key. It changes nothing if the column exists.
const addSite = "ALTER TABLE %s ADD COLUMN site String, MODIFY ORDER BY (at, id, site)"

// siteColumns makes an insert fail without the column. A server may otherwise skip the unknown field.
const siteColumns = " (id, at, at_ns, kind, severity, source, host, nodes, message, site)"

type eventRow struct {
	ID       uint64              `json:"id"`
	At       int64               `json:"at"`
	AtNS     int64               `json:"at_ns"`
	Kind     futago.Kind         `json:"kind"`
	Severity futago.Severity     `json:"severity"`
	Source   string              `json:"source"`
	Host     string              `json:"host"`
	Nodes    []futago.FacilityID `json:"nodes,omitempty"`
	Message  string              `json:"message"`
	Site     string              `json:"site,omitempty"`
}

func sourceOf(t *futago.Trap) string {
	if !t.Source.Addr().IsValid() {
		return ""
	}
	return t.Source.Addr().Unmap().String()
}

func (c *Client) insert(ctx context.Context, events []futago.Event) error {
	server, table := &c.d.ClickHouse.Server, cmp.Or(c.d.ClickHouse.Table, "futago_events")
	var createErr error
	if !c.created { // a user may be allowed to insert, but not to create
		_, createErr = c.post(ctx, server, http.Header{}, fmt.Appendf(nil, createTable, table))
	}
	site, columns := c.d.ClickHouse.Site, ""
	if site != "" {
		columns = siteColumns
	}
	if site != "" && !c.created && createErr == nil {
		_, _ = c.post(ctx, server, http.Header{}, fmt.Appendf(nil, addSite, table)) // the insert reports a missing column
	}
	body := bytes.NewBufferString("INSERT INTO " + table + columns + " FORMAT JSONEachRow\n")
	for i := range events {
		e, t := &events[i], &events[i].Trap
		row := eventRow{e.ID, e.At.Unix(), e.At.UnixNano(), t.Kind, t.Severity, sourceOf(t), t.Host, e.Facilities, trapview.Line(t), site}
		if err := json.NewEncoder(body).Encode(row); err != nil {
			return err
		}
	}
	_, err := c.post(ctx, server, http.Header{}, body.Bytes())
	c.created = err == nil
	if c.created {
		return nil
	}
	return cmp.Or(createErr, err)
}
