package checks

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/cpuqueue"
	"github.com/futago/futago/internal/monitoring"
	httpprobe "github.com/futago/futago/probes/http"
)

// maxBody is how much of a response is searched.
const maxBody = 1 << 20

type httpStep struct {
	*monitoring.Step
	expect, reject *regexp.Regexp
}

func newHTTP(c *monitoring.HTTP, n *futago.Node) monitoring.Checker {
	var steps []httpStep
	for _, s := range c.Requests() {
		steps = append(steps, httpStep{&s, s.Expect.Regexp(), s.Reject.Regexp()})
	}
	roots := c.Config("").RootCAs
	return func(ctx context.Context) monitoring.Result {
		jar, _ := cookiejar.New(nil) // never fails
		vars := monitoring.Variables{Node: n, Extra: map[string]string{}}
		for name, secret := range c.Secrets {
			vars.Extra[name] = string(secret)
		}
		start, status, days := time.Now(), 0, math.Inf(1) // an infinite value is dropped
		for i, s := range steps {
			res, err := s.run(ctx, c.Insecure, vars, httpprobe.Request{Jar: jar, Roots: roots, Header: basicAuth(c.Login)})
			if err != nil && len(steps) > 1 {
				err = fmt.Errorf("step %d: %w", i+1, err)
			}
			if err != nil {
				r := maskSecrets(monitoring.Failure(err), vars.Extra, s.URL)
				if res.Status != 0 { // the history must show an error status too
					r[0] = r[0].With("status", float64(res.Status))
				}
				return r
			}
			if status = res.Status; res.TLS != nil {
				days = min(days, certificateDays(res.TLS))
			}
		}
		return monitoring.Result{latency(start).With("status", float64(status)).With("certificate_days", days)}
	}
}

func basicAuth(l monitoring.Login) http.Header {
	r := http.Request{Header: http.Header{}}
	if l.User != "" {
		r.SetBasicAuth(l.User, string(l.Password))
	}
	return r.Header
}

func escape(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// maskSecrets removes the secrets and captured tokens of a URL from a failure's message.
func maskSecrets(r monitoring.Result, values map[string]string, template string) monitoring.Result {
	for _, p := range futago.ParseJobText(template) {
		if v := values[p.Variable]; v != "" {
			inPath := (&url.URL{Path: v}).EscapedPath()
			r[0].Message = strings.NewReplacer(escape(v), "***", inPath, "***", v, "***").Replace(r[0].Message)
		}
	}
	return r
}

// run sends the request and adds the captured groups to the variables.
func (s httpStep) run(ctx context.Context, insecure bool, vars monitoring.Variables, r httpprobe.Request) (res httpprobe.Response, err error) {
	address, err := s.prepare(vars, &r)
	if err != nil {
		return res, err
	}
	if res, err = (httpprobe.Probe{URL: address, Contains: s.Contains, Insecure: insecure}).Exchange(ctx, r); err != nil {
		return res, err
	}
	if s.expect != nil || s.reject != nil {
		cpuqueue.RunSlow(func() { err = s.match(res.Body, address, vars) })
	}
	return res, err
}

func (s httpStep) match(body []byte, address string, vars monitoring.Variables) error {
	if s.reject != nil && s.reject.Match(body) {
		return fmt.Errorf("the body of %s matches %q", address, s.Reject)
	}
	if s.expect == nil {
		return nil
	}
	groups := s.expect.FindSubmatch(body)
	if groups == nil {
		return fmt.Errorf("the body of %s does not match %q", address, s.Expect)
	}
	for i, name := range s.expect.SubexpNames() {
		if name != "" {
			vars.Extra[name] = string(groups[i])
		}
	}
	return nil
}

func (s httpStep) prepare(vars monitoring.Variables, r *httpprobe.Request) (address string, err error) {
	const form = "application/x-www-form-urlencoded"
	expand := func(text string) string {
		text, failed := vars.Expand(text)
		err = cmp.Or(err, failed)
		return text
	}
	if r.Method, r.Status = s.Method, s.Status; s.Body != "" {
		r.Method = cmp.Or(s.Method, http.MethodPost)
		r.Header.Set("Content-Type", form)
	}
	if s.Contains != "" || s.expect != nil || s.reject != nil {
		r.Read = maxBody
	}
	for name, value := range s.Headers {
		r.Header.Set(name, expand(value))
	}
	switch kind := r.Header.Get("Content-Type"); {
	case strings.HasPrefix(kind, form):
		vars.Escape = escape
	case strings.Contains(kind, "json"):
		vars.Escape = func(s string) string {
			quoted, _ := json.Marshal(s) // strings always encode
			return string(quoted[1 : len(quoted)-1])
		}
	}
	r.Body = expand(s.Body)
	vars.InURL, vars.Escape = true, escape
	address = expand(s.URL)
	return address, err
}
