package kmsg

import (
	"strconv"
	"strings"

	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/text/lazy"
)

// Class is what a message of the kernel is about.
type Class string

// The classes, and what belongs to them. Floppy and optical drives do not.
const (
	Disk        Class = "disk"          // a request to a disk failed or was not answered in time
	FileSystem  Class = "file-system"   // ext3, ext4, XFS or Btrfs found damage, or takes no more writes
	HungTask    Class = "hung-task"     // a thread has waited in the kernel for minutes, as a rule for a disk
	Lockup      Class = "lockup"        // a processor does nothing but one thing, or nothing at all
	Hardware    Class = "hardware"      // machine checks, memory errors, corrected ones too
	OutOfMemory Class = "out-of-memory" // the kernel has killed a process
	// Overwritten: messages were lost because they came faster than they were read.
	Overwritten Class = "overwritten"
)

// Event is a message of the kernel that comes before a failure, as a rule.
type Event struct {
	Class Class
	Line  string
	// PID is the process that was killed, or the thread that hangs, 0 for other
	// classes. It is the id outside of containers.
	PID int
	At  controllerlink.Instant // when it was read
	// More is how many messages of the class were left out since the last event.
	More uint64
}

// patterns are tried in this order. Most lines of a busy log have none of the
// texts, and cost no more than that. Where a message has a process id, it is the first group.
var patterns = []struct {
	class Class // "" for what is no event
	text  string
	re    lazy.Regexp // nil: the text is enough
}{
	// Drives without a disk in them fail all the time.
	{"", "error", lazy.MustCompile(`error,? (?:on )?dev(?:ice)? (?:fd|sr)\d`)},
	// Older kernels say first whom they choose ("Kill process …"), and may then kill
	// his child. The victim has "Killed".
	{OutOfMemory, "Killed process ", lazy.MustCompile(`(?:^|: )Killed process (\d+)(?:, UID \d+,)? \(`)},
	{HungTask, " blocked ", lazy.MustCompile(`^INFO: task .*:(\d+) blocked (?:.* )?for more than \d+ seconds`)},
	{Lockup, "BUG: soft lockup - CPU#", nil},
	{Lockup, "ard LOCKUP", nil},
	{Lockup, "detected stall", lazy.MustCompile(`INFO: \w+ (?:self-)?detected stalls? on CPU`)},
	{FileSystem, "-fs error ", lazy.MustCompile(`^EXT[34]-fs error `)},
	{FileSystem, "emounting filesystem read-only", nil},
	{FileSystem, "Aborting journal on device ", nil},
	{FileSystem, "XFS (", lazy.MustCompile(`^XFS .*(?:Shutting down filesystem|Filesystem has been shut down)`)},
	{FileSystem, " forced readonly", lazy.MustCompile(`^BTRFS`)},
	{Disk, " error, dev ", lazy.MustCompile(`(?:^|: )(?:I/O|timeout|device offline|recoverable transport|protection|critical \w+(?: allocation)?) error, dev `)},
	{Disk, "Buffer I/O error on dev", nil},
	{Disk, " timeout, ", lazy.MustCompile(`^nvme `)},
	{Disk, ": failed command: ", lazy.MustCompile(`^ata[\d.]+: failed command: (?:READ|WRITE|FLUSH)`)},
	{Hardware, "[Hardware Error]: ", lazy.MustCompile(`: (?:Machine check events logged|CPU \d+: Machine Check|Hardware error from APEI)`)},
	{Hardware, "EDAC ", lazy.MustCompile(`^EDAC \w+: \d+ [CU]E `)},
	{Hardware, "Memory failure: 0x", nil},
}

// classify returns the event that a message is, if it is one.
func classify(line string) (e Event, ok bool) {
	for _, p := range patterns {
		if !strings.Contains(line, p.text) {
			continue
		}
		if p.re == nil {
			return Event{Class: p.class, Line: line}, true
		}
		m := p.re().FindStringSubmatch(line)
		if m == nil {
			continue
		}
		if p.class == "" {
			return e, false
		}
		e = Event{Class: p.class, Line: line}
		if len(m) > 1 {
			e.PID, _ = strconv.Atoi(m[1]) // digits; 0 if there are too many
		}
		return e, true
	}
	return e, false
}

// record is one of /dev/kmsg: "6,1234,5678901,-;text", and then lines that describe
// the device.
type record struct {
	sequence uint64
	// kernel: the message is the kernel's own. Programs can write to the log, but
	// not in its name.
	kernel bool
	line   string
}

func parse(b string) (r record, ok bool) {
	head, text, ok := strings.Cut(b, ";")
	if !ok {
		return r, false
	}
	f := strings.SplitN(head, ",", 4)
	if len(f) < 4 {
		return r, false
	}
	priority, err := strconv.ParseUint(f[0], 10, 32)
	if err != nil {
		return r, false
	}
	if r.sequence, err = strconv.ParseUint(f[1], 10, 64); err != nil {
		return r, false
	}
	r.kernel = priority>>3 == 0
	text, _, _ = strings.Cut(text, "\n")
	r.line, _, _ = strings.Cut(unescape(text), "\n")
	return r, true
}

// unescape undoes \x0a and the like, which stand for all that is not printable ASCII.
func unescape(s string) string {
	if !strings.Contains(s, `\x`) {
		return s
	}
	var b strings.Builder
	for {
		before, after, ok := strings.Cut(s, `\x`)
		b.WriteString(before)
		if !ok {
			return strings.ToValidUTF8(b.String(), "\uFFFD")
		}
		c, err := strconv.ParseUint(after[:min(2, len(after))], 16, 8)
		if err != nil || len(after) < 2 {
			b.WriteString(`\x`)
			s = after
			continue
		}
		b.WriteByte(byte(c))
		s = after[2:]
	}
}
