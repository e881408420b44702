package remote

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

const (
	// A detached run is polled less often the longer it has been quiet.
	firstPoll = 20 * time.Millisecond
	lastPoll  = time.Second
	// absenceLimit is how long a run may have neither a process nor a status, as while it starts.
	absenceLimit = 5 * time.Second

	attachedMark = "futago-attached"
)

var errReply = errors.New("SSH: the host sent an invalid state of the run")

// attachment reads a detached run, across connections.
type attachment struct {
	out     *output
	offsets [2]uint64
	lossy   bool

	contact time.Time // of the last complete poll
	present time.Time // when the run was last seen, or the connection began
	ended   time.Time // when its status first appeared
}

// wait reads all output that the host still has, so that patterns also find what an earlier leader read.
func (h *detachingHost) wait(ctx context.Context, out *output) futago.RunResult {
	if !h.session.detached() {
		return h.sshHost.wait(ctx, out)
	}
	a := &attachment{out: out, contact: time.Now()}
	for {
		r, err := h.follow(ctx, a)
		if err == nil {
			return r
		}
		refused := h.client == nil && !h.temporary(err)
		if ctx.Err() != nil || refused || errors.Is(err, errReply) || time.Since(a.contact) > maxOutage {
			return indeterminate(err)
		}
		h.close()
		h.client = nil
		task.Sleep(ctx, min(time.Second+time.Since(a.contact)/2, sshTimeout))
	}
}

// follow polls the run over one connection until it has ended.
func (h *detachingHost) follow(ctx context.Context, a *attachment) (r futago.RunResult, err error) {
	if h.client == nil {
		if h.client, err = dialSSH(ctx, &h.node); err != nil {
			return r, err
		}
	}
	defer closeWhenDone(ctx, h.client)()
	if err := h.exec("exec sh"); err != nil {
		return r, err
	}
	defer h.channel.Close()
	_, _ = fmt.Fprint(h.channel, "exec 2>/dev/null\n", h.reader(), "echo; echo ", attachedMark, "\n") // the read fails too
	for line := []byte(nil); string(line) != attachedMark+"\n"; {                                     // login scripts may print
		if line, err = h.stdout.ReadSlice('\n'); err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return r, err
		}
	}
	a.present = time.Now()
	for pause := firstPoll; ; pause = min(pause*3/2, lastPoll) {
		before := a.offsets
		_, _ = fmt.Fprintln(h.channel, "poll", before[0], before[1]) // as above
		r, err = a.read(h.stdout)
		if err != nil || r.End != "" {
			return r, err
		}
		if a.offsets != before {
			pause = min(pause, tickInterval)
		}
		task.Sleep(ctx, pause)
	}
}

// read takes the answer to one poll. The result is empty while the run continues.
func (a *attachment) read(in *bufio.Reader) (r futago.RunResult, _ error) {
	for {
		line, err := in.ReadSlice('\n')
		if err != nil {
			return r, err
		}
		state, last := strings.CutPrefix(string(line), "state ")
		if last {
			return a.assess(strings.Fields(state))
		}
		var stream, size uint32
		var offset uint64
		if _, err := fmt.Sscanf(string(line), "data %d %d %d", &stream, &offset, &size); err != nil || stream > 1 {
			return r, errReply
		}
		if offset < a.offsets[stream] || offset > 1<<62 {
			return r, errReply
		}
		a.lossy = a.lossy || offset > a.offsets[stream]
		to := &a.out.streams[stream]
		to.seek(offset)
		copied, err := io.CopyN(to, in, int64(size))
		a.offsets[stream] = offset + uint64(copied)
		if err != nil {
			return r, err
		}
	}
}

// assess takes the words STATE STDOUT STDERR [CODE [SIGNAL]].
func (a *attachment) assess(words []string) (r futago.RunResult, _ error) {
	a.contact = time.Now()
	switch {
	case len(words) < 3:
		return r, errReply
	case words[0] == "running":
		a.present = a.contact
		return r, nil
	case words[0] == "ended" && len(words) > 3:
		return a.result(words[1:3], words[3:])
	case time.Since(a.present) > absenceLimit:
		return indeterminate(errors.New("the process has vanished from the host without an exit status")), nil
	}
	return r, nil
}

func (a *attachment) result(streams, status []string) (r futago.RunResult, _ error) {
	a.ended = cmp.Or(a.ended, a.contact)
	open := slices.Contains(streams, "open")
	if open && time.Since(a.ended) < drainTime {
		return r, nil
	}
	code, err := strconv.Atoi(status[0])
	if err != nil {
		return r, errReply
	}
	r = futago.RunResult{End: futago.RunExited, ExitCode: code}
	if len(status) > 1 {
		r = futago.RunResult{End: futago.RunSignalled, Signal: fmt.Sprintf("SIG%.30s", status[1])}
	}
	if open {
		note(&r, "its output was still open after it exited")
	}
	if a.lossy || slices.Contains(streams, "failed") {
		note(&r, "the host could not keep all of its output")
	}
	return r, nil
}
