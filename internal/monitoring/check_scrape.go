package monitoring

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

var _ = declare(Type{
	Name:         "scrape",
	Metrics:      []string{"latency_ms", "samples"},
	validate:     func(c *Check) error { return c.Scrape.validate() },
	basicAuth:    func(c *Check) *Login { return &c.Scrape.Login },
	secretsGoTo:  func(c *Check) []string { return []string{credential.Origin(c.Scrape.URL) + c.Scrape.Proxy} },
	bytesPerNode: func(c *Check) int64 { return c.Scrape.bytesPerNode() },
	oneProblem:   true,
	refine:       func(t *Type, c *Check) { t.OnLeader = c.Scrape.Targets != nil },
})

// Limits of the labels or annotations that a monitor adds.
const (
	maxLabels     = 64
	maxLabelBytes = 1024
)

// Scrape stores all series of an exporter under their own names.
type Scrape struct {
	URL              string            `json:"url" required:"false" vars:"url"`
	Targets          *Targets          `json:"targets,omitzero" doc:"Instead of url: the exporters that files or DNS records list."`
	Job              string            `json:"job,omitempty" vars:"text" doc:"The label job. Default: the monitor's name."`
	Instance         string            `json:"instance,omitempty" vars:"text" doc:"The label instance. Default: the URL's host and port."`
	Labels           map[string]string `json:"labels,omitempty" doc:"Added to every series. Values may contain node variables."`
	HonorLabels      bool              `json:"honor_labels,omitempty" doc:"The exporter's labels win a collision."`
	IgnoreTimestamps bool              `json:"ignore_timestamps,omitempty" doc:"Use the time of the scrape even if the exporter gives one."`
	Keep             Pattern           `json:"keep,omitempty" doc:"Only metrics whose name matches."`
	Drop             Pattern           `json:"drop,omitempty" doc:"No metrics whose name matches."`
	SampleLimit      int               `json:"sample_limit,omitempty" doc:"A scrape with more samples fails. Default and maximum: 200000."`
	Headers          map[string]string `json:"headers,omitempty"`
	Token            resource.Secret   `json:"token,omitempty" doc:"A bearer token."`
	Login
	Trust
	Client
}

func (s *Scrape) validate() error {
	for name, value := range s.Labels {
		if name == exposition.Job || name == exposition.Instance {
			return invalidf("labels: must not contain job or instance, which are fields of their own")
		} else if err := validateText("labels", value, nil); err != nil {
			return err
		}
	}
	return cmp.Or(s.validateAddress(), validateLabels("labels", s.Labels, maxLabelBytes),
		require(len(s.Job)+len(s.Instance) <= maxLabelBytes, fmt.Sprintf("job and instance: are longer than %d bytes", maxLabelBytes)),
		require(s.SampleLimit >= 0 && s.SampleLimit <= exposition.MaxSamples, fmt.Sprintf("sample_limit: must be between 1 and %d", exposition.MaxSamples)),
		require(s.Token == "" || s.User == "", "token: cannot be combined with user"),
		s.Keep.validate("keep"), s.Drop.validate("drop"), s.Trust.validate(), s.Client.validate())
}

func (s *Scrape) validateAddress() error {
	if s.Targets == nil {
		return (&Step{URL: s.URL, Headers: s.Headers}).validate(nil)
	}
	return cmp.Or(require(s.URL == "" && s.Instance == "", "targets: cannot be combined with url or instance"), s.Targets.validate(),
		(&Step{URL: "http://target/", Headers: s.Headers}).validate(nil))
}

func (s *Scrape) bytesPerNode() int64 {
	bytes := resource.Size(&s.Headers)
	for _, value := range s.Labels {
		bytes += 32 + expandedBytes(value)
	}
	return bytes
}

func validateLabels(field string, labels map[string]string, limit int) error {
	for name, value := range labels {
		if name == "" || strings.HasPrefix(name, "__") || len(name)+len(value) > limit {
			return invalidf("%s: %.60q is empty, starts with __, or is longer than %d bytes with its value", field, name, limit)
		}
	}
	return require(len(labels) <= maxLabels, fmt.Sprintf("%s: has more than %d entries", field, maxLabels))
}

// Target returns the labels that a monitor adds to the series of a node.
func (s *Scrape) Target(monitor string, n *futago.Node) (_ exposition.Labels, err error) {
	expand := func(text string, inURL bool) string {
		text, failed := Variables{Node: n, InURL: inURL}.Expand(text)
		err = cmp.Or(err, failed)
		return text
	}
	labels := exposition.FromMap(s.Labels)
	for i := range labels {
		labels[i].Value = expand(labels[i].Value, false)
	}
	labels = labels.Set(exposition.Job, cmp.Or(expand(s.Job, false), monitor)).
		Set(exposition.Instance, cmp.Or(expand(s.Instance, false), InstanceOf(expand(s.URL, true))))
	return labels.Without(""), err
}

// InstanceOf returns the host and port of a URL, or "".
func InstanceOf(address string) string {
	u, err := url.Parse(address)
	switch {
	case err != nil:
		return ""
	case u.Port() != "":
		return u.Host
	case u.Scheme == "https":
		return net.JoinHostPort(u.Hostname(), "443")
	}
	return net.JoinHostPort(u.Hostname(), "80")
}

// Samples are the labelled samples that a scrape or a recording rule found.
type Samples struct {
	// Series has no labels of the target yet. It is empty if the check failed.
	Series exposition.Packed `json:"series,omitempty"`
	// Seconds is the duration of a scrape, and Scraped and Kept count its samples before and after keep and drop.
	Seconds float64 `json:"seconds,omitempty"`
	Scraped int     `json:"scraped,omitempty"`
	Kept    int     `json:"kept,omitempty"`
	// Target is the exporter, if the monitor has several. Nodes has the node of each instance of a
	// recording rule's result. Only the leader sets them.
	Target *Scrape                      `json:"-"`
	Nodes  map[string]futago.FacilityID `json:"-"`
}

// SeriesSet is labelled samples that the history stores together.
type SeriesSet struct {
	Series exposition.Packed
	// At is the time of the samples that have none.
	At time.Time
	// Source, if set, names what reports a complete set each time. The series that it no longer
	// reports are marked stale.
	Source string
	// Owner is the monitor or sender whose share the series take.
	Owner string
	// Target is merged into each series.
	Target exposition.Labels
	Honor  bool
	// Node is stored beside each series. Without one, NodeOf finds that of a series' labels, or returns "".
	Node   futago.FacilityID
	NodeOf func(exposition.Labels) futago.FacilityID
	// Report, if set, returns the series about the scrape, given how many of its series are new.
	Report func(added int) exposition.Packed
	// Done, if set, is called once the samples are committed, with an error if some were dropped.
	// It must not block, and is not called if the leadership ends first.
	Done func(dropped error)
	// Urgent says that a verdict may depend on Done, so the set is committed within a second.
	Urgent bool
}
