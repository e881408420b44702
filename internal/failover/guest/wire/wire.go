// Package wire is the protocol between a host and futago-guest: one JSON document a line,
// over any byte stream. After garbage or a restart, the next newline restores the framing.
package wire

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/futago"
)

// Limits of a line, in bytes.
const (
	MaxRequest = 2 << 20
	MaxMessage = 128 << 10
)

// Request goes to the guest, which answers with its State.
type Request struct {
	// Set replaces the loaded probes, and retries those that have failed.
	Set *guest.Plan `json:"set,omitempty"`
}

// Message goes to the host. Exactly one of State and Record is set.
type Message struct {
	State  *State        `json:"state,omitempty"`
	Record *guest.Record `json:"record,omitempty"`
	// Number counts the records of an instance, so that the host detects gaps.
	Number uint64 `json:"n,omitempty"`
}

// State is the guest's view of its probes.
type State struct {
	// Instance changes when futago-guest restarts, and Boot when the kernel does.
	Instance   string              `json:"instance"`
	Boot       string              `json:"boot"`
	Uptime     uint32              `json:"uptime"` // seconds
	Kernel     string              `json:"kernel"`
	KernelPath bool                `json:"kernel_path,omitempty"`
	Revision   string              `json:"revision,omitempty"`
	Probes     []guest.ProbeStatus `json:"probes,omitempty"`
	// Lost counts the records that the instance or its kernel buffers have dropped.
	Lost uint64 `json:"lost,omitempty"`
	// Services has the ID of the oldest process with each name of a process probe, or 0.
	Services map[string]int `json:"services,omitempty"`
}

// ErrMalformed is the error of one line. The stream remains usable.
var ErrMalformed = errors.New("malformed message")

// Lines splits a stream into lines of bounded length.
type Lines struct {
	r     *bufio.Reader
	limit int
}

// NewLines reads lines of at most limit bytes.
func NewLines(r io.Reader, limit int) *Lines { return &Lines{bufio.NewReaderSize(r, 16<<10), limit} }

// Next returns the next line that is not empty. It is valid until the next call.
func (l *Lines) Next() ([]byte, error) {
	var long []byte
	for size := 0; ; {
		part, err := l.r.ReadSlice('\n')
		more := errors.Is(err, bufio.ErrBufferFull)
		if err != nil && !more {
			return nil, err
		}
		size += len(part)
		if size <= l.limit && (more || long != nil) {
			long = append(long, part...)
			part = long
		}
		part = bytes.TrimRight(part, "\r\n")
		switch {
		case more:
		case size > l.limit:
			return nil, fmt.Errorf("%w: %d bytes", ErrMalformed, size)
		case len(part) > 0:
			return part, nil
		default:
			size, long = 0, nil
		}
	}
}

// maxValues bounds the memory that decoding takes, which a line of "{}," would multiply.
const maxValues = 4096

// ReadMessage reads from an untrusted guest. All strings of the result are bounded and clean.
func ReadMessage(l *Lines) (m Message, err error) {
	line, err := l.Next()
	if err != nil {
		return m, err
	}
	if bytes.Count(line, []byte{','}) > maxValues || json.Unmarshal(line, &m) != nil || (m.State == nil) == (m.Record == nil) {
		return Message{}, ErrMalformed
	}
	if s := m.State; s != nil {
		for _, field := range []*string{&s.Instance, &s.Boot, &s.Kernel, &s.Revision} {
			*field = guest.Clean(*field, 64)
		}
		s.Probes = guest.CleanProbes(s.Probes)
		return m, nil
	}
	if !futago.FacilityID(m.Record.Probe).Valid() {
		return Message{}, ErrMalformed
	}
	m.Record.Text = guest.Clean(m.Record.Text, guest.MaxText)
	return m, nil
}

// ExitEvent is how the names of process probes' trace events begin. The revision follows.
const ExitEvent = "futago_exit_"

// ConsoleLine is a message of the guest's kernel that needs no user space.
type ConsoleLine struct {
	// Panic is the whole message of a panic. Otherwise the line is an exit.
	Panic       string
	Revision    string // of the probe
	Name        string
	PID, Status int
}

var consolePattern = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:\[[ \w.]+\] ?){0,2}(?:(Kernel panic - not syncing: .*)|` +
		ExitEvent + `([0-9a-f]{16}): \(\S+\) last=1 tgid=(\d{1,9}) status=(\d{1,9}) name="(.{0,15}?)" parent=)`)
})

// ParseConsole recognises a line of the guest's console.
func ParseConsole(line string) (c ConsoleLine, ok bool) {
	if !strings.Contains(line, ExitEvent) && !strings.Contains(line, "Kernel panic") {
		return c, false
	}
	m := consolePattern().FindStringSubmatch(line)
	if m == nil {
		return c, false
	}
	c = ConsoleLine{Panic: guest.Clean(m[1], guest.MaxText), Revision: m[2], Name: guest.Clean(m[5], 15)}
	c.PID, _ = strconv.Atoi(m[3]) // empty for a panic
	c.Status, _ = strconv.Atoi(m[4])
	return c, true
}
