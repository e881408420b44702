package monitoring

var _ = declare(Type{
	Name:     "process",
	OnAgent:  true,
	Metrics:  []string{"count"},
	validate: func(c *Check) error { return c.Process.validate() },
})

// Process counts the processes that match all given fields.
type Process struct {
	Name    string  `json:"name,omitempty" vars:"text" doc:"The exact program name."`
	Pattern Pattern `json:"pattern,omitempty" doc:"Must match the command line."`
	User    string  `json:"user,omitempty" vars:"text"`
}

func (p *Process) validate() error { return p.Pattern.validate("pattern") }
