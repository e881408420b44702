package monitoring

import "strings"

var _ = declare(Type{
	Name:          "systemd",
	OnAgent:       true,
	Stateful:      true,
	Metrics:       []string{"active", "restarts"},
	validate:      func(c *Check) error { return c.Systemd.validate() },
	failureAdvice: "unit-down",
})

// Systemd checks that a unit does what its type and triggers promise.
type Systemd struct {
	Unit string `json:"unit" vars:"text"`
}

func (s *Systemd) validate() error {
	return require(s.Unit != "" && !strings.ContainsAny(s.Unit, "*?["), "unit: must name one unit")
}
