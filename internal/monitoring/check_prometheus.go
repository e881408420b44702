package monitoring

import (
	"cmp"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

var _ = declare(Type{
	Name:        "prometheus",
	Metrics:     []string{"value"},
	validate:    func(c *Check) error { return c.Prometheus.validate() },
	basicAuth:   func(c *Check) *Login { return &c.Prometheus.Login },
	secretsGoTo: func(c *Check) []string { return []string{credential.Origin(c.Prometheus.URL) + c.Prometheus.Proxy} },
})

// Prometheus reads one metric from an exporter. Each series is an item.
type Prometheus struct {
	URL    string            `json:"url" vars:"url"`
	Metric string            `json:"metric"`
	Labels map[string]string `json:"labels,omitempty" doc:"Only series with these label values."`
	Token  resource.Secret   `json:"token,omitempty" doc:"A bearer token."`
	Login
	Trust
	Client
}

func (p *Prometheus) validate() error {
	return cmp.Or(validateURL(p.URL), require(p.Metric != "", "metric: is required"), p.Trust.validate(), p.Client.validate())
}
