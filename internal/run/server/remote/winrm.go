package remote

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"regexp"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/winrm"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/wincmd"
)

// maxOutage is how long a host may be unreachable before its run becomes indeterminate.
const maxOutage = 10 * time.Minute

type winrmHost struct {
	client       *winrm.Client
	user         string
	session      *session
	line, script string
}

func newWinRM(n *futago.Node, keys resource.Keys, s *session) (host, error) {
	client, err := winrm.New(n, keys.Open)
	if err != nil {
		return nil, err
	}
	return &winrmHost{client: client, user: n.WinRM.User, session: s}, nil
}

func (h *winrmHost) shell() winrm.Shell { return winrm.Shell{Client: h.client, ID: h.session.Shell} }

func (h *winrmHost) command() *winrm.Command {
	return &winrm.Command{Shell: h.shell(), ID: h.session.Command}
}

func (h *winrmHost) scriptPath() string { return `"%TEMP%\` + h.session.Script + `"` }

func (h *winrmHost) open(ctx context.Context, o *futago.RunOrder) error {
	h.line, h.session.Command = wincmd.WithPowerShell(o.Command, o.Env), winrm.NewID()
	if o.Script != "" {
		suffix, script := wincmd.Script(o.Command, o.Script, h.client.CodePage())
		h.session.Script = "futago-" + h.session.Command + suffix
		h.line, h.script = wincmd.Interpreter(o.Command)+" "+h.scriptPath(), script
		if strings.Contains(o.Command, "$env:FUTAGO_SCRIPT") {
			h.line = `set "FUTAGO_SCRIPT=` + strings.TrimPrefix(h.scriptPath(), `"`) + " && " + h.line
		}
	}
	if err := cmp.Or(supported(o, h.user), wincmd.CheckLine(h.line, o.Env), wincmd.CheckLine(o.StopCommand, o.Env)); err != nil {
		return err
	}
	maps.DeleteFunc(o.Env, func(_, value string) bool { return value == "" }) // Windows has no empty variables
	shell, err := h.client.OpenShell(ctx, o.Directory, o.Env)
	h.session.Shell = shell.ID
	return err
}

func (h *winrmHost) start(ctx context.Context, _ *futago.RunOrder) error {
	if h.session.Script != "" {
		if err := h.shell().UploadText(ctx, h.session.Script, h.script); err != nil {
			return err
		}
	}
	c := h.command()
	if err := c.Start(ctx, h.line); err != nil && !winrm.Uncertain(err) { // otherwise wait finds out
		return err
	}
	h.session.Command = c.ID
	return nil
}

func (h *winrmHost) wait(ctx context.Context, out *output) (r futago.RunResult) {
	c, lossy := h.command(), false
	_ = c.Send(ctx, strings.NewReader("")) // fails if the command has exited or its input is closed
	stdout, stderr := wincmd.NewDecoder(h.client.CodePage(), false), wincmd.NewDecoder(h.client.CodePage(), true)
	for failures, contact := 0, time.Now(); r.End == ""; {
		var data [2]bytes.Buffer
		switch code, done, err := c.Receive(ctx, &data[0], &data[1]); {
		case done:
			r = futago.RunResult{End: futago.RunExited, ExitCode: int(code)}
		case err == nil:
			failures, contact = 0, time.Now()
		case ctx.Err() != nil || failures > 0 && !mayRecover(err) || time.Since(contact) > maxOutage:
			r = indeterminate(err)
		default:
			task.Sleep(ctx, time.Duration(min(failures, 10))*time.Second)
			failures, lossy = failures+1, lossy || winrm.Uncertain(err)
		}
		_, _ = out.stdout().Write(stdout.Next(data[0].Bytes(), r.End != "")) // never fails
		_, _ = out.stderr().Write(stderr.Next(data[1].Bytes(), r.End != ""))
	}
	if lossy {
		note(&r, "a reply was lost, so output may be missing")
	}
	return r
}

// mayRecover reports whether to keep waiting for a command that has started. The host has accepted the
// password for it, so a rejection may be its domain controller's outage. The gate spaces the sign-ins.
func mayRecover(err error) bool { return winrm.Temporary(err) || winrm.Rejected(err) }

func (h *winrmHost) signal(ctx context.Context, kill bool) error {
	if kill {
		return h.command().Terminate(ctx)
	}
	return h.command().Interrupt(ctx)
}

func (h *winrmHost) execute(ctx context.Context, line string) error {
	_, err := h.shell().Output(ctx, line, strings.NewReader(""))
	return err
}

var (
	windowsDirectory = regexp.MustCompile(`^([A-Za-z]:[/\\]|\\\\)`)
	badWindowsName   = regexp.MustCompile(`(?i)[\\:*?"<>|]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)`)
)

func (h *winrmHost) upload(ctx context.Context, directory string, f file, content io.Reader) (string, error) {
	path := strings.TrimRight(directory, `/\`) + `\` + f.Name
	if !windowsDirectory.MatchString(path) || badWindowsName.MatchString(f.Name) {
		return "", fmt.Errorf("%s is not a valid absolute path on Windows", path)
	}
	return path, h.shell().Upload(ctx, path, content)
}

func (h *winrmHost) release(ctx context.Context) error {
	if err := h.command().Terminate(ctx); winrm.Temporary(err) { // a fault means that it is gone
		return err
	}
	if h.session.Script != "" {
		limited, cancel := context.WithTimeout(ctx, time.Minute)
		defer cancel()
		_, _ = h.shell().Output(limited, "del "+h.scriptPath(), nil) // the shell must go in any case
	}
	return h.shell().Delete(ctx)
}

func (*winrmHost) temporary(err error) bool { return winrm.Temporary(err) }

func (h *winrmHost) close() { h.client.Close() }
