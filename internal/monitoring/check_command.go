package monitoring

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/resource"
)

var _ = declare(Type{
	Name:             "command",
	OnAgent:          true,
	Slow:             true,
	DecodesText:      true,
	validate:         func(c *Check) error { return c.Command.validate() },
	warning:          func(c *Check) string { return c.Command.warning() },
	foreignTemplates: true,
	quotes:           true,
})

// Command runs a program without a shell.
type Command struct {
	Run    []string                   `json:"run" vars:"text" doc:"The program and its arguments."`
	Format string                     `json:"format,omitempty" doc:"nagios (default), number for one bare number, or values for lines of name,value."`
	Delta  bool                       `json:"delta,omitempty" doc:"With format number or values: use the difference from the previous check."`
	User   string                     `json:"user,omitempty" doc:"Default: the agent's."`
	Env    map[string]resource.Secret `json:"env,omitempty"`
}

func (c *Command) validate() error {
	return cmp.Or(require(len(c.Run) > 0 && c.Run[0] != "", "run: needs a program"), oneOf("format", c.Format, "nagios", "number", "values"),
		require(!c.Delta || c.Format == "values" || c.printsNumber(), "delta: needs format: values or number"))
}

// warning points out a shell operator, which the program would get as an argument and may ignore.
func (c *Command) warning() string {
	for _, operator := range []string{"|", "||", "&&", ">", "2>&1"} {
		if slices.Contains(c.Run, operator) {
			return "run has no shell, so " + operator + " is only an argument; use [sh, -c, COMMAND]"
		}
	}
	return ""
}

func (c *Command) printsNumber() bool { return c != nil && c.Format == "number" }
