// Package uplink is an agent's way to the managers. It knows several addresses and keeps to
// the one that serves, follows a standby's word to the leader, and goes on to the next
// address from whoever does not answer.
package uplink

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// Bounds of what happens on a connection.
const (
	dialTimeout = 5 * time.Second
	// answerTimeout is how long an answer may take that is not held back on purpose.
	answerTimeout = 30 * time.Second
	maxAnswer     = 64 << 20 // bytes; scripts come with the orders
)

// idle is how long a connection is kept for the next request, unless [Options.Idle] is longer. Most are kept for the next
// run, and take a manager three times the memory of a held poll.
const idle = 3 * time.Second

// silence is how long a manager's host may say nothing before the agent looks for another.
const silence = 8 * time.Second

// keepAlive finds that out for a connection on which nothing is sent, and keeps it open
// through firewalls that forget quiet ones.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: silence - 3*time.Second, Interval: time.Second, Count: 3}

// Options are what New needs.
type Options struct {
	// Managers are their addresses, host:port, in the order of trying; at least one.
	Managers []string
	TLS      *tls.Config
	// Proxy is the URL of an HTTP proxy; nil to take what the environment says
	// (HTTPS_PROXY, NO_PROXY).
	Proxy *url.URL
	// Idle is how far apart requests are that are made all the time.
	Idle time.Duration
}

// Uplink is safe for concurrent use.
type Uplink struct {
	mu       sync.Mutex // guards what follows
	http     *http.Client
	managers []string
	next     int
	leader   string // whom a standby has named, "" to take managers[next]
	spread   time.Duration
}

// New returns an uplink; it does not connect.
func New(o Options) *Uplink {
	proxy := http.ProxyFromEnvironment
	if o.Proxy != nil {
		proxy = http.ProxyURL(o.Proxy)
	}
	d := &net.Dialer{Timeout: dialTimeout, KeepAliveConfig: keepAlive, Control: giveUp}
	return &Uplink{managers: o.Managers, http: &http.Client{Transport: &http.Transport{
		// HTTP/1.1: a request that gets no answer takes its connection with it.
		Proxy: proxy, DialContext: d.DialContext, DialTLSContext: dialTLS(d, o.TLS),
		TLSClientConfig: o.TLS, TLSHandshakeTimeout: dialTimeout, // through a proxy
		MaxIdleConnsPerHost: 2, IdleConnTimeout: o.Idle + idle,
	}}}
}

// Close closes idle connections.
func (u *Uplink) Close() { u.client().CloseIdleConnections() }

func (u *Uplink) client() *http.Client {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.http
}

// Anew has the next requests make new connections: the certificate may have been renewed since the others began.
func (u *Uplink) Anew() {
	u.Close()
	u.mu.Lock()
	defer u.mu.Unlock()
	// Connections that are in use end with the old one, idle soon after their requests.
	u.http = &http.Client{Transport: u.http.Transport.(*http.Transport).Clone()}
}

// Proxied reports whether an HTTP proxy is on the way to the managers.
func (u *Uplink) Proxied() bool {
	proxy, err := u.client().Transport.(*http.Transport).Proxy(&http.Request{URL: &url.URL{Scheme: "https", Host: u.Manager()}})
	return proxy != nil || err != nil
}

// Manager is the address that the next request goes to.
func (u *Uplink) Manager() string {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.leader != "" {
		return u.leader
	}
	return u.managers[u.next]
}

// turn has the next request go elsewhere than the last one, unless another request has
// seen to that already.
func (u *Uplink) turn(from, leader string) {
	if u.Manager() != from {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if leader == from {
		leader = ""
	}
	if leader == "" {
		u.next = (u.next + 1) % len(u.managers)
		if u.managers[u.next] == from { // a standby had named it
			u.next = (u.next + 1) % len(u.managers)
		}
	}
	u.leader = leader
}

// Lead has the next requests go to a manager that has shown that it leads.
func (u *Uplink) Lead(manager string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.leader = manager
}

// Managers returns their addresses.
func (u *Uplink) Managers() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.managers
}

// SetManagers has the next managers looked for at other addresses.
func (u *Uplink) SetManagers(all []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.next = max(0, slices.Index(all, u.managers[u.next]))
	u.managers = all
}

// SetSpread sets over which time the agents' returns are to be spread, see
// [futago.AgentOrders].
func (u *Uplink) SetSpread(d time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.spread = d
}

// Spread returns a random part of the time of [Uplink.SetSpread].
func (u *Uplink) Spread() time.Duration { return rand.N(u.Whole() + 1) }

// Whole returns the time of [Uplink.SetSpread].
func (u *Uplink) Whole() time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.spread
}

// Try makes one request, and decodes the answer into out unless that is nil. The answer
// may be held back for a time. After an error that another manager may not have, the next
// request goes to that one.
func (u *Uplink) Try(ctx context.Context, path string, in, out any, hold time.Duration) error {
	r, err := post(path, in, out, hold)
	if err != nil {
		return err
	}
	return u.try(ctx, r)
}

// TryAt is [Uplink.Try] for one manager, whoever leads. With an error, that manager may name the leader.
func (u *Uplink) TryAt(ctx context.Context, manager, path string, in, out any, hold time.Duration) (leader string, err error) {
	r, err := post(path, in, out, hold)
	if err != nil {
		return "", err
	}
	leader, err = u.ask(ctx, manager, r)
	if futago.CodeOf(err) == futago.CodeUnauthorized {
		u.Anew()
	}
	return leader, err
}

func post(path string, in, out any, hold time.Duration) (*request, error) {
	body, err := json.Marshal(in)
	if err != nil {
		return nil, err
	}
	r := &request{method: http.MethodPost, path: path, body: body, kind: "application/json", within: hold + answerTimeout}
	if out != nil {
		r.read = func(answer io.Reader) error { return json.NewDecoder(io.LimitReader(answer, maxAnswer)).Decode(out) }
	}
	return r, nil
}

// request is one that can be made again.
type request struct {
	method, path string
	body         []byte
	kind         string                // of the body
	read         func(io.Reader) error // takes the answer; may be nil
	within       time.Duration
}

func (u *Uplink) try(ctx context.Context, r *request) error {
	manager := u.Manager()
	leader, err := u.ask(ctx, manager, r)
	if StartWaits(err) {
		return err
	}
	if (Passing(err) || futago.CodeOf(err) == futago.CodeUnauthorized) && ctx.Err() == nil {
		u.turn(manager, leader)
	}
	if leader != "" && !slices.Contains(u.Managers(), leader) {
		u.Close() // a balancer may send the next connection to the leader
	}
	if futago.CodeOf(err) == futago.CodeUnauthorized {
		u.Anew()
	}
	return err
}

func (u *Uplink) ask(ctx context.Context, manager string, r *request) (leader string, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.within)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, r.method, "https://"+manager+r.path, bytes.NewReader(r.body))
	if err != nil {
		return "", err
	}
	if r.kind != "" {
		req.Header.Set("Content-Type", r.kind)
	}
	res, err := u.client().Do(req)
	if err != nil {
		return "", silent(manager, err)
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusMultipleChoices {
		return client.Refused(res)
	}
	if r.read == nil {
		_, err = io.Copy(io.Discard, io.LimitReader(res.Body, maxAnswer))
	} else {
		err = r.read(res.Body)
	}
	if err != nil {
		return "", silent(manager, fmt.Errorf("the response was interrupted: %w", err))
	}
	return "", nil
}

// silent explains why there is no answer.
func silent(manager string, err error) error {
	if e, ok := errors.AsType[*futago.Error](err); ok { // who answers is no manager of ours
		return futago.Errorf(futago.CodeUnavailable, "%s: %s", manager, e.Message).WithAction("%s", e.Action)
	}
	if e, ok := errors.AsType[*url.Error](err); ok {
		err = e.Err // the URL says nothing more than the address
	}
	return futago.Errorf(futago.CodeUnavailable, "no answer from %s", manager).WithAction("check that its API port is reachable from here, also through proxies").Wrap(err)
}

// Passing reports whether a request may well succeed later, or elsewhere.
func Passing(err error) bool {
	switch futago.CodeOf(err) {
	case futago.CodeNotLeader, futago.CodeUnavailable, futago.CodeUnknown, futago.CodeStorageFull, futago.CodeInternal:
		return true
	default:
		return false
	}
}

// Bounds of the pauses between tries.
const (
	firstPause = 100 * time.Millisecond
	lastPause  = 5 * time.Second
)

// Pause returns how long to wait after so many tries in a row that failed. It is partly
// random, and longest where many agents are.
func (u *Uplink) Pause(tries int) time.Duration {
	u.mu.Lock()
	most := max(lastPause, u.spread)
	u.mu.Unlock()
	d := most
	if tries < 10 {
		d = min(firstPause<<tries, most)
	}
	return d/2 + rand.N(d/2)
}

// Send repeats a request until a manager has taken it or refuses it for good, or until ctx
// ends.
func (u *Uplink) Send(ctx context.Context, path string, in, out any) error {
	return u.Repeat(ctx, func() error { return u.Try(ctx, path, in, out, 0) }, Passing)
}

// Repeat calls try, with growing pauses, until it succeeds, its error is not passing, or ctx ends.
func (u *Uplink) Repeat(ctx context.Context, try func() error, passing func(error) bool) error {
	for tries := 0; ; tries++ {
		err := try()
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if !passing(err) {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(u.Pause(tries)):
		}
	}
}
