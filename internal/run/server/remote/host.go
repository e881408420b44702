package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/bytetext"
)

const (
	protocolWinRM = "WinRM"
	protocolSSH   = "SSH"
)

// host performs one run on a node. It keeps what it creates there in the run's session.
// Only signal and execute are called while wait is in progress.
type host interface {
	// open checks the order and creates a shell.
	open(ctx context.Context, o *futago.RunOrder) error
	// start fails only if the command certainly did not start.
	start(ctx context.Context, o *futago.RunOrder) error
	// wait returns how the command ended. A new leader calls it without open and start.
	wait(ctx context.Context, out *output) futago.RunResult
	signal(ctx context.Context, kill bool) error
	// execute runs the stop command.
	execute(ctx context.Context, line string) error
	upload(ctx context.Context, directory string, f file, content io.Reader) (path string, err error)
	// release removes the shell and the script.
	release(ctx context.Context) error
	// temporary reports whether open or release may succeed later.
	temporary(err error) bool
	close()
}

// newHost does not connect. A new session gets its protocol here.
func newHost(n futago.Node, keys resource.Keys, s *session) (host, error) {
	switch {
	case n.WinRM != nil && s.Protocol != protocolSSH:
		s.Protocol = protocolWinRM
		return newWinRM(&n, keys, s)
	case n.SSH != nil && s.Protocol != protocolWinRM:
		s.Protocol = protocolSSH
		return newSSH(n, keys, s)
	}
	return nil, errors.New("the node or its credentials were removed")
}

// localise decodes an order's strings and adds the variables that an agent sets.
func localise(o *futago.RunOrder, node futago.FacilityID) {
	o.Script = bytetext.DecodeScript(o.Script)
	o.Command, o.StopCommand, o.Directory = bytetext.Decode(o.Command), bytetext.Decode(o.StopCommand), bytetext.Decode(o.Directory)
	env := map[string]string{"FUTAGO_RUN": o.Run, "FUTAGO_SESSION": o.Session, "FUTAGO_JOB": o.Job, "FUTAGO_FACILITY": string(node)}
	maps.Copy(env, o.Env)
	for name, value := range env {
		env[name] = bytetext.Decode(value)
	}
	o.Env = env
}

// supported refuses what only an agent can do.
func supported(o *futago.RunOrder, user string) error {
	t, err := transferOf(o)
	switch wanted := cmp.Or(o.User, t.User, user); {
	case wanted != user:
		return fmt.Errorf("without an agent, everything runs as %s, not as %s", user, wanted)
	case o.OutputFile != "":
		return errors.New("output_file needs an agent; redirect the output in the command")
	}
	return err
}

func indeterminate(err error) futago.RunResult {
	return futago.RunResult{End: futago.RunIndeterminate, Detail: err.Error()}
}

func notStarted(err error) futago.RunResult {
	return futago.RunResult{End: futago.RunNotStarted, Detail: err.Error()}
}

func note(r *futago.RunResult, text string) {
	r.Detail = strings.TrimPrefix(r.Detail+"; "+text, "; ")
}
