package notify

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/host/runstate"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/unixscript"
)

// Command runs a shell command on the leader. The message is on its standard input and in
// its environment, never in the command line.
type Command struct {
	Run string                     `json:"run"`
	Env map[string]resource.Secret `json:"env,omitempty"`
}

func (c *Command) validate() error {
	if strings.TrimSpace(c.Run) == "" {
		return errors.New("run: is empty")
	}
	return nil
}

// values are what commands and jobs learn of an alert.
func (l *letter) values(n alert.Notice) map[string]string {
	return map[string]string{
		"id": l.ID, "alert": fmt.Sprint(n.ID), "name": n.Name, "node": oneLine(n.Node), "key": oneLine(n.Key),
		"priority": string(n.Priority), "message": oneLine(n.Message), "link": n.Link, "address": n.Address, "runbook": oneLine(n.Runbook),
		"base_name": n.BaseName(), "detail": cut(oneLine(cmp.Or(n.Detail, n.Message)), alert.MaxText),
	}
}

func (c *Command) send(ctx context.Context, _ *Sender, l *letter) error {
	input, err := json.Marshal(l.Message)
	if err != nil {
		return err
	}
	cmd, output := exec.CommandContext(ctx, "/bin/sh", "-c", c.Run), &capped{room: 64 << 10}
	cmd.Stdin, cmd.Stderr, cmd.Dir = bytes.NewReader(input), output, "/"
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "FUTAGO_SUBJECT=" + l.Subject, "FUTAGO_TEXT=" + cut(strings.ReplaceAll(l.Text, "\x00", ""), 64<<10)}
	for name, value := range l.values(l.Alert) {
		cmd.Env = append(cmd.Env, "FUTAGO_"+strings.ToUpper(name)+"="+value)
	}
	for name, value := range c.Env {
		cmd.Env = append(cmd.Env, name+"="+string(value))
	}
	cmd.SysProcAttr, cmd.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, time.Second
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	unixscript.Conceal(cmd)
	if err = cmd.Start(); err == nil {
		runstate.Deprioritize(cmd.Process.Pid)
		err = cmd.Wait()
	}
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return fmt.Errorf("%w: %s", cmp.Or(ctx.Err(), err), cut(oneLine(l.channel.masker().Text(string(output.data))), 500))
	}
	return nil
}
