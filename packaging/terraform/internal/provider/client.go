package provider

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// patience is how long a request is repeated while no leader answers it.
	patience       = 90 * time.Second
	retryPause     = 250 * time.Millisecond
	connectTimeout = 5 * time.Second
	requestTimeout = 40 * time.Second // longer than a manager's own limit
	maxReply       = 64 << 20
)

// passing are the statuses after which a request is repeated with its idempotency key.
var passing = []int{
	http.StatusMisdirectedRequest, http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout,
}

// client sends requests to whichever manager answers. It is safe for concurrent use.
type client struct {
	http         *http.Client
	managers     []string
	token, agent string
	force        bool
	// current is the index of the manager that answered last.
	current atomic.Int64
	pending pending
	// status is read once, when a plan needs it.
	versionOnce sync.Once
	status      struct {
		ClusterVersion int `json:"cluster_version"`
	}
}

func newClient(managers []string, caFile, token string) (*client, error) {
	if len(managers) == 0 || token == "" {
		return nil, errors.New("set api and token, or FUTAGO_API and FUTAGO_TOKEN")
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if caFile != "" {
		text, err := os.ReadFile(caFile) //nolint:gosec // the user names it
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(bytes.TrimPrefix(text, []byte("\uFEFF"))) {
			return nil, fmt.Errorf("%s has no certificate in PEM format", caFile)
		}
	}
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, TLSClientConfig: config, MaxIdleConnsPerHost: 10,
		DialContext: (&net.Dialer{Timeout: connectTimeout}).DialContext, TLSHandshakeTimeout: 2 * connectTimeout,
	}
	c := &client{http: &http.Client{Transport: transport, Timeout: requestTimeout}, token: token}
	for _, m := range managers {
		m = strings.TrimSuffix(strings.TrimPrefix(m, "https://"), "/")
		if _, _, err := net.SplitHostPort(m); err != nil {
			m = net.JoinHostPort(strings.Trim(m, "[]"), "7700")
		}
		c.managers = append(c.managers, m)
	}
	return c, nil
}

type request struct {
	method, path string
	body         json.RawMessage
	// creates refuses an object that exists.
	creates bool
	// reports asks for the list of the objects that change.
	reports bool
}

type reply struct {
	header http.Header
	body   json.RawMessage
}

// problem is a manager's refusal.
type problem struct {
	status int
	Detail string `json:"detail"`
	Action string `json:"action"`
	// Errors are those of fields that are wrong whatever else is configured.
	Errors []json.RawMessage `json:"errors"`
}

func (p *problem) Error() string {
	return strings.TrimSuffix(fmt.Sprintf("%s (HTTP %d); %s", p.Detail, p.status, p.Action), "; ")
}

// statusOf returns the HTTP status of a refusal, or 0.
func statusOf(err error) int {
	p, refused := errors.AsType[*problem](err)
	if !refused {
		return 0
	}
	return p.status
}

// do sends a request until a leader has answered it. A change takes effect at most once.
func (c *client) do(ctx context.Context, r request) (reply, error) {
	var key [16]byte
	_, _ = rand.Read(key[:]) // never fails
	for deadline := time.Now().Add(patience); ; {
		i := c.current.Load()
		answer, err := c.once(ctx, c.managers[i], r, hex.EncodeToString(key[:]))
		_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
		unanswered := statusOf(err) == 0 && !untrusted
		passes := unanswered || slices.Contains(passing, statusOf(err))
		if err == nil || !passes || time.Now().After(deadline) {
			return answer, err
		}
		c.current.CompareAndSwap(i, (i+1)%int64(len(c.managers)))
		if !pause(ctx, retryPause) {
			return answer, err
		}
	}
}

// get decodes what a path returns.
func get[T any](ctx context.Context, c *client, path string, into *T) error {
	answer, err := c.do(ctx, request{method: http.MethodGet, path: path})
	if err != nil || into == nil {
		return err
	}
	return json.Unmarshal(answer.body, into)
}

// pause reports whether it has waited for the whole time.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

func (c *client) once(ctx context.Context, manager string, r request, key string) (reply, error) {
	req, err := http.NewRequestWithContext(ctx, r.method, "https://"+manager+r.path, bytes.NewReader(r.body))
	if err != nil {
		return reply{}, err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	req.Header.Set("User-Agent", c.agent)
	req.Header.Set("Futago-Forward", "true")
	if r.method != http.MethodGet {
		req.Header.Set("Idempotency-Key", key)
		req.Header.Set("Content-Type", "application/json")
	}
	if r.creates {
		req.Header.Set("If-None-Match", "*")
	}
	if r.reports {
		req.Header.Set("Accept", "application/vnd.futago.report+json")
	}
	res, err := c.http.Do(req)
	if err != nil {
		return reply{}, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxReply))
	if err != nil || res.StatusCode < http.StatusMultipleChoices {
		return reply{res.Header, body}, err
	}
	p := &problem{status: res.StatusCode, Detail: http.StatusText(res.StatusCode)}
	_ = json.Unmarshal(body, p) // a proxy's page has only its status
	return reply{}, p
}
