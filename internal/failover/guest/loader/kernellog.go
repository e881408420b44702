package loader

import (
	"errors"
	"io"
	"os"
	"regexp"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/kmsg"
)

// logGroups has the severity of each class of kernel message, by built-in group.
var logGroups = map[string]map[kmsg.Class]futago.Severity{
	"memory": {kmsg.OutOfMemory: futago.SeverityError},
	"disk":   {kmsg.Disk: futago.SeverityError, kmsg.FileSystem: futago.SeverityError},
	"kernel": {oops: futago.SeverityCritical, kmsg.Lockup: futago.SeverityCritical, kmsg.HungTask: futago.SeverityError, kmsg.Hardware: futago.SeverityWarning},
}

const oops kmsg.Class = "oops"

// oopsLine matches the line of die(), such as "Oops: 0002 [#1] SMP".
var oopsLine = regexp.MustCompile(`: [0-9a-f]{4,16} \[#\d+\]`)

func (p *probe) loadLogGroup(group string) error {
	return p.followLog(func(e kmsg.Event) {
		if e.Class == "" && oopsLine.MatchString(e.Line) {
			e.Class = oops
		}
		if severity, ok := logGroups[group][e.Class]; ok {
			if strings.Contains(e.Line, "Memory cgroup out of memory") { // one program's limit, not the guest's
				severity = futago.SeverityWarning
			}
			p.report(severity, e.Line)
		}
	})
}

// followLog passes on the kernel's own new messages until the probe is unloaded.
func (p *probe) followLog(handle func(kmsg.Event)) error {
	f, err := os.Open("/dev/kmsg")
	if err != nil {
		return err
	}
	p.onUnload(f.Close)
	if _, err := f.Seek(0, io.SeekEnd); err != nil {
		return err
	}
	p.readers.Go(func() {
		for buf := make([]byte, 8<<10); ; {
			switch n, err := f.Read(buf); {
			case errors.Is(err, unix.EPIPE): // overwritten before they were read
				p.l.lost.Add(1)
			case err != nil:
				return
			default:
				handle(kmsg.EventOf(buf[:n]))
			}
		}
	})
	return nil
}
