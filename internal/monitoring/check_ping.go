package monitoring

var _ = declare(Type{
	Name:            "ping",
	Metrics:         []string{"loss_percent", "latency_ms"},
	validate:        func(c *Check) error { return c.Ping.validate() },
	shows:           responseTime,
	failureAdvice:   "host-down",
	thresholdAdvice: "packet-loss",
})

// Ping sends ICMP echo requests.
type Ping struct {
	Host  string `json:"host,omitempty" vars:"text" doc:"Default: the node's address."`
	Count int    `json:"count,omitempty" doc:"Default 3."`
}

func (p *Ping) validate() error {
	return require(p.Count >= 0 && p.Count <= 20, "count: must be between 1 and 20")
}
