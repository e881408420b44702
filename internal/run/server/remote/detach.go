package remote

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

var (
	//go:embed detach_probe.sh
	probeScript string
	//go:embed detach_hold.sh
	holdScript string
	//go:embed detach_read.sh
	readScript string
)

// runDirectory is followed by the ID of a run's grant, which no other user of the host can guess.
const runDirectory = "/var/tmp/futago-run-"

// detachingHost runs a command apart from its SSH session, so that any leader can attach to it.
// A run whose session has no directory is an ordinary one.
type detachingHost struct {
	*sshHost
	order *futago.RunOrder
	// allowed says that a new run may be detached.
	allowed bool
}

// detach wraps a host that is reached over SSH. A secret must not reach its disk, as it could in the output.
func (w *worker) detach() {
	plain, overSSH := w.host.(*sshHost)
	if !overSSH {
		return
	}
	plain.preamble, plain.runName = preambleOf(&w.order, &w.session), w.name // a new leader does not call open
	plain.grace = cmp.Or(w.order.Grace.D(), defaultGrace)
	allowed := !plain.bare && len(w.secrets) == 0 && w.order.Task == nil
	w.host = &detachingHost{sshHost: plain, order: &w.order, allowed: allowed}
}

// Attached names the open runs that end with their leader's SSH session.
func Attached(ctx context.Context, replica *task.Replica) (runs []string, _ error) {
	docs, err := replica.Records().Scan(ctx, string(sessions), record.Range{})
	if err != nil {
		return nil, err
	}
	for _, doc := range docs {
		var s session
		if err := json.Unmarshal(doc.Value, &s); err != nil {
			return nil, err
		}
		_, open := replica.Machine.OpenRun(doc.Name)
		if open && s.Protocol == protocolSSH && !s.detached() {
			runs = append(runs, doc.Name)
		}
	}
	return runs, nil
}

func (s *session) detached() bool { return s.Directory != "" }

func (h *detachingHost) open(ctx context.Context, o *futago.RunOrder) error {
	if err := h.sshHost.open(ctx, o); err != nil || !h.allowed {
		return err
	}
	probing, cancel := context.WithTimeout(ctx, sshTimeout)
	defer cancel()
	if err := h.run(probing, "sh", strings.NewReader("{\n"+probeScript+"} </dev/null\n")); err != nil {
		h.close() // some servers allow one session on a connection
		return h.sshHost.open(ctx, o)
	}
	h.session.Directory = runDirectory + h.session.Request
	return nil
}

func (h *detachingHost) start(ctx context.Context, o *futago.RunOrder) error {
	if !h.session.detached() {
		return h.sshHost.start(ctx, o)
	}
	ctx, cancel := context.WithTimeout(ctx, 4*sshTimeout)
	defer cancel()
	command, err := h.command(ctx, o)
	if err != nil {
		return err
	}
	dir := h.session.Directory
	command = fmt.Sprintf("exec >%[1]s/stdout 2>%[1]s/stderr 9>&-\necho $$ >%[1]s/pid\nrm -f %[1]s/command\n%s%s\n", dir, h.preamble, command)
	// mkdir is the claim: it succeeds once, and never for another user's directory.
	prepare := fmt.Sprintf("(%s) >&2 && mkdir -m 700 %s && cd %[2]s && mkfifo stdout stderr && printf %%s %s >hold && printf %%s %s >command\n",
		h.preamble, dir, quote(holdScript), quote(command))
	if err := h.run(ctx, "sh", strings.NewReader(prepare)); err != nil {
		return fmt.Errorf("SSH: cannot prepare the shell: %s", err.Error())
	}
	// After an error, wait finds out.
	_ = h.run(ctx, "sh", strings.NewReader("{ setsid -f sh "+dir+"/hold </dev/null >/dev/null 2>&1; }\n"))
	return nil
}

// reader returns the start of a script that uses the functions of readScript.
func (h *detachingHost) reader() string {
	return "futago_dir=" + quote(h.session.Directory) + "\n" + readScript
}

// control runs a script with the running command's process ID in FUTAGO_PID.
func (h *detachingHost) control(ctx context.Context, script string) error {
	const findProcess = `held && read -r FUTAGO_PID <"$futago_dir/pid" && export FUTAGO_PID || exit` + "\n"
	return h.script(ctx, findProcess+script+"\n")
}

// script runs one that uses the functions of readScript. It has its own connection, because wait may be replacing the other one.
func (h *detachingHost) script(ctx context.Context, script string) error {
	client, err := dialSSH(ctx, &h.node)
	if err != nil {
		return err
	}
	defer client.Close()
	return (&sshHost{client: client}).run(ctx, "sh", strings.NewReader(h.reader()+script))
}

func (h *detachingHost) signal(ctx context.Context, kill bool) error {
	if !h.session.detached() {
		return h.sshHost.signal(ctx, kill)
	}
	ctx, cancel := context.WithTimeout(ctx, sshTimeout)
	defer cancel()
	return h.control(ctx, h.stopLine(kill))
}

func (h *detachingHost) execute(ctx context.Context, line string) error {
	if !h.session.detached() {
		return h.sshHost.execute(ctx, line)
	}
	return h.control(ctx, preambleOf(h.order, h.session)+"sh -c "+quote(line)+" </dev/null")
}
