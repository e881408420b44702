package monitoring

import "cmp"

var _ = declare(Type{
	Name:     "dns",
	Metrics:  []string{"latency_ms", "answers"},
	validate: func(c *Check) error { return c.DNS.validate() },
})

// DNS queries a name server.
type DNS struct {
	Endpoint
	Name   string  `json:"name" vars:"text"`
	Type   string  `json:"type,omitempty" doc:"A (default), AAAA, CNAME, MX, NS, PTR, SOA, SRV or TXT."`
	Expect Pattern `json:"expect,omitempty" doc:"Must match one answer."`
}

func (d *DNS) validate() error {
	return cmp.Or(require(d.Name != "" && len(d.Name) < 255, "name: must have 1 to 254 characters"),
		oneOf("type", d.Type, "A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT"), d.Expect.validate("expect"))
}
