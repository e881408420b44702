package incidents

import (
	"errors"
	"strings"

	"golang.org/x/sys/unix"
)

// maxRecords bounds the reading of a kernel that logs faster than that.
const maxRecords = 100_000

// kernelMessages returns those that mention a kill, or none if the agent may not read them.
// The descriptor bypasses Go's poller, which would wait for more.
func kernelMessages() (messages []string) {
	fd, err := unix.Open("/dev/kmsg", unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer unix.Close(fd) //nolint:errcheck // it was only read
	record := make([]byte, 8192)
	for range maxRecords {
		n, err := unix.Read(fd, record)
		if errors.Is(err, unix.EPIPE) { // records were overwritten
			continue
		}
		if err != nil || n == 0 {
			break
		}
		_, message, _ := strings.Cut(string(record[:n]), ";")
		if strings.HasPrefix(message, "oom-kill:") || strings.Contains(message, "Killed process ") {
			messages = append(messages, message)
		}
	}
	return messages
}
