package client

import (
	"maps"
	"net/http"
	"net/url"
	"strconv"

	"github.com/futago/futago/internal/resource/effect"
)

// options are what a client adds to its requests, and who hears of their outcome.
// The methods that set one return a client that shares the connections of the original.
type options struct {
	strongReads bool
	// revision is the condition of changes. If tracksRevision is set, each read replaces it.
	revision       *string
	tracksRevision bool
	needsAbsence   bool
	// forwarded asks a standby to pass a change on to the leader.
	forwarded bool
	warn      func(string)
	written   *effect.Receiver
}

func (c *Client) with(change func(*options)) *Client {
	derived := *c
	change(&derived.options)
	return &derived
}

// WithStrongReads returns a client whose reads see every change that was confirmed before.
// It is for a command that decides from its reads what to write.
func (c *Client) WithStrongReads() *Client {
	return c.with(func(o *options) { o.strongReads = true })
}

// WithRevision returns a client whose change succeeds only if the object is still
// as its last read returned it. That client is not for concurrent use.
func (c *Client) WithRevision() *Client {
	return c.with(func(o *options) { o.revision, o.tracksRevision = new(string), true })
}

// WithMatch returns a client whose change succeeds only if its object has this revision.
func (c *Client) WithMatch(revision string) *Client {
	return c.with(func(o *options) { o.revision, o.tracksRevision = new(strconv.Quote(revision)), false })
}

// WithAbsence returns a client whose change succeeds only if its object does not exist.
func (c *Client) WithAbsence() *Client {
	return c.with(func(o *options) { o.needsAbsence = true })
}

// WithReceiver returns a client that stores the outcome of each write in r.
func (c *Client) WithReceiver(r *effect.Receiver) *Client {
	return c.with(func(o *options) { o.written = r })
}

// WithWarnings returns a client that passes each warning of a reply to warn.
func (c *Client) WithWarnings(warn func(string)) *Client {
	return c.with(func(o *options) { o.warn = warn })
}

// WithoutWarnings returns a client that drops the warnings of replies.
func (c *Client) WithoutWarnings() *Client { return c.WithWarnings(nil) }

// Warn passes on a warning as if a reply had it.
func (c *Client) Warn(text string) {
	if c.options.warn != nil {
		c.options.warn(text)
	}
}

func (o *options) withConsistency(query url.Values) url.Values {
	if !o.strongReads {
		return query
	}
	strong := url.Values{"consistency": {"strong"}}
	maps.Copy(strong, query)
	return strong
}

// receiver returns what gets the outcome of a request. Nothing reads that of a read.
func (o *options) receiver(method string) *effect.Receiver {
	if method == http.MethodGet || o.written == nil {
		return &effect.Receiver{}
	}
	return o.written
}

func (c *Client) sendWithRevision(req *http.Request) (*http.Response, error) {
	o, reads := &c.options, req.Method == http.MethodGet
	if !reads && o.revision != nil && *o.revision != "" {
		req.Header.Set("If-Match", *o.revision)
	}
	if !reads && o.needsAbsence {
		req.Header.Set("If-None-Match", "*")
	}
	res, err := c.http.Do(req)
	if reads && o.tracksRevision && err == nil {
		*o.revision = res.Header.Get("ETag")
	}
	return res, err
}
