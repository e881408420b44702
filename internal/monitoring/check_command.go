package monitoring

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/resource"
)

var _ = declare(Type{
	Name:             "command",
	OnAgent:          true,
	Slow:             true,
	DecodesText:      true,
	validate:         func(c *Check) error { return c.Command.validate() },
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

func (c *Command) printsNumber() bool { return c != nil && c.Format == "number" }

var (
	shellOperators = []string{"|", "||", "&&", ">", ">>"}
	// operatorReaders are the programs that give such arguments a meaning themselves.
	operatorReaders = []string{"ssh", "expr", "test", "["}
)

// shellOperator returns an argument that only a shell would act on, or "". The program would get it, and may ignore it.
// One that no command or file follows is the value of an option, as in cut -d '|' -f 1.
func (c *Command) shellOperator() string {
	if c == nil || len(c.Run) == 0 || slices.Contains(operatorReaders, path.Base(c.Run[0])) {
		return ""
	}
	for i, word := range c.Run {
		hasOperand := i+1 < len(c.Run) && !strings.HasPrefix(c.Run[i+1], "-")
		if word == "2>&1" || hasOperand && slices.Contains(shellOperators, word) {
			return word
		}
	}
	return ""
}
