package logtail

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// journalEntry has the fields of a record, by name.
type journalEntry map[string]string

const journalFields = "MESSAGE,PRIORITY,UNIT,_PID,_SYSTEMD_UNIT,SYSLOG_IDENTIFIER"

// maxField keeps enough of a value to see that it is too long for an event.
const maxField = monitoring.MaxLineBytes + 1<<10

// journalctl gives the records that some arguments select to take, until that returns false.
func journalctl(ctx context.Context, take func(journalEntry) bool, args ...string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "journalctl", append([]string{"--quiet", "--all", "--output=export", "--output-fields=" + journalFields}, args...)...)
	cmd.Stderr, cmd.WaitDelay = &stderr, time.Second
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return fmt.Errorf("the journal cannot be read: %w", err)
	}
	in := bufio.NewReaderSize(out, maxField)
	entry, err := readEntry(in)
	for err == nil && take(entry) {
		entry, err = readEntry(in)
	}
	ended := errors.Is(err, io.EOF)
	if !ended {
		cancel()
	}
	if failure := cmd.Wait(); ended {
		err = failure
	}
	if err != nil {
		return fmt.Errorf("the journal cannot be read: %w: %s", err, monitoring.OneLine(stderr.String(), 200))
	}
	return nil
}

// readEntry reads a record in the journal's export format. It returns io.EOF only between records.
func readEntry(in *bufio.Reader) (journalEntry, error) {
	entry := journalEntry{}
	for {
		line, err := readClippedLine(in)
		name, value, isText := strings.Cut(line, "=")
		if err == nil && line == "" {
			return entry, nil
		}
		if err == nil && !isText {
			value, err = readBinaryValue(in)
		}
		if errors.Is(err, io.EOF) && len(entry)+len(line) > 0 {
			return nil, io.ErrUnexpectedEOF
		} else if err != nil {
			return nil, err
		}
		entry[name] = value
	}
}

// readClippedLine skips what does not fit into the reader's buffer.
func readClippedLine(in *bufio.Reader) (string, error) {
	part, err := in.ReadSlice('\n')
	line := string(bytes.TrimSuffix(part, []byte("\n")))
	for errors.Is(err, bufio.ErrBufferFull) {
		_, err = in.ReadSlice('\n')
	}
	return line, err
}

// readBinaryValue reads a size, that many bytes and a newline.
func readBinaryValue(in *bufio.Reader) (string, error) {
	var size uint64
	if err := binary.Read(in, binary.LittleEndian, &size); err != nil {
		return "", err
	}
	if size >= math.MaxInt32 {
		return "", fmt.Errorf("a field has %d bytes", size)
	}
	value := make([]byte, min(size, maxField))
	if _, err := io.ReadFull(in, value); err != nil {
		return "", err
	}
	_, err := in.Discard(int(size) - len(value) + 1)
	return string(value), err
}

func (e journalEntry) cursor() journalCursor { return journalCursor(e["__CURSOR"]) }

// unit returns the unit that has written the record, or that systemd writes about. Any process can set UNIT, so only process 1 is trusted.
func (e journalEntry) unit() string {
	if e["_PID"] == "1" && e["UNIT"] != "" {
		return e["UNIT"]
	}
	if e["_SYSTEMD_UNIT"] != "" {
		return e["_SYSTEMD_UNIT"]
	}
	return e["SYSLOG_IDENTIFIER"]
}

func (e journalEntry) time() time.Time {
	microseconds, _ := strconv.ParseInt(e["__REALTIME_TIMESTAMP"], 10, 64)
	return time.UnixMicro(microseconds).UTC()
}

// journalCursor is a position. Its form is not promised, so what cannot be read from it only costs precision.
type journalCursor string

func (c journalCursor) field(name string) string {
	for part := range strings.SplitSeq(string(c), ";") {
		if value, found := strings.CutPrefix(part, name+"="); found {
			return value
		}
	}
	return ""
}

// distance returns by how many records another position follows this one, if both are in one sequence.
func (c journalCursor) distance(to journalCursor) (records int64, known bool) {
	from, errFrom := strconv.ParseInt(c.field("i"), 16, 64)
	next, errNext := strconv.ParseInt(to.field("i"), 16, 64)
	return next - from, errFrom == nil && errNext == nil && c.field("s") == to.field("s")
}
