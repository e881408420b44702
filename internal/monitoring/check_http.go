package monitoring

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

var _ = declare(Type{
	Name:         "http",
	Metrics:      strings.Fields(httpMetrics),
	validate:     func(c *Check) error { return c.HTTP.validate() },
	basicAuth:    func(c *Check) *Login { return &c.HTTP.Login },
	secretsGoTo:  func(c *Check) []string { return c.HTTP.origins() },
	bytesPerNode: func(c *Check) int64 { return c.HTTP.bytesPerNode() },
	shows:        responseTime,
	optional: func(metric string, all Thresholds) bool {
		return metric == "certificate_days" && len(all) > 1 // one monitor may cover http:// and https:// sites
	},
	failureAdvice: "web-down",
	metricAdvice:  map[string]string{"latency_ms": "slow-server"},
	refine: func(t *Type, c *Check) {
		t.reported = c.HTTP.numberNames()
		t.Metrics = slices.Concat(t.Metrics, t.reported)
	},
})

// HTTP sends one request, or several that share cookies.
type HTTP struct {
	Step
	Steps []Step `json:"steps,omitempty" doc:"Instead of one request."`
	Login
	Trust
	Client
	Secrets     map[string]resource.Secret `json:"secrets,omitempty" doc:"Sealed variables for URLs, headers and bodies."`
	NoRedirects bool                       `json:"no_redirects,omitzero" doc:"A redirect is a failure, unless status lists it."`

	// onlyServer is set in the check of a node that has secrets of its own.
	onlyServer string
}

// Step is one HTTP request and what its response must be.
type Step struct {
	URL      string            `json:"url,omitempty"`
	Method   string            `json:"method,omitempty" doc:"Default GET, or POST with a body."`
	Headers  map[string]string `json:"headers,omitempty"`
	Body     string            `json:"body,omitempty"`
	Status   []int             `json:"status,omitempty" doc:"Default: 200 to 399."`
	Contains string            `json:"contains,omitempty" vars:"text"`
	Expect   Pattern           `json:"expect,omitempty" doc:"Must match the body. Named groups are variables of later steps."`
	Reject   Pattern           `json:"reject,omitempty" doc:"Must not match the body."`
	JSON     Numbers           `json:"json,omitzero" doc:"Paths of numbers in the body, such as queue.size, by metric name."`
}

// Requests returns the steps, or the only request.
func (h *HTTP) Requests() []Step {
	if len(h.Steps) > 0 {
		return h.Steps
	}
	return []Step{h.Step}
}

func (h *HTTP) validate() error {
	if len(h.Steps) > 20 || len(h.Steps) > 0 && !reflect.ValueOf(h.Step).IsZero() {
		return invalidf("steps: give either one request or up to 20 steps")
	}
	var known []string
	for name := range h.Secrets {
		known = append(known, name)
	}
	for i, s := range h.Requests() {
		if err := s.validate(known); err != nil && len(h.Steps) > 0 {
			return fmt.Errorf("steps[%d].%w", i, err)
		} else if err != nil {
			return err
		}
		if s.Expect != "" {
			known = append(known, s.Expect.Regexp().SubexpNames()...)
		}
	}
	return cmp.Or(h.validateNumbers(), h.Trust.validate(), h.Client.validate())
}

func (s *Step) validate(variables []string) error {
	for name, value := range s.Headers {
		valid := httpguts.ValidHeaderFieldName(name) && httpguts.ValidHeaderFieldValue(value)
		if err := cmp.Or(require(valid, fmt.Sprintf("headers: %q is not a valid header", name)), validateText("headers", value, variables)); err != nil {
			return err
		}
	}
	return cmp.Or(validateURL(s.URL), validateText("url", s.URL, variables), validateText("body", s.Body, variables),
		oneOf("method", s.Method, "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"),
		require(!slices.ContainsFunc(s.Status, func(n int) bool { return n < 100 || n > 599 }), "status: must be between 100 and 599"),
		s.Expect.validate("expect"), s.Reject.validate("reject"))
}

func (h *HTTP) origins() (list []string) {
	for _, s := range h.Requests() {
		list = append(list, credential.Origin(s.URL)+h.Proxy)
	}
	return list
}

func (h *HTTP) bytesPerNode() (bytes int64) {
	for _, s := range h.Requests() {
		bytes += 256 + expandedBytes(s.URL) + int64(len(s.Body)) + expandedBytes(s.Body) + resource.Size(&s.Headers)
	}
	return bytes
}

// Page returns the URL that a web check requests first on a node, or "".
func (c *Check) Page(n *futago.Node) string {
	if c.HTTP == nil {
		return ""
	}
	page, _ := Variables{Node: n, InURL: true}.Expand(c.HTTP.Requests()[0].URL) // the check reports a missing variable
	return page
}
