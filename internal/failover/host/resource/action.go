package resource

import (
	"context"
	"os/exec"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/text/shorten"
)

// outputTail keeps the end of a program's output.
type outputTail struct{ text []byte }

const maxOutput = 4096

func (t *outputTail) Write(b []byte) (int, error) {
	t.text = append(t.text, b...)
	t.text = t.text[max(0, len(t.text)-maxOutput):]
	return len(b), nil
}

// runAction runs a command that has its own session, and returns its exit code with the end of
// its output. An error means that it has no exit code. When ctx ends, its process group is killed.
func runAction(ctx context.Context, cmd *exec.Cmd, start func(*exec.Cmd) error) (code int, output string, _ error) {
	if err := ctx.Err(); err != nil {
		return 0, "", err
	}
	var tail outputTail
	cmd.Stdout, cmd.Stderr = &tail, &tail
	cmd.WaitDelay = hangTime // a daemon may inherit the pipe
	if err := start(cmd); err != nil {
		return 0, "", err
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait() // the exit code tells
	}()
	select {
	case <-ended:
		return cmd.ProcessState.ExitCode(), strings.ToValidUTF8(string(tail.text), ""), nil
	case <-ctx.Done():
		_ = unix.Kill(-cmd.Process.Pid, unix.SIGKILL) // it may have exited
		return 0, "", ctx.Err()
	}
}

// withLastLine appends the last line of a program's output to a message.
func withLastLine(message, output string) string {
	output = strings.TrimSpace(output)
	if output == "" {
		return message
	}
	line := output[strings.LastIndexByte(output, '\n')+1:]
	return message + ": " + shorten.To(line, 512)
}
