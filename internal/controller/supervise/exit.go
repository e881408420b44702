package supervise

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"syscall"

	"github.com/futago/futago/internal/host/controllerlink"
)

// Exit is how a process ended.
type Exit struct {
	// At is when no code of the process could run any more, see [Process.Gone].
	At controllerlink.Instant
	// Status is the exit status, -1 when a signal ended the process or it is not known.
	Status int
	// Signal that ended it, 0 when none did.
	Signal syscall.Signal
	// Core: it left a core dump.
	Core bool
	// OutOfMemory: the kernel killed it because memory ran out, as far as can be
	// told: it died of a SIGKILL that was not ours, and the kernel has killed in its
	// control group since it started.
	OutOfMemory bool
	// LastLine of its output, or the reason for which Go's runtime ended it; ""
	// when the output was not read here.
	LastLine string
}

// String says it in a clause: "killed by signal 9", "ended with status 1: …".
func (e Exit) String() string {
	var s string
	switch {
	case e.OutOfMemory:
		return "killed by the kernel: out of memory"
	case e.Signal == syscall.SIGKILL, e.Signal == syscall.SIGTERM:
		// They come from outside: the last line has no part in it.
		return fmt.Sprintf("killed by signal %d", int(e.Signal))
	case e.Signal != 0:
		s = fmt.Sprintf("killed by signal %d (%s)", int(e.Signal), e.Signal)
	case e.Status < 0:
		s = "ended"
	default:
		s = fmt.Sprintf("exited with status %d", e.Status)
	}
	if e.Core {
		s += ", core dumped"
	}
	if e.LastLine != "" {
		s += ": " + e.LastLine
	}
	return s
}

// maxLine is how much of a line is kept.
const maxLine = 300

// tail remembers the last line of a log that says something.
type tail struct {
	mu   sync.Mutex
	line []byte // the one being written, its first maxLine bytes
	last string
	// reason: last is why Go's runtime gave up. Stacks follow it.
	reason bool
}

func (t *tail) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	n := len(p)
	for len(p) > 0 {
		part, rest, whole := bytes.Cut(p, []byte("\n"))
		t.line = append(t.line, part[:min(len(part), maxLine-len(t.line))]...)
		if whole {
			t.end()
		}
		p = rest
	}
	return n, nil
}

func (t *tail) end() {
	s := strings.TrimSpace(strings.ToValidUTF8(string(t.line), ""))
	t.line = t.line[:0]
	if s == "" || t.reason {
		return
	}
	t.last = s
	t.reason = strings.HasPrefix(s, "panic: ") || strings.HasPrefix(s, "fatal error: ")
}

// String returns the line, even one without its end.
func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.end()
	return t.last
}
