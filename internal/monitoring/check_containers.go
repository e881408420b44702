package monitoring

var _ = declare(Type{
	Name:           "containers",
	OnAgent:        true,
	Slow:           true,
	HasUnit:        true,
	Metrics:        []string{"containers", "cpu_percent", "memory_bytes"},
	validate:       func(c *Check) error { return c.Containers.validate() },
	optional:       everyMetric,
	rewrite:        (*State).withoutRetired,
	remembers:      true,
	itemsComeAndGo: true,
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

// withoutRetired leaves out each service that is down and whose alert an operator has resolved.
// It returns when it runs, or with its next fault.
func (s *State) withoutRetired(_ *Policy, r Result) Result {
	if !r.complete() {
		return r
	}
	kept := make(Result, 0, len(r))
	var retired map[string]int64
	for _, item := range r {
		item.lost = item.DownSince != 0
		if item.lost && (s.retired[item.Key] == item.DownSince || s.item(item.Key).lossAccepted()) {
			if retired == nil {
				retired = map[string]int64{}
			}
			retired[item.Key] = item.DownSince
			continue
		}
		kept = append(kept, item)
	}
	s.retired = retired
	return kept
}
