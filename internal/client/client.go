// Package client talks to a manager's REST API: for the command line, for tests,
// and for programs of others. It knows the way to the leader: a change that a
// standby refuses is sent again, for that standby to forward.
package client

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/version"
)

// Config says where the API is and who asks.
type Config struct {
	// Addresses are host:port of the managers; the first that answers serves.
	Addresses []string
	// Socket is the path of a manager's local socket, used in place of Addresses.
	Socket string
	// CA is the cluster's CA certificate (PEM). Empty trusts the system's.
	CA []byte
	// Token is an API token; User and Password are used when it is empty.
	Token, User, Password string
	// Timeout bounds one request; 15 s when 0. Streams have none.
	Timeout time.Duration
	// Dial replaces the dialler, for those who reach managers another way.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// StayPut keeps changes from following a standby's word to the leader.
	StayPut bool
}

// pingAfter is how long a connection is silent before the manager is asked whether it is
// there, and how long it has for the answer.
const pingAfter = 5 * time.Second

// Client is safe for concurrent use.
type Client struct {
	*managers
	options options
}

// managers are the connections to a cluster, and what is known of them.
type managers struct {
	cfg  Config
	http *http.Client
	base []string // in the order of trying
	// took is the manager that has taken a change which another one sent on, "" for none: it
	// is asked first from then on, for the other one may not have heard of that change yet.
	took atomic.Value
	// changed is set once a change has succeeded, and cutOff while requests have failed since.
	changed, cutOff atomic.Bool
}

// New makes a client; it does not connect.
func New(cfg Config) (*Client, error) {
	if cfg.Timeout == 0 {
		cfg.Timeout = 15 * time.Second
	}
	c := &Client{managers: &managers{cfg: cfg}}
	tr := &http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: time.Minute, ForceAttemptHTTP2: true, DialContext: cfg.Dial}
	tr.TLSHandshakeTimeout = 2 * cfg.Timeout // a handshake outlives a request that has timed out
	if cfg.Dial == nil {                     // a dial must fail before its request does, to be recognised
		tr.DialContext = hurried((&net.Dialer{Timeout: cfg.Timeout * 2 / 3}).DialContext)
	}
	// A stream from a host that has died would stand still for a quarter of an hour.
	tr.HTTP2 = &http.HTTP2Config{SendPingTimeout: pingAfter, PingTimeout: pingAfter}
	switch {
	case cfg.Socket != "":
		var d net.Dialer
		tr.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return d.DialContext(ctx, "unix", cfg.Socket)
		}
		c.base = []string{"http://local"}
	case len(cfg.Addresses) > 0:
		for _, a := range cfg.Addresses {
			c.base = append(c.base, "https://"+strings.TrimPrefix(a, "https://"))
		}
	default:
		return nil, futago.Errorf(futago.CodeInvalid, "no manager is configured").
			WithAction("run this on a manager's host, or name one with --api host:7700 (FUTAGO_API)")
	}
	if len(cfg.CA) > 0 {
		pool := x509.NewCertPool()
		if !pool.AppendCertsFromPEM(cfg.CA) {
			return nil, futago.Errorf(futago.CodeInvalid, "the CA file contains no certificate").
				WithAction("copy pki/ca.crt from a manager's data directory")
		}
		tr.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: pool}
	}
	c.http = &http.Client{Transport: tr}
	return c, nil
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Problem is an RFC 9457 problem document, with this product's members.
type Problem struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
	// Code is a futago.Code; Action the next thing to do.
	Code   futago.Code `json:"code"`
	Action string      `json:"action"`
	// Leader and LeaderAddress are where to send a change.
	Leader        futago.MemberID `json:"leader"`
	LeaderAddress string          `json:"leader_address"`
	// Fact is what Detail and Action say, if the error has a fact.
	Fact *futago.Fact `json:"fact,omitzero"`
}

func (p *Problem) err() *futago.Error {
	e := &futago.Error{Code: p.Code, Message: p.Detail, Action: p.Action, Leader: p.Leader, Fact: p.Fact}
	if e.Message == "" {
		e.Message = p.Title
	}
	if e.Code == "" {
		e.Code = futago.CodeInternal
	}
	return e
}

// Get decodes the answer to a GET into out.
func (c *Client) Get(ctx context.Context, path string, query url.Values, out any) error {
	query = c.options.withConsistency(query)
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	return c.do(ctx, http.MethodGet, path, content{}, "", out)
}

// Do sends a change with in as its JSON body (nil for none) and decodes the
// answer into out (nil to ignore it). The key makes a repetition harmless; the
// client repeats by itself when the outcome is unknown.
func (c *Client) Do(ctx context.Context, method, path, key string, in, out any) error {
	var body content
	if in != nil {
		b, err := json.Marshal(in)
		if err != nil {
			return err
		}
		body = content{"application/json", b}
	}
	return c.do(ctx, method, path, body, key, out)
}

// Upload is [Client.Do] for a document that is no JSON of this program's making.
func (c *Client) Upload(ctx context.Context, method, path, key, contentType string, doc []byte, out any) error {
	return c.do(ctx, method, path, content{contentType, doc}, key, out)
}

// content is the body of a request, and of which type it is.
type content struct {
	kind string
	data []byte
}

func (c *Client) do(ctx context.Context, method, path string, body content, key string, out any) (err error) {
	defer func() { c.noteContact(err) }()
	if method != http.MethodGet {
		var o outcome
		ctx = o.trace(ctx)
		defer func() { err = c.settle(&o, isDryRun(path), err) }()
	}
	var errs []error
	for attempt, base := range c.attempts(ctx) {
		err := c.once(attempt, method, base, path, body, key, out)
		if err == nil {
			if len(errs) > 0 { // do not wait for a lost manager with every request
				c.took.Store(base)
			}
			return nil
		}
		if p, ok := errors.AsType[*problemError](err); ok && !starting(err) {
			if p.Code == futago.CodeNotLeader && !c.cfg.StayPut {
				err = c.toLeader(ctx, base, p, func(c *Client, base string) error {
					return c.once(ctx, method, base, path, body, key, out)
				})
			}
			return unwrapProblem(err)
		}
		errs = append(errs, err)
	}
	return c.silent(errs)
}

// toLeader repeats a request that a standby has refused. The standby forwards it, and replies once it
// has applied the change itself, so the next command sees the change when it asks the standby first.
// Only if that fails without an effect does the request go to the leader directly.
func (c *Client) toLeader(ctx context.Context, standby string, refusal *problemError, send func(c *Client, base string) error) error {
	forwarding := c.with(func(o *options) { o.forwarded = true })
	forward := func() error { return send(forwarding, standby) }
	if c.cfg.Socket != "" { // a socket leads nowhere else
		return throughFailover(ctx, forward)
	}
	if refusal.LeaderAddress == "" {
		return refusal
	}
	forwarded := forward()
	hadNoEffect := leaderless(forwarded) || unreachable(forwarded)
	if !hadNoEffect {
		return forwarded
	}
	leader := "https://" + refusal.LeaderAddress
	err := send(c, leader)
	if err == nil {
		c.took.Store(leader)
	}
	if unreachable(err) { // a load balancer may be the only way to the managers
		return forwarded
	}
	return err
}

// unreachable reports whether a request failed before it was sent.
func unreachable(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial" || untrusted(err)
}

func untrusted(err error) bool {
	_, ok := errors.AsType[*tls.CertificateVerificationError](err)
	return ok
}

type problemError struct{ Problem }

func (p *problemError) Error() string { return p.err().Error() }

func unwrapProblem(err error) error {
	if p, ok := errors.AsType[*problemError](err); ok {
		return p.err()
	}
	return err
}

func (c *Client) request(ctx context.Context, method, base, path string, body content, key string) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, method, base+path, bytes.NewReader(body.data))
	if err != nil {
		return nil, err
	}
	if len(body.data) > 0 {
		req.Header.Set("Content-Type", body.kind)
	}
	req.Header.Set("User-Agent", "futago/"+version.Number)
	req.Header.Set("Futago-Forward", strconv.FormatBool(c.options.forwarded))
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	switch {
	case c.cfg.Token != "":
		req.Header.Set("Authorization", "Bearer "+c.cfg.Token)
	case c.cfg.User != "":
		req.SetBasicAuth(c.cfg.User, c.cfg.Password)
	}
	return req, nil
}

func (c *Client) once(ctx context.Context, method, base, path string, body content, key string, out any) error {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	req, err := c.request(ctx, method, base, path, body, key)
	if err != nil {
		return err
	}
	receiver := c.options.receiver(method)
	receiver.Ask(req.Header)
	res, err := c.sendWithRevision(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	isReport := receiver.Receive(res.StatusCode, res.Header)
	if res.StatusCode >= 300 {
		return problem(res)
	}
	for _, text := range res.Header.Values(warning.Header) {
		c.Warn(text)
	}
	if out == nil && !isReport || res.StatusCode == http.StatusNoContent {
		_, _ = io.Copy(io.Discard, res.Body) // the status is the whole result
		return nil
	}
	reply, err := io.ReadAll(res.Body)
	if err != nil && method != http.MethodGet {
		return &problemError{Problem{Code: futago.CodeUnknown, Detail: "the change was accepted, but its reply was cut off: " + err.Error()}}
	} else if err != nil {
		return err
	}
	if isReport {
		reply, err = receiver.Unwrap(reply)
		if err == nil && (out == nil || reply == nil) {
			return nil
		}
	}
	if err == nil {
		err = json.NewDecoder(bytes.NewReader(reply)).Decode(out)
	}
	if err != nil {
		return &problemError{Problem{
			Status: res.StatusCode, Code: futago.CodeIncompatible, Detail: fmt.Sprintf("cannot parse the response to %s %s: %v", method, path, err),
			Action: "use the same Futago version as the manager",
		}}
	}
	return nil
}

func problem(res *http.Response) error {
	b, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
	if err != nil {
		return err
	}
	p := &problemError{}
	if json.Unmarshal(b, &p.Problem) != nil || p.Status == 0 {
		p.Problem = Problem{Status: res.StatusCode, Detail: fmt.Sprintf("%s: %s", res.Status, bytes.TrimSpace(b))}
		var prometheus struct{ ErrorType, Error string }
		if json.Unmarshal(b, &prometheus) == nil && (prometheus.ErrorType == "bad_data" || prometheus.ErrorType == "execution") {
			p.Code, p.Detail = futago.CodeInvalid, prometheus.Error
		} else if prometheus.ErrorType == "timeout" {
			p.Detail, p.Action = prometheus.Error, "select fewer series, or use a shorter range or a longer step"
		}
	}
	return p
}

// Refused reads the answer to a request that has failed, for those who have their own way
// to the managers. The error is a [futago.Error], but when the answer breaks off. leader is
// the address to ask instead, if there is one.
func Refused(res *http.Response) (leader string, err error) {
	err = problem(res)
	if p, ok := errors.AsType[*problemError](err); ok {
		return p.LeaderAddress, p.err()
	}
	return "", err
}
