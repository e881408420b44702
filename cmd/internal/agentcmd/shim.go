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

// AsShim holds one command or does a task, and exits, if the agent has started this process for that.
// It comes before the parser of the command line, which takes longer to build than a short job runs.
func AsShim() {
	args := os.Args[1:]
	if len(args) != len(shimWords)+2 || !slices.Equal(args[:len(shimWords)], shimWords) {
		return
	}
	configFile, dir := args[len(shimWords)], args[len(shimWords)+1]
	time.AfterFunc(longRun, releaseStartupPages)
	err := shim.Hold(dir, os.Stdout, func() (task.Managers, error) {
		cfg, err := config.LoadAgent(configFile)
		if err != nil {
			return nil, err
		}
		return agent.Uplink(cfg)
	})
	if err != nil {
		fmt.Fprintln(os.Stdout, err) // the agent reads it
		os.Exit(program.ExitFailed)
	}
	os.Exit(program.ExitOK)
}
