package agentcmd

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/shim"
	"github.com/futago/futago/agent/task"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/config"
)

// shimWords begin the command line of a shim. The agent's configuration file and the run's directory follow.
var shimWords = []string{"agent", "exec", "--config"}

// longRun is the time after which a shim's memory matters more than the work of releasing it.
const longRun = time.Second

// shimFor returns how the agent starts the process for a run.
func shimFor(configFile string) func(dir string) *exec.Cmd {
	return func(dir string) *exec.Cmd { return self(slices.Concat(shimWords, []string{configFile, dir})...) }
}

// AsShim runs the command agent exec, and exits, if the agent has started this process for that.
// It comes before the parser of the command line, which takes longer to build than a short job runs.
func AsShim() {
	args := os.Args[1:]
	if len(args) != len(shimWords)+2 || !slices.Equal(args[:len(shimWords)], shimWords) {
		return
	}
	c := execCmd{configFlag{Config: args[len(shimWords)]}, args[len(shimWords)+1]}
	if c.Run() != nil {
		os.Exit(program.ExitFailed)
	}
	os.Exit(program.ExitOK)
}

type execCmd struct {
	configFlag
	Dir string `arg:"" help:"Directory of the run."`
}

// Run holds one command, or does a task. The agent reads why that was not possible.
func (c *execCmd) Run() error {
	time.AfterFunc(longRun, releaseStartupPages)
	err := shim.Hold(c.Dir, os.Stdout, func() (task.Managers, error) {
		cfg, err := config.LoadAgent(c.Config)
		if err != nil {
			return nil, err
		}
		return agent.Uplink(cfg)
	})
	if err != nil {
		fmt.Fprintln(os.Stdout, err)
	}
	return err
}
