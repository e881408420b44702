package monitoring

import "strings"

var _ = declare(Type{
	Name:     "windows_counter",
	OnAgent:  true,
	Metrics:  []string{"value"},
	validate: func(c *Check) error { return c.WindowsCounter.validate() },
})

// WindowsCounter reads a performance counter on the node's agent.
type WindowsCounter struct {
	Path string `json:"path" vars:"text" doc:"The English path. With the instance (*), each instance is an item."`
}

func (c *WindowsCounter) validate() error {
	last := strings.LastIndexByte(c.Path, '\\')
	return require(last > 1 && last < len(c.Path)-1 && len(c.Path) <= 1024 && c.Path[0] == '\\' && c.Path[1] != '\\' && !strings.Contains(c.Path[last:], "*"),
		`path: must name one counter of the host, such as \Processor(*)\% Processor Time`)
}
