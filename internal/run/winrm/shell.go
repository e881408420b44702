package winrm

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/text/wincmd"
)

// IdleTimeout is how long a host keeps a shell that receives no requests.
const IdleTimeout = 30 * time.Minute

// MaxOutput bounds [Shell.Output].
const MaxOutput = 8 << 20

const (
	maxID          = 128
	cleanupTimeout = 5 * time.Second
	// minPoll paces a host that answers Receive at once without output.
	minPoll = 50 * time.Millisecond
)

// Shell is a remote shell. It outlives connections, so any client can continue with its ID.
type Shell struct {
	Client *Client
	ID     string
}

// OpenShell creates a shell, which the caller must delete.
func (c *Client) OpenShell(ctx context.Context, directory string, env map[string]string) (Shell, error) {
	settings := namedValues("r:Environment", "r:Variable", env)
	if directory != "" {
		settings += "<r:WorkingDirectory>" + escape(directory) + "</r:WorkingDirectory>"
	}
	body, err := c.call(ctx, message{
		action: nsTransfer + "/Create", resource: nsShell + "/cmd",
		options: map[string]string{"WINRS_NOPROFILE": "FALSE", "WINRS_CODEPAGE": strconv.Itoa(c.CodePage())},
		body: fmt.Sprintf("<r:Shell>%s<r:IdleTimeOut>PT%.0fS</r:IdleTimeOut><r:InputStreams>stdin</r:InputStreams><r:OutputStreams>stdout stderr</r:OutputStreams></r:Shell>",
			settings, IdleTimeout.Seconds()),
	})
	id := cmp.Or(body.find("ResourceCreated", "ReferenceParameters", "SelectorSet", "Selector").value(), body.find("Shell", "ShellId").value())
	if id == "" || len(id) > maxID {
		return Shell{}, cmp.Or(err, badReply("the reply has no valid shell ID"))
	}
	return Shell{c, id}, nil
}

// WithShell calls f with a new shell, and deletes it even if ctx is done.
func (c *Client) WithShell(ctx context.Context, f func(Shell) error) error {
	s, err := c.OpenShell(ctx, "", nil)
	if err != nil {
		return err
	}
	err = f(s)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	return cmp.Or(err, s.Delete(ctx))
}

func (s Shell) call(ctx context.Context, action, body string, options map[string]string) (*element, error) {
	return s.Client.call(ctx, message{action, nsShell + "/cmd", map[string]string{"ShellId": s.ID}, options, body})
}

// Delete terminates the shell and its processes. It is idempotent.
func (s Shell) Delete(ctx context.Context) error {
	_, err := s.call(ctx, nsTransfer+"/Delete", "", nil)
	if f := faultOf(err); f.code == codeNoShell || f.subcode == "InvalidSelectors" {
		return nil
	}
	return err
}

// Command is a command in a shell.
type Command struct {
	Shell Shell
	ID    string
}

// Start runs a line with cmd.exe. It proposes c.ID, and replaces it if the host chooses another.
func (c *Command) Start(ctx context.Context, line string) error {
	line = strings.TrimSpace(line)
	if strings.HasPrefix(line, `"`) {
		line = "@" + line // cmd /c would remove the first and the last quote
	}
	body, err := c.Shell.call(ctx, nsShell+"/Command", fmt.Sprintf(`<r:CommandLine CommandId="%s"><r:Command>%s</r:Command></r:CommandLine>`, escape(c.ID), escape(line)),
		map[string]string{"WINRS_CONSOLEMODE_STDIN": "FALSE", "WINRS_SKIP_CMD_SHELL": "FALSE"})
	id := body.find("CommandResponse", "CommandId").value()
	if id == "" || len(id) > maxID {
		return cmp.Or(err, badReply("the reply has no valid command ID"))
	}
	c.ID = id
	return nil
}

// Send copies r to the command's standard input, and closes that.
func (c *Command) Send(ctx context.Context, r io.Reader) error {
	const headerRoom = 4 << 10
	for end := false; !end; {
		limit := (c.Shell.Client.envelope.Load() - headerRoom) / 4 * 3
		chunk, err := io.ReadAll(io.LimitReader(r, limit))
		if err != nil {
			return err
		}
		end = int64(len(chunk)) < limit
		body := fmt.Sprintf(`<r:Send><r:Stream Name="stdin" CommandId="%s" End="%t">%s</r:Stream></r:Send>`, escape(c.ID), end, base64.StdEncoding.EncodeToString(chunk))
		if _, err := c.Shell.call(ctx, nsShell+"/Send", body, nil); err != nil {
			return err
		}
	}
	return nil
}

// Receive waits for the next output, or until the host's operation timeout. The host
// delivers output only once.
func (c *Command) Receive(ctx context.Context, stdout, stderr io.Writer) (code uint32, done bool, err error) {
	next := time.Now().Add(minPoll)
	body, err := c.Shell.call(ctx, nsShell+"/Receive", `<r:Receive><r:DesiredStream CommandId="`+escape(c.ID)+`">stdout stderr</r:DesiredStream></r:Receive>`, nil)
	response := body.find("ReceiveResponse")
	if response == nil && !timedOut(err) {
		return 0, false, cmp.Or(err, badReply("the reply is not a ReceiveResponse"))
	}
	for _, e := range response.all() {
		if e.Name.Local != "Stream" || len(e.text) == 0 {
			continue
		}
		data, err := base64.StdEncoding.DecodeString(e.value())
		if err != nil {
			return 0, false, badReply("the output is not valid base64")
		}
		w := stdout
		next = (time.Time{})
		if e.attribute("Name") == "stderr" {
			w = stderr
		}
		if _, err := w.Write(data); err != nil {
			return 0, false, err
		}
	}
	state := response.find("CommandState")
	if !strings.HasSuffix(state.attribute("State"), "/Done") {
		time.Sleep(time.Until(next))
		return 0, false, nil
	}
	n, err := strconv.ParseInt(state.find("ExitCode").value(), 10, 33) // signed or unsigned
	if err != nil {
		return 0, false, badReply("the reply has no valid exit code")
	}
	return uint32(n), true, nil
}

// Interrupt sends Ctrl-C.
func (c *Command) Interrupt(ctx context.Context) error { return c.signal(ctx, "ctrl_c") }

// Terminate kills the command if it is running, and makes the host forget it.
func (c *Command) Terminate(ctx context.Context) error { return c.signal(ctx, "terminate") }

func (c *Command) signal(ctx context.Context, name string) error {
	_, err := c.Shell.call(ctx, nsShell+"/Signal", `<r:Signal CommandId="`+escape(c.ID)+`"><r:Code>`+nsShell+"/signal/"+name+`</r:Code></r:Signal>`, nil)
	return err
}

// ErrTooMuchOutput says that a program printed more than [MaxOutput] bytes.
var ErrTooMuchOutput = fmt.Errorf("the output exceeds %d MiB", MaxOutput>>20)

// Output runs a line and returns its raw standard output. An exit code other than 0 is an
// error. stdin may be nil.
func (s Shell) Output(ctx context.Context, line string, stdin io.Reader) ([]byte, error) {
	c := Command{s, NewID()}
	if err := c.Start(ctx, line); err != nil {
		return nil, err
	}
	defer func() { _ = c.Terminate(ctx) }() // deleting the shell does so too
	var unsent error
	if stdin != nil {
		// A fault usually means that the command has exited, and its error says more.
		unsent = c.Send(ctx, stdin)
		if unsent != nil {
			if faultOf(unsent).step != stepRequest || timedOut(unsent) {
				return nil, unsent
			}
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, cleanupTimeout)
			defer cancel()
		}
	}
	var stdout, stderr bytes.Buffer
	for stdout.Len()+stderr.Len() <= MaxOutput {
		switch code, done, err := c.Receive(ctx, &stdout, &stderr); {
		case err != nil:
			return nil, errors.Join(unsent, err)
		case code != 0:
			return nil, fmt.Errorf("exit code %d: %.1000s", code, bytes.TrimSpace(wincmd.NewDecoder(s.Client.CodePage(), true).Next(fromUTF16(stderr.Bytes()), true)))
		case done:
			return stdout.Bytes(), unsent
		}
	}
	return nil, ErrTooMuchOutput
}
