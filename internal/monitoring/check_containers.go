package monitoring

var _ = declare(Type{
	Name:     "containers",
	OnAgent:  true,
	Slow:     true,
	HasUnit:  true,
	Metrics:  []string{"containers", "cpu_percent", "memory_bytes"},
	validate: func(c *Check) error { return c.Containers.validate() },
	optional: everyMetric,
	chooseAdvice: func(_ *Monitor, p Problem) string {
		if p.Key == "" {
			return "container-runtime"
		}
		return "container"
	},
})

// Containers checks the containers of Docker or Podman.
type Containers struct {
	Socket string `json:"socket,omitempty" vars:"text" doc:"The socket of the runtime's API. Default: that of Docker, or else that of Podman."`
}

func (c *Containers) validate() error {
	if c.Socket == "" {
		return nil
	}
	return validatePath("socket", c.Socket)
}
