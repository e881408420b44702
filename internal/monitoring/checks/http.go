package checks

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/text/insert"
	"github.com/futago/futago/internal/text/webpage"
	httpprobe "github.com/futago/futago/probes/http"
)

const (
	maxBody  = 1 << 20  // how much of a response is searched
	maxDrain = 16 << 20 // how much more is read to find its end
)

// webOptions returns the connection settings of a check.
func webOptions(trust monitoring.Trust, c monitoring.Client) (webpage.Options, error) {
	o := webpage.Options{TLS: trust.Config(""), Follow: true}
	if c.ClientCert != "" {
		pair, err := compiled.KeyPair(c.ClientCert, string(c.ClientKey))
		if err != nil {
			return o, fmt.Errorf("client_cert and client_key cannot be used: %w", err)
		}
		// As curl does, send it whichever authorities the server lists.
		o.TLS.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return pair, nil }
	}
	if c.Proxy != "" {
		var err error
		if o.Proxy, err = url.Parse(c.Proxy); err != nil || o.Proxy.Scheme != "http" && o.Proxy.Scheme != "socks5" {
			return o, errors.New("the proxy is not a valid http:// or socks5:// URL")
		}
		if c.ProxyUser != "" {
			o.Proxy.User = url.UserPassword(c.ProxyUser, string(c.ProxyPassword))
		}
	}
	return o, nil
}

type httpStep struct {
	*monitoring.Step
	expect, reject *compiled.Pattern
}

func newHTTP(c *monitoring.HTTP, n *futago.Node) monitoring.Checker {
	var steps []httpStep
	for _, s := range c.Requests() {
		steps = append(steps, httpStep{&s, s.Expect.Regexp(), s.Reject.Regexp()})
	}
	options, err := webOptions(c.Trust, c.Client)
	if err != nil {
		return monitoring.Constant(err)
	}
	options.Drain, options.NoRedirects = maxDrain, c.NoRedirects
	return func(ctx context.Context) monitoring.Result {
		jar, _ := cookiejar.New(nil) // never fails
		vars := monitoring.Variables{Node: n, Extra: map[string]string{}}
		for name, secret := range c.Secrets {
			vars.Extra[name] = string(secret)
		}
		start, status := time.Now(), 0
		var issued, end time.Time // of the certificate that expires first
		var endOf string
		note := ""
		var numbers []monitoring.Value
		var unread []string
		for i, s := range steps {
			site := s.site(vars)
			res, page, err := s.run(ctx, options, vars, httpprobe.Request{Jar: jar, Header: basicAuth(c.Login)})
			if page.Unfinished {
				note = "the body is a stream or too large, and was not read to its end"
			}
			if err != nil && len(steps) > 1 {
				err = fmt.Errorf("step %d: %w", i+1, err)
			}
			if err != nil {
				mask := urlMasker(vars.Extra, s.URL)
				if last, found := errors.AsType[*url.Error](err); found { // it may have been redirected
					site = mask.Text(siteOf(last.URL))
				}
				r := tlsFailure(site, mask.Err(err))
				if res.Status != 0 { // the history must show an error status too
					r[0] = r[0].With("status", float64(res.Status))
				}
				return r
			}
			found, err := s.numbers(page)
			numbers = append(numbers, found...)
			if err != nil {
				unread = append(unread, err.Error())
			}
			status = res.Status
			if res.TLS != nil && (end.IsZero() || firstToExpire(res.TLS).NotAfter.Before(end)) {
				certificate := firstToExpire(res.TLS)
				issued, end, endOf = certificate.NotBefore, certificate.NotAfter, presenter(site, res.TLS)
			}
		}
		item := latency(start).With("status", float64(status))
		if !end.IsZero() {
			item = item.WithCertificate(endOf, issued, end)
		}
		item.Message, item.Values = note, append(item.Values, numbers...)
		if len(unread) > 0 {
			item.Outcome, item.Message = monitoring.Failed, strings.Join(unread, "; ")
		}
		return monitoring.Result{item}
	}
}

func basicAuth(l monitoring.Login) http.Header {
	r := http.Request{Header: http.Header{}}
	if l.User != "" {
		r.SetBasicAuth(l.User, string(l.Password))
	}
	return r.Header
}

// urlMasker masks the variables of a URL, such as captured tokens.
func urlMasker(values map[string]string, template string) *runoutput.Masker {
	var secrets []string
	for _, p := range futago.ParseJobText(template) {
		secrets = append(secrets, values[p.Variable])
	}
	return runoutput.NewMasker(secrets)
}

// site names the server that the step asks.
func (s httpStep) site(vars monitoring.Variables) string {
	vars.InURL, vars.Syntax = true, insert.URL
	address, _ := vars.Expand(s.URL) // run reports the error
	return urlMasker(vars.Extra, s.URL).Text(siteOf(address))
}

// run sends the request and adds the captured groups to the variables.
func (s httpStep) run(ctx context.Context, o webpage.Options, vars monitoring.Variables, r httpprobe.Request) (res httpprobe.Response, page webpage.Page, err error) {
	address, err := s.prepare(vars, &r)
	if err != nil {
		return res, page, err
	}
	if r.Method == http.MethodHead && r.Read > 0 {
		return res, page, futago.Errorf(futago.CodeInvalid, "the response to HEAD has no body to search")
	}
	o.Text = s.expect != nil || s.reject != nil || len(s.JSON) > 0
	res, page, err = httpprobe.Probe{URL: address, Contains: s.Contains, Insecure: o.TLS.InsecureSkipVerify}.Fetch(ctx, r, o)
	if err == nil && s.reject != nil && s.expect == nil && page.Text == "" {
		return res, page, futago.Errorf(futago.CodeInvalid, "the response of %s has no body to search for %q", address, s.Reject)
	}
	if err == nil && o.Text {
		search := compiled.NewSearch(ctx)
		err = s.match(search, page, address, vars)
		err = cmp.Or(search.Err(), err)
	}
	return res, page, err
}

func (s httpStep) numbers(page webpage.Page) ([]monitoring.Value, error) {
	switch {
	case len(s.JSON) == 0:
		return nil, nil
	case page.Partial:
		return nil, errors.New("the body exceeds 1 MiB, so it was not read as JSON")
	}
	return s.JSON.Read(page.Text)
}

func (s httpStep) match(search *compiled.Search, page webpage.Page, address string, vars monitoring.Variables) error {
	if s.reject != nil && search.Match(s.reject, page.Text) {
		return fmt.Errorf("the body of %s matches %q", address, s.Reject)
	}
	if s.expect != nil {
		groups := compiled.Groups(page.Text, search.Find(s.expect, page.Text))
		if groups == nil && page.Partial {
			return fmt.Errorf("the body of %s does not match %q in its first 1 MiB", address, s.Expect)
		} else if groups == nil {
			return fmt.Errorf("the body of %s does not match %q", address, s.Expect)
		}
		for i, name := range s.expect.SubexpNames() {
			if name != "" {
				vars.Extra[name] = groups[i]
			}
		}
	}
	if s.reject != nil && page.MayHide(string(s.Reject)) {
		return futago.Errorf(futago.CodeInvalid, "the body of %s is not UTF-8 and declares no other character set, so it could not be searched for %q", address, s.Reject)
	}
	if s.reject != nil && page.Partial {
		return futago.Errorf(futago.CodeInvalid, "the body of %s exceeds 1 MiB, so the rest was not searched for %q", address, s.Reject)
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
	r.Method, r.Status = s.Method, s.Status
	if s.Body != "" {
		r.Method = cmp.Or(s.Method, http.MethodPost)
		r.Header.Set("Content-Type", form)
	}
	if s.Contains != "" || s.expect != nil || s.reject != nil || len(s.JSON) > 0 {
		r.Read = maxBody
	}
	for name, value := range s.Headers {
		r.Header.Set(name, expand(value))
	}
	vars.Syntax = insert.OfBody(s.Headers, s.Body)
	r.Body = expand(s.Body)
	vars.InURL, vars.Syntax = true, insert.URL
	address = expand(s.URL)
	return address, err
}
